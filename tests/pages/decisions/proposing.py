"""Propose a nomination in a browser."""

from playwright.async_api import Browser

from tests.pages.browser_user import open_browser_as

AWARD = "provincial_certificate_of_merit"
PAPERS = ("submission_letter", "achievement_report", "achievement_confirmation")


async def propose(browser: Browser, site: str, unit: str) -> None:
    """Have a unit propose itself for one deed, which goes straight to its appraisal."""
    async with open_browser_as(browser, site, unit) as officer:
        await officer.open("/nominations")
        await officer.follow("Đề nghị khen thưởng")  # "Propose an award"
        await officer.page.locator('input[name="occasion"][value="sudden"]').check()
        await officer.page.get_by_role("button", name="Xem hình thức phù hợp").click()  # "See the fitting awards"
        await officer.page.locator(f'#fitting a[href*="award_id={AWARD}&kind=sudden"]').click()
        typed = {"summary": "Cứu hộ trong lũ.", "achievement": f"Lũ quét {unit}"}
        papers = {f"paper:{kind}": f"{kind}.pdf" for kind in PAPERS}
        await officer.send(officer.page.locator("main form"), typed | papers)
        await officer.assert_sees("đang thẩm định")  # "in appraisal"
