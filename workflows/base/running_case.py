"""Code shared by the workflows of nominations, rounds, sittings and decisions.

Each applies one act at a time, writes it to the database, answers status queries, and uses
continue-as-new before its history grows too long.
"""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Coroutine, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from functools import wraps
from typing import Any, Generic, NoReturn, Protocol, TypeVar

from temporalio import workflow
from temporalio.exceptions import ApplicationError

from activities.failures import find_refusal_in_causes, is_stale, refusals_as_application_errors
from activities.messages import MessageActivities, RefusedMessage
from suyton.domain.audit import Receipt
from suyton.domain.authority import SYSTEM_ACTOR
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import CaseFull, DomainError, StaleRevision
from suyton.domain.nomination.limits import compute_reminder_time
from suyton.domain.procedure import Act, Case, Step
from suyton.domain.request import Request, get_request_name
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.signals import Message
from suyton.domain.task import Task
from suyton.ports import Notice
from workflows.base import options, patches, signals
from workflows.base.activity_calls import Callback, Deadline, DueAt, call_activity, wait_until
from workflows.base.ids import act_key_of_update
from workflows.base.notices import Cause, Notices
from workflows.base.outbox import Outbox
from workflows.base.search_attributes import upsert_stage_attribute
from workflows.messages import CaseStatus, Unheard, UnknownAct, WorkerProgress


class ClosableCase(Case, Protocol):
    @property
    def is_closed(self) -> bool: ...


T = TypeVar("T", bound=ClosableCase)

Transition = Callable[[Act], Step[T]]
"""Computes an act's step from the current state; raises DomainError if the act is refused."""


class MissingStation(Exception):
    """`run` has no station for an open stage. Temporal retries the task until the code is fixed."""


def no_deadline() -> None:
    pass


async def do_nothing() -> None:
    pass


@dataclass(frozen=True)
class AppliedAct(Generic[T]):
    receipt: Receipt
    change: tuple[T, T] | None = None
    """The states before and after the act; None if it had been applied already."""


