"""A fact by hand, in a real browser: declared by the unit, found among tasks, confirmed, counted.

The tests start from the cases of tests/seed-data.md.
"""

import pytest

from tests.pages.browser_user import open_browser_as
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.exhaustive, needs_chromium]

UNIT = "so-lao-dong"


async def test_a_unit_declares_a_rating_and_the_standing_body_confirms_it(browser, site):
    async with open_browser_as(browser, site, UNIT) as unit:
        await unit.open("/tasks")
        await unit.follow("Hồ sơ thành tích")  # "Record of achievements"
        folded = unit.page.locator("details.act", has=unit.page.locator("form#declare-rating"))
        await folded.locator("summary").click()
        await unit.send(
            folded.locator("form"), {"fact:year": "2021", "fact:level": "good", "paper:evidence": "xep-loai.pdf"}
        )
        # In English: "good performance", "Evidence"
        await unit.assert_sees("Chờ xác nhận", "hoàn thành tốt nhiệm vụ", "Giấy tờ chứng minh")
    async with open_browser_as(browser, site, "so-noi-vu") as body:
        assert "Xác nhận thông tin" in await body.tasks()  # "Confirm a fact"
        task = body.page.get_by_role("row").filter(has_text="Xác nhận thông tin")
        await task.filter(has_text="Sở Lao động").get_by_role("link").first.click()
        form = body.page.locator('form[action$="/confirm"]').first
        await body.send(form, {})
        # In English: "Confirmed", "The standing body confirmed a fact"
        await body.assert_sees("Đã xác nhận", "Cơ quan thường trực xác nhận thông tin")
        await body.do("close_year", {"year": "2021"})
        await body.assert_sees("Năm đã chốt (mọi thông tin đã có): 2021")  # "Closed years (all facts are in): 2021"


async def test_a_form_with_impossible_dates_comes_back_as_typed(browser, site):
    async with open_browser_as(browser, site, UNIT) as unit:
        await unit.open(f"/subjects/{UNIT}")
        form = unit.page.locator("form#declare-discipline")
        await unit.page.locator("details.act", has=form).locator("summary").click()
        await form.locator("select").select_option(index=1)
        await form.locator('[name="fact:since"]').fill("2022-05-01")
        await form.locator('[name="fact:to"]').fill("2022-04-01")
        await form.get_by_role("button").last.click()
        await unit.page.locator(".note.refused").wait_for()
        assert "Mục “Đến ngày”" in await unit.text()  # "The field “Until”"
        assert await form.locator('[name="fact:to"]').input_value() == "2022-04-01"
