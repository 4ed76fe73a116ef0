"""A page opens with its title in sight. The style sheet sees to that if a link's fragment names an act's form.

The tests start from the cases of tests/seed-data.md, where the nomination of `so-van-hoa` is in appraisal.
"""

import re
from urllib.parse import urldefrag

import pytest

from api.web.templating import build_task_url
from suyton.wording import Wording
from tests.architecture.source import ROOT
from tests.environments.browser import open_window
from tests.factories.blanks import MERIT
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium

FRAGMENT_AFTER_PATH = re.compile(r"""(?:[\w}]|~ "|\n +)#([a-z{][^"]*)""")
VARIABLE_ACT = re.compile(r"\{+ ?(\w+\.)?(act|form_id) ?\}+")
CITED_PLACES = ("entry-", "find", "bases")
"""A link that cites one entry, ballot paper or paragraph of a long page is meant to scroll to it."""
SAME_PAGE = ("table", "peek")
"""These reload the page that the user is working on, and keep the place."""


def test_a_link_to_another_page_has_a_fragment_only_to_unfold_an_act():
    wording = Wording.load()
    stray_fragments = [
        f"{path.relative_to(ROOT)}: #{fragment}"
        for pattern in ("*.html", "*.py")
        for path in (ROOT / "api").rglob(pattern)
        for fragment in FRAGMENT_AFTER_PATH.findall(path.read_text())
        if not (wording.has_message("vi", f"act.{fragment}") or VARIABLE_ACT.fullmatch(fragment))
        and not fragment.startswith((*CITED_PLACES, *SAME_PAGE))
    ]
    assert stray_fragments == []


IS_IN_SIGHT = """element => {
  const { left, top } = element.getBoundingClientRect();
  return element.checkVisibility() && element.contains(document.elementFromPoint(left + 4, top + 4));
}"""


@pytest.mark.exhaustive
@needs_chromium
@pytest.mark.parametrize("width", [390, 1280])
@pytest.mark.parametrize("login", ["so-y-te", "so-tai-chinh", "van-phong", "so-noi-vu", "thu-ky"])
async def test_a_task_opens_with_the_title_in_sight_and_its_form_unfolded(browser, site, populated, login, width):
    tasks = populated.database.case_queries.list_user_tasks(populated.actor(login), populated.now)
    async with open_window(browser, site, width=width, height=720) as page:
        await sign_in_browser(page, login)
        for url in {task.act: build_task_url(task) for task in tasks}.values():
            await page.goto("about:blank")
            await page.goto(url)
            assert await page.locator("h1").evaluate(IS_IN_SIGHT), url
            if act := urldefrag(page.url).fragment:
                assert await page.locator(f"form#{act}").is_visible(), url


@pytest.mark.exhaustive
@needs_chromium
async def test_unfolding_a_form_in_the_side_panel_keeps_the_nominee_in_sight(browser, site):
    async with open_window(browser, site, width=1280, height=600, script=True) as page:
        await sign_in_browser(page, "so-noi-vu")
        await page.goto(f"/nominations/2023.vhxh.so-van-hoa.{MERIT}")
        await page.locator(".split.case").evaluate("one => one.style.minHeight = '200vh'")  # as with a long paper
        for act in ("return_for_supplement", "pass_appraisal"):
            await page.locator(f"summary:has(+ #{act})").dispatch_event("click")
            await page.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
            assert await page.evaluate("scrollY") == 0, act
            assert await page.locator(f"summary:has(+ #{act})").evaluate(IS_IN_SIGHT), act
