"""Back never ends at the browser's error page, even where the page before answered a POST.

The tests start from the cases of tests/seed-data.md, where the nomination of `so-van-hoa` is in appraisal.
"""

import pytest

from tests.environments.browser import open_window
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.exhaustive, needs_chromium]

CASE = "/nominations/2023.vhxh.so-van-hoa.provincial_certificate_of_merit/history"


async def submit(page, form):
    async with page.expect_navigation() as navigation:
        await page.locator(f"{form} button[type=submit]").first.click()
    return await navigation.value


async def leave_and_return(page):
    await page.goto("/rules")
    await page.go_back()
    assert await page.locator("main h1").count() == 1


@pytest.mark.parametrize("script", [True, False])
async def test_back_returns_from_a_refusal_and_from_a_confirmation_page(browser, site, script):
    async with open_window(browser, site, script=script) as page:
        await sign_in_browser(page, "so-noi-vu")
        for reason, status in (("", 422), ("Có đơn tố cáo", 200)):
            await page.goto(f"{CASE}?try={status}#open_hold")
            await page.locator("#open_hold [name=cause]").select_option("inspection")
            await page.locator("#open_hold [name=reason]").fill(reason)
            answer = await submit(page, "#open_hold")
            assert answer.status == status
            assert (answer.headers["cache-control"] == "no-store") is script
            await leave_and_return(page)


async def test_back_returns_from_a_wrong_password(browser, site):
    async with open_window(browser, site) as page:
        await page.goto("/sign-in")
        await page.locator("[name=login]").fill("so-y-te")
        await page.locator("[name=password]").fill("not the password")
        assert (await submit(page, "main form:has([name=password])")).status >= 400
        await leave_and_return(page)
