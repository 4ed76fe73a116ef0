"""Lets an act wait until a large round, sitting or decision has updated its nominations.

The API waits by reading the database, because a call to Temporal may last only ``RPC_LIMIT``.
"""

import asyncio
from collections.abc import Callable
from time import monotonic

from suyton.adapters.threads import run_in_threadpool

POLL_SECONDS = 0.3
STALLED_SECONDS = 10.0
"""After this long without progress the act is sent anyway, which repairs a lost workflow."""


async def wait_for_nomination_updates(count_pending: Callable[[], int]) -> bool:
    """Poll the number of nominations awaiting an update; return True at zero, False if it stops changing."""
    pending = await run_in_threadpool(count_pending)
    changed_at = monotonic()
    while pending and monotonic() - changed_at < STALLED_SECONDS:
        await asyncio.sleep(POLL_SECONDS)
        before, pending = pending, await run_in_threadpool(count_pending)
        if pending != before:
            changed_at = monotonic()
    return not pending
