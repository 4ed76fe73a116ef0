"""An act is written before Temporal knows that it was accepted: a crash between leaves it forgotten."""

import logging
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from functools import partial

from starlette.concurrency import run_in_threadpool
from temporalio.client import (
    Client,
    WorkflowUpdateFailedError,
    WorkflowUpdateRPCTimeoutOrCancelledError,
)

from api.chores import Chore
from api.engine.absences import NotRunning, cancellable, missing_workflow, send_signal
from api.engine.repairs import BringBack
from suyton.domain.audit import SealedEntry
from suyton.domain.authority import PROCESS
from suyton.persistence.register_queries import HistoryFilter, RegisterQueries
from suyton.persistence.transactions import read_all
from workflows.addresses import is_workflow
from workflows.connection import RPC_LIMIT
from workflows.messages import UnknownAct

SETTLED_AFTER = timedelta(minutes=1)
"""By then an act has been confirmed or lost: a local activity may take 15 seconds."""
LOOKS_BACK = timedelta(days=1)
"""How far the first look after a start goes back: the service may have been down for a night."""

log = logging.getLogger("suyton.forgotten")


class ForgottenActs(Chore):
    """Tells a workflow of an act that stands in the book and that Temporal does not know."""

    name = "forgotten"
    pause_seconds = 60.0

    def __init__(self, records: RegisterQueries, client: Client, bring_back: BringBack) -> None:
        super().__init__()
        self._records = records
        self._client = client
        self._bring_back = bring_back
        self._seen_until: datetime | None = None

    async def take_turn(self) -> None:
        await self.look(datetime.now(UTC))

    async def look(self, now: datetime) -> int:
        """Look for every act since the last look that came through; how many cases were told."""
        until = now - SETTLED_AFTER
        since = self._seen_until or until - LOOKS_BACK
        latest = await run_in_threadpool(lambda: list(self._latest(since, until)))
        told = [await self._tell(one) for one in latest if not await self._is_known(one)]
        self._seen_until = until
        return sum(told)

    def _latest(self, since: datetime, until: datetime) -> Iterator[SealedEntry]:
        """The last act of each case, where a person did it: whatever it follows is known."""
        wanted = HistoryFilter(since=since, before=until)
        seen: set[str] = set()
        for sealed in read_all(partial(self._records.history, wanted)):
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
            return True  # refused when it was sent again, or on its way still
        except NotRunning:
            return False
        return True

    async def _tell(self, sealed: SealedEntry) -> bool:
        chain, unknown = sealed.entry.chain, UnknownAct(sealed.entry.key)
        if not await send_signal(self._client, chain, "look_up", unknown):
            # A case that is over did all that followed before it ended.
            return await self._bring_back(chain)
        # Perhaps for nothing: Temporal knows the updates of a case's last run only.
        log.info("case.told_to_look_up", extra={"chain": chain})
        # Where the engine was put back, a worker may remember too much to hear it.
        await self._bring_back(chain)
        return True
