"""Cases whose workflow is gone, or knows less than the register, begin anew from the register.

An engine that was restored from its backup has lost what came after it, and somebody may have
ended a workflow by mistake. The register knows how each case stands, so its workflow starts there
as one that is carried on as new, and says again what follows. All that it says has its key:
whoever has heard it does not heed it twice.
"""

import asyncio
import logging
from collections.abc import Awaitable, Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import Enum, StrEnum, auto

from starlette.concurrency import run_in_threadpool
from temporalio.client import (
    Client,
    RPCError,
    WorkflowExecutionStatus,
    WorkflowHandle,
    WorkflowQueryFailedError,
    WorkflowUpdateRPCTimeoutOrCancelledError,
)
from temporalio.service import RPCStatusCode

from api.engine.absences import NotRunning, absences, missing_workflow
from api.engine.starts import Starts, WorkflowStart, start_from
from suyton.domain.ballot.ballot import Candidate
from suyton.domain.errors import DomainError, EngineAway, Unavailable, Unknown
from suyton.domain.nomination.nomination import NominationStage
from suyton.persistence.book import receipt_of
from suyton.persistence.database import Database
from suyton.ports import Rulebooks
from workflows.addresses import TASK_QUEUE, is_workflow
from workflows.connection import RPC_LIMIT
from workflows.messages import (
    RoundCase,
    SittingCase,
    Unheard,
    WorkerProgress,
)
from workflows.options import RECEIPTS_KEPT

AT_ONCE = 16
"""Cases that are compared side by side: a worker may have to read the history of each."""
SETTLED_SECONDS = 2.0
"""By then a running case knows of an act that it was writing when it was looked at."""

log = logging.getLogger("suyton.repairs")


class Gap(StrEnum):
    """How register and engine differ on a case."""

    GONE = "gone"
    """The case is not over, and no workflow runs."""
    BEHIND = "behind"
    """Its workflow knows of fewer acts than the register."""
    REMEMBERED = "remembered"
    """The engine was put back, and a worker goes on as if it had not been: it hears nothing new
    until there is as much of it as was lost."""
    AHEAD = "ahead"
    """It knows of acts that the register has lost, and they stand there alone."""
    SILENT = "silent"
    """Its workflow runs and does not answer: no worker is there, or none can go on with it."""
    UNHEARD = "unheard"
    """A list that is over, of which a nomination has not heard what became of it."""


TO_MEND = frozenset({Gap.GONE, Gap.BEHIND, Gap.REMEMBERED, Gap.UNHEARD})
"""Where the register has all that there is, so that nothing is lost by beginning anew."""


@dataclass(frozen=True)
class CaseGap:
    """A case on which register and engine differ."""

    chain: str
    gap: Gap
    registered: int
    """How many acts the register has."""
    known: int = 0
    """How many the engine knows of."""
    run_id: str = ""
    """The run that was looked at; empty where none is left."""


class Obstacle(Enum):
    """What became of what kept an act from being done."""

    GONE = auto()
    """The act may be sent again at once."""
    GOING = auto()
    """The case is about to move by itself."""
    LASTING = auto()


BringBack = Callable[[str], Awaitable[bool]]
"""Begins a case anew whose workflow was not found though it is not over; whether it was so."""


