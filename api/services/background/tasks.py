"""Background tasks: signals to workflows, signing batches and bulk acts.

Casting a vote does not wait for Temporal. A turnout update goes into an outbox in the vote's
transaction and is delivered at least once; the workflow uses only the highest count.
"""

import asyncio
import logging
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from functools import partial
from uuid import NAMESPACE_URL, uuid5

from pydantic import SecretStr
from temporalio.client import Client

from api.services.acts.signing import SigningActs
from api.services.periodic_task import PeriodicTask, RunningTasks
from api.services.temporal.errors import send_signal
from api.services.temporal.repairs import RestartWorkflow
from api.services.visibility import redact_refusal
from suyton.adapters.persistence.accounts.user_data import UserDataStore
from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.cases.turnout_outbox import TurnoutOutbox, TurnoutUpdate
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.decisions.decision_tasks import UnsignedDrafts
from suyton.adapters.persistence.queries.visibility import EVERYTHING
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.authority import Actor
from suyton.domain.bulk_acts import BulkAct
from suyton.domain.decision.procedure import PROCEDURE as DECISIONS
from suyton.domain.decision.signing_batches import (
    BatchAct,
    SigningBatch,
    create_signing_batch,
    find_next_decision_in_batch,
    mark_decision_done_in_batch,
    mark_decision_failed_in_batch,
    request_batch_stop,
)
from suyton.domain.errors import DomainError, TemporalUnavailable, Unsettled
from suyton.domain.sitting.change_notices import invite_new_members
from workflows.base.ids import build_update_id
from workflows.bloc_round import BlocRoundWorkflow
from workflows.messages import VotersLeft, VotesCast
from workflows.sitting import SittingWorkflow

OUTBOX_BATCH_SIZE = 200


class TurnoutRelay(PeriodicTask):
    """Signals each ballot's turnout to its workflow. Every vote triggers a run."""

    name = "turnout"
    pause_seconds = 1.0

    def __init__(self, outbox: TurnoutOutbox, client: Client, restart_workflow: RestartWorkflow) -> None:
        super().__init__()
        self._outbox = outbox
        self._client = client
        self._restart_workflow = restart_workflow

    async def run_once(self) -> None:
        while await self.send_outbox_batch() == OUTBOX_BATCH_SIZE:
            pass

    async def send_outbox_batch(self) -> int:
        """Signal one batch of turnout updates to the workflows, and return how many it held."""
        updates = await run_in_threadpool(self._outbox.list_pending_updates, OUTBOX_BATCH_SIZE)
        for update in keep_latest_per_ballot(updates):
            await self._signal_workflow(update)
        if updates:
            await run_in_threadpool(self._outbox.delete_sent_updates, [update.id for update in updates])
        return len(updates)

    async def _signal_workflow(self, update: TurnoutUpdate) -> None:
        turnout = update.turnout
        cast = VotesCast(turnout.ballot_id, turnout.cast, turnout.roll)
        signal = (
            SittingWorkflow.votes_cast if update.workflow_id.startswith("sitting:") else BlocRoundWorkflow.votes_cast
        )
        if not await send_signal(self._client, update.workflow_id, signal, cast):
            # Restart a lost workflow, which reads the turnout itself. A finished one needs no
            # signal.
            await self._restart_workflow(update.workflow_id)


def keep_latest_per_ballot(updates: Iterable[TurnoutUpdate]) -> tuple[TurnoutUpdate, ...]:
    return tuple({update.turnout.ballot_id: update for update in updates}.values())


class DepartedVoterSignaller(PeriodicTask):
    """Signals to a sitting's workflow which members have left and can no longer vote."""

    name = "departures"
    pause_seconds = 30.0

    def __init__(self, queries: CaseQueries, client: Client) -> None:
        super().__init__()
        self._queries = queries
        self._client = client
        self._signalled_ids_by_chain: dict[str, tuple[str, ...]] = {}

    async def run_once(self) -> None:
        await self.signal_departed_voters(datetime.now(UTC))

    async def signal_departed_voters(self, now: datetime) -> None:
        ex_member_ids_by_chain = await run_in_threadpool(self._queries.list_ex_members_with_vote_tasks, now)
        for chain in {*ex_member_ids_by_chain, *self._signalled_ids_by_chain}:
            ex_member_ids = ex_member_ids_by_chain.get(chain, ())
            if ex_member_ids != self._signalled_ids_by_chain.get(chain, ()):
                await send_signal(self._client, chain, SittingWorkflow.voters_left, VotersLeft(ex_member_ids))
                self._signalled_ids_by_chain[chain] = ex_member_ids


