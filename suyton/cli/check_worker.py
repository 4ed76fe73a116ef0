"""``suyton check-worker``: a liveness probe. It runs every half minute, so it imports little."""

import asyncio
import socket
import sys
from collections.abc import Mapping

from suyton.settings import Settings, SettingsFault
from workflows.connection import (
    TEMPORAL_UNAVAILABLE_ERRORS,
    connect_from_settings,
    list_temporal_workers,
)


def check_worker(environ: Mapping[str, str]) -> int:
    """Return 0 if a worker on this host polls Temporal, 1 if none, 2 for invalid settings."""
    try:
        at_work = asyncio.run(is_worker_polling(Settings.read(environ)))
    except SettingsFault as error:
        sys.stderr.write(f"{error}\n")
        return 2
    message = "A worker asks for work." if at_work else "No worker of this machine asks for work."
    sys.stdout.write(f"{message}\n")
    return 0 if at_work else 1


async def is_worker_polling(settings: Settings) -> bool:
    """Return whether a worker on this host or container has polled Temporal recently."""
    try:
        pollers = await list_temporal_workers(await connect_from_settings(settings, lazy=True))
    except TEMPORAL_UNAVAILABLE_ERRORS:
        return False
    return any(one.endswith(f"@{socket.gethostname()}") for one in pollers)