class Repairs:
    """Compares cases, and begins them anew. Several may do so at once: one workflow starts."""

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
        """Every case on which they differ: nominations first, then the lists that tell them."""
        chains = dict.fromkeys(await run_in_threadpool(self._registered.open_cases))
        async for run in self._client.list_workflows('ExecutionStatus = "Running"'):
            if is_workflow(run.id):
                chains.setdefault(run.id)
        places = asyncio.Semaphore(AT_ONCE)

        async def looked_at(chain: str) -> CaseGap | None:
            async with places:
                return await self.look(chain)

        looked = await asyncio.gather(*map(looked_at, chains))
        found = {one.chain: one for one in looked if one is not None}
        for chain in await run_in_threadpool(self._registered.unheard_lists):
            # A list that is over runs on until it has signalled all its nominations.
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
        """How they differ on one case; None where they agree."""
        before = await self._difference(chain)
        if before is None or before.gap is not Gap.BEHIND:
            return before
        await asyncio.sleep(SETTLED_SECONDS)
        now = await self._difference(chain)
        has_moved = now is not None and now.gap is Gap.BEHIND and now.known >= before.registered
        return None if has_moved else now

    async def _difference(self, chain: str) -> CaseGap | None:
        # In this order each has what the one before it has: the worker, the engine, the register.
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

    # --- what was in the way of an act ---------------------------------------------------------

    async def look_into(self, chain: str, fault: NotRunning | DomainError) -> Obstacle:
        """Find why an act on this case was not done, and mend what the engine has lost there.

        Raises EngineAway.
        """
        with suppress(NotRunning), absences():
            if isinstance(fault, NotRunning):
                return Obstacle.GONE if await self.bring_back(chain) else Obstacle.LASTING
            if not isinstance(fault, EngineAway):
                return await self._look_into_refusal(chain, fault)
            if isinstance(fault.__cause__, WorkflowUpdateRPCTimeoutOrCancelledError):
                await self.bring_back_lists(chain)
        return Obstacle.LASTING

    async def _look_into_refusal(self, chain: str, refusal: DomainError) -> Obstacle:
        """Of whatever kind: a case that the engine has put back refuses by what it remembers."""
        if isinstance(refusal, Unavailable):
            # For all that is known: the engine may have repeated an old answer.
            return Obstacle.GONE
        if named := refusal.facts.get("nomination"):
            chain = f"nomination:{named}"
        is_unsettled = await self._is_unsettled(chain)
        if await run_in_threadpool(self._has_gone_on, chain, refusal):
            return Obstacle.GONE
        return Obstacle.GOING if is_unsettled else Obstacle.LASTING

    def _has_gone_on(self, chain: str, refusal: DomainError) -> bool:
        """Whether the case in the way is no longer where the refusal says."""
        try:
            found = self._records.case(chain)
        except Unknown:  # the act would have begun it
            return False
        if refusal.revision is None or "nomination" in refusal.facts:
            return refusal.facts.get("stage") not in {None, found.stage}
        return found.revision > refusal.revision

    async def _is_unsettled(self, chain: str) -> bool:
        """Whether a case is to move by itself: its ballot is being counted, it has not heard yet
        what a list decided, or the engine had lost it and it begins anew."""
        if await self._is_over(chain):
            return False
        found = await self._look_and_mend(chain)
        if found is not None:
            return found.gap in TO_MEND
        return await run_in_threadpool(self._registered.is_moving, chain)

    # --- what is done about it -----------------------------------------------------------------

    async def bring_back(self, chain: str) -> bool:
        """Begin a case anew whose workflow was not found; False where that is as it should be."""
        if await self._is_over(chain):
            return False
        found = await self._look_and_mend(chain)
        return found is None or found.gap in TO_MEND

    async def bring_back_lists(self, chain: str) -> None:
        """A nomination that does not answer may wait for a list that the engine has lost."""
        for one in await run_in_threadpool(self._registered.lists_of, chain):
            await self.bring_back(one)

    async def _is_over(self, chain: str) -> bool:
        standing = await run_in_threadpool(self._registered.standing, chain)
        return standing.is_closed

    async def _look_and_mend(self, chain: str) -> CaseGap | None:
        found = await self.look(chain)
        if found is not None and found.gap in TO_MEND:
            await self.mend([found])
        return found

    async def mend(self, found: Iterable[CaseGap]) -> None:
        """Begin these cases anew, and have the lists that they are on say again what they may
        not have heard."""
        begun: set[str] = set()
        lists: dict[str, str] = {}
        for one in found:
            log.warning("case.begins_anew", extra={"chain": one.chain, "gap": one.gap.value})
            if one.run_id:
                await self._end(one)
            if not one.registered:  # a register that was put back has lost the whole case
                continue
            await self._begin(one.chain, one.chain)
            begun.add(one.chain)
            named = await run_in_threadpool(self._registered.lists_of, one.chain)
            lists |= dict.fromkeys(named, one.chain)
        for chain, by in lists.items():
            if chain not in begun:
                await self._begin(chain, by)

    async def _end(self, one: CaseGap) -> None:
        """End the run that was looked at, and none that somebody has started since."""
        handle = self._client.get_workflow_handle(one.chain, run_id=one.run_id)
        with suppress(NotRunning), missing_workflow():
            await handle.terminate("begins anew from the register", rpc_timeout=RPC_LIMIT)

    async def _begin(self, chain: str, by: str) -> None:
        """Start a case from the register unless it runs; either way it says all again."""
        start = await run_in_threadpool(self._carried, chain)
        await self._client.start_workflow(
            start.workflow,
            start.case,
            **await self._starts.options(chain, start.case),
            start_signal="say_again",
            start_signal_args=[Unheard(by)],
            rpc_timeout=RPC_LIMIT,
        )

    def _carried(self, chain: str) -> WorkflowStart:
        """The case as its workflow would have carried it on."""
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
        """List who has left a list since it was made."""
        listed = self._records.nominations_by_id(one.nomination_id for one in candidates)
        return tuple(one.id for one in listed.values() if one.stage is NominationStage.WITHDRAWN)


async def _ask_progress(handle: WorkflowHandle[object, object]) -> WorkerProgress | None:
    """Ask a workflow what it knows. None where it does not say."""
    try:
        known: WorkerProgress = await handle.query(
            "known", result_type=WorkerProgress, rpc_timeout=RPC_LIMIT
        )
    except WorkflowQueryFailedError:
        return None
    except RPCError as fault:
        if fault.status in {RPCStatusCode.NOT_FOUND, RPCStatusCode.UNAVAILABLE}:
            raise
        return None
    return known
