"""Wait for what another thread or process has still to do."""

import asyncio
import time
from collections.abc import Callable
from inspect import isawaitable
from typing import Any

PATIENCE_SECONDS = 60


async def wait_until(look: Callable[[], Any], condition: Callable[[Any], object] = bool) -> Any:
    """Poll ``look`` until its result meets ``condition`` (default: is truthy), and return it."""
    give_up_at = time.monotonic() + PATIENCE_SECONDS
    while True:
        result = look()
        result = await result if isawaitable(result) else result
        if condition(result):
            return result
        assert time.monotonic() < give_up_at, f"it stays at {result!r}"
        await asyncio.sleep(0.05)
