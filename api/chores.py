"""Work beside the requests: what is done again and again, and what a request began and left running."""

import asyncio
import logging
from abc import ABC, abstractmethod
from collections.abc import Coroutine
from contextlib import suppress
from typing import Any, ClassVar

CLOSING_SECONDS = 10.0
"""How long a closing service waits for what is in hand."""


class Chore(ABC):
    """Done again and again for as long as the application serves. Doing it twice must be harmless:
    each process of the API does it."""

    name: ClassVar[str]
    """What its log is called."""
    pause_seconds: ClassVar[float]
    """Between two turns, unless somebody nudges."""
    retry_seconds: ClassVar[float | None] = None
    """After a turn that failed, where that is to be sooner."""

    def __init__(self) -> None:
        self._nudged = asyncio.Event()

    @abstractmethod
    async def take_turn(self) -> object:
        """Do what is to be done now."""

    def nudge(self) -> None:
        """There may be something to do at once."""
        self._nudged.set()

    async def run(self) -> None:
        """Take turns until cancelled. Whatever is away now, the next turn makes up for this one."""
        while True:
            self._nudged.clear()
            try:
                await self.take_turn()
            except Exception as fault:
                log = logging.getLogger(f"suyton.{self.name}")
                log.warning("%s.waiting %s", self.name, type(fault).__name__)
                await asyncio.sleep(self.retry_seconds or self.pause_seconds)
                continue
            with suppress(TimeoutError):
                async with asyncio.timeout(self.pause_seconds):
                    await self._nudged.wait()


class WorkInHand:
    """What requests began and did not wait for."""

    def __init__(self) -> None:
        self._running: set[asyncio.Task[None]] = set()

    def begin(self, work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        task = asyncio.create_task(work)
        self._running.add(task)
        task.add_done_callback(self._running.discard)
        return task

    async def close(self) -> None:
        """Give it time to be finished, and end what is not."""
        if self._running:
            _, slow = await asyncio.wait(self._running, timeout=CLOSING_SECONDS)
            for task in slow:
                task.cancel()
            await asyncio.gather(*slow, return_exceptions=True)
