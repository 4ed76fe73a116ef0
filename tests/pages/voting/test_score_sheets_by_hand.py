"""A bloc's scores by its table, by hand, in a real browser: read and filled from files, checked.

``service`` is a shared service with Temporal and the people of tests/seed-data.md.
"""

from collections.abc import Mapping
from pathlib import Path

import pytest
from openpyxl import load_workbook
from playwright.async_api import Browser

from suyton.domain.units.organisation import BlocYear
from tests.pages.browser_user import BrowserUser, format_days_ahead, open_browser_as
from tests.pages.files import save_to_bytes
from tests.support.not_run import needs_chromium

pytestmark = pytest.mark.exhaustive

ROUND = "2022.noi-chinh"
LEADER = "van-phong"
UNIT = "thanh-tra"
CHECKER = "so-tu-phap"
SHEET = f"/rounds/{ROUND}/sheets/{UNIT}"
TABLE = """Mã\tNhóm\tNội dung\tĐiểm tối đa\tLoại\tMinh chứng
I.1\tI\tNhiệm vụ chuyên môn\t60\tĐiểm\tx
I.2\tI\tXây dựng Đảng\t40
T.1\tT\tKhen thưởng cấp Nhà nước\t5\tĐiểm thưởng
\t\tTổng cộng\t105
"""
XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"


@needs_chromium
@pytest.mark.timeout(300)
async def test_a_sheet_is_filled_from_a_file_checked_and_adopted_by_hand(browser, service, tmp_path):
    year = BlocYear(
        bloc_id="noi-chinh",
        year=2022,
        leader_unit_id=LEADER,
        deputy_unit_id=CHECKER,
        member_unit_ids=(UNIT, CHECKER, LEADER),
    )
    service.database.organisation.save_bloc_year(year)
    site = service.base_url
    await adopt_the_table(browser, site)
    await fill_from_a_file(browser, site, tmp_path)
    await cross_check(browser, site)
    await adopt(browser, site)
    await check_three_sheets_shown(browser, site)


async def adopt_the_table(browser: Browser, site: str) -> None:
    async with open_browser_as(browser, site, LEADER) as leader:
        await leader.open("/blocs/noi-chinh")
        await leader.do("open_round", {"year": "2022", "scores_due_at": format_days_ahead(5)})
        await leader.open(f"/rounds/{ROUND}")
        await leader.follow("Lập bảng điểm")  # "Set up the score table"
        file = {"name": "bang-diem.csv", "mimeType": "text/csv", "buffer": TABLE.encode()}
        await leader.page.locator("main [type=file]").set_input_files(file)
        await leader.page.get_by_role("button", name="Đọc vào bảng").click()  # "Read into the table"
        await leader.page.get_by_text("Bỏ qua dòng tổng cộng").wait_for()  # "Skipped the row of the total"
        await leader.do("adopt_score_table", {"bonus_maximum": "5"})
        await leader.open(f"/rounds/{ROUND}/score-table")
        await leader.assert_sees("Bản 1.")  # "Version 1."
        # In English: "Professional tasks"
        assert await leader.page.locator('[name="name:0"]').input_value() == "Nhiệm vụ chuyên môn"


