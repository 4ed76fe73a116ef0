"""Temporal's dev server on a database file, which can be copied, lost and put back."""

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from temporalio.api.workflowservice.v1 import DescribeNamespaceRequest
from temporalio.client import Client, RPCError

from suyton.process import find_free_port
from tests.support.servers.processes import (
    START_SECONDS,
    Processes,
    copy_in_use,
    manage_processes,
    put_back,
    temporal_server,
)

_QUICK = ("--sqlite-pragma", "synchronous=off", "--dynamic-config-value", "history.transferProcessorMaxPollRPS=2000")


class Server:
    """Always listens on the same port, so that a client outlives a restart."""

    def __init__(self, started: Processes, port: int) -> None:
        self._processes = started
        self._port = port
        self._data = started.folder / "temporal.db"
        self._backup = started.folder / "temporal-backup.db"

    async def start(self) -> Client:
        """Start the server, and return a client once it answers."""
        self._processes.start("temporal", [*temporal_server(self._port, self._data), *_QUICK])
        async with asyncio.timeout(START_SECONDS):
            while not self._processes.has_ended("temporal"):
                with suppress(RuntimeError, RPCError):
                    client = await Client.connect(f"127.0.0.1:{self._port}")
                    await client.workflow_service.describe_namespace(DescribeNamespaceRequest(namespace="default"))
                    return client
                await asyncio.sleep(0.05)
        raise RuntimeError(f"Temporal did not start: {self._processes.log('temporal')}")

    def back_up(self) -> None:
        copy_in_use(self._data, self._backup)

    async def restart(self, *, from_backup: bool) -> None:
        """Kill the server, and start it on the last backup or, without one, on no data."""
        self._processes.kill("temporal")
        replacement = self._data.with_name("replacement.db")
        if from_backup and self._backup.exists():
            copy_in_use(self._backup, replacement)
            put_back(replacement, self._data)
        else:
            for file in self._data.parent.glob(f"{self._data.name}*"):
                file.unlink()
        await self.start()


@contextmanager
def new_server(folder: Path) -> Iterator[Server]:
    with manage_processes(folder, {}) as started:
        yield Server(started, find_free_port())