class RunningCase(Generic[T]):
    """Holds one case's state, and applies acts from updates, signals and timers one at a time."""

    def __init__(
        self, state: T, receipts: Mapping[str, Receipt], owner: "CaseWorkflow[T]", history_limit_events: int
    ) -> None:
        self.state = state
        self._receipts = dict(receipts)
        self._workflow = owner
        self.history_limit_events = history_limit_events
        self.deadline_moved_at: datetime | None = None
        self.pending_acts = 0
        """How many acts are being written or waiting for the lock."""
        self.reloads = 0
        """How often the run has reloaded from the database. What it decided before a reload, it must decide again."""
        self._act_lock = asyncio.Lock()
        """Keeps `state` from changing between validating an act and writing it."""
        self.outbox = Outbox()
        patches.deprecate_at_start(is_list=not state.chain.startswith("nomination:"))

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
    ) -> AppliedAct[T]:
        """Apply an act and write it to the database. A repeated act returns the same receipt.

        `before_write` runs once the act is validated. `cause` decides which notices are written. If the database has
        a newer state or a waiting message, the run takes these first, and then validates the act again.
        """
        with self._count_as_pending():
            while True:
                try:
                    async with self._act_lock:
                        if act.key in self._receipts:
                            return AppliedAct(self._receipts[act.key])
                        applied = await self._write_act(transition, act, before_write, cause)
                    break
                except ApplicationError as failure:
                    if not is_stale(failure) or not await self.reload():
                        raise
            if applied.change is None:
                await self.reload()
            return applied

    async def try_apply_act(
        self, transition: Transition[T], act: Act, *, before_write: Callback = do_nothing, cause: Cause = None
    ) -> AppliedAct[T] | DomainError:
        """Apply a signal's or timer's act, or return its refusal. A refusal due to stale state is retried."""
        while True:
            revision = self.state.revision
            try:
                return await self.apply_act(transition, act, before_write=before_write, cause=cause)
            except Exception as failure:
                refusal = find_refusal_in_causes(failure)
                if refusal is None:
                    raise
            await self.reload(only_if_behind=True)
            if self.state.revision == revision:
                workflow.logger.info("signal.ignored", extra={"chain": self.state.chain, "refusal": refusal.code})
                return refusal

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
        self._workflow.publish_status()

    async def _write_act(
        self, transition: Transition[T], act: Act, before_write: Callback, cause: Cause
    ) -> AppliedAct[T]:
        before = self.state
        with refusals_as_application_errors(before.revision):
            step = transition(act)
        await before_write()
        receipt, after = await self._workflow.save_step_with_notices(step, cause)
        self._receipts[act.key] = receipt
        if receipt.sequence != step.state.revision:
            return AppliedAct(receipt)  # an earlier run wrote it, from another state
        due_at = self._workflow.find_due_at()
        self.state = after
        if self._workflow.find_due_at() != due_at:
            self.deadline_moved_at = act.at
        return AppliedAct(receipt, (before, after))

    async def reload(self, *, only_if_behind: bool = False, is_repair: bool = False) -> bool:
        """Take over what the database knows: state, ballot and messages. Return False if it has lost acts.

        An act is written before Temporal records it. So after a crash, or if Temporal was restored, the database knows
        more than this run.
        """
        async with self._act_lock:
            before, stored = self.state, await self._workflow.load_state()
            revision = stored.revision if stored else 0
            if revision < before.revision:
                return False
            if stored and revision > before.revision:
                workflow.logger.warning("case.caught_up", extra={"chain": stored.chain})
                self.state = stored
            elif only_if_behind:
                return True
            self.reloads += 1
            await self._workflow.load_rules_and_ballot(before, is_repair=is_repair)
        await self.take_messages()
        await self._workflow.finish_last_act()
        return True

    async def take_messages(self) -> None:
        """Apply the stored messages in order. The transaction that records a message's act deletes the message."""
        for message in await call_activity(MessageActivities.list_messages, self.state.chain):
            await self._workflow.take_message(message)

    async def refuse_message(self, message: Message, refusal: DomainError, reply: Message | None = None) -> None:
        if isinstance(refusal, StaleRevision):
            return  # the database has lost acts, so the message waits for the repair
        refused = RefusedMessage(message, refusal.code, reply, workflow.now())
        await call_activity(MessageActivities.refuse_message, refused)
        if reply:
            await signals.announce(reply)

    async def run_holding_act_lock(self, action: Callable[[], Awaitable[bool]]) -> bool:
        async with self._act_lock:
            return await action()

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
        return (await self._apply_request(request, before_write)).receipt

    async def _apply_request(self, request: Request[T], before_write: Callback = do_nothing) -> AppliedAct[T]:
        """Check the request against the current state, and write the act to the database."""
        return await self._case.apply_act(
            lambda act: self._compute_step(request, act),
            build_user_act(request),
            before_write=before_write,
            cause=request,
        )

    def _compute_step(self, request: Request[T], act: Act) -> Step[T]:
        step = request.validate_and_apply(self._state, act, self._rulebook)
        request.check_expected_revision(self._state.revision)  # last, so only authorised users see it
        return step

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
    async def take_message(self, message: Message) -> None:
        """Record the act that a stored message asks for, or refuse the message."""

    async def load_rules_and_ballot(self, before: T, *, is_repair: bool) -> None:
        """Load what the run holds beside its state, which was `before` until the reload. No act runs meanwhile."""

    async def finish_last_act(self) -> None:
        """Do what follows from the reloaded state, in case the run that recorded its last act did not."""

    @workflow.signal
    async def look_up(self, unknown: UnknownAct) -> None:
        """Catch up with the database if this run has no receipt for the given act."""
        if unknown.key not in self._case.recent_receipts:
            await self._case.reload(only_if_behind=True)

    @workflow.signal
    async def say_again(self, unheard: Unheard) -> None:
        """Resume from the database. A restart and `suyton repair` send it."""
        workflow.logger.info("case.resumed", extra={"restarted": unheard.chain})
        await self._resume(unheard.chain)

    async def _resume(self, restarted: str) -> None:
        await self._case.reload(is_repair=True)

    async def resend_signals_since(self, before: T) -> None:
        """Reload; kept for programs of earlier releases. Messages are stored now, and need no resending."""
        await self._case.reload()

    async def resend_all_signals(self) -> None:
        """Do as `say_again` does; kept for programs of earlier releases."""
        await self._resume(self._state.chain)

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
        if self._case.pending_acts:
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
            await self._case.reload(only_if_behind=True)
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
        return None if at is not None and at <= began else at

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


W = TypeVar("W", bound=CaseWorkflow[Any])
R = TypeVar("R", bound=Request[Any])
UpdateHandler = Callable[[W, R], Coroutine[Any, Any, Receipt]]


def wrap_user_act_handler(handler: UpdateHandler[W, R]) -> UpdateHandler[W, R]:
    """Make an update handler wait for the signals of earlier acts."""

    @wraps(handler)
    async def handle(self: Any, request: R) -> Receipt:
        await self._case.wait_for_earlier_signals(build_user_act(request))
        patches.deprecate_before_update(request, self._state)
        return await handler(self, request)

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
