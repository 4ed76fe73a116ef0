"""How an act reaches its workflow: once, whatever is sent twice, closed or away."""

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import Any
from uuid import uuid4

from starlette.concurrency import run_in_threadpool
from temporalio.client import (
    Client,
    RPCError,
    WithStartWorkflowOperation,
    WorkflowUpdateFailedError,
    WorkflowUpdateRPCTimeoutOrCancelledError,
)
from temporalio.service import RPCStatusCode

from activities.failures import refusal_in
from api.acts.repairs import Repairs
from api.acts.starts import Starts
from suyton.domain.audit import Receipt
from suyton.domain.errors import (
    DomainError,
    EngineAway,
    EnteredUntold,
    IdempotencyKeyReused,
    Unavailable,
    Unknown,
    Unsettled,
)
from suyton.domain.request import Request, name_of
from suyton.monitoring.metrics import ACTS_WAITING
from suyton.persistence.register_queries import RegisterQueries
from workflows.addresses import asked_again, update_id
from workflows.connection import RPC_LIMIT
from workflows.messages import AnyCase

AWAY = frozenset(
    {
        RPCStatusCode.UNAVAILABLE,
        RPCStatusCode.DEADLINE_EXCEEDED,
        RPCStatusCode.CANCELLED,
        RPCStatusCode.RESOURCE_EXHAUSTED,
    }
)
"""Nothing can be said of the act: it may have been taken in or not."""

PASSING = (
    "transport error",
    "Workflow Task in failed state",
    "unexpected workflow task failure",
)
"""Faults whose status says less than their text: the server died in the middle of a call; it takes
no update in while the workflow's last task was lost with its worker, or lost the task with it."""

ENDED_MEANWHILE = "AcceptedUpdateCompletedWorkflow"
"""The workflow ended between taking the update in and doing it."""
UNPROCESSED = "UnprocessedUpdate"
"""A worker took the task and left the update in it."""


@dataclass(frozen=True)
class SentAct:
    """One act on its way to one case."""

    case_id: str
    request: Request[Any]
    key: str
    attempt: str = ""
    """Set where the engine would otherwise repeat a refusal that holds no more."""

    @property
    def chain(self) -> str:
        """The case's chain in the book, which is its workflow's id too."""
        return f"{self.request.procedure.noun}:{self.case_id}"

    @property
    def update(self) -> str:
        return name_of(type(self.request))

    @property
    def id(self) -> str:
        """The act's key in the book."""
        return update_id(self.request.actor.account_id, self.key)

    @property
    def update_id(self) -> str:
        return asked_again(self.id, self.attempt) if self.attempt else self.id


@dataclass(frozen=True)
class WorkflowStart:
    """The workflow that a starting act opens."""

    workflow: str
    case: AnyCase


