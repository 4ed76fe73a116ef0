"""What runs beside the requests: turnout is told, and much is done at once.

Casting a paper does not wait for Temporal. The word of it is in the same transaction as the
paper, so it is told sooner or later, at least once; a workflow heeds the highest count only.
"""

import asyncio
import logging
from collections.abc import Awaitable, Callable, Iterable, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from functools import partial
from uuid import NAMESPACE_URL, uuid5

from pydantic import SecretStr
from starlette.concurrency import run_in_threadpool
from temporalio.client import (
    Client,
)
from temporalio.common import WorkflowIDConflictPolicy

from api.acts.signing import SigningActs
from api.chores import Chore, WorkInHand
from api.engine.absences import send_signal
from api.engine.repairs import BringBack
from api.sight import refusal_as_told
from suyton.domain.authority import Actor
from suyton.domain.decision import signing as signing_batch
from suyton.domain.decision.decision import PROCEDURE as DECISIONS
from suyton.domain.decision.signing import BatchAct, SigningBatch
from suyton.domain.errors import DomainError, EngineAway, Unsettled
from suyton.domain.many import ManyActs
from suyton.persistence.ballot_box import TurnoutOutbox, TurnoutWord
from suyton.persistence.database import Database
from suyton.persistence.laid_drafts import LaidDrafts
from suyton.persistence.personal import Personal
from suyton.persistence.register_queries import RegisterQueries
from suyton.persistence.subscriptions import Subscriptions
from workflows.addresses import TASK_QUEUE, update_id
from workflows.connection import RPC_LIMIT
from workflows.messages import VotersLeft, VotesCast

BATCH = 200


class TurnoutRelay(Chore):
    """Tells a ballot's workflow how many papers are in; it is nudged when one has been cast."""

    name = "turnout"
    pause_seconds = 1.0

    def __init__(self, outbox: TurnoutOutbox, client: Client, bring_back: BringBack) -> None:
        super().__init__()
        self._outbox = outbox
        self._client = client
        self._bring_back = bring_back

    async def take_turn(self) -> None:
        while await self.tell() == BATCH:
            pass

    async def tell(self) -> int:
        """Tell what is in the outbox now; how many words that were."""
        words = await run_in_threadpool(self._outbox.pending, BATCH)
        for word in latest(words):
            await self._signal(word)
        if words:
            await run_in_threadpool(self._outbox.sent, [word.id for word in words])
        return len(words)

    async def _signal(self, word: TurnoutWord) -> None:
        turnout = word.turnout
        cast = VotesCast(turnout.ballot_id, turnout.cast, turnout.roll)
        if not await send_signal(self._client, word.workflow_id, "votes_cast", cast):
            # One that has counted and gone needs no word any more; one begun anew asks the box.
            await self._bring_back(word.workflow_id)


def latest(words: Iterable[TurnoutWord]) -> tuple[TurnoutWord, ...]:
    """The last word for each ballot: it says all that the earlier ones say."""
    return tuple({word.turnout.ballot_id: word for word in words}.values())


class DepartureWatch(Chore):
    """Tells a council's vote whom it awaits in vain: a member who has left can vote no more."""

    name = "departures"
    pause_seconds = 30.0

    def __init__(self, records: RegisterQueries, client: Client) -> None:
        super().__init__()
        self._records = records
        self._client = client
        self._told: dict[str, tuple[str, ...]] = {}

    async def take_turn(self) -> None:
        await self.look(datetime.now(UTC))

    async def look(self, now: datetime) -> None:
        """Tell each sitting for which that has changed since the last look."""
        found = await run_in_threadpool(self._records.awaited_in_vain, now)
        for sitting in {*found, *self._told}:
            left = found.get(sitting, ())
            if left != self._told.get(sitting, ()):
                await send_signal(self._client, sitting, "voters_left", VotersLeft(left))
                self._told[sitting] = left


class SubscriptionStarter(Chore):
    """Sees to it that each subscription has its workflow, also where Temporal was away or put back."""

    name = "subscriptions"
    pause_seconds = 600.0
    retry_seconds = 8.0

    def __init__(self, subscriptions: Subscriptions, client: Client) -> None:
        super().__init__()
        self._subscriptions = subscriptions
        self._client = client

    async def take_turn(self) -> None:
        """Start what is missing; one that runs is left as it is."""
        for chain in await run_in_threadpool(self._subscriptions.going_on):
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
"""Seconds between the tries where Temporal is away: it may only be starting anew."""


batches_log = logging.getLogger("suyton.batches")


async def patiently(act: Callable[[], Awaitable[object]]) -> None:
    """Do an act, and again with the same key while the engine is away or the case is moving."""
    for pause in PAUSES:
        try:
            await act()
        except (EngineAway, Unsettled):
            await asyncio.sleep(pause)
        else:
            return
    await act()


