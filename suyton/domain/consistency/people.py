"""Check what a person has on all their records: each award once, one prize a day, and records that agree."""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping
from datetime import datetime

from suyton.domain.consistency import remedies
from suyton.domain.decision.decision import Decision, Recipient
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.nomination.final_check import SameDayPrizes
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.repeats import Repeat, Repeated
from suyton.domain.record.linked_records import SubjectFile
from suyton.domain.record.linking import list_differing_births, list_years_rated_differently

_DETAILS = {
    Repeated.AWARD: "its award is given only once, and {other} gave it already",
    Repeated.ACHIEVEMENT: "its achievement is rewarded only once, and {other} rewarded it already",
    Repeated.YEAR: "its year's merit is rewarded only once, and {other} rewarded it already",
    Repeated.ANNUAL: "its award is given only once for a year, and {other} gave it already",
    Repeated.DECISION: "its decision gives the same nominee the award of {other} too",
}


def verify_awarded_once(
    case: Nomination, repeats: Iterable[Repeat], awarded_at: Mapping[str, datetime]
) -> Iterator[Violation]:
    """Check that an awarded case repeats no award of its nominee. Of two cases, the later one is reported."""
    reported = set()
    for repeat in repeats:
        other_id = repeat.nomination_id
        is_later = other_id not in awarded_at or (awarded_at[other_id], other_id) < (case.stage_since, case.id)
        other = other_id or f"an imported or declared award (decision {repeat.decision_number or 'unknown'})"
        if is_later and other not in reported:
            reported.add(other)
            detail = _DETAILS[repeat.what].format(other=other)
            yield Violation(Invariant.ONCE_ONLY, case.chain, detail, remedies.REVIEW)


def verify_only_highest_prize_paid(titles: Iterable[Decision], nominees: Mapping[str, Hashable]) -> Iterator[Violation]:
    """Check the titles of one day, oldest first. ``nominees`` has the person and year of each nomination."""
    earlier: defaultdict[Hashable, list[Recipient]] = defaultdict(list)
    for decision in titles:
        for one in decision.standing:
            own = earlier[nominees.get(one.nomination_id, one.nomination_id)]
            prizes = SameDayPrizes.add_up(one, own)
            own.append(one)
            if prizes.is_overpaid:
                detail = (
                    f"the titles of that day pay the nominee of {one.nomination_id} {prizes.paid_vnd}, "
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
