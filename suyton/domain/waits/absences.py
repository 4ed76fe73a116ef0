"""When an officer was away, as their account's audit entries say.

Roles are never backdated, and a substitute's ends if they leave. So the entries know days that the roles do not.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from suyton.domain.accounts.procedure import ABSENCE_ENDED_TAG, ABSENCE_TAG, DISMISSED_TAG
from suyton.domain.audit import Entry
from suyton.domain.units.derived_roles import local_midnight_in_utc


@dataclass(frozen=True)
class Absence:
    tag: str
    """The event type that recorded it."""
    begins_at: datetime
    ends_at: datetime


def list_absences(entries: Sequence[Entry]) -> Iterator[Absence]:
    """Yield the recorded absences, and the days between a last day and its late entry."""
    for position, entry in enumerate(entries):
        if entry.tag == DISMISSED_TAG and "ends_on" in entry.facts:
            yield Absence(entry.tag, _read_end(entry), entry.at)
        elif entry.tag == ABSENCE_TAG:
            yield Absence(entry.tag, _read_beginning(entry), _find_real_end(entry, entries[position + 1 :]))


def _find_real_end(entry: Entry, later_entries: Sequence[Entry]) -> datetime:
    """Find when an absence ended: as planned, by a return to work, or when an overlapping one replaced it."""
    begins_at = _read_beginning(entry)
    ends_at = _read_end(entry)
    for later in later_entries:
        if later.tag == ABSENCE_ENDED_TAG:
            ends_at = min(ends_at, later.at)
        elif later.tag == ABSENCE_TAG and _read_beginning(later) < ends_at and begins_at < _read_end(later):
            ends_at = _read_beginning(later) if begins_at < later.at else begins_at
    return ends_at


def _read_beginning(entry: Entry) -> datetime:
    return local_midnight_in_utc(date.fromisoformat(entry.facts["begins_on"]))


def _read_end(entry: Entry) -> datetime:
    return local_midnight_in_utc(date.fromisoformat(entry.facts["ends_on"]) + timedelta(days=1))
