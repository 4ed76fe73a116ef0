"""How an act reaches its workflow: once, whatever is sent twice, closed or away."""

from collections.abc import AsyncIterator, Awaitable, Collection
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from functools import partial
from typing import Any, NoReturn
from uuid import uuid4

from starlette.concurrency import run_in_threadpool
from temporalio.client import Client, WithStartWorkflowOperation, WorkflowUpdateFailedError

from activities.failures import refusal_in
from api.engine.absences import NotRunning, absences
from api.engine.placing import wait_until_placed
from api.engine.repairs import Obstacle, Repairs
from api.engine.starts import Starts, WorkflowStart
from suyton.domain.audit import Receipt
from suyton.domain.errors import (
    DomainError,
    EngineAway,
    EnteredUntold,
    IdempotencyKeyReused,
    Unavailable,
    Unsettled,
)
from suyton.domain.placing import may_follow_placing
from suyton.domain.request import Request, name_of
from suyton.monitoring.metrics import ACTS_WAITING
from suyton.persistence.register_queries import RegisterQueries
from workflows.addresses import asked_again, update_id
from workflows.connection import RPC_LIMIT

UNHEARD = frozenset({"AcceptedUpdateCompletedWorkflow", "UnprocessedUpdate"})
"""Types of failure: the workflow ended between taking the update in and doing it; or its worker
remembers more than an engine that was put back, and takes nothing new in."""


@dataclass(frozen=True)
class SentAct:
    """One act on its way to one case."""

    case_id: str
    request: Request[Any]
    key: str
    attempt: str = ""
    """Set where the engine would otherwise repeat an answer that holds no more."""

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

    def anew(self) -> "SentAct":
        """The same act under an update id that the engine has not answered."""
        return replace(self, attempt=uuid4().hex)


