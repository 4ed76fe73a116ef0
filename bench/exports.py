"""How ten concurrent exports of a long list affect the latency of a page.

The API runs in its own process. One run times the page alone, then while ten users export all
nominations as a workbook, each retrying after the ``Retry-After`` delay.
"""

import asyncio
import time
from pathlib import Path
from statistics import median

import httpx

from bench.measuring import temporary_home
from bench.pages import AUDITOR, UNIT, settings_without_temporal, sign_in
from bench.world import serving
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.tables.cases import NominationRow
from tests.factories.databases import open_test_database
from tests.factories.populated import populate

NOMINATIONS = 6_000
EXPORTS = 10
ALONE_SECONDS = 15
EVERY_SECONDS = 0.25
PAGE = "/tasks"
EXPORT = "/nominations.xlsx"


def report(nominations: int = NOMINATIONS) -> None:
    """Print the page's latency alone and during the exports, and the ratio."""
    with temporary_home() as home, open_test_database(home) as database:
        populate(database)
        _fill(database, nominations)
        asyncio.run(_serve_and_measure(home, database, nominations))


def _fill(database: Database, nominations: int) -> None:
    """Copy one nomination's row this many times; the export needs nothing but the rows."""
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


async def _serve_and_measure(home: Path, database: Database, nominations: int) -> None:
    async with serving(home, settings_without_temporal(home), ["api"], "/health/live") as (url, _):
        await _measure(database, url, nominations)


async def _measure(database: Database, base_url: str, nominations: int) -> None:
    def browser(login: str) -> httpx.AsyncClient:
        return httpx.AsyncClient(base_url=base_url, cookies=sign_in(database, login), timeout=600)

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
        """Download the export, and return the number of retries after a 503."""
        export_total = 0
        async with browser(AUDITOR) as reader:
            while (answer := await reader.get(EXPORT)).status_code == 503:
                export_total += 1
                await asyncio.sleep(float(answer.headers["Retry-After"]))
        answer.raise_for_status()
        return export_total

    over = asyncio.Event()
    asyncio.get_running_loop().call_later(ALONE_SECONDS, over.set)
    alone = await look(over)
    over = asyncio.Event()
    looking = asyncio.create_task(look(over))
    start = time.monotonic()
    export_total = sum(await asyncio.gather(*(export() for _ in range(EXPORTS))))
    took = time.monotonic() - start
    over.set()
    during_exports = await looking
    print(f"{EXPORTS} exports of {nominations} nominations: {took:.0f} s, {export_total} told to come back")
    print(f"{PAGE} alone: median {median(alone):.2f} s, longest {max(alone):.2f} s")
    print(f"{PAGE} beside them: median {median(during_exports):.2f} s, longest {max(during_exports):.2f} s")
    print(f"ratio of the medians: {median(during_exports) / median(alone):.1f}")