class BatchSigner:
    """Begins batches and runs them for as long as the application serves."""

    def __init__(self, database: Database, signing: SigningActs) -> None:
        self._database = database
        self._batches = database.signing_batches
        self._signing = signing
        self._in_hand = WorkInHand()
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
        """Begin a batch and give it back at once; sent again with the same key it is the same one.

        Raises:
            IdempotencyKeyReused: the key was used for a batch of other content.
            KeyNeeded: they are to show their passkey first.
        """
        DECISIONS.check_proved(actor)
        account_id = actor.account_id
        # Sent again it has the same id; short, because it stands in the key of each of its acts.
        batch_id = uuid5(NAMESPACE_URL, update_id(account_id, key)).hex
        now = datetime.now(UTC)
        batch = signing_batch.begin_batch(
            batch_id, account_id, act, decision_ids, now, publish=publish
        )
        if await run_in_threadpool(self._batches.begin, batch):
            self._in_hand.begin(self._run(batch, secret))
        return await run_in_threadpool(self._batches.batch, batch.id)

    async def close(self) -> None:
        """Begin nothing further, and give the decisions in hand time to be finished."""
        self._closing = True
        await self._in_hand.close()

    async def _run(self, batch: SigningBatch, secret: SecretStr) -> None:
        beating = asyncio.create_task(self._beat(batch.id))
        try:
            while not self._closing:
                if await run_in_threadpool(self._batches.beat, batch.id, datetime.now(UTC)):
                    batch = signing_batch.stop_wanted(batch)
                decision_id = signing_batch.next_item(batch)
                if decision_id is None:
                    break
                batch = await self._one(batch, decision_id, secret)
        except Exception as fault:
            # Its message could repeat what a library was given; its kind cannot.
            batches_log.error("batch.ended %s %s", batch.id, type(fault).__name__)
        finally:
            beating.cancel()
            await run_in_threadpool(self._batches.end, batch.id, datetime.now(UTC))

    async def _one(self, batch: SigningBatch, decision_id: str, secret: SecretStr) -> SigningBatch:
        """Try one decision; whatever refuses it is noted with it."""
        if error := await refusal_of(partial(self._act, batch, decision_id, secret)):
            refusal = await run_in_threadpool(self._as_told, batch, decision_id, error)
            batch = signing_batch.mark_failed(batch, decision_id, refusal, datetime.now(UTC))
        else:
            batch = signing_batch.mark_done(batch, decision_id, datetime.now(UTC))
        item = next(one for one in batch.items if one.decision_id == decision_id)
        await run_in_threadpool(self._batches.mark, batch.id, item, batch.beat_at)
        return batch

    def _as_told(self, batch: SigningBatch, decision_id: str, error: DomainError) -> DomainError:
        actor = self._database.accounts.actor(batch.account_id)
        return refusal_as_told(self._database, actor, [("decision_id", decision_id)], error)

    async def _act(self, batch: SigningBatch, decision_id: str, secret: SecretStr) -> None:
        # Asked anew for each: a capacity may end while a long list is signed.
        actor = await run_in_threadpool(self._database.accounts.actor, batch.account_id)
        key, opened = f"{batch.id}:{decision_id}", secret.get_secret_value()
        if batch.act is BatchAct.SIGN:
            await self._signing.sign(actor, key, decision_id, opened)
        else:
            await self._signing.issue(actor, key, decision_id, opened, batch.publish)

    async def _beat(self, batch_id: str) -> None:
        """Signs of life also while one decision takes long."""
        while True:
            await asyncio.sleep(BEAT_SECONDS)
            with suppress(Exception):
                await run_in_threadpool(self._batches.beat, batch_id, datetime.now(UTC))


class DraftReturner(Chore):
    """Updates the tasks of drafts after their signer's office, assignment or certificate changed."""

    name = "laid_drafts"
    pause_seconds = 30.0

    def __init__(self, drafts: LaidDrafts) -> None:
        super().__init__()
        self._drafts = drafts

    async def take_turn(self) -> None:
        await run_in_threadpool(self._drafts.hand_back, datetime.now(UTC))


AT_ONCE = 8
"""How many cases are dealt with side by side; each has a workflow of its own."""
SHORT_SECONDS = 2.0
"""What is done by then needs no page that shows how far it has come."""


Doing = Callable[[str, str], Awaitable[object]]
"""An act on one case, by its id and a key."""


class ManyActsRunner:
    """Does one act on many cases; each gets its own result, whatever becomes of the others."""

    def __init__(self, kept: Personal) -> None:
        self._kept = kept
        self._in_hand = WorkInHand()

    async def begin(self, many: ManyActs, doing: Doing, at_once: int = AT_ONCE) -> None:
        """Begin, unless the same was begun before; come back when it is done or takes long.

        One ``at_once`` keeps their order.
        """
        if await run_in_threadpool(self._kept.begin, many):
            task = self._in_hand.begin(self._run(many, doing, at_once))
            await asyncio.wait({task}, timeout=SHORT_SECONDS)

    async def close(self) -> None:
        """Give what is in hand time to be finished."""
        await self._in_hand.close()

    async def _run(self, many: ManyActs, doing: Doing, at_once: int) -> None:
        places, writing = asyncio.Semaphore(at_once), asyncio.Lock()

        async def one(case_id: str) -> None:
            nonlocal many
            async with places:
                refusal = await refusal_of(partial(doing, case_id, f"{many.id}:{case_id}"))
            async with writing:
                many = many.tried(case_id, refusal, datetime.now(UTC))
                await run_in_threadpool(self._kept.note, many)

        tried = await asyncio.gather(*map(one, many.case_ids), return_exceptions=True)
        for fault in (one for one in tried if one is not None):
            # What met a fault stays untried on the page, to be chosen again.
            batches_log.error("many.fault %s %s", many.id, type(fault).__name__)
        await run_in_threadpool(self._kept.note, many.ended(datetime.now(UTC)))


async def refusal_of(act: Callable[[], Awaitable[object]]) -> DomainError | None:
    """Do an act; what refuses it, if anything does."""
    try:
        await patiently(act)
    except DomainError as refusal:
        return refusal
    return None
