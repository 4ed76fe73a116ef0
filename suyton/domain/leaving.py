"""Move or cancel a person's last working day, with their roles and successors."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta

from suyton.domain.audit import Entry
from suyton.domain.authority import Appointment
from suyton.domain.calendar import start_of_day, to_local_date
from suyton.domain.person import DismissPerson, Office, OnPerson, Person, ReadmitPerson, Relieve, Successor

_DAY = timedelta(days=1)


@dataclass(frozen=True)
class PlannedLeaving:
    """A person's scheduled last day, which has not yet passed."""

    closes_at: datetime
    entries: Sequence[Entry]
    """The audit entries of the account, oldest first."""
    successors: tuple[Successor, ...]
    """The successors named with the last day who have yet to take over."""
    filled: frozenset[Office] = frozenset()
    """Single-holder roles that have since been given to somebody else."""

    def restore_role_end_dates(self, person: Person) -> Person:
        """Return the person with the end dates that their roles had before the last day."""
        return replace(person, offices=tuple(map(self._restore_role_end_date, person.offices)))

    def _restore_role_end_date(self, appointment: Appointment) -> Appointment:
        office = Office(appointment.role, appointment.scope_id)
        if appointment.in_place_of or appointment.valid_to != self.closes_at or office in self.filled:
            return appointment
        entries = (one for one in self.entries if one.facts.get("office") == str(office))
        return replace(appointment, valid_to=_find_original_role_end(entries, self.closes_at))

    def list_successor_requests(
        self, request: DismissPerson | ReadmitPerson, person: Person, at: datetime
    ) -> Iterator[tuple[str, OnPerson]]:
        """Yield the requests that end the successors' roles and, if the last day was moved, assign the roles again."""
        last_day = to_local_date(self.closes_at) - _DAY
        for one in self.successors:
            yield one.account_id, Relieve(request.actor, one.office, request.reason, last_day)
        if isinstance(request, DismissPerson):
            reassigned_offices = {one.office for one in request.successors}
            unchanged = (one for one in self.successors if one.office not in reassigned_offices)
            yield from replace(request, successors=(*unchanged, *request.successors)).list_follow_up_requests(
                person, at
            )


def _find_original_role_end(entries: Iterable[Entry], closes_at: datetime) -> datetime | None:
    """Find when a role was to end, from the entries that assigned and shortened it."""
    ends: list[str] = []
    for entry in entries:
        if begins_on := entry.facts.get("begins_on"):
            if start_of_day(date.fromisoformat(begins_on)) >= closes_at:
                continue
            ends = []
        if ends_on := entry.facts.get("ends_on"):
            ends.append(ends_on)
    return max(start_of_day(date.fromisoformat(min(ends)) + _DAY), closes_at) if ends else None
