"""Detect a proposal that bypasses a movement's allowances or deadline by using another name for the movement."""

from collections.abc import Collection, Container
from dataclasses import replace
from datetime import date

from suyton.domain.errors import ListFact, MovementKindNeeded, MovementNotEntered, PeriodOutsideMovement
from suyton.domain.movement.state import Movement
from suyton.domain.name_matching import slugify_name
from suyton.domain.nomination.candidature import Candidature, get_stated_period
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import CommendationKind

_GENERIC_PHRASES = ("phong-trao", "thi-dua", "giai-doan")


def check_movement_identified(candidature: Candidature, movements: Collection[Movement]) -> None:
    """Check that a proposal for a stored movement names that movement, with the right commendation type and dates.

    A proposal may name a movement that is not stored, such as a national one, unless a stored movement may be the
    one that is meant.

    Raises:
        MovementKindNeeded: it names one of them, but as another kind of commendation.
        PeriodOutsideMovement: its dates are not within those of the movement that it names.
        MovementNotEntered: it names none of them, although it may mean one.
    """
    if candidature.kind is not CommendationKind.MOVEMENT:
        for movement in movements:
            if is_named_by(movement, candidature.achievement_id):
                raise MovementKindNeeded(movement=movement.name)
        return

    for movement in movements:
        if movement.id == candidature.achievement_id:
            days = (candidature.achieved_from, candidature.achieved_to)
            if not all(movement.begins_on <= day <= movement.ends_on for day in days if day):
                raise PeriodOutsideMovement(first=movement.begins_on.isoformat(), last=movement.ends_on.isoformat())
            return

    possible_names = [movement.name for movement in movements if _may_be_for_movement(movement, candidature)]
    if possible_names:
        raise MovementNotEntered(known=ListFact(possible_names, "; "))


def _may_be_for_movement(movement: Movement, candidature: Candidature) -> bool:
    """Return whether a proposal may be for this stored movement, although it does not name it.

    That is so if the names are similar. It is also so if the periods overlap and either the movement limits the
    award, or the movement has a deadline for dossiers and the proposal names no achievement.
    """
    is_limited = limits_award(movement, candidature.award_id)
    lacks_name = movement.dossiers_due_on is not None and not candidature.achievement_id
    do_periods_overlap = overlaps_movement(movement, candidature.achieved_from, candidature.achieved_to)
    return has_similar_name(movement, candidature.achievement_id) or (do_periods_overlap and (is_limited or lacks_name))


def is_misnamed_in_case(movement: Movement, case: Nomination, movement_ids: Container[str]) -> bool:
    """Return whether a case that names no entered movement seems, by its name and dates, to be for ``movement``."""
    is_unidentified = case.kind is CommendationKind.MOVEMENT and case.achievement_id not in movement_ids
    is_similar = is_unidentified and has_similar_name(movement, case.achievement_id)
    return is_similar and overlaps_movement(movement, *get_stated_period(case))


def check_movement_not_escaped(case: Nomination, movements: Collection[Movement]) -> None:
    """Raise MovementNotEntered if the case seems to be for a movement that limits its award, but does not name it.

    This happens if the movement was entered after the proposal.
    """
    movement_ids = {movement.id for movement in movements}
    bypassed_names = [
        movement.name
        for movement in movements
        if limits_award(movement, case.award_id) and is_misnamed_in_case(movement, case, movement_ids)
    ]
    if bypassed_names:
        raise MovementNotEntered(
            known=ListFact(bypassed_names, "; "), name=case.honoured_name, variant="proposed_before"
        )


def with_current_movement_name(case: Nomination, movements: Collection[Movement]) -> Nomination:
    """Return the case with its movement's name, which may have been corrected since the proposal."""
    named_movements = [
        movement
        for movement in movements
        if case.kind is CommendationKind.MOVEMENT and movement.id == case.achievement_id
    ]
    return replace(case, achievement_name=named_movements[0].name) if named_movements else case


def is_named_by(movement: Movement, achievement_id: str) -> bool:
    """Return whether the names are the same, apart from numbers and words such as “movement”."""
    achievement_words = _extract_distinctive_words(achievement_id)
    return achievement_id == movement.id or (
        bool(achievement_words) and achievement_words == _extract_distinctive_words(slugify_name(movement.name))
    )


def overlaps_movement(movement: Movement, first_day: date | None, last_day: date | None) -> bool:
    return (first_day or date.min) <= movement.ends_on and movement.begins_on <= (last_day or date.max)


def has_similar_name(movement: Movement, achievement_id: str) -> bool:
    """Return whether one name has all the words of the other, apart from numbers and words such as “movement”."""
    movement_words = _extract_distinctive_words(slugify_name(movement.name))
    achievement_words = _extract_distinctive_words(achievement_id)
    return bool(movement_words and achievement_words) and (
        movement_words <= achievement_words or achievement_words <= movement_words
    )


def _extract_distinctive_words(slug: str) -> set[str]:
    for phrase in _GENERIC_PHRASES:
        slug = slug.replace(phrase, "")
    return {word for word in slug.split("-") if word and not word.isdigit()}


def limits_award(movement: Movement, award_id: str) -> bool:
    return any(allowance.award_id == award_id and allowance.is_binding for allowance in movement.allowances)