class ActSender:
    """Sends acts to workflows. Wherever the act was done before, its receipt is given again."""

    def __init__(self, client: Client, records: RegisterQueries, repairs: Repairs) -> None:
        self._client = client
        self._records = records
        self._repairs = repairs
        self._starts = Starts(client)

    async def receipt(self, sending: SentAct) -> Receipt | None:
        """The receipt of this act if the book has it; raises IdempotencyKeyReused."""
        found = await run_in_threadpool(self._records.receipt, sending.chain, sending.id)
        return None if found is None else _check_receipt(found, sending)

    def case(self, sending: SentAct) -> Any:
        """The case as recorded; raises Unknown."""
        found: Callable[[str], Any] = getattr(self._records, sending.request.procedure.noun)
        return found(sending.case_id)

    def permit(self, sending: SentAct) -> None:
        """Whether the domain gives leave for the act on the case as recorded; says why not."""
        sending.request.permit(self.case(sending), datetime.now(UTC))

    @asynccontextmanager
    async def settled(self, sending: SentAct) -> AsyncIterator[None]:
        """Around an act: Unsettled is raised in place of a refusal that will not last."""
        try:
            yield
        except Unavailable:
            raise
        except DomainError as refusal:
            # Of whatever kind: a case that the engine has put back does not know what was given.
            named = refusal.facts.get("nomination")
            chain = f"nomination:{named}" if named else sending.chain
            with absences():
                if await self._repairs.is_unsettled(chain) or await self._has_passed(
                    sending, refusal
                ):
                    raise Unsettled() from refusal
            raise

    async def _has_passed(self, sending: SentAct, refusal: DomainError) -> bool:
        """Whether the case in the way, be it the act's own, has gone on since it refused.

        One that the engine has put back refuses by what it remembers, and may know better by now.
        """
        named, stage = refusal.facts.get("nomination"), refusal.facts.get("stage")
        try:
            found = (
                await run_in_threadpool(self._records.nomination, named)
                if named
                else await run_in_threadpool(self.case, sending)
            )
        except Unknown:  # the act would have begun it
            return False
        if refusal.revision is None or named:
            return stage is not None and bool(found.stage != stage)
        return bool(found.revision > refusal.revision)

    async def act(self, sending: SentAct) -> Receipt:
        """Do an act on a case that exists.

        The book answers for an act that others have followed. The latest one is sent on even if
        it is there already: a task lost with its server may have left it in the book alone, and
        asking the workflow makes that good. Until it has answered, nothing has followed from the
        act for all that is known here, and EnteredUntold is raised.
        Where no workflow runs any more, the domain says why the act is not possible; a case that
        is not over has lost its workflow, and begins anew first.
        """
        async with self.settled(sending):
            try:
                return await self._act(sending)
            except EngineAway:
                raise
            except DomainError as refusal:
                # The engine repeats a workflow's first answer for as long as the run lasts.
                if not (
                    isinstance(refusal, Unavailable) or await self._has_passed(sending, refusal)
                ):
                    raise
            return await self._act(replace(sending, attempt=uuid4().hex))

    async def _act(self, sending: SentAct) -> Receipt:
        if done := await self._followed(sending):
            return done
        handle = self._client.get_workflow_handle(sending.chain)

        async def send() -> Receipt:
            receipt: Receipt = await handle.execute_update(
                sending.update,
                sending.request,
                id=sending.update_id,
                result_type=Receipt,
                rpc_timeout=RPC_LIMIT,
            )
            return receipt

        async def send_anew() -> Receipt:
            try:
                return await send()
            except (RPCError, WorkflowUpdateFailedError) as fault:
                if not _is_unheard(fault) or not await self._repairs.bring_back(sending.chain):
                    raise
            return await send()

        try:
            return await self._answered(sending, send_anew, lambda: self.permit(sending))
        except EngineAway as away:
            if isinstance(away.__cause__, WorkflowUpdateRPCTimeoutOrCancelledError):
                with absences():
                    await self._repairs.bring_back_lists(sending.chain)
            if done := await self._followed(sending):
                return done
            if await self.receipt(sending):
                raise EnteredUntold() from away
            raise

    async def _followed(self, sending: SentAct) -> Receipt | None:
        """The receipt of this act if others have followed it, which only its workflow lets them."""
        done = await self.receipt(sending)
        if done is None:
            return None
        chain = await run_in_threadpool(self._records.chain, done.chain)
        return done if chain[-1].sequence > done.sequence else None

    async def start(self, sending: SentAct, opening: WorkflowStart) -> Receipt:
        """Do the act that opens a case: its workflow starts with it, unless it runs already."""

        async def send() -> Receipt:
            operation: WithStartWorkflowOperation[Any, Any] = WithStartWorkflowOperation(
                opening.workflow,
                opening.case,
                **await self._starts.options(sending.chain, opening.case),
            )
            receipt: Receipt = await self._client.execute_update_with_start_workflow(
                sending.update,
                sending.request,
                start_workflow_operation=operation,
                id=sending.id,
                result_type=Receipt,
                rpc_timeout=RPC_LIMIT,
            )
            return receipt

        try:
            return await self._answered(sending, send, lambda: None)
        except EngineAway:
            # A workflow that has just started looks in the register before it gives up.
            if done := await self.receipt(sending):
                return done
            raise

    async def _answered(
        self,
        sending: SentAct,
        send: Callable[[], Awaitable[Receipt]],
        permit: Callable[[], object],
    ) -> Receipt:
        try:
            with absences(), ACTS_WAITING.track_inprogress():
                return _check_receipt(await send(), sending)
        except WorkflowUpdateFailedError as failure:
            refusal = refusal_in(failure)
            if refusal is None and _type_of(failure) not in {ENDED_MEANWHILE, UNPROCESSED}:
                raise
        except NotRunning:
            refusal = None
        # Refused, perhaps because this very act was done before; or ended, perhaps with it.
        if done := await self.receipt(sending):
            return done
        if refusal is None:
            await run_in_threadpool(permit)
        raise refusal or EngineAway()


class NotRunning(Exception):
    """There is no workflow of this id, or it has ended."""


@contextmanager
def absences() -> Iterator[None]:
    """Turn every way in which Temporal can be away into EngineAway."""
    try:
        yield
    except WorkflowUpdateRPCTimeoutOrCancelledError as fault:
        raise EngineAway() from fault
    except RPCError as fault:
        if fault.status is RPCStatusCode.NOT_FOUND:
            raise NotRunning from fault
        if fault.status in AWAY or any(sign in str(fault) for sign in PASSING):
            raise EngineAway() from fault
        raise
    except RuntimeError as fault:
        # A lazy client that cannot connect says so in no other way.
        if "client connect" not in str(fault):
            raise
        raise EngineAway() from fault


def _is_unheard(fault: RPCError | WorkflowUpdateFailedError) -> bool:
    """Whether nobody heard the act: there is no workflow, or a worker remembers more of it than an
    engine that was put back, and takes nothing new in."""
    if isinstance(fault, RPCError):
        return fault.status is RPCStatusCode.NOT_FOUND
    return _type_of(fault) == UNPROCESSED


def _type_of(failure: WorkflowUpdateFailedError) -> str:
    return getattr(failure.cause, "type", None) or ""


def _check_receipt(receipt: Receipt, sending: SentAct) -> Receipt:
    request = sending.request
    if receipt.tag not in request.tags or receipt.asked not in {"", request.asked}:
        raise IdempotencyKeyReused(key=sending.key, chain=receipt.chain, at=receipt.at.isoformat())
    return receipt
