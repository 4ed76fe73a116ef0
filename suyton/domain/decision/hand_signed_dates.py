"""The days that a decision signed by hand may bear.

A sheet that the service printed is no older than its draft. Any other may have been signed before it was typed in.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date

from suyton.domain import errors
from suyton.domain.audit import Entry
from suyton.domain.decision.issuing.paper import get_decision_date
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.history.earliest_allowed_dates import EarliestDay, find_last_vote_or_appraisal


@dataclass(frozen=True)
class DraftHistory:
    """The events that limit the signing date of a decision on paper."""

    drafted_on: date
    is_printed: bool
    changed_on: date | None = None
    """The day on which its names or citations last changed."""
    grant: Decision | None = None
    """For a correction or cancellation: the decision that it changes."""
    entries_per_case: Sequence[Sequence[Entry]] = ()
    """For any other: each recipient's audit entries from before the draft."""


def find_earliest_signing_day(history: DraftHistory) -> EarliestDay:
    """Return the earliest day that the sheet may bear, which is never after the day of the draft."""
    if history.is_printed:
        return EarliestDay(history.drafted_on, "printed")

    draft_day = EarliestDay(history.drafted_on, "draft")
    if history.grant:
        earliest_day = EarliestDay(get_decision_date(history.grant), "grant")
    else:
        case_days = (find_last_vote_or_appraisal(entries) or draft_day for entries in history.entries_per_case)
        earliest_day = max(case_days, default=draft_day)
    return earliest_day if earliest_day.day <= history.drafted_on else draft_day


def check_signing_date_order(day: date, history: DraftHistory, later_decisions: Iterable[Decision]) -> None:
    """Raise DayBeforeDraft if the day is too early, or DayAfterChange if it is after a decision that changes this one."""
    earliest_day = find_earliest_signing_day(history)

    # A print is compared with the draft instead. A draft that copies an older sheet is changed to match that sheet.
    copies_older_sheet = max(day, earliest_day.day) < history.drafted_on
    changed_on = None if history.is_printed or copies_older_sheet else history.changed_on
    if changed_on and max(day, earliest_day.day) < changed_on:
        raise errors.DayBeforeDraft(day=day.isoformat(), drafted_on=changed_on.isoformat(), variant="changed")

    if day < earliest_day.day:
        raise errors.DayBeforeDraft(
            day=day.isoformat(),
            drafted_on=history.drafted_on.isoformat(),
            earliest=earliest_day.day.isoformat(),
            variant=earliest_day.cause,
        )

    for later_decision in later_decisions:
        if later_decision.dated_on is not None and later_decision.dated_on < day:
            raise errors.DayAfterChange(number=later_decision.number, day=later_decision.dated_on.isoformat())
