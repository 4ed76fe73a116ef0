"""``suyton worker``, and its liveness probe ``check-worker``, which must import little."""

import asyncio
import socket
from collections.abc import Mapping

import click

from suyton.cli.base import command, exit_on_errors
from suyton.settings import Settings, SettingsFault
from workflows.connection import TEMPORAL_UNAVAILABLE_ERRORS, connect_from_settings, list_temporal_workers


@command
@click.pass_obj
def run_worker(environ: Mapping[str, str]) -> int:
    import worker

    return worker.work(environ)


@command
@click.pass_obj
@exit_on_errors(SettingsFault)
def report_whether_worker_polls(environ: Mapping[str, str]) -> int:
    if asyncio.run(is_worker_polling(Settings.read(environ))):
        click.echo("A worker on this machine polls Temporal.")
        return 0
    click.echo("No worker on this machine polls Temporal.")
    return 1


async def is_worker_polling(settings: Settings) -> bool:
    """Return whether a worker on this host or container has polled Temporal recently."""
    try:
        pollers = await list_temporal_workers(await connect_from_settings(settings, lazy=True))
    except TEMPORAL_UNAVAILABLE_ERRORS:
        return False
    return any(one.endswith(f"@{socket.gethostname()}") for one in pollers)
