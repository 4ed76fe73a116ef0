"""What the workflows of nominations, rounds, sittings and decisions do alike.

They take one act at a time, write it, wait for the next one, say where the case stands, and
continue as new before a history grows too long.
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
from workflows import options, signals
from workflows.addresses import key_of
from workflows.messages import CaseStatus, NominationWithdrawn, Unheard, UnknownAct, WorkerProgress
from workflows.notices import Acted, Cause, Notices
from workflows.outbox import ANSWERS_FIRST, Outbox
from workflows.patches import WRITES_LESS, has_earlier_patch
from workflows.search_attributes import show_stage
from workflows.writing import Deadline, DueAt, Tell, wait_until


class ClosableCase(Case, Protocol):
    """The state of a case, which says whether the case is closed."""

    @property
    def is_closed(self) -> bool: ...


T = TypeVar("T", bound=ClosableCase)


def no_limit() -> None:
    """Return no limit, for a stage that may last as long as it takes."""


async def nobody() -> None:
    """Tell nobody, in a stage without a reminder or without a notice that its limit has passed."""


LOOKS_UP = "look-in-the-register-before-denying"
"""A patch: before it, a case that the engine had put back struck itself off the lists it was on."""

Take = Callable[[Act], Step[T]]
"""What an act would come to now; raises a DomainError where it is refused."""


class RunningCase(Generic[T]):
    """Holds one case. People's acts and those of other bodies pass through it one at a time."""

    def __init__(
        self,
        state: T,
        receipts: Mapping[str, Receipt],
        noun: "CaseWorkflow[T]",
        history_limit_events: int,
    ) -> None:
        self.state = state
        self._receipts = dict(receipts)
        self._noun = noun
        self._state_before_catching_up: T | None = None
        self.history_limit_events = history_limit_events
        self.limit_moved_at: datetime | None = None
        """When an act of this run last moved the deadline."""
        self.acts_under_way = 0
        """How many acts are being written or wait their turn."""
        # Asked as the run begins: a signal may reach a worker with a query, as if it were replayed,
        # and a patch first asked then is denied (docs/deploying-changes.md).
        self.writes_less = workflow.patched(WRITES_LESS)
        self._looks_up = has_earlier_patch(LOOKS_UP)
        self._act_lock = asyncio.Lock()
        """Guards ``state`` from judging an act until it is written: without it another act could be
        judged by the state before, or ``catch_up_with_register`` replace it in between."""
        self._signal_lock = asyncio.Lock()
        """Keeps signals to nominations in the order of the acts that they tell of."""
        is_list = not state.chain.startswith("nomination:")
        self.outbox = Outbox(answers_first=is_list and workflow.patched(ANSWERS_FIRST))

    def check(self, take: Callable[[Act], object], act: Act) -> None:
        """Refuse in a validator, before it enters history, an act that would be refused now.

        An act that has its receipt already passes, to be answered with that receipt.
        """
        if act.key not in self._receipts:
            with refusals(self.state.revision):
                take(act)

    def check_room(self, after: T) -> None:
        """Refuse a long text once the case is nearly as long as the engine carries; what is short
        still passes, so that nobody can write so much that the others can do no more."""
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
        """Do an act and write it; the same act again gives the same receipt.

        ``first`` runs once the act is judged possible and before it is written. ``cause`` decides
        which notices are written with it.
        """
        try:
            with self._under_way():
                async with self._act_lock:
                    if act.key not in self._receipts:
                        self._receipts[act.key] = await self._write_act(take, act, first, cause)
                        if not self.writes_less:
                            self._noun.show_status()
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
            self._noun.show_status()

    async def _write_act(
        self, take: Take[T], act: Act, first: Callable[[], Awaitable[None]] | None, cause: Cause
    ) -> Receipt:
        while True:
            with refusals(self.state.revision):
                step = take(act)
            if first is not None:
                await first()
            try:
                receipt, after = await self._noun.write_with_notices(step, cause)
            except ApplicationError as failure:
                if failure.type != StaleRevision.code or not await self._load_newer_state():
                    raise
                continue
            if receipt.sequence == step.state.revision:
                due_at = self._noun.find_due_at()
                self.state = after
                if self._noun.find_due_at() != due_at:
                    self.limit_moved_at = act.at
            else:
                # The act was done in an earlier run, and others since: it changes nothing now.
                await self._load_newer_state()
            return receipt

    async def _load_newer_state(self) -> bool:
        """Go on from the register where it is ahead.

        An act is written before Temporal knows that it was accepted. If the server or the worker
        dies in between, the act stands in the book and this workflow has forgotten it.
        """
        stored = await self._noun.stored()
        if stored is None or stored.revision <= self.state.revision:
            return False
        workflow.logger.warning("case.caught_up", extra={"chain": stored.chain})
        self._state_before_catching_up = self._state_before_catching_up or self.state
        self.state = stored
        return True

    async def catch_up_with_register(self) -> bool:
        """Go on from the register where it is ahead, and do what follows from that."""
        async with self._act_lock:
            was_behind = await self._load_newer_state()
        await self._announce_what_was_missed()
        return was_behind

    async def _announce_what_was_missed(self) -> None:
        # Not while the case is held: whoever is told may answer, and is then let in.
        if self._state_before_catching_up is not None:
            before, self._state_before_catching_up = self._state_before_catching_up, None
            await self._noun.announce_since(before)

    async def run_exclusively(self, body: Callable[[], Awaitable[bool]]) -> bool:
        """Run ``body`` while no act is being judged or written."""
        async with self._act_lock:
            return await body()

    async def tell_nominations(
        self,
        acts: Iterable[Done],
        if_ended: Callable[[NominationWithdrawn], Awaitable[None]] | None = None,
    ) -> None:
        """Tell nominations what is done to them, after everything before, and call ``if_ended`` for
        each that has ended. Of a long list this returns first (:class:`Outbox`).

        Acts on one case may overlap while they wait. Were their signals to overlap too, an award
        could reach a nomination before it knows that it is in the draft, and be ignored.
        """

        async def send(batch: Sequence[Done]) -> None:
            async with self._signal_lock:
                unheard = await signals.tell_nominations(batch)
            if if_ended is not None:
                for gone in await signals.find_ended(unheard):
                    await if_ended(gone)

        await self.outbox.send(acts, send)

    async def tell_or_reopen(self, acts: Iterable[Done], rulebook: Rulebook) -> None:
        """Signal nominations in the same order, and reopen those whose workflow has ended."""

        async def send(batch: Sequence[Done]) -> None:
            async with self._signal_lock:
                await signals.tell_or_reopen(batch, rulebook)

        await self.outbox.send(acts, send)

    async def wait_for_placing(self, act: Act) -> None:
        """Let a new act wait until the signals of earlier acts are sent."""
        if act.key not in self._receipts:
            await self.outbox.wait_until_sent()

    def is_idle(self) -> bool:
        """Whether no handler runs and no signal is left to send, so that the run may end."""
        return workflow.all_handlers_finished() and not self.outbox.is_sending

    async def do_unless_refused(
        self,
        take: Take[T],
        act: Act,
        *,
        first: Callable[[], Awaitable[None]] | None = None,
        cause: Cause = None,
    ) -> bool:
        """Do what another body or a clock does, unless the case has gone another way meanwhile.

        What is refused by a state that has been left behind, here or in the register, is judged again.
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
                await self.catch_up_with_register()
            if not self._looks_up or self.state.revision == judged:
                break
        workflow.logger.info(
            "act.not_heeded", extra={"chain": self.state.chain, "refusal": refusal.code}
        )
        return False

    @property
    def is_writing(self) -> bool:
        """Whether an act is being judged or written; a clock's act has no handler that tells it."""
        return self._act_lock.locked()

    @property
    def last_receipt(self) -> Receipt | None:
        """The receipt of the latest act that this case knows of."""
        return max(self._receipts.values(), key=lambda one: one.sequence, default=None)

    @property
    def receipts(self) -> dict[str, Receipt]:
        """The latest receipts, to be carried on."""
        latest = list(self._receipts.items())[-options.RECEIPTS_KEPT :]
        return dict(latest)

    @property
    def is_long(self) -> bool:
        """Whether this run's history should end here and the case go on in a new one."""
        run = workflow.info()
        return (
            run.is_continue_as_new_suggested()
            or run.get_current_history_length() > self.history_limit_events
        )


