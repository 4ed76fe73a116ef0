"""The application for development: `uvicorn api.main:app --reload`.

Production runs `suyton api`, which also sets the server's options and waits for an unavailable database.
"""

import asyncio
import logging
import os
import signal
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager, contextmanager
from types import FrameType

from fastapi import FastAPI

from api.from_settings import build_app, connect_database
from suyton.adapters.monitoring.logs import configure_logging
from suyton.adapters.monitoring.setup import monitor_process
from suyton.adapters.payloads.keys import read_payload_keys
from suyton.process import detect_console_language
from suyton.settings import Settings

log = logging.getLogger("suyton")


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    """Build the service and mount it. `create_app` needs the database, so it cannot run on import."""
    settings = Settings.read_at_startup(os.environ)
    _configure_logs(settings)
    log.warning("api.main:app is for development. In production, run `suyton api`.")

    keys = read_payload_keys(settings)
    with (
        connect_database(settings) as database,
        monitor_process(database, settings.metrics_address, settings.traces_url) as monitor,
    ):
        # No retries: uvicorn obeys neither Ctrl-C nor a reload until the startup has ended.
        service = await build_app(settings, keys, database, monitor, language=detect_console_language(os.environ))
        app.routes.clear()  # a test client may start the application more than once
        app.mount("/", service)

        # FastAPI does not run the lifespan of a mounted application.
        async with service.router.lifespan_context(service):
            with (
                _close_streams_on(signal.SIGTERM, service.state.container.close_streams),
                _close_streams_on(signal.SIGINT, service.state.container.close_streams),
            ):
                yield


def _configure_logs(settings: Settings) -> None:
    configure_logging(settings.log_level, log_format=settings.log_format)
    # Its URLs would include password links. The service logs each request by its route.
    logging.getLogger("uvicorn.access").disabled = True


@contextmanager
def _close_streams_on(stop_signal: signal.Signals, close_streams: Callable[[], None]) -> Iterator[None]:
    """Extend uvicorn's signal handler, because uvicorn waits for every open response before it ends the lifespan."""
    server_handler = signal.getsignal(stop_signal)
    if not callable(server_handler) or threading.current_thread() is not threading.main_thread():
        yield
        return

    loop = asyncio.get_running_loop()

    def handle_signal(signal_number: int, frame: FrameType | None) -> None:
        loop.call_soon_threadsafe(close_streams)
        server_handler(signal_number, frame)

    signal.signal(stop_signal, handle_signal)
    try:
        yield
    finally:
        signal.signal(stop_signal, server_handler)


app = FastAPI(lifespan=lifespan, openapi_url=None)  # the service has its own /docs
