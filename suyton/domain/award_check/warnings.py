"""Warnings about a nominee that the signer sees, but that do not block the award."""

import re
from collections.abc import Iterable, Iterator
from datetime import date, datetime

from suyton.domain.name_matching import fold_for_search, slugify_name
from suyton.domain.nomination.achievement_reservations import RELEASING_STAGES
from suyton.domain.nomination.outcomes.codes import Outcome
from suyton.domain.nomination.procedure import CANCELLED_STAGES
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.claim_facts import is_discipline_in_year
from suyton.domain.record.fact_acts import FactStanding, RecordedFact
from suyton.domain.record.imported_award_names import resolve_imported_award_ids
from suyton.domain.record.record import Answer, Discipline, Finding, Honour, RecordedHold, SubjectRecord
from suyton.domain.rules.award_rules import CommendationKind, GeneralRuleId, Measure
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.working_days import to_local_date

SIMILAR_DEED = "repeat.similar"
"""The code of the warning that two deeds of a year may be the same."""


def build_warning_finding(code: str, **params: str) -> Finding:
    return Finding(
        rule_id=code.partition(".")[0],
        answer=Answer.CANNOT_TELL,
        source="",
        confirmed=True,
        code=code,
        facts=tuple(params.items()),
    )


def reveals_discipline(finding: Finding) -> bool:
    discipline_rule_ids = GeneralRuleId.DISCIPLINE_PERIOD, Measure.NO_DISCIPLINE, Measure.NEVER_DISCIPLINED
    return finding.code.partition(".")[0] in discipline_rule_ids


def list_holds_and_measures(
    case: Nomination, facts: tuple[RecordedFact, ...], cases: tuple[Nomination, ...], at: datetime
) -> Iterator[Finding]:
    """Yield warnings of a person's holds and disciplinary measures, confirmed or not, known and in force at ``at``.

    A measure ``of_member`` was taken against a member of a collective, and not against the nominee.
    """
    for other_case in cases:
        # A hold cannot be concluded once its case has ended, so it then concerns no later year.
        has_ended_earlier = other_case.is_closed and to_local_date(other_case.stage_since).year < case.year
        if other_case.id != case.id and not has_ended_earlier:
            yield from _warn_of_holds(other_case, at)

    day = to_local_date(at)
    for fact in facts:
        content = fact.content
        is_confirmed = fact.standing is FactStanding.CONFIRMED
        is_known = fact.standing is not FactStanding.STRUCK and (fact.declared_at or at) <= at
        if is_known and isinstance(content, RecordedHold) and (content.to is None or day < content.to):
            code = "hold.recorded" if is_confirmed else "hold.declared"
            yield build_warning_finding(code, cause=content.cause, since=content.since.isoformat())
        if is_known and isinstance(content, Discipline) and not content.of_member:
            is_in_force = content.to is None or day <= content.to
            if is_in_force or (not is_confirmed and is_discipline_in_year(content, case.year)):
                code = "discipline_period.lasting" if is_confirmed else "discipline_period.declared"
                yield build_warning_finding(code, level=content.level, since=content.since.isoformat())


def _warn_of_holds(other_case: Nomination, at: datetime) -> Iterator[Finding]:
    """Yield a warning for each hold of another case that was about its nominee at ``at``."""
    for current_hold in other_case.holds:
        hold = current_hold.rewind(at)
        if not (hold and hold.is_about_nominee):
            continue

        if hold.closed_at:
            code = "hold.fault"
        elif other_case.is_closed:
            code = "hold.ended"
        else:
            code = "hold.other_case"
        opened_on = to_local_date(hold.opened_at)
        yield build_warning_finding(
            code, award=other_case.award_id, cause=hold.cause, since=opened_on.isoformat(), reason=hold.reason
        )


