"""Code shared by the workflows of nominations, rounds, sittings and decisions.

Each applies one act at a time, writes it to the database, answers status queries, and uses
continue-as-new before its history grows too long.
"""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Coroutine, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import datetime
from functools import wraps
from typing import Any, Generic, NoReturn, Protocol, TypeVar

from temporalio import workflow
from temporalio.exceptions import ApplicationError

from activities.failures import find_refusal_in_causes, refusals_as_application_errors
from suyton.domain.audit import Receipt
from suyton.domain.authority import SYSTEM_ACTOR
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import CaseFull, StaleRevision
from suyton.domain.nomination.bodies import AddressedAct
from suyton.domain.nomination.limits import compute_reminder_time
from suyton.domain.procedure import Act, Case, Step
from suyton.domain.request import Request, get_request_name
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.task import Task
from suyton.ports import Notice
from workflows.base import options, patches, signals
from workflows.base.activity_calls import Callback, Deadline, DueAt, wait_until
from workflows.base.ids import act_key_of_update
from workflows.base.notices import Cause, Notices, RecordedAct
from workflows.base.outbox import Outbox
from workflows.base.search_attributes import upsert_stage_attribute
from workflows.messages import CaseStatus, NominationWithdrawn, Unheard, UnknownAct, WorkerProgress


class ClosableCase(Case, Protocol):
    @property
    def is_closed(self) -> bool: ...


T = TypeVar("T", bound=ClosableCase)

IfEnded = Callable[[NominationWithdrawn], Awaitable[None]]
Transition = Callable[[Act], Step[T]]
"""Computes an act's step from the current state; raises DomainError if the act is refused."""


class MissingStation(Exception):
    """`run` has no station for an open stage. Temporal retries the task until the code is fixed."""


def no_deadline() -> None:
    pass


async def do_nothing() -> None:
    pass


