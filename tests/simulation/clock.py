"""One simulated time for the API, the activities and the workflows.

Temporal's time-skipping server hangs on some sequences of signals, so the simulation uses the real
one and fires the workflows' deadlines itself.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from unittest.mock import patch

import time_machine
from temporalio import workflow

from suyton.domain.working_days import HANOI

START = datetime(2026, 6, 22, 8, tzinfo=HANOI)
"""Every run starts here, whatever the real date is: nine days before the base wage rises."""

COUNT_RETRY_INTERVAL = timedelta(hours=6)
"""Replaces the product's, so that a day has few retries."""


class Clock:
    """Ticks as the real clock does, from the moment to which it was last set."""

    def __init__(self, traveller) -> None:
        self._traveller = traveller
        self._server_now = workflow.now
        self._wait_condition = workflow.wait_condition
        self._offsets: list[tuple[datetime, timedelta]] = []
        """Each with the real time from which it holds, so that a replay reads the same times."""
        self.deadlines: dict[object, tuple[datetime, str]] = {}
        """Until when workflows are waiting, each with its workflow's id."""
        self.set(START)

    def set(self, timestamp: datetime) -> None:
        real = time_machine.escape_hatch.datetime.datetime.now(UTC)
        self._offsets.append((real, timestamp - real))
        self._traveller.move_to(timestamp.timestamp())

    def workflow_now(self) -> datetime:
        real = self._server_now()
        return real + next(offset for since, offset in reversed(self._offsets) if since <= real)

    async def wait_condition(self, is_met: Callable[[], bool], **options) -> None:
        """Wait without a timer. Any signal after the deadline ends the wait."""
        if (timeout := options.get("timeout")) is None:
            await self._wait_condition(is_met)
            return
        until = self.workflow_now() + timeout
        token = object()
        self.deadlines[token] = until, workflow.info().workflow_id
        try:
            await self._wait_condition(lambda: is_met() or self.workflow_now() >= until)
        finally:
            self.deadlines.pop(token, None)
        if not is_met():
            raise TimeoutError


@contextmanager
def simulated_time() -> Iterator[Clock]:
    """Set this whole process to ``START``."""
    with time_machine.travel(START.timestamp()) as traveller:
        clock = Clock(traveller)
        with (
            patch.multiple(workflow, now=clock.workflow_now, wait_condition=clock.wait_condition),
            patch("workflows.base.running_vote.COUNT_RETRY_INTERVAL", COUNT_RETRY_INTERVAL),
        ):
            yield clock