def list_related_awards(
    case: Nomination, record: SubjectRecord, cases: tuple[Nomination, ...], rulebook: Rulebook | None
) -> Iterator[Finding]:
    """Yield warnings of the nominee's other awards and cases that may reward the same achievement."""
    for name in dict.fromkeys(list_similar_deeds(case, record, cases)):
        yield build_warning_finding(SIMILAR_DEED, achievement=name)

    for cancelled_case in list_similar_cancelled_cases(case, cases):
        yield build_warning_finding("repeat.cancelled", award=cancelled_case.award_id, outcome=cancelled_case.outcome)
        if cancelled_case.recovery and cancelled_case.recovery.money_left_vnd:
            yield build_warning_finding("repeat.prize_kept", kept=str(cancelled_case.recovery.money_left_vnd))

    for other_case in cases:
        is_recent = to_local_date(other_case.stage_since).year >= case.year
        if other_case.id != case.id and other_case.outcome == Outcome.REFUSED_VIOLATION and is_recent:
            yield build_warning_finding("repeat.refused", award=other_case.award_id, reason=other_case.reason)

    for honour in list_unnamed_awards(case, record, rulebook):
        yield build_warning_finding(
            "repeat.unnamed", award=honour.award_id, year=str(honour.year), decision=honour.decision_number or "–"
        )

    if case.is_once_only and rulebook:
        award_slug = slugify_name(rulebook.award(case.award_id).name_vi)
        for honour in resolve_imported_award_ids(record, rulebook.awards).honours:
            if honour.imported_from and _is_reworded(award_slug, slugify_name(honour.award_id)):
                yield build_warning_finding("repeat.similar_award", award=honour.award_id, year=str(honour.year))


def list_similar_deeds(case: Nomination, record: SubjectRecord, cases: Iterable[Nomination]) -> Iterator[str]:
    """Yield the names of the nominee's other achievements that may be this case's achievement, worded differently."""
    summary_slug = "-".join(re.findall(r"[a-z0-9]+", fold_for_search(case.summary))) if not case.achievement_id else ""
    for honour in record.honours:
        is_described_again = (
            honour.kind is CommendationKind.SUDDEN and honour.achievement_id and honour.achievement_id in summary_slug
        )
        if (
            not honour.cancelled
            and honour.year == case.year
            and (is_described_again or _is_reworded(case.achievement_id, honour.achievement_id))
        ):
            yield honour.achievement_name or honour.achievement_id

    for other_case in cases:
        if other_case.stage not in RELEASING_STAGES and _may_be_same_deed(case, other_case):
            yield other_case.achievement_name or other_case.achievement_id


def list_similar_cancelled_cases(case: Nomination, cases: Iterable[Nomination]) -> Iterator[Nomination]:
    for other_case in cases:
        if other_case.stage not in CANCELLED_STAGES or other_case.id == case.id:
            continue

        is_same_deed = bool(case.achievement_id) and other_case.achievement_id == case.achievement_id
        is_merit = case.kind is other_case.kind is CommendationKind.MERIT
        is_same_merit = is_merit and (other_case.award_id, other_case.year) == (case.award_id, case.year)
        if (
            (is_same_deed and not case.period.is_separate_from(other_case.period))
            or is_same_merit
            or _may_be_same_deed(case, other_case)
        ):
            yield other_case


def list_unnamed_awards(case: Nomination, record: SubjectRecord, rulebook: Rulebook | None) -> Iterator[Honour]:
    """Yield the imported or declared awards that name no achievement, and so may be for this case's achievement."""
    if not case.achievement_id:
        return

    for honour in resolve_imported_award_ids(record, rulebook.awards if rulebook else ()).honours:
        is_unnamed = not (honour.cancelled or honour.nomination_id or honour.achievement_id)
        is_alike = honour.year == case.year and (honour.award_id == case.award_id or honour.kind is case.kind)
        if is_unnamed and is_alike and (honour.decided_on or date.max) >= case.period.days[0]:
            yield honour


def _may_be_same_deed(case: Nomination, other_case: Nomination) -> bool:
    """Return whether two cases of one year may be for the same deed: similar names, or two different sudden deeds."""
    is_sudden = (
        case.kind is other_case.kind is CommendationKind.SUDDEN and case.achievement_id != other_case.achievement_id
    )
    return other_case.year == case.year and (is_sudden or _is_reworded(case.achievement_id, other_case.achievement_id))


def _is_reworded(achievement_id: str, other_id: str) -> bool:
    """Return whether two achievement ids differ, but one contains all the words of the other."""
    words = set(achievement_id.split("-"))
    other_words = set(other_id.split("-"))
    are_different = bool(achievement_id and other_id) and achievement_id != other_id
    return are_different and (words <= other_words or other_words <= words)
