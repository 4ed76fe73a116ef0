"""A real Chromium without JavaScript, and a real server for it to look at."""

import asyncio
import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import uvicorn
from playwright.async_api import Browser, Page
from starlette.applications import Starlette

from suyton.process import KEEP_ALIVE_SECONDS

QUIET = (
    "--no-sandbox",
    "--disable-gpu",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--no-first-run",
)
"""The browser asks nobody for updates while it is tested; as root it needs no sandbox."""

PATIENCE_MS = 15_000


@asynccontextmanager
async def open_window(
    browser: Browser, url: str, *, width: int = 1100, height: int = 900, script: bool = False
) -> AsyncIterator[Page]:
    """Open a window with its own cookies at this URL; JavaScript is off by default."""
    context = await browser.new_context(
        base_url=url, java_script_enabled=script, locale="vi-VN", viewport={"width": width, "height": height}
    )
    context.set_default_timeout(PATIENCE_MS)
    try:
        yield await context.new_page()
    finally:
        await context.close()


@asynccontextmanager
async def serve_app(app: Starlette, **logging: Any) -> AsyncIterator[str]:
    """Serve the application on a free port, and yield its URL.

    ``logging`` has uvicorn's log settings, for a test that reads the log.
    """
    with socket.socket() as listening:
        listening.bind(("127.0.0.1", 0))
        port = listening.getsockname()[1]
        options = {"log_level": "warning"} | logging
        server = uvicorn.Server(uvicorn.Config(app, lifespan="on", timeout_keep_alive=KEEP_ALIVE_SECONDS, **options))
        running = asyncio.create_task(server.serve([listening]))
        while not server.started:
            if running.done():
                running.result()
            await asyncio.sleep(0.02)
        try:
            yield f"http://127.0.0.1:{port}"
        finally:
            server.should_exit = True
            await running
