"""Check what a person has on all their records: each award once, one prize a day, and records that agree."""

import json
from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping
from datetime import datetime

from suyton.domain.audit import UNMET_CONDITIONS_FACT, Entry
from suyton.domain.award_check.check import AwardCheck
from suyton.domain.award_check.duplicate_awards import Progress, Repeat, Repeated
from suyton.domain.award_check.namesakes import list_namesake_repeats
from suyton.domain.award_check.warnings import list_holds_and_measures
from suyton.domain.consistency import repair_instructions
from suyton.domain.decision.issuing.same_day_prizes import SameDayPrizes, TitlePrize
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.linked_records import SubjectFile
from suyton.domain.record.linking import list_differing_births, list_years_rated_differently
from suyton.domain.record.record import NAMESAKE, Honour
from suyton.domain.rules.award_rules import GeneralRuleId

_DETAILS = {
    Repeated.AWARD: "its award is given only once, and {other} gave it already",
    Repeated.ACHIEVEMENT: "its achievement is rewarded only once, and {other} rewarded it already",
    Repeated.YEAR: "its year's merit is rewarded only once, and {other} rewarded it already",
    Repeated.ANNUAL: "its award is given only once for a year, and {other} gave it already",
    Repeated.DECISION: "its decision gives the same nominee the award of {other} too",
}
_WARNING_TEXTS = {
    GeneralRuleId.HOLD: "its nominee was on hold",
    GeneralRuleId.DISCIPLINE_PERIOD: "its nominee was under a disciplinary measure",
    NAMESAKE: "a record that may be its nominee's has the same once-only award, or an award for the same achievement",
}


def verify_awarded_once(
    case: Nomination, repeats: Iterable[Repeat], award_times_by_case_id: Mapping[str, datetime]
) -> Iterator[Violation]:
    """Check that an awarded case does not duplicate another award of its nominee; of two cases, report the later."""
    reported_awards = set()
    for repeat in repeats:
        other_id = repeat.nomination_id
        is_later = other_id not in award_times_by_case_id or (award_times_by_case_id[other_id], other_id) < (
            case.stage_since,
            case.id,
        )
        other_award = other_id or f"an imported or declared award (decision {repeat.decision_number or 'unknown'})"
        if is_later and other_award not in reported_awards:
            reported_awards.add(other_award)
            detail = _DETAILS[repeat.kind].format(other=other_award)
            yield Violation(Invariant.ONCE_ONLY, case.chain, detail, repair_instructions.REVIEW)


def verify_warnings_recorded(check: AwardCheck, award_entry: Entry) -> Iterator[Violation]:
    """Check that an award's audit entry records each kind of warning that applied when it was granted."""
    case = check.case
    evidence = check.evidence
    warning_rule_ids = {
        finding.rule_id
        for finding in list_holds_and_measures(case, evidence.facts, evidence.other_cases, award_entry.at)
    }
    for namesake in evidence.namesakes:
        # Of two cases, the later one is reported.
        later_facts = (fact.content for fact in namesake.facts if (fact.declared_at or award_entry.at) > award_entry.at)
        later_case_ids = {fact.nomination_id for fact in later_facts if isinstance(fact, Honour)} - {""}
        repeats = list_namesake_repeats(case, namesake, check.rulebook)
        if any(
            repeat.progress is Progress.GRANTED and repeat.nomination_id not in later_case_ids for repeat in repeats
        ):
            warning_rule_ids.add(NAMESAKE)

    recorded_findings = json.loads(award_entry.facts.get(UNMET_CONDITIONS_FACT, "[]"))
    recorded_rule_ids = {finding["code"].partition(".")[0] for finding in recorded_findings}
    for rule_id in sorted(warning_rule_ids - recorded_rule_ids):
        detail = f"it was awarded without a warning that {_WARNING_TEXTS[rule_id]}"
        yield Violation(Invariant.NOTHING_UNSEEN, case.chain, detail, repair_instructions.REVIEW)


def build_renaming_without_warning_violation(case: Nomination) -> Violation:
    detail = "it was corrected without a warning that another record of its unit has the new name"
    return Violation(Invariant.NOTHING_UNSEEN, case.chain, detail, repair_instructions.REVIEW)


def verify_only_highest_prize_paid(
    titles: Iterable[TitlePrize], person_years_by_nomination_id: Mapping[str, Hashable]
) -> Iterator[Violation]:
    """Check that a person gets only the highest prize among their titles of one day for the same award year.

    The titles must be those of that day, oldest first.
    """
    titles_by_person_year: defaultdict[Hashable, list[TitlePrize]] = defaultdict(list)
    for title in titles:
        if title.cancellation:
            continue
        case_id = title.recipient.nomination_id
        earlier_titles = titles_by_person_year[person_years_by_nomination_id.get(case_id, case_id)]
        prizes = SameDayPrizes.add_up(title.recipient, earlier_titles)
        earlier_titles.append(title)
        if prizes.is_overpaid:
            detail = (
                f"the titles of that day pay the nominee of {case_id} {prizes.paid_vnd}, "
                f"but only the highest prize of {prizes.highest_vnd} is due"
            )
            chain = f"decision:{title.grant_id}"
            yield Violation(Invariant.MONEY_FOLLOWS_DATE, chain, detail, repair_instructions.REVIEW)


def verify_linked_records_agree(subject_file: SubjectFile) -> Iterator[Violation]:
    chain = subject_file.linked.newest.chain
    if subject_file.linked.is_forked:
        detail = f"the records {', '.join(sorted(subject_file.linked.ids))} do not continue one another in one line"
        yield Violation(Invariant.ONE_SOURCE, chain, detail, repair_instructions.LINK_AGAIN)
    if list_differing_births(subject_file.linked):
        detail = "its linked records have different dates of birth"
        yield Violation(Invariant.ONE_SOURCE, chain, detail, repair_instructions.CORRECT_RECORD)
    for year in list_years_rated_differently(subject_file.facts):
        detail = f"its person has different ratings for {year}"
        yield Violation(Invariant.ONE_SOURCE, chain, detail, repair_instructions.CORRECT_RECORD)
