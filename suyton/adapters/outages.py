"""Keep a long-running process waiting while the database or Temporal is unavailable."""

import asyncio
import logging
import os
from collections.abc import Awaitable, Callable
from typing import TypeVar

from suyton.adapters.operator_errors import describe_outage
from suyton.process import detect_console_language

T = TypeVar("T")

RETRY_SECONDS = 2.0

log = logging.getLogger("suyton")


async def retry_during_outages(action: Callable[[], Awaitable[T]]) -> T:
    """Repeat ``action`` while it fails because of an outage, and log the cause and remedy."""
    while True:
        try:
            return await action()
        except Exception as error:
            outage = describe_outage(error, detect_console_language(os.environ))
            if outage is None:
                raise
            log.warning("process.waiting %s", outage)
        await asyncio.sleep(RETRY_SECONDS)
