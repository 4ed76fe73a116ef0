"""How a workflow waits, writes and reads: patiently where the database is away."""

from collections.abc import Awaitable, Callable
from datetime import datetime
from typing import Any, TypeVar

from temporalio import workflow
from temporalio.exceptions import ActivityError, ApplicationError

from activities.failures import refusal_in, to_failure
from activities.register import StepWithNotices
from suyton.domain.procedure import Step
from suyton.ports import Notice
from workflows import options

R = TypeVar("R")


async def call_activity(activity: Callable[[Any, Any], R], question: object) -> R:
    """Call an activity: locally first, then as a regular one until the database is back.

    A local activity answers in milliseconds, and is not tried for long. A refusal is raised as its
    failure.
    """
    try:
        try:
            return await workflow.execute_local_activity_method(
                activity, question, **options.QUICKLY, summary=_summary_of(question)
            )
        except (ActivityError, ApplicationError) as failure:
            if refusal_in(failure) is not None:
                raise
            workflow.logger.warning("register.away", extra={"activity": activity.__name__})
            return await workflow.execute_activity_method(
                activity, question, **options.PATIENTLY, summary=_summary_of(question)
            )
    except ActivityError as failure:
        refusal = refusal_in(failure)
        if refusal is None:
            raise
        raise to_failure(refusal) from failure


def _summary_of(question: object) -> str | None:
    """Say on Temporal's page which act an activity records, or which notice it leaves."""
    match question:
        case Step(entry=entry) | StepWithNotices(step=Step(entry=entry)):
            return entry.tag
        case Notice(code=code) | (Notice(code=code), *_):
            return code
    return None


async def wait_until(done: Callable[[], bool], at: datetime | None, until: str = "") -> bool:
    """Wait until ``done``, at longest until ``at`` (None: without end); whether it was done.

    ``until`` says on Temporal's page what the timer is for.
    """
    if at is None:
        await workflow.wait_condition(done)
        return True
    left = at - workflow.now()
    if left.total_seconds() > 0:
        try:
            await workflow.wait_condition(done, timeout=left, timeout_summary=until or None)
        except TimeoutError:
            return done()
    return done()


DueAt = Callable[[], datetime | None]
Tell = Callable[[], Awaitable[None]]


class Deadline:
    """Watches one deadline that others may move while it runs.

    ``due_at`` and ``remind_at`` are asked anew after every move, so that an extension is
    simply a later answer. Where ``remind_at`` gives None, nobody is reminded.
    """

    def __init__(self, due_at: DueAt, remind_at: DueAt, remind: Tell) -> None:
        self._due_at = due_at
        self._remind_at = remind_at
        self._remind = remind
        self._reminded_for: datetime | None = None

    async def wait_for(self, done: Callable[[], bool]) -> bool:
        """Wait for ``done``; False when the deadline passes first. Reminds once for each due date."""
        while not done():
            due_at = self._due_at()

            def has_moved(due_at: datetime | None = due_at) -> bool:
                return done() or self._due_at() != due_at

            remind_at = self._remind_at()
            if due_at is not None and remind_at is not None and self._reminded_for != due_at:
                if await wait_until(has_moved, remind_at, "the reminder"):
                    continue
                self._reminded_for = due_at
                if workflow.now() < due_at:
                    await self._remind()
            if not await wait_until(has_moved, due_at, "the limit"):
                return False
        return True
