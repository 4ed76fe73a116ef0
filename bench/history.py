"""Measures an import of earlier awards at two sizes, to show that its cost grows with the rows alone."""

import asyncio
import resource
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from typing import Any

import httpx
from sqlalchemy import event

from api.app import create_app
from api.services.startup import load_and_store_rulebooks
from bench.measuring import MACHINE, row, temporary_home
from bench.pages import NO_ENGINE, settings_without_temporal
from suyton.adapters.documents.configured import build_document_store
from suyton.adapters.documents.paperwork import build_decision_pdf_adapters
from suyton.adapters.temporal.connection import connect
from suyton.demo.earlier_years import YEARS, format_history_as_csv, invent_history
from suyton.demo.province import load_province_file
from suyton.settings import Settings
from tests.factories.databases import open_test_database
from tests.factories.history_imports import finish_running_imports

ROWS = 100_000
SMALLER_BY = 10
LAST_YEAR = 2023
API = "http://bench.test/api/v1"
PAGES = {
    "who is due, all units": "/prospects?year=2024",
    "who is due, one unit's people": "/prospects?year=2024&unit_id=so-y-te",
    "never honoured, all units": "/honours",
    "never honoured, one unit's people": "/honours?unit_id=so-y-te",
}


def report(rows: int = ROWS) -> None:
    """Print each step's processor seconds and SQL statements at both sizes, and their ratios."""
    small, large = (asyncio.run(_measure(count)) for count in (rows // SMALLER_BY, rows))
    print(MACHINE)
    print(row("step", f"s/{rows // SMALLER_BY}", f"s/{rows}", "ratio", "SQL", "SQL", "ratio"))
    for step, (seconds, statements) in large.items():
        fewer_seconds, fewer_statements = small[step]
        counts = str(fewer_statements), str(statements), statements / fewer_statements
        print(row(step, fewer_seconds, seconds, seconds / fewer_seconds, *counts, digits=2))
    print(f"peak memory: {resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024} MB")


def _read_processor_seconds() -> float:
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.process_time() + children.ru_utime + children.ru_stime


async def _measure(rows: int) -> dict[str, tuple[float, int]]:
    """Import through the API. The batches are called directly, so Temporal's own cost is not counted."""
    costs: dict[str, tuple[float, int]] = {}
    statements: list[None] = []

    @contextmanager
    def measure(step: str) -> Iterator[None]:
        began, sent = _read_processor_seconds(), len(statements)
        yield
        costs[step] = _read_processor_seconds() - began, len(statements) - sent

    with temporary_home() as home, open_test_database(home) as database:
        database.migrate()
        units, settings = load_province_file(database).units, Settings.read(settings_without_temporal(home))
        store, temporal = build_document_store(settings), await connect(NO_ENGINE, lazy=True)
        paperwork, rules = build_decision_pdf_adapters(settings, store), load_and_store_rulebooks(settings, database)
        app = create_app(settings, database=database, paperwork=paperwork, rulebooks=rules, client=temporal)
        token, _ = database.credentials.issue_token("so-noi-vu", "bench", datetime.now(UTC), None)
        event.listen(database.engine, "before_cursor_execute", lambda *_: statements.append(None))
        people = max(1, -(-rows // YEARS // len(units)) - 1)
        content = format_history_as_csv(invent_history(units, LAST_YEAR, people), units)
        headers = {"Authorization": f"Bearer {token}", "Idempotency-Key": "bench-history"}
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url=API, headers=headers) as http:

            async def post(path: str, **request: Any) -> Any:
                return (await http.post(path, **request)).raise_for_status().json()

            file = await post("/documents", files={"file": ("awards.csv", content)}, data={"kind": "history_list"})
            body = {"file": file, "complete_from": LAST_YEAR - YEARS + 1, "complete_to": LAST_YEAR}
            with measure("read, check and start"):
                import_id = (await post("/history-imports", json=body))["chain"].partition(":")[2]
            with measure("write the batches"):
                finish_running_imports(database, store)
            for step, path in PAGES.items():
                with measure(step):
                    (await http.get(path)).raise_for_status()
            with measure("undo"):
                undo = {"json": {"reason": "Benchmark"}, "headers": {"Idempotency-Key": "bench-undo"}}
                await post(f"/history-imports/{import_id}/undo", **undo)
                finish_running_imports(database, store)
    return costs
