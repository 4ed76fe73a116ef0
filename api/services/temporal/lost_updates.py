"""Recovers acts written to the audit log just before a crash, which Temporal never recorded."""

import logging
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from functools import partial

from temporalio.client import (
    Client,
    WorkflowUpdateFailedError,
    WorkflowUpdateRPCTimeoutOrCancelledError,
)

from api.services.periodic_task import PeriodicTask
from api.services.temporal.errors import NotRunning, cancellable, missing_workflow, send_signal
from api.services.temporal.repairs import RestartWorkflow
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.adapters.persistence.transactions import read_all
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.audit import SealedEntry
from suyton.domain.authority import PROCESS
from workflows.base.ids import is_workflow
from workflows.connection import RPC_LIMIT
from workflows.messages import UnknownAct

SETTLED_AFTER = timedelta(minutes=1)
"""By then an act is confirmed or lost: a local activity may take 15 seconds."""
LOOKS_BACK = timedelta(days=1)
"""How far back the first check after startup goes: the service may have been down overnight."""

log = logging.getLogger("suyton.forgotten")


class ForgottenActs(PeriodicTask):
    """Signals workflows about acts that are in the audit log but unknown to Temporal."""

    name = "lost_updates"
    pause_seconds = 60.0

    def __init__(
        self, records: RegisterQueries, client: Client, bring_back: RestartWorkflow
    ) -> None:
        super().__init__()
        self._records = records
        self._client = client
        self._bring_back = bring_back
        self._seen_until: datetime | None = None

    async def run_once(self) -> None:
        await self.look(datetime.now(UTC))

    async def look(self, now: datetime) -> int:
        """Check the acts since the last successful check; return how many cases were notified."""
        until = now - SETTLED_AFTER
        since = self._seen_until or until - LOOKS_BACK
        latest = await run_in_threadpool(lambda: list(self._latest(since, until)))
        notified = [
            await self._notify_workflow(one) for one in latest if not await self._is_known(one)
        ]
        self._seen_until = until
        return sum(notified)

    def _latest(self, since: datetime, until: datetime) -> Iterator[SealedEntry]:
        """Yield each case's last audit entry if a user made it; earlier ones are known."""
        query = HistoryFilter(since=since, before=until)
        seen: set[str] = set()
        for sealed in read_all(partial(self._records.history, query)):
            chain = sealed.entry.chain
            if chain not in seen and is_workflow(chain):
                seen.add(chain)
                if sealed.entry.account_id != PROCESS.account_id:
                    yield sealed

    async def _is_known(self, sealed: SealedEntry) -> bool:
        handle = self._client.get_workflow_handle(sealed.entry.chain)
        try:
            with missing_workflow(), cancellable():
                await handle.get_update_handle(sealed.entry.key).result(rpc_timeout=RPC_LIMIT)
        except (WorkflowUpdateFailedError, WorkflowUpdateRPCTimeoutOrCancelledError):
            return True  # refused on a retry, or still in progress
        except NotRunning:
            return False
        return True

    async def _notify_workflow(self, sealed: SealedEntry) -> bool:
        chain, unknown = sealed.entry.chain, UnknownAct(sealed.entry.key)
        if not await send_signal(self._client, chain, "look_up", unknown):
            # Restart a lost workflow. A closed case finished its follow-up work before it ended.
            return await self._bring_back(chain)
        # Possibly needless: Temporal knows only the updates of a workflow's latest run.
        log.info("workflow.catch_up_requested", extra={"chain": chain})
        # After a Temporal restore, a worker with newer cached state may miss the signal.
        await self._bring_back(chain)
        return True
