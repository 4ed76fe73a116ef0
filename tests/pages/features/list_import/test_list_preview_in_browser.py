"""In a real browser, the preview of twelve people is short, accessible, and works without JavaScript.

Words of the lists. Họ (và) tên: name; Hình thức: form of award; Chức vụ: post; UBND: People's Committee; Bằng khen, BK:
certificate of merit.
"""

import pytest
from playwright.async_api import expect

from tests.adapters.spreadsheets.file_builders import build_xlsx
from tests.environments.browser import open_window
from tests.pages.live_service import UNIT, Person
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.exhaustive, needs_chromium]

POSTS = (
    ["Công chức Tư pháp - Hộ tịch"] * 5
    + ["Giáo viên Trường Mầm non"] * 4
    + [f"Trưởng nhóm {letter}" for letter in "ABC"]
)
AWARDS = ["Bằng khen của Chủ tịch UBND tỉnh", "Bằng khen của Chủ tịch UBND tỉnh", "Lao động tiên tiến"] * 4
NAMES = ["An", "Bích", "Cường", "Dung", "Đức", "Én", "Giáp", "Hoa", "Khánh", "Lan", "Minh", "Nga"]
SUMMARY = "Hoàn thành xuất sắc nhiệm vụ; giải quyết 100 hồ sơ đúng hạn."


async def preview_twelve(page):
    rows = ([f"Bà Lò Thị {name}", *cells, SUMMARY] for name, *cells in zip(NAMES, POSTS, AWARDS, strict=True))
    content = build_xlsx(["Họ và tên", "Chức vụ", "Hình thức khen thưởng", "Tóm tắt thành tích"], *rows)
    await sign_in_browser(page, UNIT)
    await page.goto("/proposals/list")
    file = {"name": "a.xlsx", "mimeType": "application/octet-stream", "buffer": content}
    await page.locator('[name="paper:proposal_list"]').set_input_files(file)
    await page.locator("button.main[value=first]").click()
    await expect(page.locator("#answer")).to_have_text("12 người, 3 dòng cần chọn")  # "12 people, 3 rows need a choice"


async def test_twelve_people_and_their_columns_fit_in_1350_pixels_and_are_answered_in_their_rows(browser, live_site):
    async with open_window(browser, live_site.base_url, width=1366, height=768) as page:
        await preview_twelve(page)
        assert (await page.locator("html").bounding_box())["height"] <= 1350
        for position in range(3):
            await page.locator(".list-rows .needs_choice").nth(position).locator("select").select_option("worker")
        await page.locator("button.main[value=first]").click()
        # In English: "12 people, nothing more to choose"
        await expect(page.locator("#answer")).to_have_text("12 người, không cần chọn thêm")


async def test_each_row_shows_its_printed_line_without_a_click_and_does_not_repeat_the_post(browser, live_site):
    async with open_window(browser, live_site.base_url, width=1366, height=768) as page:
        await preview_twelve(page)
        await expect(page.locator(".printed-line:visible")).to_have_count(9)  # the other three rows need a choice
        name_cell = page.locator("td:has(.printed-line)").first
        await expect(name_cell).to_have_text("Bà Lò Thị An, Công chức Tư pháp - Hộ tịch, Sở Y tế")
        await expect(name_cell.locator("strong")).to_have_text("Lò Thị An")


async def test_the_preview_is_accessible_on_a_phone(browser, live_site):
    async with open_window(browser, live_site.base_url, width=360, script=True) as page:
        await preview_twelve(page)
        await Person(page).check_page()
