"""One voter with two tabs casts only one paper, in a real browser without JavaScript."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
from playwright.async_api import Browser, Page

from suyton.adapters.persistence.database import Database
from tests.environments.browser import open_window, serve_app
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium
from tests.support.open_ballot import OpenBallotApp, start_open_ballot

pytestmark = [pytest.mark.exhaustive, needs_chromium]

VOTER = "so-y-te"


@pytest.fixture
async def ballot_app(sqlite_database: Database, tmp_path: Path) -> OpenBallotApp:
    """Return an application in which one ballot is open."""
    return await start_open_ballot(sqlite_database, tmp_path)


@pytest.fixture
async def tab(ballot_app: OpenBallotApp, browser: Browser) -> AsyncIterator[Page]:
    """A tab in which the voter has signed in and opened their paper."""
    async with serve_app(ballot_app.app) as site, open_window(browser, site) as page:
        await sign_in_browser(page, VOTER)
        await page.goto(ballot_app.ballot_path)
        yield page


async def fill_in_ballot(page: Page, choice: str) -> None:
    """Up to the last look before the paper is cast."""
    for line in await page.locator("#cast .item:has(.pick)").all():
        await line.get_by_label(choice, exact=True).check()
    await page.get_by_role("link", name="Xem lại phiếu").click()  # "Check your vote"


async def submit_ballot(page: Page) -> None:
    await page.get_by_role("button", name="Bỏ phiếu").click()  # "Vote"


async def test_the_second_tab_is_refused_and_shown_the_receipt_of_the_first(ballot_app, tab):
    other = await tab.context.new_page()
    await other.goto(ballot_app.ballot_path)
    await fill_in_ballot(tab, "Đồng ý")  # "Agree"
    await fill_in_ballot(other, "Không đồng ý")  # "Disagree"
    await submit_ballot(tab)
    assert "Đã bỏ phiếu." in await tab.get_by_role("status").inner_text()  # "Vote cast"
    await submit_ballot(other)
    assert "đã bỏ phiếu" in await other.get_by_role("alert").inner_text()  # "voted on"
    (hashed,) = ballot_app.list_cast_entries()
    for page in (tab, other):
        receipt = page.locator("aside", has_text="Biên nhận bỏ phiếu của tôi")  # "My voting receipts"
        assert hashed.entry.facts["paper"] in (await receipt.text_content() or "")
        assert await page.locator("#cast").count() == 0
    ballot_app.close_and_assert_box_holds(papers=1)
    (opened,) = ballot_app.database.ballot_box.papers(ballot_app.ballot.id).papers
    assert set(opened.choices.values()) == {"yes"}


async def test_an_impatient_second_click_sends_the_same_paper(ballot_app, tab):
    await fill_in_ballot(tab, "Đồng ý")  # "Agree"
    await tab.get_by_role("button", name="Bỏ phiếu").dblclick(no_wait_after=True)  # "Vote"
    await tab.get_by_role("status").wait_for()
    assert await tab.get_by_role("alert").count() == 0
    ballot_app.close_and_assert_box_holds(papers=1)


async def test_going_back_to_a_paper_that_was_sent_shows_the_receipt_and_no_paper(ballot_app, tab):
    await fill_in_ballot(tab, "Đồng ý")  # "Agree"
    await submit_ballot(tab)
    await tab.get_by_role("status").wait_for()
    await tab.go_back()
    await tab.locator("aside", has_text="Biên nhận bỏ phiếu của tôi").wait_for()  # "My voting receipts"
    assert await tab.locator("#cast").count() == 0
    (hashed,) = ballot_app.list_cast_entries()
    assert hashed.entry.facts["paper"] in (await tab.locator("main").text_content() or "")