class MemberWatch(PeriodicTask):
    """Polls for mergers and appointments, which can take effect on a date without any act.

    It invites new members of a council to its coming sittings, gives a tie to whoever chairs now, takes merged
    units off open ballots, and passes on the cross-checks of units that have ended.
    """

    name = "members"
    pause_seconds = 30.0

    def __init__(self, database: Database) -> None:
        super().__init__()
        self._database = database

    async def run_once(self) -> None:
        await run_in_threadpool(self._follow_changes, datetime.now(UTC))

    def _follow_changes(self, now: datetime) -> None:
        self._database.ballot_box.drop_absorbed_voters(now)
        self._database.round_tasks.refresh_tasks(now)
        for sitting in self._database.case_queries.list_open_sittings(EVERYTHING):
            council = self._database.accounts.get_council_for_sitting(sitting.council_id, now)
            if notices := [*invite_new_members(sitting, council, now)]:
                self._database.cases.notify(*notices)
            self._database.sitting_tasks.refresh_tasks(sitting, now)


HEARTBEAT_SECONDS = 10.0
RETRY_DELAYS = (1.0, 2.0, 4.0, 8.0)
"""Seconds between retries while Temporal is unavailable; it may only be restarting."""


batches_log = logging.getLogger("suyton.batches")


async def run_act_with_retries(act: Callable[[], Awaitable[object]]) -> None:
    """Run the act, retrying while Temporal is unavailable or the outcome is not yet known."""
    for pause in RETRY_DELAYS:
        try:
            await act()
        except (TemporalUnavailable, Unsettled):
            await asyncio.sleep(pause)
        else:
            return
    await act()


class BatchSigner:
    def __init__(self, database: Database, signing: SigningActs) -> None:
        self._database = database
        self._batches = database.signing_batches
        self._signing = signing
        self._running_tasks = RunningTasks()
        self._closing = False

    async def start_batch(
        self,
        actor: Actor,
        key: str,
        act: BatchAct,
        decision_ids: Sequence[str],
        secret: SecretStr,
        *,
        publish: bool = False,
        expected_revisions: Mapping[str, int] | None = None,
    ) -> SigningBatch:
        """Start a batch and return it at once. The same key returns the same batch.

        Raises:
            IdempotencyKeyReused: the key was used for a different batch.
            AccountRequiresPasskey: the actor must confirm with a passkey first.
        """
        DECISIONS.check_proved(actor)
        account_id = actor.account_id
        # Deterministic, so that a retry gets the same id. Short, because each act's key contains
        # it.
        batch_id = uuid5(NAMESPACE_URL, build_update_id(account_id, key)).hex
        now = datetime.now(UTC)
        batch = create_signing_batch(batch_id, account_id, act, decision_ids, now, publish=publish)
        if await run_in_threadpool(self._batches.begin_batch, batch):
            self._running_tasks.start_task(self._run_batch(batch, secret, expected_revisions or {}))
        return await run_in_threadpool(self._batches.get_batch, batch.id)

    async def shut_down(self) -> None:
        """Stop signing further decisions of the running batches, and give those being signed time to finish."""
        self._closing = True
        await self._running_tasks.finish_or_cancel_all()

    async def _run_batch(self, batch: SigningBatch, secret: SecretStr, expected_revisions: Mapping[str, int]) -> None:
        heartbeat_task = asyncio.create_task(self._send_heartbeats(batch.id))
        try:
            while not self._closing:
                if await run_in_threadpool(self._batches.record_heartbeat, batch.id, datetime.now(UTC)):
                    batch = request_batch_stop(batch)
                decision_id = find_next_decision_in_batch(batch)
                if decision_id is None:
                    break
                act = partial(self._sign_or_issue, batch, decision_id, secret, expected_revisions.get(decision_id))
                batch = await self._record_result(batch, decision_id, await run_act_catching_refusal(act))
        except Exception as error:
            # Log only the type: the message could contain a secret passed to a library.
            batches_log.error("batch.failed %s %s", batch.id, type(error).__name__)
        finally:
            heartbeat_task.cancel()
            await run_in_threadpool(self._batches.record_batch_ended, batch.id, datetime.now(UTC))

    async def _record_result(self, batch: SigningBatch, decision_id: str, error: DomainError | None) -> SigningBatch:
        if error:
            refusal = await run_in_threadpool(self._redact_refusal, batch, decision_id, error)
            batch = mark_decision_failed_in_batch(batch, decision_id, refusal, datetime.now(UTC))
        else:
            batch = mark_decision_done_in_batch(batch, decision_id, datetime.now(UTC))

        batch_item = next(batch_item for batch_item in batch.items if batch_item.decision_id == decision_id)
        await run_in_threadpool(self._batches.record_item_result, batch.id, batch_item, batch.beat_at)
        return batch

    def _redact_refusal(self, batch: SigningBatch, decision_id: str, error: DomainError) -> DomainError:
        actor = self._database.accounts.get_actor(batch.account_id)
        return redact_refusal(self._database, actor, [("decision_id", decision_id)], error)

    async def _sign_or_issue(
        self, batch: SigningBatch, decision_id: str, secret: SecretStr, expected_revision: int | None
    ) -> None:
        # Reload for each decision: the actor's role may end during a long batch.
        actor = await run_in_threadpool(self._database.accounts.get_actor, batch.account_id)
        key = f"{batch.id}:{decision_id}"
        secret_value = secret.get_secret_value()
        if batch.act is BatchAct.SIGN:
            await self._signing.sign_decision(
                actor, key, decision_id, secret_value, expected_revision=expected_revision
            )
        else:
            await self._signing.seal_and_issue_decision(
                actor, key, decision_id, secret_value, batch.publish, expected_revision=expected_revision
            )

    async def _send_heartbeats(self, batch_id: str) -> None:
        while True:
            await asyncio.sleep(HEARTBEAT_SECONDS)
            with suppress(Exception):
                await run_in_threadpool(self._batches.record_heartbeat, batch_id, datetime.now(UTC))


