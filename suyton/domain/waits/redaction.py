"""Remove from audit entries the tasks that their reader may not know of."""

from collections.abc import Callable
from dataclasses import replace

from suyton.domain.audit import SealedEntry
from suyton.domain.roles_and_permissions import BLOC_ROLES, Role
from suyton.domain.waits.recorded_tasks import AWAITS_FACT, TASKS_FACT, RecordedTask, may_see_task, parse_tasks


def remove_hidden_tasks(sealed_entry: SealedEntry, is_visible: Callable[[RecordedTask], bool]) -> SealedEntry:
    """Remove an entry's list of tasks if one of them is hidden. Any other entry stays whole, and so verifiable."""
    facts = dict(sealed_entry.entry.facts)
    task_lists = [facts.pop(name) for name in (AWAITS_FACT, TASKS_FACT) if name in facts]
    if all(all(map(is_visible, parse_tasks(task_list))) for task_list in task_lists):
        return sealed_entry
    return replace(sealed_entry, entry=replace(sealed_entry.entry, facts=facts, salt=""), is_outline=True)


def remove_tasks_hidden_from_author(sealed_entry: SealedEntry) -> SealedEntry:
    """Redact an entry for its author, who reads it whole, but must not learn from it which agencies were consulted."""
    entry = sealed_entry.entry
    if entry.role not in {*BLOC_ROLES, Role.AGENCY_OFFICER}:
        return sealed_entry
    return remove_hidden_tasks(
        sealed_entry, lambda task: may_see_task(task, may_read_unit=False, agency_ids=[entry.scope_id])
    )
