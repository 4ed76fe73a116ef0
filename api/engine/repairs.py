"""Cases whose workflow is gone, or knows less than the register, begin anew from the register.

An engine that was restored from its backup has lost what came after it, and somebody may have
ended a workflow by mistake. The register knows how each case stands, so its workflow starts there
as one that is carried on as new, and says again what follows. All that it says has its key:
whoever has heard it does not heed it twice.
"""

import asyncio
import logging
from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum

from starlette.concurrency import run_in_threadpool
from temporalio.client import (
    Client,
    RPCError,
    WorkflowExecutionStatus,
    WorkflowHandle,
    WorkflowQueryFailedError,
)
from temporalio.service import RPCStatusCode

from api.acts.starts import Starts
from suyton.domain.nomination.nomination import NominationStage
from suyton.domain.round.plan import rules_of_year
from suyton.domain.rules.rulebook import Rulebook
from suyton.persistence.book import receipt_of
from suyton.persistence.database import Database
from suyton.ports import Rulebooks
from workflows.addresses import TASK_QUEUE, is_workflow
from workflows.connection import RPC_LIMIT
from workflows.messages import (
    AnyCase,
    DecisionCase,
    NominationCase,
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
            if chain not in found:
                standing = await run_in_threadpool(self._registered.standing, chain)
                found[chain] = CaseGap(chain, Gap.UNHEARD, standing.revision, standing.revision)
        return tuple(found.values())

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
            known = await _ask_progress(handle)
            run = await handle.describe(rpc_timeout=RPC_LIMIT)
            is_running, run_id = run.status is WorkflowExecutionStatus.RUNNING, run.run_id
        except RPCError as fault:
            if fault.status is not RPCStatusCode.NOT_FOUND:
                raise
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

    # --- what is done about it -----------------------------------------------------------------

    async def bring_back(self, chain: str) -> bool:
        """Begin a case anew whose workflow was not found; False where that is as it should be."""
        if await self._is_over(chain):
            return False
        found = await self._mended(chain)
        return found is None or found.gap in TO_MEND

    async def _is_over(self, chain: str) -> bool:
        standing = await run_in_threadpool(self._registered.standing, chain)
        return standing.is_closed

    async def _mended(self, chain: str) -> CaseGap | None:
        """Look for a gap between register and engine, and mend it if possible. None where they
        agree."""
        found = await self.look(chain)
        if found is not None and found.gap in TO_MEND:
            await self.mend([found])
        return found

    async def is_unsettled(self, chain: str) -> bool:
        """Whether a case is to move by itself: its ballot is being counted, it has not heard yet
        what a list decided, or the engine had lost it and it begins anew."""
        if await self._is_over(chain):
            return False
        found = await self._mended(chain)
        if found is not None:
            return found.gap in TO_MEND
        return await run_in_threadpool(self._registered.is_moving, chain)

    async def bring_back_lists(self, chain: str) -> None:
        """Bring back the lists that a nomination is on: it may wait for an answer of one that the
        engine has lost."""
        for one in await run_in_threadpool(self._registered.lists_of, chain):
            await self.bring_back(one)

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
        try:
            await handle.terminate("begins anew from the register", rpc_timeout=RPC_LIMIT)
        except RPCError as fault:
            if fault.status is not RPCStatusCode.NOT_FOUND:
                raise

    async def _begin(self, chain: str, by: str) -> None:
        """Start a case from the register unless it runs; either way it says all again."""
        name, case = await run_in_threadpool(self._carried, chain)
        await self._client.start_workflow(
            name,
            case,
            **await self._starts.options(chain, case),
            start_signal="say_again",
            start_signal_args=[Unheard(by)],
            rpc_timeout=RPC_LIMIT,
        )

    # --- a case as its workflow would have carried it on ---------------------------------------

    def _carried(self, chain: str) -> tuple[str, AnyCase]:
        """The workflow's name, and what it goes on with."""
        noun, _, case_id = chain.partition(":")
        latest = self._records.chain(chain)[-RECEIPTS_KEPT:]
        receipts = {sealed.entry.key: receipt_of(sealed) for sealed in latest}
        match noun:
            case "nomination":
                nomination = self._records.nomination(case_id)
                rulebook = self._rulebooks.of(nomination).only([nomination.award_id])
                return "NominationWorkflow", NominationCase(nomination, rulebook, receipts)
            case "round":
                round_ = self._records.round(case_id)
                rulebook = rules_of_year(self._rulebooks.of(round_))
                gone = self._withdrawn(one.nomination_id for one in round_.slate)
                return "BlocRoundWorkflow", RoundCase(round_, rulebook, receipts, gone)
            case "sitting":
                sitting = self._records.sitting(case_id)
                items = (*sitting.agenda, *(one.item for one in sitting.set_aside))
                named = [one.nomination_id for one in items]
                rulebook = self._voted_by(named[0])
                gone = self._withdrawn(named)
                return "CouncilSessionWorkflow", SittingCase(sitting, rulebook, receipts, gone)
            case _:
                decision = self._records.decision(case_id)
                first = decision.recipients[0].nomination_id
                rulebook = self._voted_by(first, {decision.award_id})
                return "DecisionWorkflow", DecisionCase(decision, rulebook, receipts)

    def _voted_by(self, nomination_id: str, award_ids: Iterable[str] | None = None) -> Rulebook:
        nomination = self._records.nomination(nomination_id)
        return self._rulebooks.of(nomination).to_vote_on(award_ids)

    def _withdrawn(self, nomination_ids: Iterable[str]) -> tuple[str, ...]:
        """List who has left a list since it was made."""
        listed = self._records.nominations_by_id(nomination_ids)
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
