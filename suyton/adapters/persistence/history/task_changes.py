"""Reads which tasks audit entries opened and ended."""

from collections import defaultdict
from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.domain.waits.recorded_tasks import AWAITS_FACT, TASKS_FACT, build_task_chain, get_case_chain
from suyton.domain.waits.task_changes import TaskChanges, TaskEntry, list_task_changes

_SELECT_TASK_ENTRIES = select(
    EntryRow.id,
    EntryRow.chain,
    EntryRow.tag,
    EntryRow.role,
    EntryRow.scope_id,
    EntryRow.on_behalf_of,
    EntryRow.facts[AWAITS_FACT].as_string(),
    EntryRow.facts[TASKS_FACT].as_string(),
).order_by(EntryRow.id)
"""Both chains of a case are written under the case's lock, so the ids give their common order."""


def read_task_changes(
    session: Session, case_chains: Collection[str], except_tags: Collection[str] = ()
) -> dict[int, TaskChanges]:
    """Map the id of every entry of these cases and their task chains to the changes of tasks that it records."""
    chains = [*case_chains, *map(build_task_chain, case_chains)]
    query = _SELECT_TASK_ENTRIES.where(EntryRow.chain.in_(chains), EntryRow.tag.not_in(except_tags))
    entries_by_case: defaultdict[str, dict[int, TaskEntry]] = defaultdict(dict)
    for entry_id, chain, *columns in session.execute(query):
        entries_by_case[get_case_chain(chain)][entry_id] = TaskEntry(*columns)

    changes_by_entry_id: dict[int, TaskChanges] = {}
    for entries_by_id in entries_by_case.values():
        changes_by_entry_id.update(zip(entries_by_id, list_task_changes(entries_by_id.values()), strict=True))
    return changes_by_entry_id
