"""Move or cancel a person's last working day, with their roles and successors."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta

from suyton.domain.accounts.requests import DismissPerson, OnPerson, ReadmitPerson, Relieve
from suyton.domain.accounts.state import Office, Person, Successor
from suyton.domain.audit import Entry
from suyton.domain.roles_and_permissions import Appointment
from suyton.domain.working_days import start_of_day, to_local_date

_DAY = timedelta(days=1)


@dataclass(frozen=True)
class PlannedLeaving:
    """A person's scheduled last day, which has not yet passed."""

    closes_at: datetime
    entries: Sequence[Entry]
    """The audit entries of the account, oldest first."""
    successors: tuple[Successor, ...]
    """The successors named with the last day who have yet to take over."""
    filled_roles: frozenset[Office] = frozenset()
    """Single-holder roles that have since been given to somebody else."""

    def restore_role_end_dates(self, person: Person) -> Person:
        """Return the person with the end dates that their roles had before the last day."""
        return replace(person, offices=tuple(map(self._restore_role_end_date, person.offices)))

    def _restore_role_end_date(self, appointment: Appointment) -> Appointment:
        role_at_scope = Office(appointment.role, appointment.scope_id)
        if appointment.in_place_of or appointment.valid_to != self.closes_at or role_at_scope in self.filled_roles:
            return appointment
        entries = (entry for entry in self.entries if entry.facts.get("office") == str(role_at_scope))
        return replace(appointment, valid_to=_find_original_role_end(entries, self.closes_at))

    def list_successor_requests(
        self, request: DismissPerson | ReadmitPerson, person: Person, at: datetime
    ) -> Iterator[tuple[str, OnPerson]]:
        """Yield the requests that end the successors' roles and, if the last day was moved, assign the roles again."""
        last_day = to_local_date(self.closes_at) - _DAY
        for successor in self.successors:
            yield successor.account_id, Relieve(request.actor, successor.office, request.reason, last_day)

        if isinstance(request, DismissPerson):
            reassigned_roles = {successor.office for successor in request.successors}
            unchanged_successors = (
                successor for successor in self.successors if successor.office not in reassigned_roles
            )
            full_request = replace(request, successors=(*unchanged_successors, *request.successors))
            yield from full_request.list_follow_up_requests(person, at)


def _find_original_role_end(entries: Iterable[Entry], closes_at: datetime) -> datetime | None:
    """Find when a role was to end, from the entries that assigned and shortened it."""
    end_days: list[str] = []
    for entry in entries:
        if begins_on := entry.facts.get("begins_on"):
            if start_of_day(date.fromisoformat(begins_on)) >= closes_at:
                continue
            end_days = []  # a new assignment supersedes the end days of the earlier one
        if ends_on := entry.facts.get("ends_on"):
            end_days.append(ends_on)

    if not end_days:
        return None
    last_day = date.fromisoformat(min(end_days))
    return max(start_of_day(last_day + _DAY), closes_at)
