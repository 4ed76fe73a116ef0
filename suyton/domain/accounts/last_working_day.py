"""Move or cancel a person's last working day, with their roles and successors."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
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
    """The successors named with the last day who are still to take over."""
    appointed_successors: tuple[Successor, ...]
    """Those of them who were given a term for it."""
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
        return replace(appointment, valid_to=_find_original_role_end(entries, appointment.valid_from, self.closes_at))

    def keep_successors(self, request: DismissPerson) -> DismissPerson:
        """Return the request with the earlier successors to the offices for which it names none."""
        reassigned_offices = {successor.office for successor in request.successors}
        kept_successors = (successor for successor in self.successors if successor.office not in reassigned_offices)
        return replace(request, kept_successors=tuple(kept_successors))

    def list_successor_requests(
        self, request: DismissPerson | ReadmitPerson, person: Person, at: datetime
    ) -> Iterator[tuple[str, OnPerson]]:
        """Yield the requests that cancel the successors' terms and, if the last day was moved, assign them again."""
        last_day = to_local_date(self.closes_at) - _DAY
        for successor in self.appointed_successors:
            relief = Relieve(request.actor, successor.office, request.reason, last_day, term_begins_at=self.closes_at)
            yield successor.account_id, relief

        if isinstance(request, DismissPerson):
            yield from self.keep_successors(request).list_follow_up_requests(person, at)


def trace_successors(
    successors_by_leaver_id: Mapping[str, Iterable[Successor]], leaver_id: str, office: Office
) -> Iterator[str]:
    """Yield the ids of a person's successors in an office, and then of their successors."""
    account_ids = [leaver_id]
    for account_id in account_ids:
        for successor in successors_by_leaver_id.get(account_id, ()):
            if successor.office == str(office) and successor.account_id not in account_ids:
                account_ids.append(successor.account_id)
                yield successor.account_id


def _find_original_role_end(entries: Iterable[Entry], begins_at: datetime, closes_at: datetime) -> datetime | None:
    """Find when the term that began at ``begins_at`` was to end, from the entries that assigned and shortened it."""
    end_times: list[datetime] = []
    for entry in entries:
        if begins_on := entry.facts.get("begins_on"):
            if max(start_of_day(date.fromisoformat(begins_on)), entry.at) != begins_at:
                continue  # another term in the same office
            end_times = []
        if ends_on := entry.facts.get("ends_on"):
            end_times.append(start_of_day(date.fromisoformat(ends_on) + _DAY))

    ends_at = min((end_time for end_time in end_times if end_time > begins_at), default=None)
    return ends_at and max(ends_at, closes_at)
