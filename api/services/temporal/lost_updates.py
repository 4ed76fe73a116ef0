"""Recovers acts written to the audit log just before a crash, which Temporal never recorded."""

import logging
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from functools import partial

from temporalio.client import Client, WorkflowUpdateFailedError, WorkflowUpdateRPCTimeoutOrCancelledError

from api.services.periodic_task import PeriodicTask
from api.services.temporal.errors import NotRunning, propagate_cancellation, send_signal, translate_workflow_not_found
from api.services.temporal.repairs import RestartWorkflow
from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.history.queries import HistoryFilter
from suyton.adapters.persistence.transactions import iterate_all_items
from suyton.adapters.temporal.connection import RPC_LIMIT
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.audit import SealedEntry
from suyton.domain.authority import SYSTEM_ACTOR
from workflows.base.ids import is_workflow_case_chain
from workflows.base.recovery import RecoverableWorkflow
from workflows.messages import UnknownAct

SETTLED_AFTER = timedelta(minutes=1)
"""By then an act is confirmed or lost: a local activity may take 15 seconds."""
INITIAL_LOOKBACK = timedelta(days=1)
"""A whole day, because the service may have been down overnight."""

log = logging.getLogger("suyton.forgotten")


class LostUpdateRecovery(PeriodicTask):
    """Signals workflows about acts that are in the audit log but unknown to Temporal."""

    name = "lost_updates"
    pause_seconds = 60.0

    def __init__(self, records: CaseQueries, client: Client, restart_workflow: RestartWorkflow) -> None:
        super().__init__()
        self._records = records
        self._client = client
        self._bring_back = restart_workflow
        self._seen_until: datetime | None = None

    async def run_once(self) -> None:
        await self.recover_lost_acts(datetime.now(UTC))

    async def recover_lost_acts(self, now: datetime) -> int:
        """Check the acts since the last successful check; return how many cases were notified."""
        until = now - SETTLED_AFTER
        since = self._seen_until or until - INITIAL_LOOKBACK
        latest = await run_in_threadpool(lambda: list(self._list_latest_user_entries(since, until)))
        notified = [
            await self._signal_lost_act_to_workflow(one) for one in latest if not await self._is_known_to_temporal(one)
        ]
        self._seen_until = until
        return sum(notified)

    def _list_latest_user_entries(self, since: datetime, until: datetime) -> Iterator[SealedEntry]:
        """Yield each case's last audit entry if a user made it; Temporal knows earlier ones."""
        query = HistoryFilter(since=since, before=until)
        seen: set[str] = set()
        for audit_entry in iterate_all_items(partial(self._records.list_audit_entries, query)):
            chain = audit_entry.entry.chain
            if chain not in seen and is_workflow_case_chain(chain):
                seen.add(chain)
                if audit_entry.entry.account_id != SYSTEM_ACTOR.account_id:
                    yield audit_entry

    async def _is_known_to_temporal(self, audit_entry: SealedEntry) -> bool:
        handle = self._client.get_workflow_handle(audit_entry.entry.chain)
        try:
            with translate_workflow_not_found(), propagate_cancellation():
                await handle.get_update_handle(audit_entry.entry.key).result(rpc_timeout=RPC_LIMIT)
        except (WorkflowUpdateFailedError, WorkflowUpdateRPCTimeoutOrCancelledError):
            return True  # refused on a retry, or still in progress
        except NotRunning:
            return False
        return True

    async def _signal_lost_act_to_workflow(self, audit_entry: SealedEntry) -> bool:
        chain, unknown = audit_entry.entry.chain, UnknownAct(audit_entry.entry.key)
        if not await send_signal(self._client, chain, RecoverableWorkflow.catch_up, unknown):
            return await self._bring_back(chain)
        # Possibly needless: Temporal knows only the updates of a workflow's latest run.
        log.info("workflow.catch_up_requested", extra={"chain": chain})
        # After a Temporal restore, a worker with newer cached state may miss the signal.
        await self._bring_back(chain)
        return True
