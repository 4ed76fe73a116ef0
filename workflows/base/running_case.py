"""Code shared by the workflows of nominations, rounds, sittings and decisions.

Each applies one act at a time, writes it to the database, answers status queries, and uses
continue-as-new before its history grows too long.
"""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import datetime
from typing import Any, Generic, NoReturn, Protocol, TypeVar

from temporalio import workflow
from temporalio.exceptions import ApplicationError

from activities.failures import refusal_in, refusals
from suyton.domain.audit import Receipt
from suyton.domain.authority import PROCESS
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import CaseFull, StaleRevision
from suyton.domain.nomination.bodies import Done
from suyton.domain.nomination.limits import reminder_at
from suyton.domain.procedure import Act, Case, Step
from suyton.domain.request import Request, name_of
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.task import Task
from suyton.ports import Notice
from workflows.base import options, signals
from workflows.base.activity_calls import Deadline, DueAt, NotifyCallback, wait_until
from workflows.base.ids import act_key_of_update
from workflows.base.notices import Acted, Cause, Notices
from workflows.base.outbox import ANSWERS_FIRST, Outbox
from workflows.base.patches import WRITES_LESS, has_earlier_patch
from workflows.base.search_attributes import upsert_stage_attribute
from workflows.messages import CaseStatus, NominationWithdrawn, Unheard, UnknownAct, WorkerProgress


class ClosableCase(Case, Protocol):
    """The state of a case, which says whether the case is closed."""

    @property
    def is_closed(self) -> bool: ...


T = TypeVar("T", bound=ClosableCase)


def no_limit() -> None:
    """Return no deadline: the default for a stage without one."""


async def nobody() -> None:
    """Notify nobody: the default for a stage without a reminder or an overdue notice."""


LOOKS_UP = "look-in-the-register-before-denying"
"""Patch id. Before it, a case whose Temporal state was rolled back struck itself off its lists."""

Take = Callable[[Act], Step[T]]
"""Computes an act's step from the current state; raises DomainError if the act is refused."""


