"""Waits for what workflows do by themselves after an act: counting a ballot, and updating a list's nominations.

The API waits by reading the database, because a call to Temporal may last only ``RPC_LIMIT``.
"""

import asyncio
import logging
from collections.abc import Callable
from time import monotonic

from sqlalchemy.exc import SQLAlchemyError

from suyton.adapters.threads import run_in_threadpool

FIRST_POLL_SECONDS = 0.03
POLL_SECONDS = 0.3
STALLED_SECONDS = 10.0
"""After this long without progress the act is sent anyway; its workflow or the database then refuses it if it must."""
RECEIPT_STALLED_SECONDS = 3.0
"""After this long without progress the receipt is returned anyway: Temporal may be down, or a count may lack its key."""

log = logging.getLogger("suyton.acts")


async def wait_for_nomination_updates(count_pending: Callable[[], int]) -> bool:
    """Wait until workflows have processed the messages that an act depends on; return False if they stall."""
    return await _poll_until_zero(count_pending, STALLED_SECONDS)


async def wait_for_effects(count_pending: Callable[[], int]) -> None:
    """Wait until a recorded act's effects are readable. Only log database errors, so the caller gets the receipt."""
    try:
        await _poll_until_zero(count_pending, RECEIPT_STALLED_SECONDS)
    except SQLAlchemyError as error:
        log.warning("effects.unknown %s", type(error).__name__)


async def _poll_until_zero(count_pending: Callable[[], int], stalled_seconds: float) -> bool:
    """Poll with backoff until the count is zero. Return False if it stays the same for ``stalled_seconds``."""
    pending_count = await run_in_threadpool(count_pending)
    changed_at = monotonic()
    pause_seconds = FIRST_POLL_SECONDS
    while pending_count and monotonic() - changed_at < stalled_seconds:
        await asyncio.sleep(pause_seconds)
        previous_count = pending_count
        pending_count = await run_in_threadpool(count_pending)
        pause_seconds = min(pause_seconds * 1.5, POLL_SECONDS)
        if pending_count != previous_count:
            changed_at = monotonic()
    return not pending_count
