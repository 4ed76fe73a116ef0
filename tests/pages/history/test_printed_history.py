"""A printed history says what it shows and what it leaves out.

The tests start from the cases of tests/seed-data.md.
"""

import pytest

from tests.adapters.documents.pdf_text import extract_text_with_pypdf, strip_whitespace
from tests.environments.browser import open_window
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.slow, needs_chromium]

CONTINUES = "Danh sách còn tiếp"  # the list continues
CONTINUED = "Tiếp theo phần trước"  # continued from the part before


async def test_a_printed_history_names_its_filters_and_voters_and_says_that_it_continues(browser, site):
    async with open_window(browser, site) as page:
        await sign_in_browser(page, "kiem-toan")
        await page.goto("/history?bloc_id=vhxh&year=2023")
        assert CONTINUES not in await page.inner_text("main")
        filters = await page.locator(".chips [aria-current]").all_text_contents()
        voters = await page.locator(".log details li").all_text_contents()
        first_part = extract_text_with_pypdf(await page.pdf())

        next_link = page.locator("a[rel=next]")
        while await next_link.count():
            await page.goto(await next_link.get_attribute("href") or "")
        last_part = extract_text_with_pypdf(await page.pdf())

    assert len(filters) == 2
    assert voters
    phrases = [";".join(filters), *voters, CONTINUES]
    assert [phrase for phrase in phrases if strip_whitespace(phrase) not in first_part] == []
    assert strip_whitespace(CONTINUED) not in first_part
    assert strip_whitespace(CONTINUED) in last_part
    assert strip_whitespace(CONTINUES) not in last_part
