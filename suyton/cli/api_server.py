"""``suyton api``: serves the pages and the JSON API."""

import asyncio
import gc
import socket
from collections.abc import Callable, Mapping
from functools import partial

import click
import uvicorn
import uvloop

from api.app import warm_up
from api.from_settings import build_app, connect_database
from suyton.adapters.monitoring.logs import configure_logging
from suyton.adapters.monitoring.setup import monitor_process
from suyton.adapters.outages import retry_during_outages
from suyton.adapters.payloads.keys import PayloadKeys, read_payload_keys
from suyton.adapters.toml_reader import DataFileFault
from suyton.cli.base import command, exit_on_errors, get_console_language
from suyton.process import KEEP_ALIVE_SECONDS, CannotStart
from suyton.settings import Settings, SettingsFault


@command
@click.pass_obj
@exit_on_errors(SettingsFault)
@exit_on_errors(CannotStart, DataFileFault, status=1)
def run_api(environ: Mapping[str, str]) -> None:
    settings = Settings.read_at_startup(environ)
    configure_logging(settings.log_level, log_format=settings.log_format)
    uvloop.run(_serve_api(settings, read_payload_keys(settings)))


async def _serve_api(settings: Settings, keys: PayloadKeys | None) -> None:
    with (
        connect_database(settings) as database,
        monitor_process(database, settings.metrics_address, settings.traces_url) as monitor,
    ):
        app = await retry_during_outages(
            partial(build_app, settings, keys, database, monitor, language=get_console_language())
        )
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


class ProductionServer(uvicorn.Server):
    """A uvicorn server that closes event streams and long polls before shutting down."""

    def __init__(self, config: uvicorn.Config, close_streams: Callable[[], None]) -> None:
        super().__init__(config)
        self._close_streams = close_streams

    async def shutdown(self, sockets: list[socket.socket] | None = None) -> None:
        self._close_streams()
        await super().shutdown(sockets)
