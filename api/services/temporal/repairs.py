"""Restarts lost or stale workflows from the state in the database.

Restoring Temporal from a backup loses later events, and a workflow may be terminated by mistake.
The new workflow starts from the stored case, as after continue-as-new, and resends its signals.
Each signal has an idempotency key, so none is applied twice.
"""

import asyncio
import logging
from collections.abc import Awaitable, Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import Enum, StrEnum, auto

from temporalio.client import (
    Client,
    RPCError,
    WorkflowExecutionStatus,
    WorkflowHandle,
    WorkflowQueryFailedError,
    WorkflowUpdateRPCTimeoutOrCancelledError,
)
from temporalio.service import RPCStatusCode

from api.services.temporal.errors import NotRunning, missing_workflow, translate_temporal_errors
from api.services.temporal.starts import Starts, WorkflowStart, start_from
from suyton.adapters.persistence.audit_log import receipt_of
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.ballot.ballot import Candidate
from suyton.domain.errors import DomainError, EngineAway, Unavailable, Unknown
from suyton.domain.nomination.procedure import NominationStage
from suyton.ports import Rulebooks
from workflows.base.ids import TASK_QUEUE, is_workflow
from workflows.base.options import RECEIPTS_KEPT
from workflows.connection import RPC_LIMIT
from workflows.messages import (
    RoundCase,
    SittingCase,
    Unheard,
    WorkerProgress,
)

AT_ONCE = 16
"""Cases compared concurrently; a worker may have to replay each one's history."""
SETTLED_SECONDS = 2.0
"""Time for a running workflow to catch up with an act that it was writing."""

log = logging.getLogger("suyton.repairs")


class Gap(StrEnum):
    """How the database and Temporal differ on a case."""

    GONE = "gone"
    """The case is open, but no workflow is running."""
    BEHIND = "behind"
    """The workflow knows fewer acts than the database."""
    REMEMBERED = "remembered"
    """Temporal was restored, but a worker has newer cached state.

    The worker ignores new events until the history is as long as before.
    """
    AHEAD = "ahead"
    """The workflow knows acts that the database has lost."""
    SILENT = "silent"
    """The workflow runs but does not answer: there is no worker, or none can run it."""
    UNHEARD = "unheard"
    """A closed round, sitting or decision has not delivered its result to a nomination."""


REPAIRABLE_GAPS = frozenset({Gap.GONE, Gap.BEHIND, Gap.REMEMBERED, Gap.UNHEARD})
"""The gaps where the database is complete, so that a restart loses nothing."""


@dataclass(frozen=True)
class CaseGap:
    """A case on which the database and Temporal differ."""

    chain: str
    gap: Gap
    registered: int
    """The number of acts in the database."""
    known: int = 0
    """The number of acts that the workflow knows."""
    run_id: str = ""
    """The inspected run; empty if none is running."""


class Obstacle(Enum):
    """Whether the cause of a failed act is gone, about to go, or lasting."""

    GONE = auto()
    """The act may be sent again at once."""
    GOING = auto()
    """The case is about to move by itself."""
    LASTING = auto()


RestartWorkflow = Callable[[str], Awaitable[bool]]
"""Restarts an open case's missing workflow; returns whether the case should now be running."""