class RunningCase(Generic[T]):
    """Holds one case's state, and applies acts from updates, signals and timers one at a time."""

    def __init__(
        self, state: T, receipts: Mapping[str, Receipt], owner: "CaseWorkflow[T]", history_limit_events: int
    ) -> None:
        self.state = state
        self._receipts = dict(receipts)
        self._workflow = owner
        self._state_before_catching_up: T | None = None
        self.history_limit_events = history_limit_events
        self.deadline_moved_at: datetime | None = None
        self.pending_acts = 0
        """How many acts are being written or waiting for the lock."""
        self._act_lock = asyncio.Lock()
        """Keeps `state` from changing between validating an act and writing it."""
        self._signal_lock = asyncio.Lock()
        """Keeps signals to nominations in the order of their acts."""
        self.writes_less = workflow.patched(patches.WRITES_LESS)
        self._reloads_before_refusing = patches.has_earlier_patch(patches.RELOADS_BEFORE_REFUSING)
        is_list = not state.chain.startswith("nomination:")
        self.outbox = Outbox(answers_first=is_list and workflow.patched(patches.ANSWERS_FIRST))
        if is_list:
            workflow.patched(patches.NAMES_SIGNALS)  # the SDK remembers the answer for `signals`

    def validate_act(self, check: Callable[[Act], object], act: Act) -> None:
        """Run `check` in an update validator. A repeated act passes, so that it gets its receipt."""
        if act.key not in self._receipts:
            with refusals_as_application_errors(self.state.revision):
                check(act)

    def check_state_size(self, after: T) -> None:
        """Raise `CaseFull` for a long text near Temporal's payload limit. Short acts pass, so none is blocked."""
        size = measure_payload_bytes(after)
        if size > options.CASE_BYTES and size - measure_payload_bytes(self.state) > options.SHORT_BYTES:
            raise CaseFull()

    async def apply_act(
        self, transition: Transition[T], act: Act, *, before_write: Callback = do_nothing, cause: Cause = None
    ) -> Receipt:
        """Apply an act and write it to the database. A repeated act returns the same receipt.

        `before_write` runs once the act is validated. `cause` decides which notices are written.
        """
        try:
            with self._count_as_pending():
                async with self._act_lock:
                    if act.key not in self._receipts:
                        receipt = await self._write_act(transition, act, before_write, cause)
                        self._receipts[act.key] = receipt
                        if not self.writes_less:
                            self._workflow.publish_status()
                    return self._receipts[act.key]
        finally:
            await self._resend_after_catching_up()

    async def try_apply_act(
        self, transition: Transition[T], act: Act, *, before_write: Callback = do_nothing, cause: Cause = None
    ) -> bool:
        """Apply a signal's or timer's act; return False if refused. A refusal due to stale state is retried."""
        while True:
            revision = self.state.revision
            try:
                await self.apply_act(transition, act, before_write=before_write, cause=cause)
            except Exception as failure:
                refusal = find_refusal_in_causes(failure)
                if refusal is None:
                    raise
            else:
                return True
            if self._reloads_before_refusing:
                await self.catch_up_with_database()
            if not self._reloads_before_refusing or self.state.revision == revision:
                break
        workflow.logger.info("signal.ignored", extra={"chain": self.state.chain, "refusal": refusal.code})
        return False

    @contextmanager
    def _count_as_pending(self) -> Iterator[None]:
        self.pending_acts += 1
        try:
            yield
        except Exception:
            # Not `finally`: the garbage collector may close this coroutine in another workflow.
            self._decrement_pending_acts()
            raise
        self._decrement_pending_acts()

    def _decrement_pending_acts(self) -> None:
        self.pending_acts -= 1
        if self.writes_less:
            self._workflow.publish_status()

    async def _write_act(self, transition: Transition[T], act: Act, before_write: Callback, cause: Cause) -> Receipt:
        while True:
            with refusals_as_application_errors(self.state.revision):
                step = transition(act)
            await before_write()
            try:
                receipt, after = await self._workflow.save_step_with_notices(step, cause)
            except ApplicationError as failure:
                if failure.type != StaleRevision.code or not await self._load_newer_state():
                    raise
                continue
            if receipt.sequence == step.state.revision:
                due_at = self._workflow.find_due_at()
                self.state = after
                if self._workflow.find_due_at() != due_at:
                    self.deadline_moved_at = act.at
            else:
                # An earlier run wrote this act, and others followed it: load the latest state.
                await self._load_newer_state()
            return receipt

    async def _load_newer_state(self) -> bool:
        """Load the state from the database if it is newer; return whether it was.

        An act is written before Temporal records that its update was accepted. If the server or the
        worker dies in between, the act is in the audit log but not in this workflow's state.
        """
        stored = await self._workflow.load_state()
        if stored is None or stored.revision <= self.state.revision:
            return False
        workflow.logger.warning("case.caught_up", extra={"chain": stored.chain})
        self._state_before_catching_up = self._state_before_catching_up or self.state
        self.state = stored
        return True

    async def catch_up_with_database(self) -> None:
        """Load newer state from the database, and send the signals of the acts that were missed."""
        async with self._act_lock:
            await self._load_newer_state()
        await self._resend_after_catching_up()

    async def _resend_after_catching_up(self) -> None:
        # Outside the lock: a signalled workflow may signal back, and that handler needs it.
        if self._state_before_catching_up is not None:
            before, self._state_before_catching_up = self._state_before_catching_up, None
            await self._workflow.resend_signals_since(before)

    async def run_holding_act_lock(self, action: Callable[[], Awaitable[bool]]) -> bool:
        async with self._act_lock:
            return await action()

    async def signal_nominations(self, acts: Iterable[AddressedAct], if_ended: IfEnded | None = None) -> None:
        """Signal acts to nominations in order, and call `if_ended` for each that has ended.

        Out of order, an award could reach a nomination before the signal that places it in the
        draft, and be ignored. For a long list this returns before they are sent (see `Outbox`).
        """

        async def send_batch(batch: Sequence[AddressedAct]) -> None:
            async with self._signal_lock:
                undelivered = await signals.signal_nominations(batch)
            if if_ended is not None:
                for withdrawal in await signals.build_withdrawals_for_closed(undelivered):
                    await if_ended(withdrawal)

        await self.outbox.send_or_queue(acts, send_batch)

    async def signal_or_reopen(self, acts: Iterable[AddressedAct], rulebook: Rulebook) -> None:
        """Signal nominations in order, and reopen those whose workflow has ended."""

        async def send_batch(batch: Sequence[AddressedAct]) -> None:
            async with self._signal_lock:
                await signals.signal_or_reopen(batch, rulebook)

        await self.outbox.send_or_queue(acts, send_batch)

    async def wait_for_earlier_signals(self, act: Act) -> None:
        """Let a new act wait until the signals of earlier acts are sent."""
        if act.key not in self._receipts:
            await self.outbox.wait_until_sent()

    def is_idle(self) -> bool:
        """Return whether no handler is running and no signal is queued, so that the run may end."""
        return workflow.all_handlers_finished() and not self.outbox.is_sending

    @property
    def is_writing(self) -> bool:
        """Whether an act is being validated or written, including a timer's, which has no handler."""
        return self._act_lock.locked()

    @property
    def last_receipt(self) -> Receipt | None:
        return max(self._receipts.values(), key=lambda receipt: receipt.sequence, default=None)

    @property
    def recent_receipts(self) -> dict[str, Receipt]:
        """The receipts to carry across continue-as-new."""
        return dict(list(self._receipts.items())[-options.RECEIPTS_KEPT :])

    @property
    def should_continue_as_new(self) -> bool:
        run = workflow.info()
        return run.is_continue_as_new_suggested() or run.get_current_history_length() > self.history_limit_events


