"""What JavaScript adds: keyboard shortcuts, and notices of changes while a page is open.

The tests start from the cases of tests/seed-data.md, where the round `2023.noi-chinh` is being scored by a table, the
flag of `ban-dan-toc` (Ban Dân tộc) for 2023 is awarded, the nomination of `so-van-hoa` is in appraisal, and the sitting
`s-1` is voting. The acts of ``recording_visitor`` are only recorded, not executed.
"""

import asyncio
from collections.abc import AsyncIterator

import pytest
from fastapi import FastAPI
from playwright.async_api import Browser, Page, expect

from suyton.domain.nomination.procedure import NominationAct
from tests.environments.browser import open_window, serve_app
from tests.factories.populated import ROUND_WITH_TABLE, UNIT_WITH_CHECKED_SHEET
from tests.pages.page_reading import read_page, submit_form
from tests.pages.signing_in import open_as, sign_in, sign_in_browser
from tests.support.in_process import build_app
from tests.support.not_run import needs_chromium

pytestmark = pytest.mark.slow

CASE = "2023.vhxh.so-van-hoa.provincial_certificate_of_merit"
"""It is being appraised."""


@pytest.fixture
async def app(registrar, tmp_path):
    return await build_app(registrar.database, tmp_path)


@pytest.fixture
async def page(browser: Browser, app: FastAPI) -> AsyncIterator[Page]:
    """A window with script, in which the standing body has signed in."""
    async with serve_app(app) as site, open_window(browser, site, script=True) as opened:
        await sign_in_browser(opened, "so-noi-vu")
        yield opened


@pytest.mark.exhaustive
@needs_chromium
async def test_a_page_says_that_its_case_changed_and_keeps_what_was_typed(page, registrar):
    await page.goto(f"/nominations/{CASE}")
    reason = page.locator("#return_for_supplement [name=reason]")
    form = page.locator("details.act", has=reason)
    await form.locator("summary").first.click()
    await reason.fill("Thiếu biên bản")

    case = registrar.database.case_queries.get_nomination(CASE)
    registrar.record_nomination_act(
        case, NominationAct.PASS_APPRAISAL, registrar.build_act(registrar.actor("so-noi-vu"))
    )
    alert = page.locator("live-case").get_by_role("alert")
    await alert.wait_for()
    assert "Thẩm định đạt" in await alert.inner_text()  # "Passed appraisal"

    await alert.get_by_role("link", name="Xem lại").click()  # "Review"
    await page.get_by_text("Chờ Hội đồng").first.wait_for()  # "Awaiting the council"
    assert await reason.input_value() == "Thiếu biên bản"


@pytest.mark.exhaustive
@needs_chromium
async def test_a_score_sheet_warns_before_its_unsent_points_are_left(page):
    is_warning = "!dispatchEvent(new Event('beforeunload', {cancelable: true}))"
    await page.context.clear_cookies()
    await sign_in_browser(page, UNIT_WITH_CHECKED_SHEET)
    await page.goto(f"/rounds/{ROUND_WITH_TABLE}/sheets/{UNIT_WITH_CHECKED_SHEET}")
    assert not await page.evaluate(is_warning)
    await page.locator('main [name^="points:"]').first.fill("40")
    assert await page.evaluate(is_warning)


@pytest.mark.exhaustive
@needs_chromium
async def test_new_work_is_counted_in_the_menu_of_an_open_page(page, registrar):
    case = registrar.database.case_queries.get_nomination(CASE)
    returned = registrar.record_nomination_act(
        case, NominationAct.RETURN, registrar.build_act(registrar.actor("so-noi-vu"), "Thiếu biên bản")
    )
    await page.goto("/rules")
    waiting = page.locator("#menu").get_by_role("link", name="Việc của tôi")  # "My tasks"
    before = await waiting.inner_text()
    registrar.record_nomination_act(
        returned, NominationAct.RESUBMIT, registrar.build_act(registrar.actor("so-van-hoa"))
    )
    await expect(waiting).not_to_have_text(before)


