"""Background tasks: signals to workflows, signing batches and bulk acts.

Casting a vote does not wait for Temporal. A turnout update goes into an outbox in the vote's
transaction and is delivered at least once; the workflow uses only the highest count.
"""

import asyncio
import logging
from collections.abc import Awaitable, Callable, Iterable, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from functools import partial
from uuid import NAMESPACE_URL, uuid5

from pydantic import SecretStr
from temporalio.client import (
    Client,
)
from temporalio.common import WorkflowIDConflictPolicy

from api.services.acts.signing import SigningActs
from api.services.periodic_task import PeriodicTask, RunningTasks
from api.services.temporal.errors import send_signal
from api.services.temporal.repairs import RestartWorkflow
from api.services.visibility import refusal_as_told
from suyton.adapters.persistence.ballot_box import TurnoutOutbox, TurnoutUpdate
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.personal import Personal
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.adapters.persistence.stalled_drafts import UnsignedDrafts
from suyton.adapters.persistence.subscriptions import Subscriptions
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.authority import Actor
from suyton.domain.decision import signing as signing_batch
from suyton.domain.decision.decision import PROCEDURE as DECISIONS
from suyton.domain.decision.signing import BatchAct, SigningBatch
from suyton.domain.errors import DomainError, EngineAway, Unsettled
from suyton.domain.many import ManyActs
from workflows.base.ids import TASK_QUEUE, update_id
from workflows.connection import RPC_LIMIT
from workflows.messages import VotersLeft, VotesCast

BATCH = 200


class TurnoutRelay(PeriodicTask):
    """Signals each ballot's turnout to its workflow. Nudged whenever a vote is cast."""

    name = "turnout"
    pause_seconds = 1.0

    def __init__(self, outbox: TurnoutOutbox, client: Client, bring_back: RestartWorkflow) -> None:
        super().__init__()
        self._outbox = outbox
        self._client = client
        self._bring_back = bring_back

    async def run_once(self) -> None:
        while await self.tell() == BATCH:
            pass

    async def tell(self) -> int:
        """Send one batch from the outbox, and return how many updates it held."""
        updates = await run_in_threadpool(self._outbox.pending, BATCH)
        for update in latest_per_ballot(updates):
            await self._signal(update)
        if updates:
            await run_in_threadpool(self._outbox.sent, [update.id for update in updates])
        return len(updates)

    async def _signal(self, update: TurnoutUpdate) -> None:
        turnout = update.turnout
        cast = VotesCast(turnout.ballot_id, turnout.cast, turnout.roll)
        if not await send_signal(self._client, update.workflow_id, "votes_cast", cast):
            # Restart a lost workflow, which reads the turnout itself. A finished one needs no
            # signal.
            await self._bring_back(update.workflow_id)


def latest_per_ballot(words: Iterable[TurnoutUpdate]) -> tuple[TurnoutUpdate, ...]:
    """Return the last update of each ballot, which supersedes the earlier ones."""
    return tuple({update.turnout.ballot_id: update for update in words}.values())


class DepartureWatch(PeriodicTask):
    """Signals to a sitting's workflow which members have left and can no longer vote."""

    name = "departures"
    pause_seconds = 30.0

    def __init__(self, records: RegisterQueries, client: Client) -> None:
        super().__init__()
        self._records = records
        self._client = client
        self._signalled: dict[str, tuple[str, ...]] = {}

    async def run_once(self) -> None:
        await self.look(datetime.now(UTC))

    async def look(self, now: datetime) -> None:
        """Signal each sitting whose departed voters have changed since the last check."""
        found = await run_in_threadpool(self._records.list_awaited_former_members, now)
        for sitting in {*found, *self._signalled}:
            left = found.get(sitting, ())
            if left != self._signalled.get(sitting, ()):
                await send_signal(self._client, sitting, "voters_left", VotersLeft(left))
                self._signalled[sitting] = left


