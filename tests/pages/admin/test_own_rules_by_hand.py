"""A province's own rule, by hand, in a real browser: seen before it counts, and counted from then on."""

import pytest

from tests.environments.service import run_service
from tests.environments.temporal import running_dev_server
from tests.pages.browser_user import BrowserUser, open_browser_as
from tests.pages.decisions.proposing import AWARD, propose
from tests.support.not_run import needs_chromium

pytestmark = pytest.mark.exhaustive

SOURCE = "Quyết định 12/2026/QĐ-UBND Điều 5"


@needs_chromium
@pytest.mark.timeout(300)
async def test_a_new_quorum_applies_to_the_next_nomination_and_not_to_an_older_one(browser, tmp_path):
    async with (
        running_dev_server() as server,
        run_service(server.client, tmp_path) as service,
        open_browser_as(browser, service.base_url, "quan-tri") as keeper,
    ):
        await propose(browser, service.base_url, "so-y-te")
        await set_quorum(keeper)
        await compare(keeper)
        await propose(browser, service.base_url, "so-khoa-hoc")
        async with open_browser_as(browser, service.base_url, "so-noi-vu") as office:
            for unit, share in (("so-y-te", "4/5"), ("so-khoa-hoc", "3/4")):
                await open_rules_of(office, unit)
                # In English: "at least", "of all members vote"
                await office.assert_sees(f"ít nhất {share} tổng số thành viên bỏ phiếu")


async def set_quorum(admin: BrowserUser) -> None:
    await admin.open("/tasks")
    await admin.follow("Quy định")  # "Rules"
    await admin.follow("Đặt quy định riêng")  # "Set an own rule"
    await admin.follow("Tỷ lệ tham gia")  # "Turnout"
    form = admin.page.locator("form#set_rule")
    await form.locator("[name=value]").fill("1/2")
    await form.locator("[name=source]").fill(SOURCE)
    await form.get_by_label("Có").check()  # "Yes"
    await form.locator("button").click()
    # In English: "A province may set more, but not less"
    await admin.assert_sees("Tỉnh được đặt mức cao hơn, không được thấp hơn")
    await form.locator("[name=value]").fill("3/4")
    await form.locator("button").click()
    # In English: "Check before you send", "at least 4/5", "at least 3/4", "opened from now on"
    await admin.assert_sees("Xem lại trước khi gửi", "ít nhất 4/5", "ít nhất 3/4", "mở từ lúc này")
    await admin.page.locator("form.last-look button:not([name])").click()
    await admin.assert_sees("Đặt quy định riêng", SOURCE)


async def compare(admin: BrowserUser) -> None:
    await admin.page.locator("#changes ~ ul, ul").get_by_role("link", name="So sánh").click()  # "Compare"
    # In English: "Compare two rule packs", "3 differences", "at least 4/5", "at least 3/4"
    await admin.assert_sees("So sánh hai bộ quy định", "3 điểm khác nhau", "ít nhất 4/5", "ít nhất 3/4")


async def open_rules_of(office: BrowserUser, unit: str) -> None:
    """Open the rules that judge this unit's nomination."""
    await office.open("/nominations")
    link = office.page.locator(f'main a[href*="{unit}"]').first
    await office.open(f"{await link.get_attribute('href')}/history")
    await office.page.locator(f'a[href^="/rules/"][href$="{AWARD}"]').first.click()
