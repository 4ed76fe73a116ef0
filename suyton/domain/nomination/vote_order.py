"""What must have happened before the council votes on a nomination.

The times at which a case was entered and appraised here do not count, so a past vote can be entered from its minutes.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from suyton.domain.audit import Entry
from suyton.domain.ballot.paper_count import PAPER_COUNT_FACT
from suyton.domain.calendar import to_local_date
from suyton.domain.nomination import receipt
from suyton.domain.nomination.candidature import get_stated_period
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationAct, list_audit_tags
from suyton.domain.rules.terms import CommendationKind

_ENDORSEMENT_TAGS = list_audit_tags(NominationAct.ACCLAIM, NominationAct.NOTE_NEW_COUNT)
VOTE_ORDER_TAGS = receipt.RECEIPT_HISTORY_TAGS | _ENDORSEMENT_TAGS
"""The audit entries that `find_earliest_council_day` reads."""


@dataclass(frozen=True, order=True)
class EarliestDay:
    day: date
    cause: str
    """What happened on it: ``achievement``, ``bloc_vote`` or ``receipt``."""


def find_earliest_council_day(case: Nomination, entries: Sequence[Entry]) -> EarliestDay:
    """Return the earliest day on which the council may vote on the case, and the event that sets that day.

    It is the latest of the achievement's date, the bloc's vote, and any day of receipt that the standing body
    entered.
    """
    entries = receipt.list_entries_since_proposal(entries)
    deed_ended_on = get_stated_period(case)[1] if case.kind is CommendationKind.SUDDEN else None
    days = [EarliestDay(deed_ended_on or receipt.get_first_day_of_achievement(case), "achievement")]

    if endorsement := next((entry for entry in reversed(entries) if entry.tag in _ENDORSEMENT_TAGS), None):
        days.append(EarliestDay(get_day_of_vote(endorsement), "bloc_vote"))
    if case.received_at and receipt.find_last_receipt_entry(entries):
        days.append(EarliestDay(to_local_date(case.received_at), "receipt"))
    return max(days)


def get_day_of_vote(result: Entry) -> date:
    """Return the day of a vote: from the minutes if it was on paper, else from the audit entry of its result."""
    held_at = result.facts.get(PAPER_COUNT_FACT)
    return to_local_date(datetime.fromisoformat(held_at) if held_at else result.at)