class RunningCase(Generic[T]):
    """Holds one case's state, and applies acts from updates, signals and timers one at a time."""

    def __init__(
        self,
        state: T,
        receipts: Mapping[str, Receipt],
        noun: "CaseWorkflow[T]",
        history_limit_events: int,
    ) -> None:
        self.state = state
        self._receipts = dict(receipts)
        self._workflow = noun
        self._state_before_catching_up: T | None = None
        self.history_limit_events = history_limit_events
        self.limit_moved_at: datetime | None = None
        """When an act of this run last moved the deadline."""
        self.acts_under_way = 0
        """How many acts are being written or waiting for the lock."""
        # Check patches when the run starts: a signal may reach a worker together with a query, as
        # if replayed, and a patch first checked then returns False (docs/deploying-changes.md).
        self.writes_less = workflow.patched(WRITES_LESS)
        self._looks_up = has_earlier_patch(LOOKS_UP)
        self._act_lock = asyncio.Lock()
        """Guards `state` from validating an act until it is written.

        Otherwise another act could be validated against stale state, or `catch_up_with_database`
        could replace it in between.
        """
        self._signal_lock = asyncio.Lock()
        """Keeps signals to nominations in the order of their acts."""
        is_list = not state.chain.startswith("nomination:")
        self.outbox = Outbox(answers_first=is_list and workflow.patched(ANSWERS_FIRST))

    def check(self, take: Callable[[Act], object], act: Act) -> None:
        """Validate an act in an update validator, so that a refusal never enters history.

        An act that already has a receipt passes, so that the handler can return that receipt.
        """
        if act.key not in self._receipts:
            with refusals(self.state.revision):
                take(act)

    def check_room(self, after: T) -> None:
        """Raise `CaseFull` if a long text is added to a case near Temporal's payload limit.

        Short acts still pass, so that one user cannot block the others by filling the case.
        """
        size = payload_size(after)
        if size > options.CASE_BYTES and size - payload_size(self.state) > options.SHORT_BYTES:
            raise CaseFull()

    async def do(
        self,
        take: Take[T],
        act: Act,
        *,
        first: Callable[[], Awaitable[None]] | None = None,
        cause: Cause = None,
    ) -> Receipt:
        """Apply an act and write it to the database. A repeated act returns the same receipt.

        `first` runs after the act is validated and before it is written. `cause` decides which
        notices are written with it.
        """
        try:
            with self._under_way():
                async with self._act_lock:
                    if act.key not in self._receipts:
                        self._receipts[act.key] = await self._write_act(take, act, first, cause)
                        if not self.writes_less:
                            self._workflow.show_status()
                    return self._receipts[act.key]
        finally:
            await self._announce_what_was_missed()

    @contextmanager
    def _under_way(self) -> Iterator[None]:
        """Count an act until it is written or refused, and then show the status."""
        self.acts_under_way += 1
        try:
            yield
        except Exception:
            # Not `finally`: the garbage collector may close this coroutine in another workflow.
            self._end_act()
            raise
        self._end_act()

    def _end_act(self) -> None:
        self.acts_under_way -= 1
        if self.writes_less:
            self._workflow.show_status()

    async def _write_act(
        self, take: Take[T], act: Act, first: Callable[[], Awaitable[None]] | None, cause: Cause
    ) -> Receipt:
        while True:
            with refusals(self.state.revision):
                step = take(act)
            if first is not None:
                await first()
            try:
                receipt, after = await self._workflow.write_with_notices(step, cause)
            except ApplicationError as failure:
                if failure.type != StaleRevision.code or not await self._load_newer_state():
                    raise
                continue
            if receipt.sequence == step.state.revision:
                due_at = self._workflow.find_due_at()
                self.state = after
                if self._workflow.find_due_at() != due_at:
                    self.limit_moved_at = act.at
            else:
                # An earlier run wrote this act, and others followed it: load the latest state.
                await self._load_newer_state()
            return receipt

    async def _load_newer_state(self) -> bool:
        """Load the state from the database if it is newer; return whether it was.

        An act is written before Temporal records that its update was accepted. If the server or the
        worker dies in between, the act is in the audit log but not in this workflow's state.
        """
        stored = await self._workflow.stored()
        if stored is None or stored.revision <= self.state.revision:
            return False
        workflow.logger.warning("case.caught_up", extra={"chain": stored.chain})
        self._state_before_catching_up = self._state_before_catching_up or self.state
        self.state = stored
        return True

    async def catch_up_with_database(self) -> bool:
        """Load newer state from the database and send what was missed; return whether it was."""
        async with self._act_lock:
            was_behind = await self._load_newer_state()
        await self._announce_what_was_missed()
        return was_behind

    async def _announce_what_was_missed(self) -> None:
        # Outside the lock: a signalled workflow may signal back, and that handler needs it.
        if self._state_before_catching_up is not None:
            before, self._state_before_catching_up = self._state_before_catching_up, None
            await self._workflow.announce_since(before)

    async def run_exclusively(self, body: Callable[[], Awaitable[bool]]) -> bool:
        """Run `body` under the lock, while no act is being validated or written."""
        async with self._act_lock:
            return await body()

    async def tell_nominations(
        self,
        acts: Iterable[Done],
        if_ended: Callable[[NominationWithdrawn], Awaitable[None]] | None = None,
    ) -> None:
        """Signal acts to nominations in order, and call `if_ended` for each that has ended.

        For a long list this returns before the signals are sent (see `Outbox`).

        Update handlers may interleave. If their signals did too, an award could reach a nomination
        before the signal that places it in the draft, and be ignored.
        """

        async def send(batch: Sequence[Done]) -> None:
            async with self._signal_lock:
                undelivered = await signals.tell_nominations(batch)
            if if_ended is not None:
                for gone in await signals.find_ended(undelivered):
                    await if_ended(gone)

        await self.outbox.send(acts, send)

    async def tell_or_reopen(self, acts: Iterable[Done], rulebook: Rulebook) -> None:
        """Signal nominations in order, and reopen those whose workflow has ended."""

        async def send(batch: Sequence[Done]) -> None:
            async with self._signal_lock:
                await signals.tell_or_reopen(batch, rulebook)

        await self.outbox.send(acts, send)

    async def wait_for_placing(self, act: Act) -> None:
        """Let a new act wait until the signals of earlier acts are sent."""
        if act.key not in self._receipts:
            await self.outbox.wait_until_sent()

    def is_idle(self) -> bool:
        """Return whether no handler is running and no signal is queued, so that the run may end."""
        return workflow.all_handlers_finished() and not self.outbox.is_sending

    async def do_unless_refused(
        self,
        take: Take[T],
        act: Act,
        *,
        first: Callable[[], Awaitable[None]] | None = None,
        cause: Cause = None,
    ) -> bool:
        """Apply an act from a signal or a timer; return False if it is refused.

        A refusal based on a stale state, in the workflow or compared with the database, is retried.
        """
        while True:
            judged = self.state.revision
            try:
                await self.do(take, act, first=first, cause=cause)
            except Exception as failure:
                refusal = refusal_in(failure)
                if refusal is None:
                    raise
            else:
                return True
            if self._looks_up:
                await self.catch_up_with_database()
            if not self._looks_up or self.state.revision == judged:
                break
        workflow.logger.info(
            "signal.ignored", extra={"chain": self.state.chain, "refusal": refusal.code}
        )
        return False

    @property
    def is_writing(self) -> bool:
        """Whether an act is being validated or written, including a timer's, which has no handler."""
        return self._act_lock.locked()

    @property
    def last_receipt(self) -> Receipt | None:
        """The receipt of the latest act that this case knows of."""
        return max(self._receipts.values(), key=lambda one: one.sequence, default=None)

    @property
    def receipts(self) -> dict[str, Receipt]:
        """The latest receipts, to be carried across continue-as-new."""
        latest = list(self._receipts.items())[-options.RECEIPTS_KEPT :]
        return dict(latest)

    @property
    def has_long_history(self) -> bool:
        """Whether the history is long enough for continue-as-new."""
        run = workflow.info()
        return (
            run.is_continue_as_new_suggested()
            or run.get_current_history_length() > self.history_limit_events
        )


