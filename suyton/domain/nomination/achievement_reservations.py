"""What a case reserves once it has passed appraisal, so that no other case is rewarded for the same thing."""

from collections.abc import Iterator
from dataclasses import dataclass

from suyton.domain import errors
from suyton.domain.nomination.procedure import (
    CLOSED_STAGES,
    STAGES_PAST_APPRAISAL,
    NominationStage,
)
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.achievement_periods import AchievementPeriod

RESERVING_STAGES = STAGES_PAST_APPRAISAL
"""Stages in which a case reserves its achievement, year and initiatives; a forwarded one is undecided."""

RELEASING_STAGES = (CLOSED_STAGES - RESERVING_STAGES) | {NominationStage.IN_RECOVERY}
"""Stages in which a case releases its achievement, year and initiatives."""


@dataclass(frozen=True)
class Reservation:
    """An achievement, year or initiative that a live case reserves. ``key`` is unique per kind."""

    kind: str
    """``achievement``, ``year``, ``initiative``, or an ``award`` that nobody may receive twice."""
    key: str
    name: str
    """The unit's name for what is reserved."""
    sharing_award_ids: tuple[str, ...] = ()
    """The awards whose cases may use it too."""
    period: AchievementPeriod | None = None
    """An achievement's period. Cases for separate periods may have the same key."""

    def is_separate_from(self, period: AchievementPeriod) -> bool:
        return self.period is not None and self.period.is_separate_from(period)


def list_reserved_achievements(nomination: Nomination) -> tuple[Reservation, ...]:
    """List what the case reserves, sorted so that concurrent cases lock in the same order."""
    return tuple(sorted(_iter_reservations(nomination), key=lambda reservation: (reservation.kind, reservation.key)))


def _iter_reservations(nomination: Nomination) -> Iterator[Reservation]:
    if nomination.achievement_id:
        key = build_achievement_key(nomination.honoured_id, nomination.achievement_id)
        name = nomination.achievement_name or nomination.achievement_id
        yield Reservation("achievement", key, name, period=nomination.period)
    if nomination.rewards_year:
        yield Reservation("year", f"{nomination.honoured_id}/{nomination.year}", str(nomination.year))
    if nomination.is_once_only:
        yield Reservation("award", f"{nomination.honoured_id}/{nomination.award_id}", nomination.award_id)
    for initiative_id in dict.fromkeys(nomination.used_initiatives):
        yield Reservation("initiative", initiative_id, initiative_id, nomination.shares_initiatives_with)


def build_achievement_key(record_id: str, achievement_id: str) -> str:
    """Build a per-subject key: several subjects may each be rewarded once for a shared deed."""
    return f"{record_id}/{achievement_id}"


def enters_reserving_stage(before: NominationStage | None, after: NominationStage) -> bool:
    return after in RESERVING_STAGES and before not in RESERVING_STAGES


def build_already_used_error(reservation: Reservation, nomination_id: str, decision_number: str) -> errors.DomainError:
    shown_number = decision_number or "–"
    if reservation.kind == "award":
        return errors.AwardHeldOnce(award=reservation.name, nomination=nomination_id)
    if reservation.kind == "initiative":
        return errors.InitiativeUsed(initiative=reservation.name, nomination=nomination_id, decision=shown_number)
    return errors.AchievementRewarded(achievement=reservation.name, nomination=nomination_id, decision=shown_number)
