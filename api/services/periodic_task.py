"""Base classes for background work: periodic tasks, and tasks that outlive a request."""

import asyncio
import logging
from abc import ABC, abstractmethod
from collections.abc import Coroutine
from contextlib import suppress
from typing import Any, ClassVar

CLOSING_SECONDS = 10.0
"""How long shutdown waits for running tasks."""


class PeriodicTask(ABC):
    """A periodic background task. It must be idempotent: every API process runs it."""

    name: ClassVar[str]
    """The name of its logger."""
    pause_seconds: ClassVar[float]
    """The interval between runs, unless nudged."""
    retry_seconds: ClassVar[float | None] = None
    """The delay after a failed run, if different."""

    def __init__(self) -> None:
        self._nudged = asyncio.Event()

    @abstractmethod
    async def run_once(self) -> object:
        """Run the task once."""

    def nudge(self) -> None:
        """Wake the task for an immediate run."""
        self._nudged.set()

    async def run(self) -> None:
        """Run the task repeatedly until cancelled, logging and retrying failures."""
        while True:
            self._nudged.clear()
            try:
                await self.run_once()
            except Exception as error:
                log = logging.getLogger(f"suyton.{self.name}")
                log.warning("%s.failed %s", self.name, type(error).__name__)
                await asyncio.sleep(self.retry_seconds or self.pause_seconds)
                continue
            with suppress(TimeoutError):
                async with asyncio.timeout(self.pause_seconds):
                    await self._nudged.wait()


class RunningTasks:
    """Tracks asyncio tasks that requests started and did not wait for."""

    def __init__(self) -> None:
        self._running: set[asyncio.Task[None]] = set()

    def begin(self, work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        task = asyncio.create_task(work)
        self._running.add(task)
        task.add_done_callback(self._running.discard)
        return task

    async def close(self) -> None:
        """Wait up to `CLOSING_SECONDS` for the tasks, then cancel the rest."""
        if self._running:
            _, slow = await asyncio.wait(self._running, timeout=CLOSING_SECONDS)
            for task in slow:
                task.cancel()
            await asyncio.gather(*slow, return_exceptions=True)