def payload_size(state: object) -> int:
    """Return the size of the state as a Temporal payload, in bytes."""
    return len(workflow.payload_converter().to_payload(state).data)


def act_of(request: Request[Any]) -> Act:
    """Build the act of the current update, from the update id and the workflow's time."""
    update = workflow.current_update_info()
    if update is None:
        raise RuntimeError("an act of a person comes by update")
    return request.to_act(act_key_of_update(update.id), workflow.now())


def act_of_process(
    key: str, reason: str = "", attachments: tuple[DocumentReference, ...] = ()
) -> Act:
    """Build an act that no user performs: a count, a timer, or another workflow's signal."""
    return Act(key, PROCESS, workflow.now(), reason, attachments)


class CaseWorkflow(ABC, Generic[T]):
    """Base class of the case workflows: update handling, status queries and waiting.

    A subclass lists its requests with `handles_updates`, describes its process in `run`, and
    overrides `do` for acts that need extra steps.
    """

    _case: RunningCase[T]
    _rulebook: Rulebook
    _notices: Notices[T]
    _waits_for = ""
    """Who has to do what, in a sentence; set by :meth:`_wait_for`."""
    _due_at: DueAt = staticmethod(no_limit)

    # --- database --------------------------------------------------------------------------------

    @abstractmethod
    async def write(self, step: Step[T], notices: tuple[Notice, ...] = ()) -> tuple[Receipt, T]:
        """Write a step to the database; return the receipt and the state as stored."""

    async def write_with_notices(self, step: Step[T], cause: Cause) -> tuple[Receipt, T]:
        """Record a step and its notices in one transaction."""
        receipt, after = await self.write(step, self._notices.list_for(cause, step.state))
        if receipt.sequence == after.revision:
            self._notices.note_written(after)
        return receipt, after

    @abstractmethod
    async def stored(self) -> T | None:
        """Load the case from the database."""

    @abstractmethod
    async def announce_since(self, before: T) -> None:
        """Send what follows from the acts since `before`, the last state that this run knew.

        Called after catching up with the database: an act that was written in a workflow task that
        then failed may have sent nothing. Signals and notices have idempotency keys, so repeating
        them is harmless.
        """

    @abstractmethod
    async def announce_all(self) -> None:
        """Resend everything that follows from the current state, whatever was sent before.

        Called on a case that is restarted from the database because Temporal lost it, and on the
        lists that hold such a case.
        """

    # --- updates ---------------------------------------------------------------------------------

    async def do(self, request: Request[T]) -> Receipt:
        """Handle an update. Subclasses add the extra steps that some acts need."""
        return await self._judge_and_write(request)

    async def _judge_and_write(self, request: Request[T]) -> Receipt:
        """Validate the request against the current state, and write the act."""

        async def first() -> None:
            await self._prepare_act(request)

        take = self._judge_of(request)
        return await self._case.do(take, act_of(request), first=first, cause=request)

    async def _prepare_act(self, request: Request[T]) -> None:
        """Do any work needed after the act is validated and before it is written."""

    def check(self, request: Request[T]) -> None:
        """Validate an update, so that a refused act never enters the workflow history."""

        def take(act: Act) -> None:
            after = self._judge_of(request)(act).state
            request.check_new(self._state, act.at)
            self._case.check_room(after)

        self._case.check(take, act_of(request))

    @workflow.signal
    async def look_up(self, unknown: UnknownAct) -> None:
        """Catch up with the database if this run has no receipt for the given act."""
        if unknown.key not in self._case.receipts:
            await self._case.catch_up_with_database()

    @workflow.signal
    async def say_again(self, unheard: Unheard) -> None:
        """Resend this case's signals, because it or a related case was restarted."""
        workflow.logger.info("signals.resent", extra={"begun_anew": unheard.chain})
        await self.announce_all()

    # --- queries ---------------------------------------------------------------------------------

    @workflow.query
    def status(self) -> CaseStatus:
        """Return the stage, its deadline, who must act and the last act; never anyone's vote."""
        state = self._state
        return CaseStatus(
            stage=state.stage,
            since=state.stage_since,
            due_at=None if state.is_closed else self._due_at(),
            waits_for="" if state.is_closed else self._say_whom_it_waits_for(),
            awaited=self._tasks(),
            lies_with=self._holder(),
            last_act=self._case.last_receipt,
            decision=self._decision(),
        )

    def show_status(self) -> None:
        """Update the status in the Temporal Web UI and the `Stage` search attribute."""
        if self._case.acts_under_way and self._case.writes_less:
            return  # the last queued act updates it
        workflow.set_current_details(self.status().as_markdown())
        upsert_stage_attribute(self._state.stage)

    def _say_whom_it_waits_for(self) -> str:
        return self._waits_for

    @abstractmethod
    def _tasks(self) -> tuple[Task, ...]:
        """List who must act on this case, and how."""

    def _holder(self) -> str:
        """Return the workflow id of the list that holds the case, if any."""
        return ""

    def _decision(self) -> str:
        """Return the number, or else the id, of the decision that the case has led to."""
        return ""

    @workflow.query
    def known(self) -> WorkerProgress:
        """Return this run's progress, for comparison with the database and Temporal."""
        run = workflow.info()
        return WorkerProgress(self._state.revision, run.run_id, run.get_current_history_length())

    @property
    def _state(self) -> T:
        return self._case.state

    def _judge_of(self, request: Request[T]) -> Take[T]:
        def take(act: Act) -> Step[T]:
            step = self._fill_in_looked_up(request).step(self._state, act, self._rulebook)
            request.check_revision(self._state.revision)  # last, so only authorised users see it
            return step

        return take

    def _fill_in_looked_up(self, request: Request[T]) -> Request[T]:
        """Add to the request what only this run knows, such as withdrawals since the count."""
        return request

    async def _wait_for_first_act(self) -> bool:
        """Wait for the act that opens the case; return False if none is accepted in time."""
        if await wait_until(
            lambda: self._state.stage != "new", self._first_act_by, "the first act"
        ):
            return True
        await workflow.wait_condition(workflow.all_handlers_finished)
        await self._case.catch_up_with_database()
        return self._state.stage != "new"

    async def _wait_for_reopening(self) -> bool:
        """Wait for the act that a closed case was reopened for; return False if none comes."""
        before = self._state.revision
        await wait_until(
            lambda: self._state.revision > before, self._first_act_by, "the reopening act"
        )
        await workflow.wait_condition(self._case.is_idle)
        return self._state.revision > before  # the act may have arrived as the time ran out

    @property
    def _first_act_by(self) -> datetime:
        return workflow.now() + options.START_WITHIN

    async def _wait_for(
        self,
        whom: str,
        due_at: DueAt = no_limit,
        remind: NotifyCallback = nobody,
        overdue: NotifyCallback = nobody,
    ) -> None:
        """Wait until an act changes the case's stage or deadline.

        `whom` says who has to do what, for the query `status` and the Temporal Web UI. `remind` is
        called before the deadline and `overdue` after it. The deadline never changes the case.
        """
        self._show_waiting(whom, due_at)
        since = (self._state.stage, due_at())

        def moved() -> bool:
            return (self._state.stage, due_at()) != since or self._case.has_long_history

        if not await self._deadline(due_at, remind).wait_for(moved):
            await overdue()
        await self._wait_until(moved)

    def _show_waiting(self, whom: str, due_at: DueAt = no_limit) -> None:
        """Set who has to do what by when, for the query `status` and the Temporal Web UI."""
        self._waits_for, self._due_at = whom, due_at
        self.show_status()

    def _deadline(self, due_at: DueAt, remind: NotifyCallback) -> Deadline:
        return Deadline(due_at, lambda: self._find_reminder_time(due_at()), remind)

    def find_due_at(self) -> datetime | None:
        """Return the deadline of the current wait."""
        return self._due_at()

    def _find_reminder_time(self, due_at: datetime | None) -> datetime | None:
        """Return when to remind, or None if that time was past when the wait began.

        The beginning is the time of an act, never the present: a reminder that fell due during an
        outage is still sent, also by a run that continues or repairs the case.
        """
        at, since = reminder_at(due_at, self._rulebook), self._state.stage_since
        began = max(since, self._case.limit_moved_at or since)
        return None if at is not None and at <= began and self._case.writes_less else at

    async def _wait_until(self, done: Callable[[], bool]) -> None:
        """Wait for `done` without a deadline; continue-as-new if the history grows too long."""
        await workflow.wait_condition(lambda: done() or self._case.has_long_history)
        if self._case.has_long_history:
            await self._continue_as_new()

    async def _continue_as_new(self) -> NoReturn:
        """Continue-as-new once no handler is running and nothing is being written or sent."""
        await workflow.wait_condition(lambda: self._case.is_idle() and not self._case.is_writing)
        workflow.continue_as_new(self._next_run_input())

    @abstractmethod
    def _next_run_input(self) -> object:
        """Return the workflow input for continue-as-new."""


W = TypeVar("W", bound=type[CaseWorkflow[Any]])


def handles_updates(*requests: type[Request[Any]]) -> Callable[[W], W]:
    """Return a class decorator that adds an update and a validator for each request class."""

    def decorator(kind: W) -> W:
        for request in requests:
            setattr(kind, name_of(request), _update(request))
        return kind

    return decorator


def _update(kind: type[Request[Any]]) -> object:
    async def handle(self: Any, request: Any) -> Receipt:
        await self._case.wait_for_placing(act_of(request))
        before = self._state
        receipt: Receipt = await self.do(request)
        await self._notices.send_after(Acted(request, before, receipt.stage))
        return receipt

    def check(self: Any, request: Any) -> None:
        self.check(request)

    # Temporal decodes arguments by these annotations, and would take a typed `self` for one.
    handle.__annotations__ = {"request": kind, "return": Receipt}
    check.__annotations__ = {"request": kind, "return": None}
    handle.__doc__ = kind.__doc__
    handled = workflow.update(name=name_of(kind))(handle)
    handled.validator(check)
    return handled
