"""Finds acts that were written to the audit log just before a crash, and that Temporal never recorded."""

from datetime import datetime
from functools import partial

from temporalio.client import Client, WorkflowUpdateFailedError, WorkflowUpdateRPCTimeoutOrCancelledError

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.history.entry_filters import HistoryFilter
from suyton.adapters.persistence.paging import iterate_all_items
from suyton.adapters.temporal.connection import RPC_LIMIT
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.audit import Entry
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.services.temporal.errors import NotRunning, propagate_cancellation, translate_workflow_not_found
from workflows.base.ids import is_workflow_case_chain


async def list_cases_with_unknown_act(
    queries: CaseQueries, client: Client, since: datetime, until: datetime
) -> list[str]:
    """List the cases whose last user act in this period is missing from their latest workflow run.

    An earlier run of the workflow may still have processed that act.
    """
    entries = await run_in_threadpool(_list_last_user_acts, queries, since, until)
    return [entry.chain for entry in entries if not await _is_known_to_temporal(client, entry)]


def _list_last_user_acts(queries: CaseQueries, since: datetime, until: datetime) -> list[Entry]:
    """List each case's last audit entry if a user made it. Temporal itself retries acts caused by signals or timers."""
    last_entries_by_chain: dict[str, Entry] = {}
    for sealed_entry in iterate_all_items(
        partial(queries.list_audit_entries, HistoryFilter(since=since, before=until))
    ):
        if is_workflow_case_chain(sealed_entry.entry.chain):
            last_entries_by_chain.setdefault(sealed_entry.entry.chain, sealed_entry.entry)
    return [entry for entry in last_entries_by_chain.values() if entry.account_id != SYSTEM_ACTOR.account_id]


async def _is_known_to_temporal(client: Client, entry: Entry) -> bool:
    update = client.get_workflow_handle(entry.chain).get_update_handle(entry.key)
    try:
        with translate_workflow_not_found(), propagate_cancellation():
            await update.result(rpc_timeout=RPC_LIMIT)
    except (WorkflowUpdateFailedError, WorkflowUpdateRPCTimeoutOrCancelledError):
        return True  # refused on a retry, or still in progress
    except NotRunning:
        return False
    return True
