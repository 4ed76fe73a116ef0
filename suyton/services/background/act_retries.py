"""Runs an act in the background, and retries it while Temporal is unavailable."""

import asyncio
from collections.abc import Awaitable, Callable

from suyton.domain.errors import DomainError, TemporalUnavailable, Unsettled

RETRY_DELAYS = (1.0, 2.0, 4.0, 8.0)
"""Seconds between retries while Temporal is unavailable; it may only be restarting."""


async def run_act_with_retries(act: Callable[[], Awaitable[object]]) -> None:
    """Run the act, retrying while Temporal is unavailable or the outcome is not yet known."""
    for pause in RETRY_DELAYS:
        try:
            await act()
        except (TemporalUnavailable, Unsettled):
            await asyncio.sleep(pause)
        else:
            return
    await act()


async def run_act_catching_refusal(act: Callable[[], Awaitable[object]]) -> DomainError | None:
    try:
        await run_act_with_retries(act)
    except DomainError as refusal:
        return refusal
    return None
