"""Sends acts to workflows as Temporal updates, so that each takes effect only once."""

from collections.abc import AsyncIterator, Awaitable, Collection
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from functools import partial
from typing import Any, NoReturn
from uuid import uuid4

from temporalio.client import Client, WithStartWorkflowOperation, WorkflowUpdateFailedError

from activities.failures import refusal_in
from api.services.temporal.errors import NotRunning, translate_temporal_errors
from api.services.temporal.placing import wait_until_placed
from api.services.temporal.repairs import Obstacle, Repairs
from api.services.temporal.starts import Starts, WorkflowStart
from suyton.adapters.monitoring.metrics import ACTS_WAITING
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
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
from workflows.base.ids import retry_update_id, update_id
from workflows.connection import RPC_LIMIT

UNHANDLED_UPDATE_FAILURES = frozenset({"AcceptedUpdateCompletedWorkflow", "UnprocessedUpdate"})
"""Failure types of an update that was never handled.

Either the workflow ended after accepting it, or its worker's cache is ahead of a restored Temporal.
"""


@dataclass(frozen=True)
class SentAct:
    """An act addressed to a case, with its idempotency key."""

    case_id: str
    request: Request[Any]
    key: str
    attempt: str = ""
    """Makes the update id unique, where Temporal would otherwise repeat a stale result."""

    @property
    def chain(self) -> str:
        """The case's audit chain id, which is also its workflow id."""
        return f"{self.request.procedure.noun}:{self.case_id}"

    @property
    def update(self) -> str:
        return name_of(type(self.request))

    @property
    def id(self) -> str:
        """The act's key in the audit log."""
        return update_id(self.request.actor.account_id, self.key)

    @property
    def update_id(self) -> str:
        return retry_update_id(self.id, self.attempt) if self.attempt else self.id

    def anew(self) -> "SentAct":
        """Return the same act with a fresh update id."""
        return replace(self, attempt=uuid4().hex)


class ActSender:
    """Sends acts to workflows. A repeated act returns its original receipt."""

    def __init__(self, client: Client, database: Database, repairs: Repairs) -> None:
        self._client = client
        self._records = database.records
        self._accounts = database.accounts
        self._repairs = repairs
        self._starts = Starts(client)

    async def receipt(self, sending: SentAct) -> Receipt | None:
        """Return the act's receipt if it is in the audit log; may raise IdempotencyKeyReused."""
        return await run_in_threadpool(self.find_receipt, sending)

    def find_receipt(self, sending: SentAct) -> Receipt | None:
        """Do the same as :meth:`receipt`, for a caller that is in a thread already."""
        found = self._records.receipt(sending.chain, sending.id)
        return None if found is None else _check_receipt(found, sending)

    def case(self, sending: SentAct) -> Any:
        """Load the act's case from the database, or raise Unknown."""
        return self._records.case(sending.chain)

    async def wait_for_placing(
        self, sending: SentAct, nomination_ids: Collection[str] = ()
    ) -> bool:
        """Wait until long lists have placed what a new act depends on; return True if it waited.

        That is the act's own list or nomination, and the nominations that it names.

        Raises:
            Unsettled: the caller's roles changed meanwhile, so the request must be authorised again.
        """
        if sending.request.procedure.noun == "nomination":
            nomination_ids = (sending.case_id,)
        count = partial(self._records.count_unplaced, sending.chain, nomination_ids)
        if not await run_in_threadpool(count) or await self.receipt(sending):
            return False
        find_actor = partial(self._accounts.actor, sending.request.actor.account_id)
        before = await run_in_threadpool(find_actor)
        is_placed = await wait_until_placed(count)
        if await run_in_threadpool(find_actor) != before:
            raise Unsettled()
        return is_placed

    async def act(self, sending: SentAct, *, is_new: bool = False) -> Receipt:
        """Perform an act on an existing case. ``is_new``: it is known not to be in the audit log.

        An act that others have followed is answered from the audit log. The latest act is sent even
        if logged: a lost workflow task may have left it only there, and resending repairs that. If
        it is logged but the workflow does not answer, EnteredUntold is raised.
        """
        if may_follow_placing(sending.request):
            await self.wait_for_placing(sending)
        try:
            followed = None if is_new else await self._find_followed_receipt(sending)
            return followed or await self._update(sending, may_repeat=True)
        except EngineAway as unavailable:
            if done := await self._find_followed_receipt(sending):
                return done
            if await self.receipt(sending):
                raise EnteredUntold() from unavailable
            raise

    async def _update(self, sending: SentAct, *, may_repeat: bool) -> Receipt:
        """Send the update. On failure, diagnose the cause and retry once if it is gone."""
        handle = self._client.get_workflow_handle(sending.chain)
        try:
            answer = handle.execute_update(sending.update, sending.request, **_options(sending))
            return await self._await_receipt(sending, answer)
        except (NotRunning, DomainError) as error:
            # Acts on nominations are many, so only a refused one looks for a list to wait for.
            may_wait = may_repeat and sending.request.procedure.noun == "nomination"
            if may_wait and await self.wait_for_placing(sending):
                return await self._update(sending.anew(), may_repeat=False)
            obstacle = await self._repairs.diagnose_failure(sending.chain, error)
            if obstacle is Obstacle.GONE and may_repeat:
                return await self._update(sending.anew(), may_repeat=False)
            if isinstance(error, DomainError):
                _refuse(error, obstacle)
        # No workflow is running: the case is closed, perhaps by this act, or the domain refuses it.
        if done := await self.receipt(sending):
            return done
        sending.request.permit(await run_in_threadpool(self.case, sending), datetime.now(UTC))
        raise EngineAway()

    async def _find_followed_receipt(self, sending: SentAct) -> Receipt | None:
        """Return the act's receipt if later entries exist, which proves its workflow knows it."""
        done = await self.receipt(sending)
        if done is None:
            return None
        chain = await run_in_threadpool(self._records.chain, done.chain)
        return done if chain[-1].sequence > done.sequence else None

    async def start(self, sending: SentAct, opening: WorkflowStart) -> Receipt:
        """Perform a case's opening act with Temporal's update-with-start."""

        async def send() -> Any:
            options = await self._starts.options(sending.chain, opening.case)
            start: WithStartWorkflowOperation[Any, Any] = WithStartWorkflowOperation(
                opening.workflow, opening.case, **options
            )
            return await self._client.execute_update_with_start_workflow(
                sending.update, sending.request, start_workflow_operation=start, **_options(sending)
            )

        try:
            return await self._await_receipt(sending, send())
        except (NotRunning, EngineAway) as error:
            # A workflow that has just started checks the database before it gives up.
            if done := await self.receipt(sending):
                return done
            raise EngineAway() from error

    @asynccontextmanager
    async def settled(self, sending: SentAct) -> AsyncIterator[None]:
        """Wrap an opening act, replacing a temporary refusal with Unsettled."""
        try:
            yield
        except Unavailable:
            raise
        except DomainError as refusal:
            _refuse(refusal, await self._repairs.diagnose_failure(sending.chain, refusal))

    async def _await_receipt(self, sending: SentAct, answer: Awaitable[Any]) -> Receipt:
        """Await the update's receipt; raise its refusal, NotRunning or EngineAway."""
        try:
            with translate_temporal_errors(), ACTS_WAITING.track_inprogress():
                return _check_receipt(await answer, sending)
        except WorkflowUpdateFailedError as failure:
            if getattr(failure.cause, "type", None) in UNHANDLED_UPDATE_FAILURES:
                raise NotRunning from failure
            if (refusal := refusal_in(failure)) is None:
                raise
        # The refusal may be because this same act was already done.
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
