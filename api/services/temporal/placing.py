"""Let an act wait until a long list has placed its nominations.

The API waits by reading the database, because a call to Temporal may last only ``RPC_LIMIT``.
"""

import asyncio
from collections.abc import Callable
from time import monotonic

from suyton.adapters.threads import run_in_threadpool

POLL_SECONDS = 0.3
STALLED_SECONDS = 10.0
"""After this long without progress the act is sent anyway, which repairs a lost workflow."""


async def wait_until_placed(count_unplaced: Callable[[], int]) -> bool:
    """Wait for as long as the count changes. Return True once it is zero."""
    left = await run_in_threadpool(count_unplaced)
    changed_at = monotonic()
    while left and monotonic() - changed_at < STALLED_SECONDS:
        await asyncio.sleep(POLL_SECONDS)
        before, left = left, await run_in_threadpool(count_unplaced)
        if left != before:
            changed_at = monotonic()
    return not left
