"""The process around a worker: its settings, database and metrics, and what must be ready before it takes a task."""

import asyncio
import logging
import os
import sys
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from functools import partial

import uvloop
from temporalio.client import Client

from suyton.adapters.ballot_encryption.from_settings import build_ballot_key_store
from suyton.adapters.monitoring.logs import configure_logging
from suyton.adapters.monitoring.setup import Monitor, monitor_process
from suyton.adapters.outages import retry_during_outages, wait_for_database
from suyton.adapters.payloads.keys import PayloadKeys, read_payload_keys
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.schema_revision import is_schema_current
from suyton.adapters.rules import RulePacks
from suyton.adapters.rules.archived_rulebooks import ArchivedRulebooks
from suyton.adapters.shutdown import run_unless_stopped, stop_on_signals
from suyton.adapters.temporal.connection import connect_from_settings
from suyton.adapters.temporal.worker_status import announce_waiting_for_migration
from suyton.adapters.toml_reader import DataFileFault
from suyton.ports import Rulebooks
from suyton.process import CannotStart, detect_console_language
from suyton.services.temporal.workflow_upgrade import WorkflowUpgrade
from suyton.settings import Settings, SettingsFault, WorkerSettings
from suyton.transparency.from_settings import load_log_key_and_witnesses
from suyton.wording import Wording
from workflows.namespace_setup import register_attributes_and_schedules

log = logging.getLogger("suyton.worker")


@dataclass(frozen=True)
class WorkerProcess:
    settings: Settings
    payload_keys: PayloadKeys | None
    database: Database
    monitor: Monitor
    stop: asyncio.Event

    async def connect(self) -> Client:
        """Connect to Temporal. Return once the database is migrated, and the runs of other releases are restarted."""
        client = await connect_from_settings(
            self.settings,
            self.payload_keys,
            rules=self.database.rulebooks,
            run_query=partial(wait_for_database, self.stop),
            runtime=self.monitor.runtime,
            interceptors=self.monitor.interceptors,
        )
        await self._wait_for_schema(client)
        await register_attributes_and_schedules(client)
        await WorkflowUpgrade(client, self.database, self._load_rulebooks).run()
        return client

    async def _wait_for_schema(self, client: Client) -> None:
        """Wait for `suyton migrate`, because the activities would fail on another version's schema."""
        while not await asyncio.to_thread(is_schema_current, self.database.engine):
            message = Wording.load().format_message(detect_console_language(os.environ), "condition.worker_schema")
            log.warning("process.waiting %s", message)
            await announce_waiting_for_migration(client)

    def _load_rulebooks(self) -> Rulebooks:
        return ArchivedRulebooks(RulePacks.load(overlay=self.settings.province_overlay), self.database.rulebooks)


Work = Callable[[WorkerProcess], Awaitable[None]]


def run_worker_process(work: Work, environ: Mapping[str, str]) -> int:
    """Run ``work`` with the settings in ``environ``, and return the exit status."""
    try:
        settings = WorkerSettings.read_at_startup(environ)
        configure_logging(settings.log_level, log_format=settings.log_format)
        uvloop.run(work_until_stopped(work, settings))
    except (SettingsFault, CannotStart, DataFileFault) as error:
        sys.stderr.write(f"{error}\n")
        return 2 if isinstance(error, SettingsFault) else 1
    return 0


async def work_until_stopped(work: Work, settings: Settings) -> None:
    """Run ``work`` until SIGTERM or SIGINT cancels it. After an outage, begin it again."""
    stop = stop_on_signals()
    payload_keys = read_payload_keys(settings)
    with (
        Database.connect(
            settings.database_url,
            ballot_keys=build_ballot_key_store(settings),
            log_keys=load_log_key_and_witnesses(settings),
            connections=settings.database_connections,
            wait_seconds=settings.database_wait_seconds,
        ) as database,
        monitor_process(database, settings.metrics_address, settings.traces_url) as monitor,
    ):
        process = WorkerProcess(settings, payload_keys, database, monitor, stop)
        await run_unless_stopped(stop, retry_during_outages(partial(work, process)))
