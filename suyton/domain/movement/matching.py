"""Detect a proposal that bypasses a movement's allowances or deadline by using another name for the movement."""

from collections.abc import Collection, Container
from dataclasses import replace
from datetime import date

from suyton.domain.errors import ListFact, MovementKindNeeded, MovementNotEntered, PeriodOutsideMovement
from suyton.domain.movement.movement import Movement
from suyton.domain.names import slugify_name
from suyton.domain.nomination.candidature import Candidature, get_stated_period
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules.terms import CommendationKind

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
    first = candidature.achieved_from
    last = candidature.achieved_to
    if candidature.kind is not CommendationKind.MOVEMENT:
        if named := next((one for one in movements if is_named_by(one, candidature.achievement_id)), None):
            raise MovementKindNeeded(movement=named.name)
    elif named := next((one for one in movements if one.id == candidature.achievement_id), None):
        if not all(named.begins_on <= day <= named.ends_on for day in (first, last) if day):
            raise PeriodOutsideMovement(first=named.begins_on.isoformat(), last=named.ends_on.isoformat())
    elif possible := [one.name for one in movements if _may_be_for_movement(one, candidature)]:
        raise MovementNotEntered(known=ListFact(possible, "; "))


def _may_be_for_movement(movement: Movement, candidature: Candidature) -> bool:
    """Return whether a proposal may be for this stored movement, although it does not name it.

    That is so if the names are similar. It is also so if the periods overlap and either the movement limits the
    award, or the movement has a deadline for dossiers and the proposal names no achievement.
    """
    is_limited = limits_award(movement, candidature.award_id)
    lacks_name = movement.dossiers_due_on is not None and not candidature.achievement_id
    is_of_its_time = overlaps_movement(movement, candidature.achieved_from, candidature.achieved_to)
    return has_similar_name(movement, candidature.achievement_id) or (is_of_its_time and (is_limited or lacks_name))


def is_misnamed_in_case(movement: Movement, case: Nomination, movement_ids: Container[str]) -> bool:
    """Return whether a case that names no entered movement seems, by its name and dates, to be for ``movement``."""
    is_unidentified = case.kind is CommendationKind.MOVEMENT and case.achievement_id not in movement_ids
    is_similar = is_unidentified and has_similar_name(movement, case.achievement_id)
    return is_similar and overlaps_movement(movement, *get_stated_period(case))


def check_movement_not_escaped(case: Nomination, movements: Collection[Movement]) -> None:
    """Raise MovementNotEntered if the case seems to be for a movement that limits its award, but does not name it.

    This happens if the movement was entered after the proposal.
    """
    ids = {one.id for one in movements}
    if escaped := [
        one.name for one in movements if limits_award(one, case.award_id) and is_misnamed_in_case(one, case, ids)
    ]:
        raise MovementNotEntered(known=ListFact(escaped, "; "), name=case.honoured_name, variant="proposed_before")


def with_current_movement_name(case: Nomination, movements: Collection[Movement]) -> Nomination:
    """Return the case with its movement's name, which may have been corrected since the proposal."""
    own = [one for one in movements if case.kind is CommendationKind.MOVEMENT and one.id == case.achievement_id]
    return replace(case, achievement_name=own[0].name) if own else case


def is_named_by(movement: Movement, achievement_id: str) -> bool:
    """Return whether the names are the same, apart from numbers and words such as “movement”."""
    given = _extract_distinctive_words(achievement_id)
    return achievement_id == movement.id or (
        bool(given) and given == _extract_distinctive_words(slugify_name(movement.name))
    )


def overlaps_movement(movement: Movement, first: date | None, last: date | None) -> bool:
    return (first or date.min) <= movement.ends_on and movement.begins_on <= (last or date.max)


def has_similar_name(movement: Movement, achievement_id: str) -> bool:
    """Return whether one name has all the words of the other, apart from numbers and words such as “movement”."""
    own = _extract_distinctive_words(slugify_name(movement.name))
    given = _extract_distinctive_words(achievement_id)
    return bool(own and given) and (own <= given or given <= own)


def _extract_distinctive_words(slug: str) -> set[str]:
    for phrase in _GENERIC_PHRASES:
        slug = slug.replace(phrase, "")
    return {word for word in slug.split("-") if word and not word.isdigit()}


def limits_award(movement: Movement, award_id: str) -> bool:
    return any(one.award_id == award_id and one.is_binding for one in movement.allowances)
