"""With JavaScript, a score sheet behaves like a spreadsheet.

The tests start from the cases of tests/seed-data.md, where the round `2023.noi-chinh` is being scored by a table.
"""

from collections.abc import AsyncIterator

import pytest
from fastapi import FastAPI
from playwright.async_api import Browser, Page, expect

from tests.environments.browser import open_window, serve_app
from tests.factories.populated import (
    ROUND_WITH_TABLE,
    UNIT_WITH_CHECKED_SHEET,
    UNIT_WITH_FILLED_SHEET,
    UNIT_WITHOUT_SHEET,
)
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.exhaustive, needs_chromium]

PASTE = """(field, text) => {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", text);
  field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
}"""


@pytest.fixture
async def page(browser: Browser, app: FastAPI) -> AsyncIterator[Page]:
    async with serve_app(app) as site, open_window(browser, site, script=True) as opened:
        await sign_in_browser(opened, UNIT_WITHOUT_SHEET)
        yield opened


async def test_a_pasted_column_is_summed_and_validated_while_one_types(page):
    await page.goto(f"/rounds/{ROUND_WITH_TABLE}/sheets/{UNIT_WITHOUT_SHEET}")
    first = page.locator('[name="points:I.1"]')
    # Into I.1, I.2 and II.1. The last allows at most 20 points.
    await first.evaluate(PASTE, "50\n19,5\n21\n")
    await expect(page.locator("output")).to_have_text("90,5")  # 50 + 19.5 + 21
    wrong = page.locator('[name="points:II.1"]')
    await expect(wrong).to_have_attribute("aria-invalid", "true")
    await wrong.fill("20")
    await expect(wrong).not_to_have_attribute("aria-invalid", "true")
    await expect(page.locator("output")).to_have_text("89,5")  # 50 + 19.5 + 20


async def test_keys_move_between_the_cells(page):
    await page.goto(f"/rounds/{ROUND_WITH_TABLE}/sheets/{UNIT_WITHOUT_SHEET}")
    await page.locator('[name="points:I.1"]').focus()
    for key, reached in (
        ("Enter", "points:I.2"),
        ("ArrowDown", "points:II.1"),
        ("ArrowUp", "points:I.2"),
        ("ArrowRight", "reason:I.2"),
        ("ArrowLeft", "points:I.2"),
    ):
        await page.keyboard.press(key)
        assert await page.evaluate("document.activeElement.name") == reached, key


async def test_the_score_table_grows_by_what_is_pasted(page):
    await page.goto(f"/rounds/{ROUND_WITH_TABLE}/score-table")
    rows = page.locator("tbody tr")
    before = await rows.count()
    # Điểm trừ: penalty
    await rows.last.locator("input").first.evaluate(PASTE, "X.1\tX\tMột\t5\tĐiểm trừ\tx\nX.2\tX\tHai\t7")
    await expect(rows).to_have_count(before + 2)  # and a blank one to go on in
    added = rows.nth(before - 1).locator("select")
    await expect(added).to_have_value("deduction")


async def test_the_score_table_grows_while_one_types_in_its_last_row(page):
    await page.goto(f"/rounds/{ROUND_WITH_TABLE}/score-table")
    rows = page.locator("tbody tr")
    before = await rows.count()
    await rows.last.locator("input").first.click()
    await page.keyboard.type("X.1")
    await page.keyboard.press("Enter")
    await page.keyboard.type("X.2")
    await expect(rows).to_have_count(before + 2)
    await expect(page.locator(f'[name="code:{before}"]')).to_have_value("X.2")


async def test_a_click_selects_what_was_typed_in_a_cell(page):
    # missing=1 offers the adoption although scores are missing
    await page.goto(f"/rounds/{ROUND_WITH_TABLE}/scores?missing=1")
    cell, other = (page.locator(f'[name="points:{UNIT_WITH_FILLED_SHEET}:{code}"]') for code in ("I.1", "I.2"))
    for field, text in ((cell, "19"), (other, "5"), (cell, "9")):
        await field.click()
        await page.keyboard.type(text)
    await expect(cell).to_have_value("9")


async def test_the_leaders_grid_sums_ranks_and_asks_for_a_reason_while_one_types_and_keeps_a_draft(page):
    # missing=1 offers the adoption although scores are missing
    await page.goto(f"/rounds/{ROUND_WITH_TABLE}/scores?missing=1")
    reason = page.locator(f'[name="reason:{UNIT_WITHOUT_SHEET}"]')
    first = page.locator(f'[name="points:{UNIT_WITHOUT_SHEET}:I.1"]')
    await expect(reason).to_be_hidden()
    await first.evaluate(PASTE, "60\n20\n19,5\n")
    await expect(page.locator(f'tfoot [name="total:{UNIT_WITHOUT_SHEET}"]')).to_have_text("99,5")
    await expect(page.locator(f'[name="rank:{UNIT_WITHOUT_SHEET}"]')).to_have_text("1")
    await reason.fill("Hội nghị chấm")
    await reason.press("Enter")  # saves, and does not adopt
    await expect(page).to_have_url(f"/rounds/{ROUND_WITH_TABLE}/scores")
    await expect(first).to_have_value("60")


async def test_a_standing_score_can_be_edited_in_part(page):
    # missing=1 offers the adoption although scores are missing
    await page.goto(f"/rounds/{ROUND_WITH_TABLE}/scores?missing=1")
    cell = page.locator(f'[name="points:{UNIT_WITH_CHECKED_SHEET}:I.1"]')
    for key in ("End", "Backspace", "8"):
        await cell.press(key)
    await expect(cell).to_have_value("57,8")


async def test_the_reasons_do_not_cover_the_grid(page):
    await page.set_viewport_size({"width": 1280, "height": 600})
    # missing=1 offers the adoption although scores are missing
    await page.goto(f"/rounds/{ROUND_WITH_TABLE}/scores?missing=1")
    for unit_id in (UNIT_WITH_CHECKED_SHEET, UNIT_WITH_FILLED_SHEET, UNIT_WITHOUT_SHEET):
        await page.locator(f'[name="points:{unit_id}:I.1"]').fill("50")
    await page.evaluate("scrollTo(0, 0)")
    grid = await page.locator(".adoption .wide-table").bounding_box()
    reason = await page.locator("[data-explains]:visible").first.bounding_box()
    assert reason["y"] >= grid["y"] + grid["height"]