class DraftTaskRefresher(PeriodicTask):
    """Updates the tasks of drafts after their signer's office, assignment or certificate changed."""

    name = "drafts_pending_signature"
    pause_seconds = 30.0

    def __init__(self, drafts: UnsignedDrafts) -> None:
        super().__init__()
        self._drafts = drafts

    async def run_once(self) -> None:
        await run_in_threadpool(self._drafts.refresh_draft_tasks, datetime.now(UTC))


class ExcessRefresher(PeriodicTask):
    """Caches which cases exceed an allowance, so that the auditor's pages need to evaluate only recent changes."""

    name = "excesses"
    pause_seconds = 60.0

    def __init__(self, database: Database) -> None:
        super().__init__()
        self._database = database

    async def run_once(self) -> None:
        await run_in_threadpool(self._database.audit_order.assign_and_get_last_position)
        await run_in_threadpool(self._database.excesses.refresh)


MAX_CONCURRENT_CASES = 8
INLINE_WAIT_SECONDS = 2.0
"""A bulk act that finishes within this time needs no progress page."""


CaseAction = Callable[[str, str], Awaitable[object]]
"""Performs an act, given a case id and an idempotency key."""


class BulkActRunner:
    """Performs one act on many cases. Each succeeds or fails independently."""

    def __init__(self, store: UserDataStore) -> None:
        self._store = store
        self._running_tasks = RunningTasks()

    async def start_bulk_act(
        self, bulk_act: BulkAct, action: CaseAction, concurrency: int = MAX_CONCURRENT_CASES
    ) -> None:
        """Start a bulk act once and wait up to `INLINE_WAIT_SECONDS`; `concurrency=1` keeps the cases in order."""
        if await run_in_threadpool(self._store.begin_bulk_act, bulk_act):
            task = self._running_tasks.start_task(self._run_bulk_act(bulk_act, action, concurrency))
            await asyncio.wait({task}, timeout=INLINE_WAIT_SECONDS)

    async def shut_down(self) -> None:
        """Give running bulk acts time to finish."""
        await self._running_tasks.finish_or_cancel_all()

    async def _run_bulk_act(self, bulk_act: BulkAct, action: CaseAction, concurrency: int) -> None:
        slots = asyncio.Semaphore(concurrency)
        write_lock = asyncio.Lock()

        async def act_on_case_and_save_result(case_id: str) -> None:
            nonlocal bulk_act
            async with slots:
                refusal = await run_act_catching_refusal(partial(action, case_id, f"{bulk_act.id}:{case_id}"))
            async with write_lock:
                bulk_act = bulk_act.with_case_result(case_id, refusal, datetime.now(UTC))
                await run_in_threadpool(self._store.save_bulk_act_progress, bulk_act)

        exceptions = await asyncio.gather(*map(act_on_case_and_save_result, bulk_act.case_ids), return_exceptions=True)
        for exception in exceptions:
            if exception is not None:
                # The page lists this case as untried, so that the user can select it again.
                batches_log.error("bulk_action.failed %s %s", bulk_act.id, type(exception).__name__)
        await run_in_threadpool(self._store.save_bulk_act_progress, bulk_act.mark_ended(datetime.now(UTC)))


async def run_act_catching_refusal(act: Callable[[], Awaitable[object]]) -> DomainError | None:
    try:
        await run_act_with_retries(act)
    except DomainError as refusal:
        return refusal
    return None
