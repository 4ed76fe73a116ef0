"""Divide the standing body's waits among the officers who had the dossier."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from itertools import zip_longest

from suyton.domain.audit import Entry
from suyton.domain.nomination.officer_assignment import RELEASED_TAG
from suyton.domain.roles_and_permissions import Appointment, Role
from suyton.domain.waits.derivation import Wait
from suyton.domain.working_days import to_local_date


def divide_among_officers(wait: Wait, casework_entries: Iterable[Entry]) -> Iterator[Wait]:
    """Yield one wait for each officer who had the dossier during a nomination's wait, and for each time without one."""
    task = wait.task
    if task is None or task.role is not Role.STANDING_OFFICER:
        yield wait
        return

    for entry in casework_entries:
        if wait.end and wait.end.at <= entry.at:
            break
        if wait.since < entry.at:
            is_paper_earlier = wait.paper_date is not None and wait.paper_date <= to_local_date(entry.at)
            ended_part = replace(wait, end=entry, paper_date=wait.paper_date if is_paper_earlier else None)
            yield ended_part
            wait = replace(wait, ready_at=entry.at, inherits_delay=bool(ended_part.is_late(entry.at)))
        wait = replace(wait, task=replace(task, account_id=entry.facts.get("officer")))
    yield wait


def add_departures(
    casework_entries: Sequence[Entry], appointments_by_officer_id: Mapping[str, Sequence[Appointment]], now: datetime
) -> Iterator[Entry]:
    """Add a release wherever an officer left the standing body and no successor got the dossier."""
    for entry, next_entry in zip_longest(casework_entries, casework_entries[1:]):
        yield entry
        left_at = _find_departure(appointments_by_officer_id.get(entry.facts.get("officer", ""), ()), entry.at)
        is_handed_over = next_entry is not None and next_entry.role == Role.PROCESS
        if left_at and left_at < (next_entry.at if next_entry else now) and not is_handed_over:
            yield replace(entry, tag=RELEASED_TAG, at=left_at, role=Role.PROCESS, facts={})


def _find_departure(appointments: Sequence[Appointment], after: datetime) -> datetime | None:
    """Find the first end of an appointment that no other one continues."""
    ends = sorted(appointment.valid_to for appointment in appointments if appointment.valid_to)
    for end in ends:
        if after < end and not any(appointment.is_live(end) for appointment in appointments):
            return end
    return None
