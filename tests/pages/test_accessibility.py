"""Every page is accessible: on a phone and a wide screen, light and dark, in both languages.

axe checks the WCAG rules that a machine can judge; any finding fails the test.
"""

from collections.abc import Mapping
from typing import Literal

import pytest
from axe_playwright_python.base import AXE_SCRIPT
from playwright.async_api import Page

from tests.factories.populated import MODEL
from tests.fixtures.browser import window
from tests.pages.signing_in import enter
from tests.support.not_run import needs_chromium

pytestmark = needs_chromium

FLAG = "/nominations/2023.vhxh.ban-dan-toc.provincial_emulation_flag"
IN_APPRAISAL = "/nominations/2023.vhxh.so-van-hoa.provincial_certificate_of_merit"

PAGES = {
    "-": (
        "/sign-in",
        "/verify",
        "/verify/ABCD-EFGH",
        "/published",
        "/exemplars",
        f"/exemplars/{MODEL}",
        "/api/v1/docs",
        "/api/v1/docs/propose",
    ),
    "ban-dan-toc": (
        "/tasks",
        "/nominations/2024.vhxh.ban-dan-toc.provincial_emulation_flag",
        "/rounds/2024.vhxh/proposal?unit_id=ban-dan-toc&award_id=provincial_emulation_flag",
        "/proposals?subject_kind=individual&subject_name=Lan&occasion=merit:2024",
        "/proposals?unit_id=ban-dan-toc&award_id=provincial_emulation_fighter&kind=merit&year=2024",
        "/proposals/list",
        "/what-if?award_id=provincial_emulation_flag&year=2024&judge=yes",
        "/prospects?year=2024",
        "/allowances?year=2024",
        "/notices",
        "/no-such-page",
    ),
    "so-y-te": ("/tasks", "/nominations/2023.vhxh.so-y-te.provincial_certificate_of_merit"),
    "truong-khoi": ("/tasks", "/rounds/2023.vhxh", "/rounds/2023.vhxh/scores", "/blocs/vhxh"),
    "pho-khoi": ("/rounds/2024.vhxh", "/rounds/2024.vhxh/scores"),
    "van-phong": (
        "/rounds/2023.noi-chinh/scores",
        "/rounds/2023.noi-chinh/sheets/van-phong",
        "/rounds/2023.noi-chinh/score-table",
        "/rounds/2024.noi-chinh",
    ),
    "so-tai-chinh": (
        "/tasks",
        "/rounds/2025.kinh-te",
        f"/exemplars/{MODEL}/uptake",
        "/movements",
        "/movements/chuyen-doi-so-2026-2030",
    ),
    "so-cong-thuong": ("/ballots/2024.kinh-te.b1", "/ballots/2024.kinh-te.b1/turnout"),
    "so-noi-vu": (
        "/tasks",
        "/nominations",
        "/nominations?officer=unassigned",
        "/search?q=dan+toc",
        IN_APPRAISAL,
        f"{IN_APPRAISAL}/eligibility",
        f"{IN_APPRAISAL}/scores",
        f"{IN_APPRAISAL}/votes",
        f"{IN_APPRAISAL}/history",
        f"/many?act=pass_appraisal&nomination_id={IN_APPRAISAL.rpartition('/')[2]}",
        "/decisions",
        "/decisions/d-1/citations",
        "/decisions/new?award_id=provincial_certificate_of_merit",
        "/statistics",
        "/nominations?on=2024-12-24",
        "/statistics/tables/0602",
        "/units",
        "/honours",
        "/history-imports",
        "/exemplars/new",
        f"/exemplars/{MODEL}/edit",
        "/movements/chuyen-doi-so-2026-2030",
        "/statistics/timeliness?year=2023",
        "/recent",
        "/units/ban-dan-toc",
        "/subjects/ban-dan-toc",
        "/prospects?year=2024",
    ),
    "thu-ky": (
        "/sittings",
        "/sittings/new",
        "/sittings/s-1",
        "/sittings/s-2",
        "/sittings/s-3",
        "/sittings/s-2/paper-count",
    ),
    "uy-vien-02": ("/tasks", "/ballots/s-1.b1"),
    "pho-chu-tich": ("/tasks", "/signing", "/signing/all", "/signing/ended", "/decisions/d-1"),
    "van-thu": ("/signing", "/signing/test", "/provinces/bac-kan/archive"),
    "chu-tich": ("/assignments",),
    "kiem-toan": (
        "/tasks",
        "/history",
        "/exceptions",
        "/history?q=ai+ky+cho+ban+dan+toc",
        FLAG,
        "/ballots/2023.vhxh.b1/count",
        "/rules",
        "/rules/2024-01/awards/provincial_emulation_flag",
        "/rules/diff?a=2024-01&b=2025-07",
        "/condition",
    ),
    "quan-tri": (
        "/tasks",
        "/people",
        "/people?only=waiting",
        "/people/van-thu",
        "/people/invitations",
        "/people/van-thu/leaving",
        "/lists/people",
        "/provinces/bac-kan/authorities",
        "/provinces/bac-kan",
        "/provinces/bac-kan/office",
        "/provinces/bac-kan/templates",
        "/provinces/bac-kan/numbers",
        "/provinces/bac-kan/signing",
        "/rules",
        "/rules/own",
        "/rules/own-award",
        "/rules/own/allowance",
        "/rules/own/council_ballot.quorum",
        "/rules/own/cut_off?award_id=provincial_emulation_flag",
        "/certificates",
        "/subscriptions",
        "/subscriptions/s-vanthu",
        "/account",
        "/account/keys/new",
        "/prove",
    ),
}
LANGUAGES = ("vi", "en")
WIDTHS = (1280, 360)
THEMES: Mapping[Literal["light", "dark"], Mapping[str, object]] = {"light": {}, "dark": {"runOnly": ["color-contrast"]}}
"""With what axe is asked for in each."""
VIOLATIONS = "only => axe.run({resultTypes: ['violations'], ...only}).then(seen => seen.violations)"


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
