"""Check what a person has on all their records: each award once, one prize a day, and records that agree."""

import json
from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping
from datetime import datetime

from suyton.domain.audit import UNMET_CONDITIONS_FACT, Entry
from suyton.domain.consistency import remedies
from suyton.domain.decision.state import Decision, Recipient
from suyton.domain.final_check.check import FinalCheck, SameDayPrizes
from suyton.domain.final_check.duplicate_awards import Progress, Repeat, Repeated
from suyton.domain.final_check.namesakes import list_namesake_repeats
from suyton.domain.final_check.warnings import list_holds_and_measures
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
_DOUBTS = {
    GeneralRuleId.HOLD: "its nominee was on hold",
    GeneralRuleId.DISCIPLINE_PERIOD: "its nominee was under a disciplinary measure",
    NAMESAKE: "a record that may be its nominee's has the same once-only award, or an award for the same achievement",
}


def verify_awarded_once(
    case: Nomination, repeats: Iterable[Repeat], awarded_at: Mapping[str, datetime]
) -> Iterator[Violation]:
    """Check that an awarded case does not duplicate another award of its nominee; of two cases, report the later."""
    reported_awards = set()
    for repeat in repeats:
        other_id = repeat.nomination_id
        is_later = other_id not in awarded_at or (awarded_at[other_id], other_id) < (case.stage_since, case.id)
        other_award = other_id or f"an imported or declared award (decision {repeat.decision_number or 'unknown'})"
        if is_later and other_award not in reported_awards:
            reported_awards.add(other_award)
            detail = _DETAILS[repeat.what].format(other=other_award)
            yield Violation(Invariant.ONCE_ONLY, case.chain, detail, remedies.REVIEW)


def verify_doubts_recorded(check: FinalCheck, award: Entry) -> Iterator[Violation]:
    """Check that an award's audit entry records each kind of warning that applied when it was granted."""
    case = check.case
    evidence = check.evidence
    warning_rule_ids = {
        finding.rule_id for finding in list_holds_and_measures(case, evidence.facts, evidence.other_cases, award.at)
    }
    for namesake in evidence.namesakes:
        # Of two cases, the later one is reported.
        later_facts = (fact.content for fact in namesake.facts if (fact.declared_at or award.at) > award.at)
        later_case_ids = {fact.nomination_id for fact in later_facts if isinstance(fact, Honour)} - {""}
        repeats = list_namesake_repeats(case, namesake, check.rulebook)
        if any(
            repeat.progress is Progress.GRANTED and repeat.nomination_id not in later_case_ids for repeat in repeats
        ):
            warning_rule_ids.add(NAMESAKE)

    recorded_findings = json.loads(award.facts.get(UNMET_CONDITIONS_FACT, "[]"))
    recorded_rule_ids = {finding["code"].partition(".")[0] for finding in recorded_findings}
    for rule_id in sorted(warning_rule_ids - recorded_rule_ids):
        detail = f"it was awarded without a warning that {_DOUBTS[rule_id]}"
        yield Violation(Invariant.NOTHING_UNSEEN, case.chain, detail, remedies.REVIEW)


def build_renaming_without_warning_violation(case: Nomination) -> Violation:
    detail = "it was corrected without a warning that another record of its unit has the new name"
    return Violation(Invariant.NOTHING_UNSEEN, case.chain, detail, remedies.REVIEW)


def verify_only_highest_prize_paid(titles: Iterable[Decision], nominees: Mapping[str, Hashable]) -> Iterator[Violation]:
    """Check that a person gets only the highest prize among their titles of one day for the same award year.

    ``titles`` are that day's decisions, oldest first. ``nominees`` maps each nomination id to its person and year.
    """
    titles_by_nominee: defaultdict[Hashable, list[Recipient]] = defaultdict(list)
    for decision in titles:
        for recipient in decision.current_recipients:
            earlier_titles = titles_by_nominee[nominees.get(recipient.nomination_id, recipient.nomination_id)]
            prizes = SameDayPrizes.add_up(recipient, earlier_titles)
            earlier_titles.append(recipient)
            if prizes.is_overpaid:
                detail = (
                    f"the titles of that day pay the nominee of {recipient.nomination_id} {prizes.paid_vnd}, "
                    f"but only the highest prize of {prizes.highest_vnd} is due"
                )
                yield Violation(Invariant.MONEY_FOLLOWS_DATE, decision.chain, detail, remedies.REVIEW)


def verify_linked_records_agree(file: SubjectFile) -> Iterator[Violation]:
    chain = file.linked.newest.chain
    if file.linked.is_forked:
        detail = f"the records {', '.join(sorted(file.linked.ids))} do not continue one another in one line"
        yield Violation(Invariant.ONE_SOURCE, chain, detail, remedies.LINK_AGAIN)
    if list_differing_births(file.linked):
        detail = "its linked records have different dates of birth"
        yield Violation(Invariant.ONE_SOURCE, chain, detail, remedies.CORRECT_RECORD)
    for year in list_years_rated_differently(file.facts):
        detail = f"its person has different ratings for {year}"
        yield Violation(Invariant.ONE_SOURCE, chain, detail, remedies.CORRECT_RECORD)