class SubscriptionStarter(PeriodicTask):
    """Starts missing subscription workflows, also after a Temporal outage or restore."""

    name = "subscriptions"
    pause_seconds = 600.0
    retry_seconds = 8.0

    def __init__(self, subscriptions: Subscriptions, client: Client) -> None:
        super().__init__()
        self._subscriptions = subscriptions
        self._client = client

    async def run_once(self) -> None:
        for chain in await run_in_threadpool(self._subscriptions.list_active_chains):
            await self._client.start_workflow(
                "SubscriptionWorkflow",
                chain.partition(":")[2],
                id=chain,
                task_queue=TASK_QUEUE,
                id_conflict_policy=WorkflowIDConflictPolicy.USE_EXISTING,
                rpc_timeout=RPC_LIMIT,
            )


BEAT_SECONDS = 10.0
PAUSES = (1.0, 2.0, 4.0, 8.0)
"""Seconds between retries while Temporal is unavailable; it may only be restarting."""


batches_log = logging.getLogger("suyton.batches")


async def retry_act(act: Callable[[], Awaitable[object]]) -> None:
    """Run an act, retrying while Temporal is unavailable or the case is unsettled."""
    for pause in PAUSES:
        try:
            await act()
        except (EngineAway, Unsettled):
            await asyncio.sleep(pause)
        else:
            return
    await act()


class BatchSigner:
    """Runs signing batches in the background."""

    def __init__(self, database: Database, signing: SigningActs) -> None:
        self._database = database
        self._batches = database.signing_batches
        self._signing = signing
        self._running_tasks = RunningTasks()
        self._closing = False

    async def begin(
        self,
        actor: Actor,
        key: str,
        act: BatchAct,
        decision_ids: Sequence[str],
        secret: SecretStr,
        *,
        publish: bool = False,
    ) -> SigningBatch:
        """Start a batch and return it at once. The same key returns the same batch.

        Raises:
            IdempotencyKeyReused: the key was used for a different batch.
            KeyNeeded: the actor must confirm with a passkey first.
        """
        DECISIONS.check_proved(actor)
        account_id = actor.account_id
        # Deterministic, so that a retry gets the same id. Short, because each act's key contains
        # it.
        batch_id = uuid5(NAMESPACE_URL, update_id(account_id, key)).hex
        now = datetime.now(UTC)
        batch = signing_batch.begin_batch(
            batch_id, account_id, act, decision_ids, now, publish=publish
        )
        if await run_in_threadpool(self._batches.begin, batch):
            self._running_tasks.begin(self._run(batch, secret))
        return await run_in_threadpool(self._batches.batch, batch.id)

    async def close(self) -> None:
        """Start no more decisions, and give those in progress time to finish."""
        self._closing = True
        await self._running_tasks.close()

    async def _run(self, batch: SigningBatch, secret: SecretStr) -> None:
        beating = asyncio.create_task(self._send_heartbeats(batch.id))
        try:
            while not self._closing:
                if await run_in_threadpool(
                    self._batches.record_heartbeat, batch.id, datetime.now(UTC)
                ):
                    batch = signing_batch.request_batch_stop(batch)
                decision_id = signing_batch.next_item(batch)
                if decision_id is None:
                    break
                batch = await self._process_decision(batch, decision_id, secret)
        except Exception as error:
            # Log only the type: the message could contain a secret passed to a library.
            batches_log.error("batch.failed %s %s", batch.id, type(error).__name__)
        finally:
            beating.cancel()
            await run_in_threadpool(self._batches.end, batch.id, datetime.now(UTC))

    async def _process_decision(
        self, batch: SigningBatch, decision_id: str, secret: SecretStr
    ) -> SigningBatch:
        """Sign or issue one decision, and record the result in the batch."""
        if error := await try_act(partial(self._act, batch, decision_id, secret)):
            refusal = await run_in_threadpool(self._redact_refusal, batch, decision_id, error)
            batch = signing_batch.mark_failed(batch, decision_id, refusal, datetime.now(UTC))
        else:
            batch = signing_batch.mark_done(batch, decision_id, datetime.now(UTC))
        item = next(one for one in batch.items if one.decision_id == decision_id)
        await run_in_threadpool(self._batches.mark, batch.id, item, batch.beat_at)
        return batch

    def _redact_refusal(
        self, batch: SigningBatch, decision_id: str, error: DomainError
    ) -> DomainError:
        actor = self._database.accounts.actor(batch.account_id)
        return refusal_as_told(self._database, actor, [("decision_id", decision_id)], error)

    async def _act(self, batch: SigningBatch, decision_id: str, secret: SecretStr) -> None:
        # Reload for each decision: the actor's role may end during a long batch.
        actor = await run_in_threadpool(self._database.accounts.actor, batch.account_id)
        key, opened = f"{batch.id}:{decision_id}", secret.get_secret_value()
        if batch.act is BatchAct.SIGN:
            await self._signing.sign(actor, key, decision_id, opened)
        else:
            await self._signing.issue(actor, key, decision_id, opened, batch.publish)

    async def _send_heartbeats(self, batch_id: str) -> None:
        """Record a heartbeat regularly, even while one decision takes long."""
        while True:
            await asyncio.sleep(BEAT_SECONDS)
            with suppress(Exception):
                await run_in_threadpool(self._batches.record_heartbeat, batch_id, datetime.now(UTC))


