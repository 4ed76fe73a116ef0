"""What whoever opens a page notices of ten long lists that are made beside it.

The service is a process of its own, and both sides are asked in one run: the page alone, then the
page while ten people take all nominations along as a workbook, each coming back when told to.
"""

import asyncio
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from pathlib import Path

import httpx

from api.identity import SESSION_COOKIE
from bench.pages import AUDITOR, UNIT, settings_without_engine
from bench.world import wait_until_ready
from bench.year.populated import populate
from bench.year.registers import open_register
from suyton.persistence.database import Database
from suyton.persistence.tables.cases import NominationRow

NOMINATIONS = 6_000
EXPORTS = 10
ALONE_SECONDS = 15
EVERY_SECONDS = 0.25
PAGE, EXPORT = "/tasks", "/nominations.xlsx"


def report(nominations: int = NOMINATIONS) -> str:
    """How long the page takes alone and beside the exports, and the ratio."""
    with tempfile.TemporaryDirectory(prefix="suyton-bench-") as folder:
        home = Path(folder)
        environ = settings_without_engine(home)
        with open_register(home) as database:
            populate(database)
            _fill(database, nominations)
            with _serving(home, environ) as base_url:
                alone, beside, took, told = asyncio.run(_measure(database, base_url))
    median = statistics.median(alone), statistics.median(beside)
    return "\n".join(
        [
            f"{EXPORTS} exports of {nominations} nominations: {took:.0f} s, {told} told to come back",
            f"{PAGE} alone: median {median[0]:.2f} s, longest {max(alone):.2f} s",
            f"{PAGE} beside them: median {median[1]:.2f} s, longest {max(beside):.2f} s",
            f"ratio of the medians: {median[1] / median[0]:.1f}",
        ]
    )


def _fill(database: Database, nominations: int) -> None:
    """Copy one nomination so often; what the list shows of each stands in its row."""
    names = [column.name for column in NominationRow.__table__.columns]
    copied = {"id": "id || '.' || n", "state": "json_set(state, '$.id', id || '.' || n)"}
    taken = ", ".join(copied.get(name, f'"{name}"') for name in names)
    listed = ", ".join(f'"{name}"' for name in names)
    with database.engine.begin() as connection:
        connection.exec_driver_sql(
            "WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers "
            f"WHERE n < {nominations}) INSERT INTO nominations ({listed}) SELECT {taken} "
            "FROM (SELECT * FROM nominations ORDER BY id LIMIT 1), numbers"
        )


@contextmanager
def _serving(home: Path, environ: Mapping[str, str]) -> Iterator[str]:
    log = home / "api.log"
    with log.open("wb") as out:
        api = subprocess.Popen(
            [sys.executable, "-m", "suyton", "api"],
            env=os.environ | environ,
            stdout=out,
            stderr=out,
        )
    base_url = f"http://127.0.0.1:{environ['SUYTON_API_PORT']}"
    try:
        asyncio.run(wait_until_ready(base_url, log, "/health/live"))
        yield base_url
    finally:
        api.terminate()
        api.wait()


async def _measure(
    database: Database, base_url: str
) -> tuple[list[float], list[float], float, int]:
    """Seconds of each page alone and beside the exports; those of all exports; how often one was told
    to come back."""

    def browser(login: str) -> httpx.AsyncClient:
        now = datetime.now(UTC)
        secret, _ = database.accounts.open_session(login, now, now + timedelta(hours=8))
        cookies = {SESSION_COOKIE: secret}
        return httpx.AsyncClient(base_url=base_url, cookies=cookies, timeout=600)

    async def look(until: asyncio.Event) -> list[float]:
        found = []
        async with browser(UNIT) as reader:
            await reader.get(PAGE)
            while not until.is_set():
                start = time.monotonic()
                (await reader.get(PAGE)).raise_for_status()
                found.append(time.monotonic() - start)
                await asyncio.sleep(EVERY_SECONDS)
        return found

    async def export() -> int:
        told = 0
        async with browser(AUDITOR) as reader:
            while (answer := await reader.get(EXPORT)).status_code == 503:
                told += 1
                await asyncio.sleep(float(answer.headers["Retry-After"]))
        answer.raise_for_status()
        return told

    over = asyncio.Event()
    asyncio.get_running_loop().call_later(ALONE_SECONDS, over.set)
    alone, over = await look(over), asyncio.Event()
    looking, start = asyncio.create_task(look(over)), time.monotonic()
    told = await asyncio.gather(*(export() for _ in range(EXPORTS)))
    took = time.monotonic() - start
    over.set()
    return alone, await looking, took, sum(told)
