"""``suyton api``: serves the pages and the JSON API."""

import asyncio
import gc
import logging
import socket
from collections.abc import Callable, Mapping
from functools import partial

import click
import uvicorn
import uvloop
from fastapi import FastAPI

from api.app import create_app, warm_up
from suyton.adapters.documents.configured import build_document_store
from suyton.adapters.documents.paperwork import build_decision_pdf_adapters
from suyton.adapters.monitoring.logs import configure_logging
from suyton.adapters.monitoring.monitor import Monitor, monitor_process
from suyton.adapters.outages import retry_during_outages
from suyton.adapters.payloads.keys import PayloadKeys, read_payload_keys
from suyton.adapters.persistence.database import Database
from suyton.adapters.temporal.connection import connect_from_settings
from suyton.adapters.toml_reader import DataFileFault
from suyton.cli.base import command, exit_on_errors
from suyton.cli.production import build_first_run_message, load_and_store_rulebooks
from suyton.process import KEEP_ALIVE_SECONDS, CannotStart
from suyton.settings import Settings, SettingsFault
from suyton.transparency.configured import load_log_key_and_witnesses

log = logging.getLogger("suyton")


@command
@click.pass_obj
@exit_on_errors(SettingsFault)
@exit_on_errors(CannotStart, DataFileFault, status=1)
def run_api(environ: Mapping[str, str]) -> None:
    settings = Settings.read(environ)
    configure_logging(settings.log_level, log_format=settings.log_format)
    uvloop.run(_serve_api(settings, read_payload_keys(settings)))


async def _serve_api(settings: Settings, keys: PayloadKeys | None) -> None:
    with (
        Database.connect(
            settings.database_url,
            log_keys=load_log_key_and_witnesses(settings),
            connections=settings.database_connections,
            wait_seconds=settings.database_wait_seconds,
        ) as database,
        monitor_process(database, settings.metrics_address, settings.traces_url) as monitor,
    ):
        app = await retry_during_outages(partial(_build_api, settings, keys, database, monitor))
        monitor.trace_requests(app)
        gc.freeze()  # objects created at startup are permanent, so the collector can skip them
        config = uvicorn.Config(
            app,
            settings.api_host,
            settings.api_port,
            log_config=None,
            access_log=False,  # the application logs each request itself
            timeout_keep_alive=KEEP_ALIVE_SECONDS,
            forwarded_allow_ips=settings.trusted_proxies,
        )
        await asyncio.gather(ProductionServer(config, app.state.container.close_streams).serve(), warm_up(app))


async def _build_api(settings: Settings, keys: PayloadKeys | None, database: Database, monitor: Monitor) -> FastAPI:
    rulebooks = await asyncio.to_thread(load_and_store_rulebooks, settings, database)
    if begin := await asyncio.to_thread(build_first_run_message, database, settings.public_url):
        log.warning(begin)
    client = await connect_from_settings(
        settings, keys, rules=database.rulebooks, lazy=True, runtime=monitor.runtime, interceptors=monitor.interceptors
    )
    paperwork = build_decision_pdf_adapters(
        settings,
        build_document_store(settings),
        database.province_settings.find_province_and_settings,
        database.province_settings.list_uploaded_files,
        database.revocations,
    )
    return create_app(settings, database=database, paperwork=paperwork, rulebooks=rulebooks, client=client)


class ProductionServer(uvicorn.Server):
    """A uvicorn server that closes event streams and long polls before shutting down."""

    def __init__(self, config: uvicorn.Config, close_streams: Callable[[], None]) -> None:
        super().__init__(config)
        self._close_streams = close_streams

    async def shutdown(self, sockets: list[socket.socket] | None = None) -> None:
        self._close_streams()
        await super().shutdown(sockets)
