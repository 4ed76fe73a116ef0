"""Keep a long-running process waiting while the database or Temporal is unavailable."""

import asyncio
import logging
import os
from collections.abc import Awaitable, Callable
from typing import TypeVar

from sqlalchemy.exc import OperationalError
from sqlalchemy.exc import TimeoutError as PoolTimeout
from temporalio.api.common.v1 import Payload

from suyton.adapters.operator_errors import describe_outage
from suyton.process import detect_console_language

T = TypeVar("T")

RETRY_SECONDS = 2.0
DATABASE_RETRY_SECONDS = 1.0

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


async def wait_for_database(stop: asyncio.Event, query: Callable[[], Payload]) -> Payload:
    """Run the payload codec's database query in a thread, retrying until the database answers or ``stop`` is set.

    An error here would fail the workflow task. After three such failures Temporal refuses the case's updates, and
    waits up to ten minutes before the next attempt.
    """
    while True:
        try:
            return await asyncio.to_thread(query)
        except (OperationalError, PoolTimeout):
            if stop.is_set():
                raise
            log.warning("database.unavailable", extra={"activity": "rules_codec"})
            await asyncio.sleep(DATABASE_RETRY_SECONDS)
