"""The second half of a double click confirms nothing, even if the final button appears right under the pointer.

The tests start from the cases of tests/seed-data.md, where the round `2024.kinh-te` is voting, the nomination of
`so-van-hoa` is in appraisal, and the sitting `s-1` is voting.
"""

from contextlib import asynccontextmanager

import pytest

from tests.environments.browser import open_window, serve_app
from tests.pages.recorded_acts import with_recorded_acts
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium

pytestmark = needs_chromium

CASE = "2023.vhxh.so-van-hoa.provincial_certificate_of_merit"


@pytest.fixture
def open_as(app, browser, recorded):
    @asynccontextmanager
    async def open_as(login, url, *, script=False):
        async with (
            serve_app(with_recorded_acts(app, recorded)) as site,
            open_window(browser, site, script=script) as page,
        ):
            await sign_in_browser(page, login)
            await page.goto(url)
            yield page

    return open_as


async def assert_takes_only_a_later_click(page, first, final, recorded):
    """Click `first` and then `final`, with the page's clock stopped between the two."""
    clock = await page.context.new_cdp_session(page)
    await first.click(trial=True)
    await clock.send("Animation.setPlaybackRate", {"playbackRate": 0})
    await first.dispatch_event("click")
    await final.wait_for()
    await final.click(force=True)
    await final.wait_for()
    assert recorded.keys == []

    await clock.send("Animation.setPlaybackRate", {"playbackRate": 1})
    async with page.expect_navigation():
        await final.dblclick(no_wait_after=True)
    assert len(set(recorded.keys)) == 1


@pytest.mark.parametrize(
    ("login", "url"), [("so-cong-thuong", "/ballots/2024.kinh-te.b1"), ("uy-vien-14", "/sittings/s-1/opinion")]
)
async def test_a_double_click_on_review_does_not_cast_the_vote(open_as, recorded, login, url):
    async with open_as(login, url) as page:
        for yes in await page.locator('.pick [value="yes"]').all():
            await yes.check()
        review = page.get_by_role("link", name="Xem lại phiếu")  # "Check your vote"
        await assert_takes_only_a_later_click(page, review, page.locator("button.sent"), recorded)


async def test_a_double_click_does_not_skip_the_review_page(open_as, recorded):
    async with open_as("so-van-hoa", f"/nominations/{CASE}#withdraw") as page:
        await page.locator("#withdraw [name=reason]").fill("Đề nghị lại năm sau")
        first = page.locator('#withdraw [value="first"]')
        final = page.locator("form.last-look button.main")
        await assert_takes_only_a_later_click(page, first, final, recorded)


async def test_a_held_key_does_not_send_a_form(open_as, recorded):
    async with open_as("so-noi-vu", f"/nominations/{CASE}#return_for_supplement", script=True) as page:
        reason = page.locator("#return_for_supplement [name=reason]")
        await reason.fill("Thiếu biên bản")
        await page.evaluate(
            "document.addEventListener('submit', (event) => { event.preventDefault(); window.sent++; })"
        )
        for is_held, sent in ((True, 0), (False, 1)):
            await page.evaluate("window.sent = 0")
            await reason.dispatch_event("keydown", {"key": "Enter", "ctrlKey": True, "repeat": is_held})
            assert await page.evaluate("window.sent") == sent
