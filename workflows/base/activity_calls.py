"""Workflow helpers that call database activities and wait for deadlines."""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from datetime import datetime
from typing import Any, TypeVar

from temporalio import workflow
from temporalio.exceptions import ActivityError, ApplicationError

from activities.failures import find_refusal_in_causes, to_application_error
from activities.register import StepWithNotices
from suyton.domain.procedure import Step
from suyton.ports import Notice
from workflows.base import options

R = TypeVar("R")


async def call_activity(activity: Callable[[Any, Any], R], argument: object) -> R:
    """Run a local activity, falling back to a regular one while the database is unavailable.

    A local activity takes milliseconds, but is retried only briefly. A refusal is raised as an
    `ApplicationError`.
    """
    try:
        try:
            return await workflow.execute_local_activity_method(
                activity, argument, **options.LOCAL_ACTIVITY_OPTIONS, summary=_get_activity_summary(argument)
            )
        except (ActivityError, ApplicationError) as failure:
            if find_refusal_in_causes(failure) is not None:
                raise
            workflow.logger.warning("database.unavailable", extra={"activity": activity.__name__})
            return await workflow.execute_activity_method(
                activity, argument, **options.RETRY_FOREVER_OPTIONS, summary=_get_activity_summary(argument)
            )
    except ActivityError as failure:
        refusal = find_refusal_in_causes(failure)
        if refusal is None:
            raise
        raise to_application_error(refusal) from failure


def _get_activity_summary(argument: object) -> str | None:
    """Return the activity's summary for the Temporal Web UI: the act's tag or the notice's code."""
    match argument:
        case Step(entry=entry) | StepWithNotices(step=Step(entry=entry)):
            return entry.tag
        case Notice(code=code) | (Notice(code=code), *_):
            return code
    return None


async def wait_until(is_done: Callable[[], bool], at: datetime | None, label: str = "") -> bool:
    """Wait for `is_done` until `at` (None: forever); return whether it holds. `label` names the timer."""
    if at is None:
        await workflow.wait_condition(is_done)
        return True
    remaining = at - workflow.now()
    if remaining.total_seconds() > 0:
        with suppress(TimeoutError):
            await workflow.wait_condition(is_done, timeout=remaining, timeout_summary=label or None)
    return is_done()


DueAt = Callable[[], datetime | None]
Callback = Callable[[], Awaitable[None]]


class Deadline:
    """Waits for a deadline that may be moved meanwhile, sending a reminder before it if one is set."""

    def __init__(self, due_at: DueAt, remind_at: DueAt, remind: Callback) -> None:
        self._due_at = due_at
        self._remind_at = remind_at
        self._remind = remind
        self._reminded_for: datetime | None = None

    async def wait_for(self, is_done: Callable[[], bool]) -> bool:
        """Wait for `is_done`, reminding once per due date; return False if the deadline passes."""
        while not is_done():
            due_at = self._due_at()

            def has_moved(due_at: datetime | None = due_at) -> bool:
                return is_done() or self._due_at() != due_at

            remind_at = self._remind_at()
            if due_at is not None and remind_at is not None and self._reminded_for != due_at:
                if await wait_until(has_moved, remind_at, "the reminder"):
                    continue
                self._reminded_for = due_at
                if workflow.now() < due_at:
                    await self._remind()
            if not await wait_until(has_moved, due_at, "the deadline"):
                return False
        return True
