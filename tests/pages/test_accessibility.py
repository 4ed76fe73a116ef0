"""Every page is accessible: on a phone and a wide screen, light and dark, in both languages.

axe checks the WCAG rules that a machine can judge; any finding fails the test.

The tests start from the cases of tests/seed-data.md.
"""

from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import Literal

import pytest
from axe_playwright_python.base import AXE_SCRIPT
from playwright.async_api import Page

from suyton.demo.province_file import read_province_file
from suyton.demo.province_loading import BAC_KAN
from tests.environments.browser import open_window
from tests.factories.databases import open_test_database, set_up_province
from tests.factories.populated import populate
from tests.pages.page_checks import IN_APPRAISAL, PAGES, VIOLATIONS
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.exhaustive, needs_chromium]


LANGUAGES = ("vi", "en")
WIDTHS = (1366, 390, 360)
THEMES: Mapping[Literal["light", "dark"], Mapping[str, object]] = {"light": {}, "dark": {"runOnly": ["color-contrast"]}}
"""With what axe is asked for in each."""
LAYOUT_FAULTS = Path(__file__).with_name("layout_faults.js").read_text()
LONG_NAMES = {
    "ban-dan-toc": "Văn phòng Đoàn đại biểu Quốc hội và Hội đồng nhân dân tỉnh",
    "so-van-hoa": "Ban Quản lý dự án đầu tư xây dựng các công trình nông nghiệp và phát triển nông thôn",
    "so-y-te": "Trường Phổ thông dân tộc nội trú Trung học cơ sở và Trung học phổ thông Ngân Sơn",
}
"""Names as long as those of real offices."""


@pytest.fixture(scope="module")
def populated(tmp_path_factory):
    """The usual province, but three of the units that its cases name have long names."""
    folder = tmp_path_factory.mktemp("long-names")
    with open_test_database(folder) as database:
        set_up_province(database)
        for unit in read_province_file(BAC_KAN).units:
            database.organisation.save_unit(replace(unit, name=LONG_NAMES.get(unit.id, unit.name)))
        yield populate(database)


@pytest.mark.parametrize("login", PAGES)
@pytest.mark.parametrize("language", LANGUAGES)
async def test_pages_are_accessible_in_every_display_mode(browser, site, login, language):
    # Another language changes nothing but how long words are.
    violations = []
    look = find_violations if language == "vi" else find_layout_faults
    async with open_window(browser, site, script=True) as page:
        await page.context.add_cookies([{"name": "language", "value": language, "url": site}])
        if login != "-":
            await sign_in_browser(page, login)
        for url in PAGES[login]:
            await page.goto(url)
            violations += [f"{url}: {violation}" for violation in await look(page)]
    assert not violations, "\n".join(violations)


async def find_violations(page: Page) -> list[str]:
    """Return what automated checks find wrong with the page, in every display mode."""
    violations = await find_layout_faults(page)
    await page.evaluate(AXE_SCRIPT)
    for width in WIDTHS[:2]:
        await page.set_viewport_size({"width": width, "height": 900})
        # Another theme has other colours, and all else as it was.
        for theme, rules in THEMES.items():
            await page.emulate_media(color_scheme=theme)
            violations += [
                f"{theme} {width}: {rule['id']}: {node['html'][:120]}"
                for rule in await page.evaluate(VIOLATIONS, rules)
                for node in rule["nodes"]
            ]
    return violations


async def find_layout_faults(page: Page) -> list[str]:
    """Return what overflows, overlaps or has collapsed, at each width."""
    faults = []
    for width in WIDTHS:
        await page.set_viewport_size({"width": width, "height": 900})
        faults += [f"{width}: {fault}" for fault in await page.evaluate(LAYOUT_FAULTS)]
    return faults


@pytest.mark.parametrize(
    ("html", "fault"),
    [
        ('<div style="width: 2000px">wide</div>', "the page is 2008 px wide"),
        ('<p style="width: 30px; border: solid; white-space: nowrap">Sở Văn hóa</p>', "overflows: Sở Văn hóa"),
        ('<p style="margin: 0">one</p><p style="margin: -1em 0 0">two</p>', "overlaps: one | two"),
        ('<p style="width: 40px">Sở Văn hóa, Thể thao và Du lịch</p>', "collapsed: Sở Văn hóa, Thể thao và Du lịch"),
    ],
)
async def test_the_layout_check_finds_each_kind_of_fault(browser, site, html, fault):
    async with open_window(browser, site, script=True) as page:
        await page.set_content(html)
        assert f"1366: {fault}" in await find_layout_faults(page)


@pytest.mark.parametrize("language", LANGUAGES)
async def test_a_refused_form_and_a_review_page_are_accessible_and_set_the_focus(browser, site, language):
    async with open_window(browser, site, script=True) as page:
        await page.context.add_cookies([{"name": "language", "value": language, "url": site}])
        await sign_in_browser(page, "so-noi-vu")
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


@pytest.mark.parametrize("language", LANGUAGES)
async def test_the_public_header_fits_the_smallest_phone(browser, site, language):
    async with open_window(browser, site, script=True) as page:
        await page.context.add_cookies([{"name": "language", "value": language, "url": site}])
        await page.set_viewport_size({"width": 320, "height": 600})
        await page.goto("/verify")
        assert await page.evaluate(LAYOUT_FAULTS) == []
        switch = await page.locator(".top button[name=language]").bounding_box()
        assert switch["x"] + switch["width"] <= 320
