"""Measures an import of earlier awards at two sizes, to show that its cost grows with the rows alone."""

import asyncio
import resource
from math import ceil
from typing import Any

from bench.in_process import Cost, CostMeter, open_api
from bench.measuring import MACHINE, row, temporary_home
from bench.pages import settings_without_temporal
from suyton.adapters.documents.from_settings import build_document_store
from suyton.demo.invented_award_history import YEARS, format_history_as_csv, invent_history
from suyton.demo.province_loading import load_province_file
from suyton.settings import Settings
from tests.factories.databases import open_test_database
from tests.factories.history_imports import finish_running_imports

ROWS = 100_000
SMALLER_BY = 10
LAST_YEAR = 2023
PAGES = {
    "who is due, all units": "/prospects?year=2024",
    "who is due, one unit's people": "/prospects?year=2024&unit_id=so-y-te",
    "never honoured, all units": "/honours",
    "never honoured, one unit's people": "/honours?unit_id=so-y-te",
}


def report(rows: int = ROWS) -> None:
    """Print each step's processor seconds and SQL statements at both sizes, and their ratios."""
    small_costs = asyncio.run(_measure(rows // SMALLER_BY))
    large_costs = asyncio.run(_measure(rows))

    print(MACHINE)
    print(row("step", f"s/{rows // SMALLER_BY}", f"s/{rows}", "ratio", "SQL", "SQL", "ratio"))
    for step, large_cost in large_costs.items():
        small_cost = small_costs[step]
        seconds = small_cost.seconds, large_cost.seconds, large_cost.seconds / small_cost.seconds
        counts = str(small_cost.statements), str(large_cost.statements), large_cost.statements / small_cost.statements
        print(row(step, *seconds, *counts, digits=2))
    print(f"peak memory: {resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024} MB")


async def _measure(rows: int) -> dict[str, Cost]:
    """Import through the API. The batches are called directly, so Temporal's own cost is not counted."""
    with temporary_home() as home, open_test_database(home) as database:
        database.migrate()
        units = load_province_file(database).units
        settings = Settings.read(settings_without_temporal(home))
        store = build_document_store(settings)
        meter = CostMeter(database)
        people_per_unit = max(1, ceil(rows / (YEARS * len(units))) - 1)
        content = format_history_as_csv(invent_history(units, LAST_YEAR, people_per_unit), units)
        async with open_api(settings, database, login="so-noi-vu") as http:

            async def post(path: str, **request: Any) -> Any:
                return (await http.post(path, **request)).raise_for_status().json()

            file = await post("/documents", files={"file": ("awards.csv", content)}, data={"kind": "history_list"})
            body = {"file": file, "complete_from": LAST_YEAR - YEARS + 1, "complete_to": LAST_YEAR}
            with meter.measure("read, check and start"):
                import_id = (await post("/history-imports", json=body))["chain"].partition(":")[2]
            with meter.measure("write the batches"):
                finish_running_imports(database, store)
            for step, path in PAGES.items():
                with meter.measure(step):
                    (await http.get(path)).raise_for_status()
            with meter.measure("undo"):
                undo_request = {"json": {"reason": "Benchmark"}, "headers": {"Idempotency-Key": "bench-undo"}}
                await post(f"/history-imports/{import_id}/undo", **undo_request)
                finish_running_imports(database, store)
    return meter.costs
