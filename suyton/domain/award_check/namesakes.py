"""Warnings about people of the same name as a nominee, who may be the same person and already rewarded."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

from suyton.domain.award_check.duplicate_awards import (
    Progress,
    Repeat,
    Repeated,
    list_competing_cases,
    list_repeated_honours,
)
from suyton.domain.award_check.warnings import (
    build_warning_finding,
    list_holds_and_measures,
    list_similar_cancelled_cases,
    list_similar_deeds,
    list_unnamed_awards,
    reveals_discipline,
)
from suyton.domain.nomination import appraisal
from suyton.domain.nomination.achievement_reservations import RELEASING_STAGES
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.fact_acts import RecordedFact
from suyton.domain.record.identity import Resemblance
from suyton.domain.record.record import NAMESAKE, Answer, Finding, SubjectRecord
from suyton.domain.rules.award_rules import CommendationKind
from suyton.domain.rules.rulebook import Rulebook

_SLIP_IN_DATES = timedelta(days=31)


@dataclass(frozen=True)
class NamesakeEvidence:
    """Somebody whose records are not joined to the nominee's, but who may be the same person."""

    resemblance: Resemblance
    unit_name: str
    record: SubjectRecord
    facts: tuple[RecordedFact, ...]
    cases: tuple[Nomination, ...]
    """Their held and cancelled cases, and the open ones and those of the same year that this case could repeat."""


def should_check_namesake(case: Nomination, resemblance: Resemblance) -> bool:
    """Return whether to check a namesake. One whose name is spelt differently is checked only for a sudden deed."""
    return resemblance > Resemblance.SPELLING or case.kind is CommendationKind.SUDDEN


def should_check_namesake_awards(case: Nomination, resemblance: Resemblance) -> bool:
    """Return whether the namesake has the same details, or the case is for a named achievement or once-only award."""
    return resemblance is Resemblance.DETAILS or bool(case.achievement_id) or case.is_once_only


def list_namesake_repeats(case: Nomination, namesake: NamesakeEvidence, rulebook: Rulebook | None) -> list[Repeat]:
    """List the namesake's awards and open cases for the same achievement or once-only award."""
    return [
        repeat
        for repeat in _list_repeats(case, namesake, rulebook)
        if repeat.kind in {Repeated.ACHIEVEMENT, Repeated.AWARD}
    ]


def judge_namesake(
    case: Nomination, namesake: NamesakeEvidence, rulebook: Rulebook | None, at: datetime
) -> Iterator[Finding]:
    """Yield the warnings that would apply to the case if the namesake were its nominee.

    Many people in a province share a name. So an award for the same year's merit causes a warning only if the
    namesake's personal details match too.
    """
    unit_name = namesake.unit_name or "–"
    for repeat in _list_repeats(case, namesake, rulebook):
        if repeat.kind in {Repeated.ACHIEVEMENT, Repeated.AWARD} or namesake.resemblance is Resemblance.DETAILS:
            yield _describe_repeat(case, namesake, repeat)
    if namesake.resemblance is Resemblance.SPELLING:
        return

    is_likely_same_person = namesake.resemblance is Resemblance.DETAILS
    related_cases = [
        other_case
        for other_case in namesake.cases
        if is_likely_same_person
        or _are_dates_near(case, other_case)
        or other_case.achievement_id == case.achievement_id
    ]
    for achievement_name in dict.fromkeys(list_similar_deeds(case, namesake.record, related_cases)):
        yield build_warning_finding(f"{NAMESAKE}.similar", unit=unit_name, achievement=achievement_name)
    if case.achievement_id:
        for cancelled_case in list_similar_cancelled_cases(case, related_cases):
            yield build_warning_finding(f"{NAMESAKE}.cancelled", unit=unit_name, outcome=cancelled_case.outcome)
    if case.kind is CommendationKind.SUDDEN:
        for honour in list_unnamed_awards(case, namesake.record, rulebook):
            yield build_warning_finding(
                f"{NAMESAKE}.unnamed", unit=unit_name, award=honour.award_id, year=str(honour.year)
            )
    if _has_hold_or_measure(case, namesake, rulebook, at):
        yield build_warning_finding(f"{NAMESAKE}.disciplined", unit=unit_name)


def list_renaming_warnings(
    case: Nomination, namesakes: tuple[NamesakeEvidence, ...], rulebook: Rulebook | None, *, is_name_taken: bool
) -> Iterator[Finding]:
    """Yield the warnings about correcting a recipient's name. ``namesakes`` are the people who have the new name."""
    if is_name_taken:
        yield build_warning_finding(f"{NAMESAKE}.corrected_name")
    for namesake in namesakes:
        yield from (
            _describe_repeat(case, namesake, repeat) for repeat in list_namesake_repeats(case, namesake, rulebook)
        )


def _list_repeats(case: Nomination, namesake: NamesakeEvidence, rulebook: Rulebook | None) -> Iterator[Repeat]:
    yield from list_repeated_honours(case, namesake.record, rulebook)
    pending_cases = [
        other_case
        for other_case in namesake.cases
        if other_case.stage not in {*RELEASING_STAGES, NominationStage.AWARDED}
    ]
    yield from list_competing_cases(case, pending_cases)
    for other_case in pending_cases:
        is_annual = case.kind is other_case.kind is CommendationKind.MERIT and not case.is_once_only
        if is_annual and (other_case.award_id, other_case.year) == (case.award_id, case.year):
            yield Repeat(Repeated.ANNUAL, Progress.PROPOSED, other_case.id)


def _describe_repeat(case: Nomination, namesake: NamesakeEvidence, repeat: Repeat) -> Finding:
    repeat_kind = repeat.kind if repeat.kind in {Repeated.ACHIEVEMENT, Repeated.AWARD} else Repeated.YEAR
    return build_warning_finding(
        f"{NAMESAKE}.{repeat_kind}_{'granted' if repeat.progress is Progress.GRANTED else 'pending'}",
        unit=namesake.unit_name or "–",
        achievement=case.achievement_name or case.achievement_id,
        award=case.award_id,
        year=str(case.year),
        decision=repeat.decision_number or "–",
    )


def _are_dates_near(case: Nomination, other_case: Nomination) -> bool:
    """Return whether two cases' periods are close enough to be one deed. A case without dates covers its whole year."""
    first_day, last_day = case.period.days
    other_first_day, other_last_day = other_case.period.days
    return max(first_day, other_first_day) - min(last_day, other_last_day) <= _SLIP_IN_DATES


def _has_hold_or_measure(case: Nomination, namesake: NamesakeEvidence, rulebook: Rulebook | None, at: datetime) -> bool:
    if any(list_holds_and_measures(case, namesake.facts, namesake.cases, at)):
        return True
    if not (rulebook and namesake.record.disciplines and namesake.resemblance > Resemblance.NAME):
        return False
    verdict = appraisal.judge_nomination_eligibility(case, appraisal.Evidence(namesake.record), rulebook, at).verdict
    failures = (finding for finding in verdict.findings if finding.answer is Answer.NOT_ELIGIBLE)
    return any(map(reveals_discipline, failures))