def payload_size(state: object) -> int:
    """How many bytes the state takes where Temporal carries it."""
    return len(workflow.payload_converter().to_payload(state).data)


def act_of(request: Request[Any]) -> Act:
    """The act of the update being handled: its id is the caller's key, its time the workflow's."""
    update = workflow.current_update_info()
    if update is None:
        raise RuntimeError("an act of a person comes by update")
    return request.to_act(key_of(update.id), workflow.now())


def act_of_process(
    key: str, reason: str = "", attachments: tuple[DocumentReference, ...] = ()
) -> Act:
    """An act that no person does: a count, a clock, another body's act."""
    return Act(key, PROCESS, workflow.now(), reason, attachments)


class CaseWorkflow(ABC, Generic[T]):
    """The part that every noun's workflow has: how people's acts come in, and how it waits.

    A noun's own class lists the requests it takes (:func:`takes`), tells its story in ``run``,
    and names in ``do`` what is special to some of its acts.
    """

    _case: RunningCase[T]
    _rulebook: Rulebook
    _notices: Notices[T]
    _waits_for = ""
    """Who has to do what, in a sentence; set by :meth:`_wait_for`."""
    _due_at: DueAt = staticmethod(no_limit)

    # --- the register ----------------------------------------------------------------------------

    @abstractmethod
    async def write(self, step: Step[T], notices: tuple[Notice, ...] = ()) -> tuple[Receipt, T]:
        """Record a step; gives the receipt and the state as recorded."""

    async def write_with_notices(self, step: Step[T], cause: Cause) -> tuple[Receipt, T]:
        """Record a step and its notices in one transaction."""
        receipt, after = await self.write(step, self._notices.list_for(cause, step.state))
        if receipt.sequence == after.revision:
            self._notices.note_written(after)
        return receipt, after

    @abstractmethod
    async def stored(self) -> T | None:
        """The case as the register has it."""

    @abstractmethod
    async def announce_since(self, before: T) -> None:
        """Do what follows from the state now, ``before`` being the last one this run knew.

        The case has caught up with the register: an act that was written, and then forgotten
        with the task that wrote it, may not have told anyone. Everything told has its key, so
        telling it twice is harmless.
        """

    @abstractmethod
    async def announce_all(self) -> None:
        """Do and tell all that follows from the case as it stands, whatever was done and told of it.

        Asked of a case that begins anew from the register because the engine has lost it, and of
        the lists that such a case is on.
        """

    # --- what people do --------------------------------------------------------------------------

    async def do(self, request: Request[T]) -> Receipt:
        """Do what a person asks. A noun adds what only some of its acts need."""
        return await self._judge_and_write(request)

    async def _judge_and_write(self, request: Request[T]) -> Receipt:
        """Judge the act by the case as it is, and write it."""

        async def first() -> None:
            await self._prepare_act(request)

        take = self._judge_of(request)
        return await self._case.do(take, act_of(request), first=first, cause=request)

    async def _prepare_act(self, request: Request[T]) -> None:
        """Do what must be done once the act is judged possible and before it is written."""

    def check(self, request: Request[T]) -> None:
        """Refuse, before it enters history, what would be refused now."""

        def take(act: Act) -> None:
            after = self._judge_of(request)(act).state
            request.check_new(self._state, act.at)
            self._case.check_room(after)

        self._case.check(take, act_of(request))

    @workflow.signal
    async def look_up(self, unknown: UnknownAct) -> None:
        """Catch up with the register if this run does not know an act that the book may hold."""
        if unknown.key not in self._case.receipts:
            await self._case.catch_up_with_register()

    @workflow.signal
    async def say_again(self, unheard: Unheard) -> None:
        """Repeat what other cases must know: this one or one of them has begun anew from the
        register."""
        workflow.logger.info("case.says_again", extra={"begun_anew": unheard.chain})
        await self.announce_all()

    # --- where it stands -------------------------------------------------------------------------

    @workflow.query
    def status(self) -> CaseStatus:
        """Tell the stage, its limit, who is awaited and the last act; never how anyone voted."""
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
        """Show the status on Temporal's own page, and the stage as a search attribute."""
        if self._case.acts_under_way and self._case.writes_less:
            return  # the last of them shows it
        workflow.set_current_details(self.status().as_markdown())
        show_stage(self._state.stage)

    def _say_whom_it_waits_for(self) -> str:
        return self._waits_for

    @abstractmethod
    def _tasks(self) -> tuple[Task, ...]:
        """List who is awaited for an act on this case, and for which."""

    def _holder(self) -> str:
        """Name the workflow of the list that the case is on."""
        return ""

    def _decision(self) -> str:
        """Name the decision that the case has led to, by its number or else its id."""
        return ""

    @workflow.query
    def known(self) -> WorkerProgress:
        """Tell how far this run has come, to compare it with the register and with Temporal."""
        run = workflow.info()
        return WorkerProgress(self._state.revision, run.run_id, run.get_current_history_length())

    @property
    def _state(self) -> T:
        return self._case.state

    def _judge_of(self, request: Request[T]) -> Take[T]:
        def take(act: Act) -> Step[T]:
            step = self._fill_in_looked_up(request).step(self._state, act, self._rulebook)
            request.check_revision(self._state.revision)  # last: a stranger learns nothing
            return step

        return take

    def _fill_in_looked_up(self, request: Request[T]) -> Request[T]:
        """The request with what only this run knows, such as who has withdrawn since the count."""
        return request

    async def _wait_for_first_act(self) -> bool:
        """Wait for the act that opens the case. False if none was accepted: there is nothing to
        do."""
        if await wait_until(
            lambda: self._state.stage != "new", self._first_act_by, "the first act"
        ):
            return True
        await workflow.wait_condition(workflow.all_handlers_finished)
        await self._case.catch_up_with_register()
        return self._state.stage != "new"

    async def _wait_for_reopening(self) -> bool:
        """Wait for the act for which an ended case was woken. False if it does not come."""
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
        self, whom: str, due_at: DueAt = no_limit, remind: Tell = nobody, overdue: Tell = nobody
    ) -> None:
        """Wait until an act moves the case on from its stage, or moves its limit.

        ``whom`` says who has to do what, for the query ``status`` and Temporal's own page. They are
        reminded before the limit, and it is called late after it. The limit itself decides nothing.
        """
        self._show_waiting(whom, due_at)
        since = (self._state.stage, due_at())

        def moved() -> bool:
            return (self._state.stage, due_at()) != since or self._case.is_long

        if not await self._deadline(due_at, remind).wait_for(moved):
            await overdue()
        await self._wait_until(moved)

    def _show_waiting(self, whom: str, due_at: DueAt = no_limit) -> None:
        """Say on ``status`` and on Temporal's page who has to do what, and until when."""
        self._waits_for, self._due_at = whom, due_at
        self.show_status()

    def _deadline(self, due_at: DueAt, remind: Tell) -> Deadline:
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
        """Wait without a deadline; a long history is carried on meanwhile."""
        await workflow.wait_condition(lambda: done() or self._case.is_long)
        if self._case.is_long:
            await self._continue_as_new()

    async def _continue_as_new(self) -> NoReturn:
        """Continue in a new run once nobody waits for an answer and nothing is being written."""
        await workflow.wait_condition(lambda: self._case.is_idle() and not self._case.is_writing)
        workflow.continue_as_new(self._next_run_input())

    @abstractmethod
    def _next_run_input(self) -> object:
        """The case as the next run begins with it."""


W = TypeVar("W", bound=type[CaseWorkflow[Any]])


def handles_updates(*requests: type[Request[Any]]) -> Callable[[W], W]:
    """Give a workflow an update, with its validator, for each request that people may make."""

    def dressed(kind: W) -> W:
        for request in requests:
            setattr(kind, name_of(request), _update(request))
        return kind

    return dressed


def _update(kind: type[Request[Any]]) -> object:
    async def handle(self: Any, request: Any) -> Receipt:
        await self._case.wait_for_placing(act_of(request))
        before = self._state
        receipt: Receipt = await self.do(request)
        await self._notices.send_after(Acted(request, before, receipt.stage))
        return receipt

    def check(self: Any, request: Any) -> None:
        self.check(request)

    # Temporal reads what it decodes from here, and would take a typed ``self`` for an argument.
    handle.__annotations__ = {"request": kind, "return": Receipt}
    check.__annotations__ = {"request": kind, "return": None}
    handle.__doc__ = kind.__doc__
    handled = workflow.update(name=name_of(kind))(handle)
    handled.validator(check)
    return handled
