"""Wait for what another thread or process has still to do."""

import asyncio
import time
from collections.abc import Callable
from inspect import isawaitable
from typing import Any

PATIENCE_SECONDS = 60


async def until(look: Callable[[], Any], wanted: Callable[[Any], object] = bool) -> Any:
    """What ``look`` finds, once that is as ``wanted``: by default, once it is anything at all."""
    give_up_at = time.monotonic() + PATIENCE_SECONDS
    while True:
        found = look()
        found = await found if isawaitable(found) else found
        if wanted(found):
            return found
        assert time.monotonic() < give_up_at, f"it stays at {found!r}"
        await asyncio.sleep(0.05)
