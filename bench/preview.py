"""Measures the preview of a list of proposals. It names new people and no ground, so that each ground is guessed."""

import asyncio
from datetime import UTC, datetime
from itertools import islice, product

from bench.in_process import Cost, CostMeter, open_api
from bench.measuring import MACHINE, row, temporary_home
from bench.pages import settings_without_temporal
from suyton.demo.province_loading import load_province_file
from suyton.settings import Settings
from tests.factories.databases import open_test_database

ROWS = 500
SMALLER_BY = 10
FAMILY_NAMES = ("Nguyễn", "Trần", "Lê", "Phạm", "Hoàng", "Vũ", "Đặng", "Bùi", "Nông", "Triệu")
MIDDLE_NAMES = ("Văn", "Thị", "Minh", "Ngọc", "Thanh", "Quang", "Thu", "Đức", "Xuân", "Hồng")
GIVEN_NAMES = ("An", "Bình", "Cường", "Dung", "Giang", "Hạnh", "Khuyên", "Long", "Mai", "Phúc")


def report(rows: int = ROWS) -> None:
    """Print the processor seconds and SQL statements for this many rows, and for a tenth of them."""
    costs = asyncio.run(measure_previews(rows // SMALLER_BY, rows))
    print(MACHINE)
    print(row("preview of", "s", "SQL"))
    for step, cost in costs.items():
        print(row(step, cost.seconds, str(cost.statements), digits=2))


def _build_list(rows: int) -> str:
    lines = ["Họ và tên\tChức vụ\tHình thức khen thưởng\tThành tích"]
    for name_parts in islice(product(FAMILY_NAMES, MIDDLE_NAMES, GIVEN_NAMES), rows):
        name = " ".join(name_parts)
        lines.append(f"{name}\tChuyên viên\tBằng khen của Chủ tịch UBND tỉnh\tHoàn thành xuất sắc nhiệm vụ")
    return "\n".join(lines)


async def measure_previews(*row_counts: int) -> dict[str, Cost]:
    with temporary_home() as home, open_test_database(home) as database:
        database.migrate()
        load_province_file(database)
        settings = Settings.read(settings_without_temporal(home))
        meter = CostMeter(database)

        async with open_api(settings, database, login="so-y-te") as http:
            for row_count in row_counts:
                body = {"pasted": _build_list(row_count), "year": datetime.now(UTC).year, "kind": "merit"}
                with meter.measure(f"{row_count} proposals"):
                    response = await http.post("/lists/proposals/preview", json=body)
                response.raise_for_status()
    return meter.costs
