"""Stops a long-running process when the operator asks for it."""

import asyncio
import signal
from collections.abc import Awaitable


def stop_on_signals() -> asyncio.Event:
    """Return an event that SIGINT or SIGTERM sets."""
    stop = asyncio.Event()
    for name in (signal.SIGINT, signal.SIGTERM):
        asyncio.get_running_loop().add_signal_handler(name, stop.set)
    return stop


async def run_unless_stopped(stop: asyncio.Event, work: Awaitable[None]) -> None:
    """Await ``work``. Once ``stop`` is set, cancel it and wait until it has cleaned up."""
    work_task = asyncio.ensure_future(work)
    stop_task = asyncio.create_task(stop.wait())
    stop_task.add_done_callback(lambda _: work_task.cancel())
    try:
        await work_task
    except asyncio.CancelledError:
        if not stop.is_set():
            raise
    finally:
        stop_task.cancel()