@pytest.mark.exhaustive
@needs_chromium
async def test_the_listed_keyboard_shortcuts_work(page):
    await page.keyboard.press("?")
    keys = page.get_by_role("dialog", name="Phím tắt")  # "Shortcuts"
    await keys.wait_for()
    await page.keyboard.press("Escape")
    await page.keyboard.press("/")
    await page.keyboard.type("jx?")
    assert await page.locator(":focus").input_value() == "jx?", "keys are letters to whoever types"
    assert not await keys.is_visible()
    await page.goto("/units")
    rows = page.locator("main tbody th a")
    for key, place in (("j", 0), ("j", 1), ("j", 2), ("k", 1)):
        await page.keyboard.press(key)
        await expect(rows.nth(place)).to_be_focused()


async def test_nobody_is_notified_of_a_hidden_case(visitor):
    assert (await visitor.get("/events")).status_code == 303
    await sign_in(visitor, "so-cong-thuong")
    for hidden in ("nomination:2023.vhxh.ban-dan-toc.provincial_emulation_flag", "sitting:s-1"):
        answer = await visitor.get("/events", params={"case": f"{hidden}@1"})
        assert answer.status_code == 404, hidden


async def test_without_script_the_form_says_first_what_happened_meanwhile(registrar, recording_visitor, recorded):
    page = await open_as(recording_visitor, "so-noi-vu", f"/nominations/{CASE}")
    case = registrar.database.case_queries.get_nomination(CASE)
    registrar.record_nomination_act(
        case, NominationAct.PASS_APPRAISAL, registrar.build_act(registrar.actor("so-noi-vu"))
    )
    typed = {"reason": "Thiếu biên bản"}
    answer = await submit_form(recording_visitor, page.form("return_for_supplement"), typed)
    assert (answer.status_code, recorded.keys) == (422, [])
    page = read_page(answer.text)
    assert "Thẩm định đạt" in page.text  # "Passed appraisal"
    assert "Thiếu biên bản" in page.text
    answer = await submit_form(recording_visitor, page.form("return_for_supplement"), typed)
    assert (answer.status_code, bool(recorded.keys)) == (303, True)


async def type_reason_of_return(page):
    await page.goto(f"/nominations/{CASE}")
    await page.locator("details.act:has(#return_for_supplement) > summary").click()
    reason = page.locator("#return_for_supplement [name=reason]")
    await reason.press_sequentially("Thiếu biên bản")
    return reason


async def find_other_document(page):
    await page.locator("#papers .downloads summary").click()
    return page.locator("#papers .downloads details a").first


@needs_chromium
async def test_another_document_opens_beside_the_form_that_is_being_typed(page):
    reason = await type_reason_of_return(page)
    await page.evaluate("window.isSamePage = true")
    other = await find_other_document(page)
    name = await other.inner_text()
    await other.click()
    await expect(page.locator("#papers [aria-current]")).to_have_text(name)
    await expect(reason).to_have_value("Thiếu biên bản")
    assert await page.evaluate("window.isSamePage")


@needs_chromium
async def test_a_tab_that_is_clicked_at_once_waits_for_the_draft(page):
    async def answer_slowly(route):
        await asyncio.sleep(1)
        await route.continue_()

    await page.route("**/acts/return_for_supplement", answer_slowly)
    reason = await type_reason_of_return(page)
    await page.locator(".tabs a[href$='/history']").click()
    await page.wait_for_url("/nominations/*/history")
    await expect(reason).to_have_value("Thiếu biên bản")


@needs_chromium
async def test_without_javascript_another_document_opens_in_a_new_tab(browser, app):
    async with serve_app(app) as site, open_window(browser, site) as page:
        await sign_in_browser(page, "so-noi-vu")
        reason = await type_reason_of_return(page)
        other = await find_other_document(page)
        async with page.context.expect_page() as opened:
            await other.click()
        await (await opened.value).wait_for_url("**?paper=*")
        assert await reason.input_value() == "Thiếu biên bản"