def measure_payload_bytes(state: object) -> int:
    """Return the size of the state as a Temporal payload, in bytes."""
    return len(workflow.payload_converter().to_payload(state).data)


def build_user_act(request: Request[Any]) -> Act:
    """Build the act of the current update, from the update id and the workflow's time."""
    update = workflow.current_update_info()
    if update is None:
        raise RuntimeError("a user's act must arrive as an update")
    return request.to_act(act_key_of_update(update.id), workflow.now())


def build_system_act(key: str, reason: str = "", attachments: tuple[DocumentReference, ...] = ()) -> Act:
    """Build an act that no user performs: a count, a timer, or another workflow's signal."""
    return Act(key, SYSTEM_ACTOR, workflow.now(), reason, attachments)


class CaseWorkflow(ABC, Generic[T]):
    """Base class of the case workflows: update handling, status queries and waiting.

    A subclass leads through its stations in `run`, and writes an update method for each act that
    needs more than to be recorded. `add_update_handlers` adds the other updates.
    """

    _case: RunningCase[T]
    _rulebook: Rulebook
    _notices: Notices[T]
    _waits_for = ""
    """Who has to do what, in a sentence; set by the current station."""
    _due_at: DueAt = staticmethod(no_deadline)

    @property
    def _state(self) -> T:
        return self._case.state

    # --- updates ---------------------------------------------------------------------------------

    def validate_request(self, request: Request[T]) -> None:
        """Validate an update, so that a refused act never enters the workflow history."""

        def check(act: Act) -> None:
            after = self._compute_step(request, act).state
            request.check_before_accepting(self._state, act.at)
            self._case.check_state_size(after)

        self._case.validate_act(check, build_user_act(request))

    async def _handle_act(self, request: Request[T]) -> Receipt:
        """Handle an act that has no update method of its own."""
        return await self._record_act(request)

    async def _record_act(self, request: Request[T], before_write: Callback = do_nothing) -> Receipt:
        """Check the request against the current state, and write the act to the database."""
        return await self._case.apply_act(
            lambda act: self._compute_step(request, act),
            build_user_act(request),
            before_write=before_write,
            cause=request,
        )

    def _compute_step(self, request: Request[T], act: Act) -> Step[T]:
        step = self._add_run_state_to_request(request).validate_and_apply(self._state, act, self._rulebook)
        request.check_expected_revision(self._state.revision)  # last, so only authorised users see it
        return step

    def _add_run_state_to_request(self, request: Request[T]) -> Request[T]:
        """Add to the request the state that only this run has, such as withdrawals since the count."""
        return request

    # --- database and recovery -------------------------------------------------------------------

    @abstractmethod
    async def save_step(self, step: Step[T], notices: tuple[Notice, ...]) -> tuple[Receipt, T]:
        """Write a step and notices in one transaction; return the receipt and the stored state."""

    async def save_step_with_notices(self, step: Step[T], cause: Cause) -> tuple[Receipt, T]:
        receipt, after = await self.save_step(step, self._notices.list_for_act(cause, step.state))
        if receipt.sequence == after.revision:
            self._notices.remember_notices_saved(after)
        return receipt, after

    @abstractmethod
    async def load_state(self) -> T | None: ...

    @abstractmethod
    async def resend_signals_since(self, before: T) -> None:
        """Send what follows from the acts since `before`, the last state that this run knew.

        Called after catching up with the database: an act that was written in a workflow task that
        then failed may have sent nothing. Signals and notices have idempotency keys, so repeating
        them is harmless.
        """

    @abstractmethod
    async def resend_all_signals(self) -> None:
        """Resend everything that follows from the current state, whatever was sent before."""

    @workflow.signal
    async def look_up(self, unknown: UnknownAct) -> None:
        """Catch up with the database if this run has no receipt for the given act."""
        if unknown.key not in self._case.recent_receipts:
            await self._case.catch_up_with_database()

    @workflow.signal
    async def say_again(self, unheard: Unheard) -> None:
        """Resend this case's signals, because it or a related case was restarted."""
        workflow.logger.info("signals.resent", extra={"restarted": unheard.chain})
        await self.resend_all_signals()

    # --- queries ---------------------------------------------------------------------------------

    @workflow.query
    def status(self) -> CaseStatus:
        """Return the stage, its deadline, who must act and the last act; never anyone's vote."""
        state = self._state
        return CaseStatus(
            stage=state.stage,
            since=state.stage_since,
            due_at=None if state.is_closed else self._due_at(),
            waits_for="" if state.is_closed else self._describe_wait(),
            awaited=self._list_tasks(),
            lies_with=self._find_containing_workflow_id(),
            last_act=self._case.last_receipt,
            decision=self._find_decision_number_or_id(),
        )

    @workflow.query
    def known(self) -> WorkerProgress:
        """Return this run's progress, for comparison with the database and Temporal."""
        run = workflow.info()
        return WorkerProgress(self._state.revision, run.run_id, run.get_current_history_length())

    def publish_status(self) -> None:
        """Update the status in the Temporal Web UI and the `Stage` search attribute."""
        if self._case.pending_acts and self._case.writes_less:
            return  # the last queued act updates it
        workflow.set_current_details(self.status().as_markdown())
        upsert_stage_attribute(self._state.stage)

    def _describe_wait(self) -> str:
        return self._waits_for

    @abstractmethod
    def _list_tasks(self) -> tuple[Task, ...]: ...

    def _find_containing_workflow_id(self) -> str:
        """Return the workflow id of the round, sitting or decision that holds the case, if any."""
        return ""

    def _find_decision_number_or_id(self) -> str:
        """Return the number, or else the id, of the decision that the case has led to."""
        return ""

    # --- waiting ---------------------------------------------------------------------------------

    async def _wait_until_opened(self, *, reopened: bool = False) -> bool:
        """Wait for the act that this run was started for; return False if none is accepted."""
        until = workflow.now() + options.START_WITHIN
        if reopened:
            before = self._state.revision
            await wait_until(lambda: self._state.revision > before, until, "the reopening act")
            await workflow.wait_condition(self._case.is_idle)
            return self._state.revision > before  # the act may have arrived as the time ran out
        if not await wait_until(lambda: self._state.stage != "new", until, "the first act"):
            await workflow.wait_condition(workflow.all_handlers_finished)
            await self._case.catch_up_with_database()
        return self._state.stage != "new"

    async def _wait_for(
        self,
        whom: str,
        *,
        due_at: DueAt = no_deadline,
        remind: Callback = do_nothing,
        if_overdue: Callback = do_nothing,
    ) -> None:
        """Wait until an act changes the case's stage or deadline.

        `whom` says who has to do what, for the query `status` and the Temporal Web UI. `remind` is
        called before the deadline and `if_overdue` after it. The deadline never changes the case.
        """
        self._publish_wait(whom, due_at)
        at_start = (self._state.stage, due_at())

        def has_moved() -> bool:
            return (self._state.stage, due_at()) != at_start or self._case.should_continue_as_new

        if not await self._make_deadline(due_at, remind).wait_for(has_moved):
            await if_overdue()
        await self._wait_or_continue_as_new(has_moved)

    def _publish_wait(self, whom: str, due_at: DueAt = no_deadline) -> None:
        """Set who has to do what by when, for the query `status` and the Temporal Web UI."""
        self._waits_for, self._due_at = whom, due_at
        self.publish_status()

    def _make_deadline(self, due_at: DueAt, remind: Callback) -> Deadline:
        return Deadline(due_at, lambda: self._find_reminder_time(due_at()), remind)

    def find_due_at(self) -> datetime | None:
        """Return the deadline of the current wait."""
        return self._due_at()

    def _find_reminder_time(self, due_at: datetime | None) -> datetime | None:
        """Return when to remind, or None if that time was past when the wait began.

        The beginning is the time of an act, never the present: a reminder that fell due during an
        outage is still sent, also by a run that continues or repairs the case.
        """
        at, since = compute_reminder_time(due_at, self._rulebook), self._state.stage_since
        began = max(since, self._case.deadline_moved_at or since)
        return None if at is not None and at <= began and self._case.writes_less else at

    async def _wait_or_continue_as_new(self, is_done: Callable[[], bool]) -> None:
        await workflow.wait_condition(lambda: is_done() or self._case.should_continue_as_new)
        if self._case.should_continue_as_new:
            await self._continue_as_new()

    async def _continue_as_new(self) -> NoReturn:
        """Continue-as-new once no handler is running and nothing is being written or sent."""
        await workflow.wait_condition(lambda: self._case.is_idle() and not self._case.is_writing)
        workflow.continue_as_new(self._build_next_run_input())

    @abstractmethod
    def _build_next_run_input(self) -> object: ...

    # --- old histories ---------------------------------------------------------------------------

    def _adapt_to_old_history(self, request: Request[T]) -> Request[T]:
        """Return the request with the options under which an old history recorded it."""
        return request


