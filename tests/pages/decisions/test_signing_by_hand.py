"""Many decisions signed by hand, in a real browser: some ticked, signed, watched, all issued.

The tests share a running service, in which the demonstration has played the awards of 2023 to their end. The logins are
those of tests/seed-data.md.
"""

import pytest

from suyton.demo.stories.council_story import KEY_PASSWORD
from suyton.domain.decision.procedure import DecisionStage
from tests.api.decisions.drafts import submit_drafts
from tests.pages.browser_user import BrowserUser, open_browser_as
from tests.support.not_run import needs_chromium

pytestmark = pytest.mark.exhaustive


@needs_chromium
@pytest.mark.timeout(120)
async def test_papers_are_ticked_signed_in_part_and_issued_on_one_confirmation_each(
    service_after_story, anonymous_client, browser
):
    first, middle, last = await submit_drafts(anonymous_client, "chu-tich", "chu-tich", "chu-tich")
    async with open_browser_as(browser, service_after_story.base_url, "chu-tich") as chairman:
        await chairman.open(f"/signing?decision_id={first}")
        await chairman.assert_sees("Sửa đổi")
        await review_all(chairman)
        for box in await chairman.page.locator('[name="listed"]').all():
            await box.set_checked((await box.get_attribute("value")).startswith((first, last)))
        await confirm(chairman, "0000")
        await chairman.assert_sees("không đúng nên chưa ký")  # "is wrong, so nothing was signed"
        await confirm(chairman, KEY_PASSWORD)
        await chairman.page.wait_for_url("/signing/*")
        await chairman.assert_sees("Đã ký 2/2 văn bản", "Đã xong")  # "Signed 2 of 2", "Done"
        await chairman.open(f"/signing?decision_id={middle}")
        await chairman.do("send_back", {"reason": "Thử xong"})
        await chairman.assert_sees("Không có văn bản nào chờ ký")  # "Nothing awaits a signature"
    async with open_browser_as(browser, service_after_story.base_url, "van-thu", script=True) as clerk:
        await clerk.open("/signing")
        await clerk.page.locator('[name="publish"]').uncheck()
        await clerk.open(f"/signing?decision_id={last}")
        await review_all(clerk)
        await confirm(clerk, KEY_PASSWORD)
        await clerk.page.wait_for_url("/signing/*")
        await clerk.assert_sees("Đã ban hành", "/QĐ-UBND", "Đã xong")  # "Issued"
    issued = service_after_story.database.case_queries.find_decisions_by_id([first, last]).values()
    assert {(decision.stage, decision.is_public) for decision in issued} == {(DecisionStage.ISSUED, False)}


async def review_all(person: BrowserUser) -> None:
    await press(person, 'button[formaction="/signing/all"]')


async def confirm(person: BrowserUser, secret: str) -> None:
    """Type the PIN and sign."""
    await person.page.locator('[name="secret"]').fill(secret)
    await press(person, "button.main")


async def press(person: BrowserUser, button: str) -> None:
    async with person.page.expect_navigation():
        await person.page.locator(f"main {button}").click()
