"""Divide the standing body's waits among the officers who had the dossier."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from suyton.domain.audit import Entry
from suyton.domain.roles_and_permissions import Role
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
