"""Doubts: warnings about a nominee that the signer sees, but that do not block the award."""

import re
from collections.abc import Iterable, Iterator
from datetime import date, datetime

from suyton.domain.calendar import to_local_date
from suyton.domain.names import fold_for_search, slugify_name
from suyton.domain.nomination.incidents import Outcome
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import CANCELLED_STAGES
from suyton.domain.nomination.reservations import RELEASING_STAGES
from suyton.domain.record.award_names import resolve_imported_award_ids
from suyton.domain.record.claim_facts import is_discipline_in_year
from suyton.domain.record.fact_acts import FactStanding, RecordedFact
from suyton.domain.record.record import Answer, Discipline, Finding, Honour, RecordedHold, SubjectRecord
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import CommendationKind, GeneralRuleId, Measure


def build_doubt(code: str, **facts: str) -> Finding:
    return Finding(
        rule_id=code.partition(".")[0],
        answer=Answer.CANNOT_TELL,
        source="",
        confirmed=True,
        code=code,
        facts=tuple(facts.items()),
    )


def reveals_discipline(finding: Finding) -> bool:
    rules = GeneralRuleId.DISCIPLINE_PERIOD, Measure.NO_DISCIPLINE, Measure.NEVER_DISCIPLINED
    return finding.code.partition(".")[0] in rules


def list_holds_and_measures(
    case: Nomination, facts: tuple[RecordedFact, ...], cases: tuple[Nomination, ...], at: datetime
) -> Iterator[Finding]:
    """Yield warnings of a person's holds and disciplinary measures, confirmed or not, known and in force at ``at``."""
    day = to_local_date(at)
    for other in cases:
        # A hold cannot be concluded once its case has ended, so it then concerns no later year.
        if other.id != case.id and not (other.is_closed and to_local_date(other.stage_since).year < case.year):
            for hold in (one for one in (one.rewind(at) for one in other.holds) if one and one.is_about_nominee):
                code = "hold.fault" if hold.closed_at else "hold.ended" if other.is_closed else "hold.other_case"
                since = to_local_date(hold.opened_at)
                yield build_doubt(
                    code, award=other.award_id, cause=hold.cause, since=since.isoformat(), reason=hold.reason
                )
    for fact in facts:
        one = fact.content
        is_confirmed = fact.standing is FactStanding.CONFIRMED
        is_known = fact.standing is not FactStanding.STRUCK and (fact.declared_at or at) <= at
        if is_known and isinstance(one, RecordedHold) and (one.to is None or day < one.to):
            code = "hold.recorded" if is_confirmed else "hold.declared"
            yield build_doubt(code, cause=one.cause, since=one.since.isoformat())
        if is_known and isinstance(one, Discipline) and not one.of_member:
            lasts = one.to is None or day <= one.to
            if lasts or (not is_confirmed and is_discipline_in_year(one, case.year)):
                code = "discipline_period.lasting" if is_confirmed else "discipline_period.declared"
                yield build_doubt(code, level=one.level, since=one.since.isoformat())


def list_related_awards(
    case: Nomination, record: SubjectRecord, cases: tuple[Nomination, ...], rulebook: Rulebook | None
) -> Iterator[Finding]:
    """Yield warnings of the nominee's other awards and cases that may reward the same achievement."""
    for name in dict.fromkeys(list_similar_deeds(case, record, cases)):
        yield build_doubt("repeat.similar", achievement=name)
    for other in list_similar_cancelled_cases(case, cases):
        yield build_doubt("repeat.cancelled", award=other.award_id, outcome=other.outcome)
        if other.recovery and other.recovery.money_left_vnd:
            yield build_doubt("repeat.prize_kept", kept=str(other.recovery.money_left_vnd))
    for other in cases:
        is_recent = to_local_date(other.stage_since).year >= case.year
        if other.id != case.id and other.outcome == Outcome.REFUSED_VIOLATION and is_recent:
            yield build_doubt("repeat.refused", award=other.award_id, reason=other.reason)
    for one in list_unnamed_awards(case, record, rulebook):
        yield build_doubt("repeat.unnamed", award=one.award_id, year=str(one.year), decision=one.decision_number or "–")
    if case.is_once_only and rulebook:
        name = slugify_name(rulebook.award(case.award_id).name_vi)
        for one in resolve_imported_award_ids(record, rulebook.awards).honours:
            if one.imported_from and _is_reworded(name, slugify_name(one.award_id)):
                yield build_doubt("repeat.similar_award", award=one.award_id, year=str(one.year))


def list_similar_deeds(case: Nomination, record: SubjectRecord, cases: Iterable[Nomination]) -> Iterator[str]:
    """Yield the names of the nominee's other achievements that may be this case's achievement, worded differently."""
    summary = "-".join(re.findall(r"[a-z0-9]+", fold_for_search(case.summary))) if not case.achievement_id else ""
    for one in record.honours:
        is_described_again = (
            one.kind is CommendationKind.SUDDEN and one.achievement_id and one.achievement_id in summary
        )
        if (
            not one.cancelled
            and one.year == case.year
            and (is_described_again or _is_reworded(case.achievement_id, one.achievement_id))
        ):
            yield one.achievement_name or one.achievement_id
    for other in cases:
        if other.stage not in RELEASING_STAGES and _may_be_same_deed(case, other):
            yield other.achievement_name or other.achievement_id


def list_similar_cancelled_cases(case: Nomination, cases: Iterable[Nomination]) -> Iterator[Nomination]:
    for other in (one for one in cases if one.stage in CANCELLED_STAGES and one.id != case.id):
        is_same_deed = bool(case.achievement_id) and other.achievement_id == case.achievement_id
        is_merit = case.kind is other.kind is CommendationKind.MERIT
        is_same_merit = is_merit and (other.award_id, other.year) == (case.award_id, case.year)
        if (
            (is_same_deed and not case.period.is_separate_from(other.period))
            or is_same_merit
            or _may_be_same_deed(case, other)
        ):
            yield other


def list_unnamed_awards(case: Nomination, record: SubjectRecord, rulebook: Rulebook | None) -> Iterator[Honour]:
    """Yield the imported or declared awards that name no achievement, and so may be for this case's achievement."""
    honours = resolve_imported_award_ids(record, rulebook.awards if rulebook else ()).honours
    for one in honours if case.achievement_id else ():
        is_unnamed = not (one.cancelled or one.nomination_id or one.achievement_id)
        is_alike = one.year == case.year and (one.award_id == case.award_id or one.kind is case.kind)
        if is_unnamed and is_alike and (one.decided_on or date.max) >= case.period.days[0]:
            yield one


def _may_be_same_deed(case: Nomination, other: Nomination) -> bool:
    """Return whether two cases of one year may be for the same deed: similar names, or two different sudden deeds."""
    is_sudden = case.kind is other.kind is CommendationKind.SUDDEN and case.achievement_id != other.achievement_id
    return other.year == case.year and (is_sudden or _is_reworded(case.achievement_id, other.achievement_id))


def _is_reworded(achievement_id: str, other_id: str) -> bool:
    """Return whether two achievement ids differ, but one contains all the words of the other."""
    words = set(achievement_id.split("-"))
    other = set(other_id.split("-"))
    are_different = bool(achievement_id and other_id) and achievement_id != other_id
    return are_different and (words <= other or other <= words)
