"""The marks on a ballot paper, in a browser: they are the voter's own, and they last until the paper is sent."""

import pytest
from playwright.async_api import expect

from tests.environments.browser import open_window, serve_app
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium
from tests.support.open_ballot import start_open_ballot

pytestmark = [pytest.mark.exhaustive, needs_chromium]


@pytest.fixture
async def ballot_app(sqlite_database, tmp_path):
    """Return an application in which one ballot is open."""
    return await start_open_ballot(sqlite_database, tmp_path)


@pytest.fixture
async def tab(ballot_app, browser):
    """A phone's tab in which the voter has said no to the first of three candidates."""
    async with (
        serve_app(ballot_app.app) as site,
        open_window(browser, site, width=390, height=844, script=True) as page,
    ):
        await sign_in_browser(page, "so-y-te")
        await page.goto(ballot_app.ballot_path)
        await page.locator('[value="no"]').first.check()
        yield page


async def read_marks(page):
    await page.locator("button.rest").wait_for(state="attached")  # the scripts have run
    return [await mark.get_attribute("value") for mark in await page.locator(".pick :checked").all()]


async def test_a_ballot_paper_cannot_be_sent_while_a_line_is_blank(ballot_app, tab):
    await tab.get_by_role("link", name="Xem lại phiếu").click()  # "Check your vote"
    await expect(tab.get_by_text("Hãy trả lời các mục này")).to_be_visible()  # "Answer these items"
    await expect(tab.locator("button.sent")).to_be_hidden()

    await tab.get_by_role("link", name="Sửa phiếu").click()  # "Change the vote"
    await tab.locator("button.rest").dblclick(delay=120)
    assert (await read_marks(tab), ballot_app.list_cast_entries()) == (["no", "yes", "yes"], [])


async def test_marks_survive_a_dossier_and_a_reload_but_stay_in_their_tab(ballot_app, tab):
    await tab.locator(".item a").last.click()
    await tab.wait_for_url("/nominations/*")
    await tab.goto(ballot_app.ballot_path)
    assert await read_marks(tab) == ["no"]
    await tab.reload()
    assert await read_marks(tab) == ["no"]

    other = await tab.context.new_page()
    await other.goto(ballot_app.ballot_path)
    assert await read_marks(other) == []


async def test_marks_pass_to_no_other_account(ballot_app, tab):
    await tab.locator("button.rest").click()
    await tab.get_by_role("link", name="Xem lại phiếu").click()  # "Check your vote"
    await tab.context.clear_cookies()
    await sign_in_browser(await tab.context.new_page(), "so-van-hoa")
    await tab.locator("button.sent").click()
    await tab.get_by_role("alert").wait_for()
    assert (await read_marks(tab), ballot_app.list_cast_entries()) == ([], [])


async def test_marks_survive_a_paper_that_did_not_reach_the_server(ballot_app, tab):
    await tab.locator("button.rest").click()
    await tab.get_by_role("link", name="Xem lại phiếu").click()  # "Check your vote"
    await tab.route("**/papers", lambda route: route.abort())
    async with tab.expect_event("load"):  # the browser's error page
        await tab.locator("button.sent").click()
    await tab.goto(ballot_app.ballot_path)
    assert await read_marks(tab) == ["no", "yes", "yes"]


async def test_a_vote_that_was_cast_leaves_nothing_in_the_browser(ballot_app, tab):
    await tab.locator("button.rest").click()
    await tab.get_by_role("link", name="Xem lại phiếu").click()  # "Check your vote"
    await tab.locator("button.sent").click()
    await tab.get_by_role("status").wait_for()
    await tab.wait_for_load_state()
    assert await tab.evaluate("sessionStorage.length") == 0
    ballot_app.close_and_assert_box_holds(papers=1)
