"""Every page is accessible: on a phone and a wide screen, light and dark, in both languages.

axe checks the WCAG rules that a machine can judge; any finding fails the test.
"""

from collections.abc import Mapping
from typing import Literal

import pytest
from axe_playwright_python.base import AXE_SCRIPT
from playwright.async_api import Page

from tests.fixtures.browser import window
from tests.pages.page_checks import IN_APPRAISAL, PAGES, VIOLATIONS
from tests.pages.signing_in import enter
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.exhaustive, needs_chromium]


LANGUAGES = ("vi", "en")
WIDTHS = (1280, 360)
THEMES: Mapping[Literal["light", "dark"], Mapping[str, object]] = {"light": {}, "dark": {"runOnly": ["color-contrast"]}}
"""With what axe is asked for in each."""


@pytest.mark.parametrize("login", PAGES)
@pytest.mark.parametrize("language", LANGUAGES)
async def test_pages_are_accessible_in_every_display_mode(browser, site, login, language):
    # Another language changes nothing but how long words are.
    found, look = [], find_violations if language == "vi" else too_wide
    async with window(browser, site, script=True) as page:
        await page.context.add_cookies([{"name": "language", "value": language, "url": site}])
        if login != "-":
            await enter(page, login)
        for url in PAGES[login]:
            await page.goto(url)
            found += [f"{url}: {violation}" for violation in await look(page)]
    assert found == []


async def find_violations(page: Page) -> list[str]:
    """Return what automated checks find wrong with the page, in every display mode."""
    found = await too_wide(page)
    await page.evaluate(AXE_SCRIPT)
    for width in WIDTHS:
        await page.set_viewport_size({"width": width, "height": 900})
        # Another theme has other colours, and all else as it was.
        for theme, rules in THEMES.items():
            await page.emulate_media(color_scheme=theme)
            found += [
                f"{theme} {width}: {rule['id']}: {node['html'][:120]}"
                for rule in await page.evaluate(VIOLATIONS, rules)
                for node in rule["nodes"]
            ]
    return found


async def too_wide(page: Page) -> list[str]:
    """The widths at which one has to move the page from side to side."""
    found = []
    for width in WIDTHS:
        await page.set_viewport_size({"width": width, "height": 900})
        wide = await page.evaluate("document.documentElement.scrollWidth")
        if wide > width:
            found.append(f"{width}: {wide} px wide")
    return found


@pytest.mark.parametrize("language", LANGUAGES)
async def test_a_refused_form_and_the_last_look_are_whole_and_have_the_focus_where_it_helps(browser, site, language):
    async with window(browser, site, script=True) as page:
        await page.context.add_cookies([{"name": "language", "value": language, "url": site}])
        await enter(page, "so-noi-vu")
        await page.goto(f"{IN_APPRAISAL}#refuse")
        await page.locator("form#refuse button").last.click()
        await page.locator(".note.refused:focus").wait_for()
        assert await find_violations(page) == []

        await page.locator(".note.refused a").first.click()
        await page.keyboard.type("Thiếu số liệu")
        assert await page.locator("#refuse-reason").input_value() == "Thiếu số liệu"
        await page.locator("form#refuse button").last.click()
        await page.locator("form.last-look").wait_for()
        assert await find_violations(page) == []
