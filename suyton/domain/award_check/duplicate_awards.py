"""Repeats: a nominee's awards and other cases that reward the same thing as this case."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from datetime import date
from enum import IntEnum, StrEnum

from suyton.domain.movement.state import Movement
from suyton.domain.nomination.achievement_reservations import Reservation, list_reserved_achievements
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.achievement_periods import AchievementPeriod
from suyton.domain.record.imported_award_names import resolve_imported_award_ids
from suyton.domain.record.record import Honour, SubjectRecord
from suyton.domain.rules.award_rules import AwardCategory, CommendationKind
from suyton.domain.rules.rulebook import Rulebook


class Progress(IntEnum):
    """How far a case has advanced. Of two cases for one achievement, the first to reach a step blocks the other."""

    PROPOSED = 0
    PASSED = 1
    DRAFTED = 2
    SIGNED = 3
    GRANTED = 4


class Repeated(StrEnum):
    """What two awards of one nominee may not share. ACHIEVEMENT, YEAR and AWARD are also the kinds of `Reservation`."""

    ACHIEVEMENT = "achievement"
    YEAR = "year"
    AWARD = "award"
    ANNUAL = "annual"
    """The same award for the same year."""
    DECISION = "decision"
    PRIZE = "prize"


RESERVED = frozenset({Repeated.ACHIEVEMENT, Repeated.YEAR, Repeated.AWARD})


@dataclass(frozen=True)
class Repeat:
    """An award or another case of the nominee that rewards the same thing as this case."""

    kind: Repeated
    progress: Progress
    """How far the other has come."""
    nomination_id: str = ""
    """Empty for an award that was imported or declared."""
    decision_number: str = ""
    is_on_same_decision: bool = False
    """Whether the two cases take each step together."""
    period: AchievementPeriod | None = None
    """The period of the other's achievement."""


def map_reservations(case: Nomination) -> dict[Repeated, Reservation]:
    return {
        Repeated(reservation.kind): reservation
        for reservation in list_reserved_achievements(case)
        if reservation.kind in RESERVED
    }


def list_claim_keys(case: Nomination, record_ids: Iterable[str]) -> Iterator[tuple[Repeated, str]]:
    """Yield the kind and key of each of the case's reservations, rebuilt for each of these records."""
    for record_id in record_ids:
        for kind, reservation in map_reservations(case).items():
            yield kind, record_id + reservation.key.removeprefix(case.honoured_id)


def may_repeat_an_award(case: Nomination) -> bool:
    """Return whether any record could make this case a repeat. If not, the record need not be read."""
    return case.kind is CommendationKind.MERIT or bool(map_reservations(case))


def list_competing_cases(case: Nomination, nominee_cases: Iterable[Nomination]) -> Iterator[Repeat]:
    """Yield the nominee's other cases that claim the same achievement, year or award, even if not yet reserved."""
    # With an empty record id, the keys of one person's different records are equal.
    own_claims = set(list_claim_keys(case, record_ids=[""]))
    for other_case in nominee_cases:
        if other_case.id == case.id:
            continue
        shared_claims = own_claims.intersection(list_claim_keys(other_case, record_ids=[""]))
        for kind, _ in sorted(shared_claims):
            if conflicts_with_reservation(case, kind, other_case.period):
                yield Repeat(kind, Progress.PROPOSED, other_case.id, period=other_case.period)


def conflicts_with_reservation(case: Nomination, kind: Repeated, period: AchievementPeriod) -> bool:
    """Return whether the case's reservation of this achievement, year or award also covers ``period``."""
    return not map_reservations(case)[kind].is_separate_from(period)


def advise_on_repeated_achievement(
    case: Nomination, repeats: Collection[Repeat], movements: Iterable[Movement]
) -> dict[str, str]:
    """Return the message variant and facts that advise a proposer whose achievement was refused as a repeat."""
    if any(repeat.kind is not Repeated.ACHIEVEMENT and repeat.progress is Progress.GRANTED for repeat in repeats):
        return {"variant": "proposed"}  # another achievement would be refused too
    if case.kind is not CommendationKind.MOVEMENT:
        return {"variant": "proposed_deed"}

    periods = (repeat.period for repeat in repeats if repeat.kind is Repeated.ACHIEVEMENT and repeat.period)
    last_rewarded_day = max((period.days[1] for period in periods), default=date.max)
    ends_on = next((movement.ends_on for movement in movements if movement.id == case.achievement_id), date.max)
    return (
        {"variant": "proposed_period", "last": last_rewarded_day.isoformat()}
        if last_rewarded_day < ends_on
        else {"variant": "proposed"}
    )


def list_repeated_honours(case: Nomination, record: SubjectRecord, rulebook: Rulebook | None) -> Iterator[Repeat]:
    """Yield the nominee's awards that this case would repeat, whether granted here, imported or declared."""
    honours = resolve_imported_award_ids(record, rulebook.awards if rulebook else ()).honours
    own_honour = next((honour for honour in honours if honour.nomination_id == case.id and not honour.cancelled), None)
    for honour in honours:
        if not honour.cancelled and honour.nomination_id != case.id:
            kinds = [Repeated.ACHIEVEMENT] if record.has_rewarded(honour, case.achievement_id, case.period) else []
            kinds += _list_repeat_kinds(case, own_honour, honour, rulebook)
            period = record.get_period(honour)
            for kind in kinds:
                yield Repeat(kind, Progress.GRANTED, honour.nomination_id, honour.decision_number, period=period)


def _list_repeat_kinds(
    case: Nomination, own_honour: Honour | None, other_honour: Honour, rulebook: Rulebook | None
) -> Iterator[Repeated]:
    """Yield each way in which the case repeats another honour. ``own_honour`` is the case's award, once granted."""
    if (
        case.rewards_year
        and other_honour.year == case.year
        and rulebook
        and rulebook.rewards_year(other_honour.award_id, other_honour.kind)
    ):
        yield Repeated.YEAR
    elif not case.is_once_only and _is_same_annual_award(case, other_honour, rulebook):
        yield Repeated.ANNUAL
    if case.is_once_only and other_honour.award_id == case.award_id:
        yield Repeated.AWARD

    decisions = {
        (honour.award_id, honour.decision_number, honour.decided_on) for honour in (own_honour, other_honour) if honour
    }
    is_same_award_and_decision = len(decisions) == 1
    if own_honour and own_honour.decision_number and is_same_award_and_decision:
        yield Repeated.DECISION


def _is_same_annual_award(case: Nomination, other_honour: Honour, rulebook: Rulebook | None) -> bool:
    """Return whether both are one award for one year's merit. All State orders share an id, so they are not compared."""
    is_annual = case.kind is other_honour.kind is CommendationKind.MERIT and not case.particulars.state_order
    if not (is_annual and (other_honour.award_id, other_honour.year) == (case.award_id, case.year)):
        return False
    # A list seldom says for what a commendation was given, but a title is always for a year.
    return bool(
        other_honour.nomination_id or (rulebook and rulebook.award(case.award_id).category is AwardCategory.TITLE)
    )