async def fill_from_a_file(browser: Browser, site: str, folder: Path) -> None:
    async with open_browser_as(browser, site, UNIT) as unit:
        # Other tests may have left it the same task for another year.
        tasks = unit.page.get_by_role("main").get_by_role("link", name="Tự chấm điểm")  # "Enter the unit's self-score"
        await tasks.and_(unit.page.locator(f'[href*="{ROUND}"]')).first.click()
        async with unit.page.expect_download() as download:
            await unit.follow("Tải phiếu (XLSX)")  # "Download the sheet"
        taken = folder / (await download.value).suggested_filename
        await (await download.value).save_as(taken)
        assert taken.name == f"{ROUND}-{UNIT}.xlsx"
        await unit.open(SHEET)
        await choose(unit, fill_workbook(taken, {"E4": 61, "E5": "=40"}))
        text = await unit.page.locator("#file-faults").inner_text()
        assert "Phiếu chấm!E4: Tiêu chí I.1 nhận điểm từ 0 đến 60" in text  # "Criterion I.1 takes 0 to 60 points"
        assert "Phiếu chấm!E5: là công thức" in text  # "is a formula"
        await choose(unit, fill_workbook(taken, {"E4": 58.5, "E5": "39,5", "E6": 2, "F6": "Cờ Chính phủ"}))
        await unit.assert_sees("Đã đọc tệp", "Tổng 100")  # "File read", "Total 100"
        await unit.do("submit_self_sheet", {"paper:evidence:I.1": "minh-chung.pdf"})
        await unit.assert_sees("Tổng 100", "minh-chung.pdf")


async def choose(unit: BrowserUser, content: bytes) -> None:
    """Unfold the form that reads a file, and give it one."""
    folded = unit.page.locator("details", has=unit.page.locator("form#read_sheet"))
    if await folded.get_attribute("open") is None:
        await folded.locator("summary").click()
    file = folded.locator('input[type="file"]')
    await file.set_input_files({"name": "phieu.xlsx", "mimeType": XLSX, "buffer": content})
    await folded.get_by_role("button").last.click()
    await unit.page.locator(".note").first.wait_for()


def fill_workbook(taken: Path, cells: Mapping[str, object]) -> bytes:
    """The file as someone would fill it in a spreadsheet."""
    workbook = load_workbook(taken)
    for place, value in cells.items():
        workbook.worksheets[0][place] = value
    return save_to_bytes(workbook)


async def cross_check(browser: Browser, site: str) -> None:
    async with open_browser_as(browser, site, CHECKER) as checker:
        await checker.open(SHEET)
        lower = {"points:I.1": "57,5", "reason:I.1": "Một chỉ tiêu chậm"}
        await checker.do("cross_check_sheet", lower)
        await checker.assert_sees("Tổng 99")  # "Total 99"
    async with open_browser_as(browser, site, UNIT) as unit:
        await unit.open(f"/rounds/{ROUND}")
        await unit.do("dispute_check", {"criterion": "I.1", "reason": "Chỉ tiêu đã được gia hạn"})
        await unit.open(f"/rounds/{ROUND}/scores")
        # In English: "The unit explains: …"
        await unit.assert_sees("Một chỉ tiêu chậm", "Đơn vị giải trình: Chỉ tiêu đã được gia hạn")


async def adopt(browser: Browser, site: str) -> None:
    for login in (CHECKER, LEADER):
        async with open_browser_as(browser, site, login) as unit:
            await unit.open(f"/rounds/{ROUND}/sheets/{login}")
            points = {"points:I.1": "55", "points:I.2": "38", "paper:evidence:I.1": "mc.pdf"}
            await unit.do("submit_self_sheet", points)
    async with open_browser_as(browser, site, LEADER) as leader:
        await leader.open(f"/rounds/{ROUND}")
        await leader.follow("Chốt điểm")  # "Adopt the scores"
        change = {f"points:{UNIT}:I.2": "39", f"reason:{UNIT}": "Hội nghị trừ nửa điểm"}
        await leader.send(leader.page.locator("form#adopt_scores"), change)
        await leader.assert_sees("Đã thông qua điểm")  # "Scores adopted"


async def check_three_sheets_shown(browser: Browser, site: str) -> None:
    async with open_browser_as(browser, site, UNIT) as unit:
        await unit.open(SHEET)
        total = unit.page.locator("tfoot tr")
        assert (await total.inner_text()).split()[2:6] == ["105", "100", "99", "98,5"]
        await unit.assert_sees("Hội nghị thông qua: Hội nghị trừ nửa điểm")  # "Adopted by the conference: …"