class Repairs:
    """Compares cases with their workflows and restarts them. Safe to run concurrently."""

    def __init__(
        self, client: Client, database: Database, rulebooks: Rulebooks, task_queue: str = TASK_QUEUE
    ) -> None:
        self._client = client
        self._records = database.records
        self._registered = database.registered
        self._rulebooks = rulebooks
        self._starts = Starts(client, task_queue)

    # --- what differs --------------------------------------------------------------------------

    async def compare(self) -> tuple[CaseGap, ...]:
        """List all cases that differ: nominations first, then the lists that signal them."""
        chains = dict.fromkeys(await run_in_threadpool(self._registered.open_cases))
        async for run in self._client.list_workflows('ExecutionStatus = "Running"'):
            if is_workflow(run.id):
                chains.setdefault(run.id)
        slots = asyncio.Semaphore(AT_ONCE)

        async def looked_at(chain: str) -> CaseGap | None:
            async with slots:
                return await self.look(chain)

        looked = await asyncio.gather(*map(looked_at, chains))
        found = {one.chain: one for one in looked if one is not None}
        for chain in await run_in_threadpool(self._registered.find_lists_with_pending_signals):
            # A closed list keeps running until it has signalled all its nominations.
            if chain not in found and not await self._is_running(chain):
                standing = await run_in_threadpool(self._registered.standing, chain)
                found[chain] = CaseGap(chain, Gap.UNHEARD, standing.revision, standing.revision)
        return tuple(found.values())

    async def _is_running(self, chain: str) -> bool:
        with suppress(NotRunning), missing_workflow():
            run = await self._client.get_workflow_handle(chain).describe(rpc_timeout=RPC_LIMIT)
            return run.status is WorkflowExecutionStatus.RUNNING
        return False

    async def look(self, chain: str) -> CaseGap | None:
        """Return how the database and Temporal differ on a case, or None if they agree."""
        before = await self._difference(chain)
        if before is None or before.gap is not Gap.BEHIND:
            return before
        await asyncio.sleep(SETTLED_SECONDS)
        now = await self._difference(chain)
        has_moved = now is not None and now.gap is Gap.BEHIND and now.known >= before.registered
        return None if has_moved else now

    async def _difference(self, chain: str) -> CaseGap | None:
        # Read the worker, then Temporal, then the database: each should know at least as much as
        # the one before.
        handle = self._client.get_workflow_handle(chain)
        try:
            with missing_workflow():
                known = await _ask_progress(handle)
                run = await handle.describe(rpc_timeout=RPC_LIMIT)
            is_running, run_id = run.status is WorkflowExecutionStatus.RUNNING, run.run_id
        except NotRunning:
            is_running, run_id, known = False, "", WorkerProgress(0, "", 0)
        standing = await run_in_threadpool(self._registered.standing, chain)
        gap: Gap | None
        if known is not None and known.revision > standing.revision:
            gap = Gap.AHEAD
        elif not is_running:
            gap = None if standing.is_closed else Gap.GONE
        elif known is None:
            gap = Gap.SILENT
        elif known.run_id == run_id and known.events > run.history_length:
            gap = Gap.REMEMBERED
        else:
            gap = None if known.revision == standing.revision else Gap.BEHIND
        if gap is None:
            return None
        revision = known.revision if known else 0
        return CaseGap(chain, gap, standing.revision, revision, run_id if is_running else "")

    # --- why an act failed ---

    async def diagnose_failure(self, chain: str, fault: NotRunning | DomainError) -> Obstacle:
        """Diagnose why an act failed, and restart the case's workflow if it is lost or stale.

        Raises EngineAway if Temporal is unavailable.
        """
        with suppress(NotRunning), translate_temporal_errors():
            if isinstance(fault, NotRunning):
                return Obstacle.GONE if await self.restart_if_lost(chain) else Obstacle.LASTING
            if not isinstance(fault, EngineAway):
                return await self._diagnose_refusal(chain, fault)
            if isinstance(fault.__cause__, WorkflowUpdateRPCTimeoutOrCancelledError):
                await self.restart_lost_lists(chain)
        return Obstacle.LASTING

    async def _diagnose_refusal(self, chain: str, refusal: DomainError) -> Obstacle:
        """Diagnose any kind of refusal: after a restore, a workflow may refuse on stale state."""
        if isinstance(refusal, Unavailable):
            # Temporal may have repeated an old result, so a retry may succeed.
            return Obstacle.GONE
        if named := refusal.facts.get("nomination"):
            chain = f"nomination:{named}"
        is_unsettled = await self._is_unsettled(chain)
        if await run_in_threadpool(self._has_gone_on, chain, refusal):
            return Obstacle.GONE
        return Obstacle.GOING if is_unsettled else Obstacle.LASTING

    def _has_gone_on(self, chain: str, refusal: DomainError) -> bool:
        """Return whether the case has changed since the refusal."""
        try:
            found = self._records.case(chain)
        except Unknown:  # the act would have created it
            return False
        if refusal.revision is None or "nomination" in refusal.facts:
            return refusal.facts.get("stage") not in {None, found.stage}
        return found.revision > refusal.revision

    async def _is_unsettled(self, chain: str) -> bool:
        """Return whether the case is about to change by itself.

        Its ballot is being counted, a list's result is on its way, or it was just restarted.
        """
        if await self._is_over(chain):
            return False
        found = await self._find_and_repair(chain)
        if found is not None:
            return found.gap in REPAIRABLE_GAPS
        return await run_in_threadpool(self._registered.is_moving, chain)

    # --- repairs ---

    async def restart_if_lost(self, chain: str) -> bool:
        """Restart a case's missing workflow; return False if it is closed or not repairable."""
        if await self._is_over(chain):
            return False
        found = await self._find_and_repair(chain)
        return found is None or found.gap in REPAIRABLE_GAPS

    async def restart_lost_lists(self, chain: str) -> None:
        """Restart the lost lists that an unresponsive nomination may be waiting for."""
        for one in await run_in_threadpool(self._registered.lists_of, chain):
            await self.restart_if_lost(one)

    async def _is_over(self, chain: str) -> bool:
        standing = await run_in_threadpool(self._registered.standing, chain)
        return standing.is_closed

    async def _find_and_repair(self, chain: str) -> CaseGap | None:
        found = await self.look(chain)
        if found is not None and found.gap in REPAIRABLE_GAPS:
            await self.mend([found])
        return found

    async def mend(self, found: Iterable[CaseGap]) -> None:
        """Restart these cases, and make the lists that they are on resend their signals."""
        begun: set[str] = set()
        lists: dict[str, str] = {}
        for one in found:
            log.warning("workflow.restarting", extra={"chain": one.chain, "gap": one.gap.value})
            if one.run_id:
                await self._end(one)
            if not one.registered:  # a database restore lost the whole case
                continue
            await self._begin(one.chain, one.chain)
            begun.add(one.chain)
            named = await run_in_threadpool(self._registered.lists_of, one.chain)
            lists |= dict.fromkeys(named, one.chain)
        for chain, by in lists.items():
            if chain not in begun:
                await self._begin(chain, by)

    async def _end(self, one: CaseGap) -> None:
        """Terminate the inspected run, but not one started since."""
        handle = self._client.get_workflow_handle(one.chain, run_id=one.run_id)
        with suppress(NotRunning), missing_workflow():
            await handle.terminate("restarted from the database", rpc_timeout=RPC_LIMIT)

    async def _begin(self, chain: str, by: str) -> None:
        """Start the workflow from the database unless it runs, and make it resend its signals."""
        start = await run_in_threadpool(self._rebuild_input, chain)
        await self._client.start_workflow(
            start.workflow,
            start.case,
            **await self._starts.options(chain, start.case),
            start_signal="say_again",
            start_signal_args=[Unheard(by)],
            rpc_timeout=RPC_LIMIT,
        )

    def _rebuild_input(self, chain: str) -> WorkflowStart:
        """Rebuild the input that the workflow would have passed to continue-as-new."""
        start = start_from(self._records.case(chain), self._records, self._rulebooks)
        latest = self._records.chain(chain)[-RECEIPTS_KEPT:]
        case = replace(start.case, receipts={one.entry.key: receipt_of(one) for one in latest})
        match case:
            case RoundCase(round_):
                case = replace(case, withdrawn=self._withdrawn(round_.slate))
            case SittingCase(sitting):
                items = (*sitting.agenda, *(one.item for one in sitting.set_aside))
                case = replace(case, withdrawn=self._withdrawn(items))
        return replace(start, case=case)

    def _withdrawn(self, candidates: Iterable[Candidate]) -> tuple[str, ...]:
        """List the ids of the candidates that have been withdrawn."""
        listed = self._records.nominations_by_id(one.nomination_id for one in candidates)
        return tuple(one.id for one in listed.values() if one.stage is NominationStage.WITHDRAWN)


async def _ask_progress(handle: WorkflowHandle[object, object]) -> WorkerProgress | None:
    """Query a workflow's progress; return None if it does not answer."""
    try:
        known: WorkerProgress = await handle.query(
            "known", result_type=WorkerProgress, rpc_timeout=RPC_LIMIT
        )
    except WorkflowQueryFailedError:
        return None
    except RPCError as error:
        if error.status in {RPCStatusCode.NOT_FOUND, RPCStatusCode.UNAVAILABLE}:
            raise
        return None
    return known
