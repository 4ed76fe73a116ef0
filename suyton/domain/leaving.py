"""Moving or calling off a person's last day: their roles and their successors follow."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta

from suyton.domain.audit import Entry
from suyton.domain.authority import Appointment
from suyton.domain.calendar import HANOI
from suyton.domain.person import DismissPerson, Office, OnPerson, Person, ReadmitPerson, Relieve, Successor, midnight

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

    def restore(self, person: Person) -> Person:
        """Return the person with each role that the last day cut short at its earlier length."""
        return replace(person, offices=tuple(map(self._restore_role, person.offices)))

    def _restore_role(self, held: Appointment) -> Appointment:
        office = Office(held.role, held.scope_id)
        if held.in_place_of or held.valid_to != self.closes_at or office in self.filled:
            return held
        entries = (one for one in self.entries if one.facts.get("office") == str(office))
        return replace(held, valid_to=_find_agreed_end(entries, self.closes_at))

    def follow(
        self, request: DismissPerson | ReadmitPerson, person: Person, at: datetime
    ) -> Iterator[tuple[str, OnPerson]]:
        """Withdraw the successors' roles, and assign them from the new day if there is one."""
        last_day = self.closes_at.astimezone(HANOI).date() - _DAY
        for one in self.successors:
            yield one.account_id, Relieve(request.actor, one.office, request.reason, last_day)
        if isinstance(request, DismissPerson):
            named = {one.office for one in request.successors}
            kept = (one for one in self.successors if one.office not in named)
            yield from replace(request, successors=(*kept, *request.successors)).follow(person, at)


def _find_agreed_end(entries: Iterable[Entry], closes_at: datetime) -> datetime | None:
    """Find when a role was to end, from the entries that assigned and shortened it."""
    ends: list[str] = []
    for entry in entries:
        if begins_on := entry.facts.get("begins_on"):
            if midnight(date.fromisoformat(begins_on)) >= closes_at:
                continue
            ends = []
        if ends_on := entry.facts.get("ends_on"):
            ends.append(ends_on)
    return max(midnight(date.fromisoformat(min(ends)) + _DAY), closes_at) if ends else None