W = TypeVar("W", bound=CaseWorkflow[Any])
R = TypeVar("R", bound=Request[Any])
UpdateHandler = Callable[[W, R], Coroutine[Any, Any, Receipt]]


def wrap_user_act_handler(handler: UpdateHandler[W, R]) -> UpdateHandler[W, R]:
    """Make an update handler wait for the signals of earlier acts, and follow old histories."""

    @wraps(handler)
    async def handle(self: Any, request: R) -> Receipt:
        await self._case.wait_for_earlier_signals(build_user_act(request))
        before = self._state
        receipt = await handler(self, self._adapt_to_old_history(request))
        await self._notices.send_in_old_history(RecordedAct(request, before, receipt.stage))
        return receipt

    return handle


def add_update_handlers(*request_classes: type[Request[Any]]) -> Callable[[type[W]], type[W]]:
    """Add each request class's missing update, which records the act, and validator (`validate_request`)."""

    def decorate(cls: type[W]) -> type[W]:
        for request_class in request_classes:
            _add_update_handler_and_validator(cls, request_class)
        return cls

    return decorate


def _add_update_handler_and_validator(cls: type[CaseWorkflow[Any]], request_class: type[Request[Any]]) -> None:
    async def record(self: Any, request: Any) -> Any:
        return await self._handle_act(request)

    def validate(self: Any, request: Any) -> None:
        self.validate_request(request)

    # Temporal decodes arguments by these annotations, and would take a typed `self` for one.
    record.__annotations__ = {"request": request_class, "return": Receipt}
    validate.__annotations__ = {"request": request_class, "return": None}
    record.__doc__ = request_class.__doc__
    name = get_request_name(request_class)
    if name not in vars(cls):
        setattr(cls, name, workflow.update(name=name)(wrap_user_act_handler(record)))
    if not hasattr(cls, f"validate_{name}"):
        getattr(cls, name).validator(validate)