class DraftReturner(PeriodicTask):
    """Updates the tasks of drafts after their signer's office, assignment or certificate changed."""

    name = "drafts_pending_signature"
    pause_seconds = 30.0

    def __init__(self, drafts: UnsignedDrafts) -> None:
        super().__init__()
        self._drafts = drafts

    async def run_once(self) -> None:
        await run_in_threadpool(self._drafts.refresh_draft_tasks, datetime.now(UTC))


AT_ONCE = 8
"""Cases processed concurrently; each has its own workflow."""
SHORT_SECONDS = 2.0
"""A bulk act that finishes within this time needs no progress page."""


CaseAction = Callable[[str, str], Awaitable[object]]
"""Performs an act, given a case id and an idempotency key."""


class ManyActsRunner:
    """Performs one act on many cases. Each succeeds or fails independently."""

    def __init__(self, kept: Personal) -> None:
        self._store = kept
        self._running_tasks = RunningTasks()

    async def begin(self, many: ManyActs, doing: CaseAction, at_once: int = AT_ONCE) -> None:
        """Start a bulk act unless already started, and wait up to `SHORT_SECONDS` for it.

        With `at_once=1` the cases are processed in order.
        """
        if await run_in_threadpool(self._store.begin, many):
            task = self._running_tasks.begin(self._run(many, doing, at_once))
            await asyncio.wait({task}, timeout=SHORT_SECONDS)

    async def close(self) -> None:
        """Give running bulk acts time to finish."""
        await self._running_tasks.close()

    async def _run(self, many: ManyActs, doing: CaseAction, at_once: int) -> None:
        slots, writing = asyncio.Semaphore(at_once), asyncio.Lock()

        async def one(case_id: str) -> None:
            nonlocal many
            async with slots:
                refusal = await try_act(partial(doing, case_id, f"{many.id}:{case_id}"))
            async with writing:
                many = many.tried(case_id, refusal, datetime.now(UTC))
                await run_in_threadpool(self._store.note, many)

        tried = await asyncio.gather(*map(one, many.case_ids), return_exceptions=True)
        for fault in (one for one in tried if one is not None):
            # The page lists this case as untried, so that the user can select it again.
            batches_log.error("bulk_action.failed %s %s", many.id, type(fault).__name__)
        await run_in_threadpool(self._store.note, many.ended(datetime.now(UTC)))


async def try_act(act: Callable[[], Awaitable[object]]) -> DomainError | None:
    """Run an act with retries, and return its refusal, or None on success."""
    try:
        await retry_act(act)
    except DomainError as refusal:
        return refusal
    return None