class ActSender:
    """Sends acts to workflows. Wherever the act was done before, its receipt is given again."""

    def __init__(self, client: Client, records: RegisterQueries, repairs: Repairs) -> None:
        self._client = client
        self._records = records
        self._repairs = repairs
        self._starts = Starts(client)

    async def receipt(self, sending: SentAct) -> Receipt | None:
        """The receipt of this act if the book has it; raises IdempotencyKeyReused."""
        return await run_in_threadpool(self.find_receipt, sending)

    def find_receipt(self, sending: SentAct) -> Receipt | None:
        """Do the same as :meth:`receipt`, for a caller that is in a thread already."""
        found = self._records.receipt(sending.chain, sending.id)
        return None if found is None else _check_receipt(found, sending)

    def case(self, sending: SentAct) -> Any:
        """The case as recorded; raises Unknown."""
        return self._records.case(sending.chain)

    async def wait_for_placing(
        self, sending: SentAct, nomination_ids: Collection[str] = ()
    ) -> bool:
        """Wait until long lists have placed what a new act depends on: its own list or nomination,
        and the nominations that it names. Return True if it waited for that."""
        if sending.request.procedure.noun == "nomination":
            nomination_ids = (sending.case_id,)
        count = partial(self._records.count_unplaced, sending.chain, nomination_ids)
        if not await run_in_threadpool(count) or await self.receipt(sending):
            return False
        return await wait_until_placed(count)

    async def act(self, sending: SentAct, *, is_new: bool = False) -> Receipt:
        """Do an act on a case that exists; ``is_new`` if the book was just found without it.

        The book answers for an act that others have followed. The latest one is sent on even if
        it is there already: a task lost with its server may have left it in the book alone, and
        asking the workflow makes that good. Until it has answered, nothing has followed from the
        act for all that is known here, and EnteredUntold is raised.
        """
        if may_follow_placing(sending.request):
            await self.wait_for_placing(sending)
        try:
            followed = None if is_new else await self._followed(sending)
            return followed or await self._update(sending, may_repeat=True)
        except EngineAway as away:
            if done := await self._followed(sending):
                return done
            if await self.receipt(sending):
                raise EnteredUntold() from away
            raise

    async def _update(self, sending: SentAct, *, may_repeat: bool) -> Receipt:
        """Send the act. Where it is not done, ask what was in the way, and go by the answer."""
        handle = self._client.get_workflow_handle(sending.chain)
        try:
            answer = handle.execute_update(sending.update, sending.request, **_options(sending))
            return await self._answered(sending, answer)
        except (NotRunning, DomainError) as fault:
            # Acts on nominations are many, so only a refused one looks for a list to wait for.
            may_wait = may_repeat and sending.request.procedure.noun == "nomination"
            if may_wait and await self.wait_for_placing(sending):
                return await self._update(sending.anew(), may_repeat=False)
            obstacle = await self._repairs.look_into(sending.chain, fault)
            if obstacle is Obstacle.GONE and may_repeat:
                return await self._update(sending.anew(), may_repeat=False)
            if isinstance(fault, DomainError):
                _refuse(fault, obstacle)
        # No workflow runs: the case is over, perhaps by this very act, or the domain says why not.
        if done := await self.receipt(sending):
            return done
        sending.request.permit(await run_in_threadpool(self.case, sending), datetime.now(UTC))
        raise EngineAway()

    async def _followed(self, sending: SentAct) -> Receipt | None:
        """The receipt of this act if others have followed it, which only its workflow lets them."""
        done = await self.receipt(sending)
        if done is None:
            return None
        chain = await run_in_threadpool(self._records.chain, done.chain)
        return done if chain[-1].sequence > done.sequence else None

    async def start(self, sending: SentAct, opening: WorkflowStart) -> Receipt:
        """Do the act that opens a case: its workflow starts with it, unless it runs already."""

        async def send() -> Any:
            options = await self._starts.options(sending.chain, opening.case)
            start: WithStartWorkflowOperation[Any, Any] = WithStartWorkflowOperation(
                opening.workflow, opening.case, **options
            )
            return await self._client.execute_update_with_start_workflow(
                sending.update, sending.request, start_workflow_operation=start, **_options(sending)
            )

        try:
            return await self._answered(sending, send())
        except (NotRunning, EngineAway) as fault:
            # A workflow that has just started looks in the register before it gives up.
            if done := await self.receipt(sending):
                return done
            raise EngineAway() from fault

    @asynccontextmanager
    async def settled(self, sending: SentAct) -> AsyncIterator[None]:
        """Around an opening act: Unsettled is raised in place of a refusal that will not last."""
        try:
            yield
        except Unavailable:
            raise
        except DomainError as refusal:
            _refuse(refusal, await self._repairs.look_into(sending.chain, refusal))

    async def _answered(self, sending: SentAct, answer: Awaitable[Any]) -> Receipt:
        """The workflow's receipt; raises its refusal, NotRunning or EngineAway."""
        try:
            with absences(), ACTS_WAITING.track_inprogress():
                return _check_receipt(await answer, sending)
        except WorkflowUpdateFailedError as failure:
            if getattr(failure.cause, "type", None) in UNHEARD:
                raise NotRunning from failure
            if (refusal := refusal_in(failure)) is None:
                raise
        # Refused, perhaps because this very act was done before.
        if done := await self.receipt(sending):
            return done
        raise refusal


def _options(sending: SentAct) -> dict[str, Any]:
    return {"id": sending.update_id, "result_type": Receipt, "rpc_timeout": RPC_LIMIT}


def _refuse(refusal: DomainError, obstacle: Obstacle) -> NoReturn:
    if obstacle is Obstacle.LASTING or isinstance(refusal, Unavailable):
        raise refusal
    raise Unsettled() from refusal


def _check_receipt(receipt: Receipt, sending: SentAct) -> Receipt:
    request = sending.request
    if receipt.tag not in request.tags or receipt.asked not in {"", request.asked}:
        raise IdempotencyKeyReused(key=sending.key, chain=receipt.chain, at=receipt.at.isoformat())
    return receipt
