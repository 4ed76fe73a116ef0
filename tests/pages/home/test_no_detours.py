"""Home pages lead straight to the work, and say only what is true.

The tests start from the cases of tests/seed-data.md.
"""

import re
from dataclasses import replace

import pytest

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from tests.environments.browser import open_window
from tests.factories.blanks import MERIT
from tests.pages.signing_in import open_as, sign_in, sign_in_browser
from tests.support.not_run import needs_chromium

pytestmark = pytest.mark.slow


async def test_the_name_of_a_task_opens_its_form(visitor):
    await sign_in(visitor, "so-noi-vu")
    html = (await visitor.get("/tasks?act=place_on_agenda")).text
    urls = re.findall(r'<td class="under[^>]*><a [^>]*href="([^"]+)"', html)
    assert {url.partition("=")[0] for url in urls} == {"/sittings/new?nomination_id"}


async def test_a_secretary_whose_sittings_are_over_is_not_told_that_there_were_none(visitor, monkeypatch):
    monkeypatch.setattr(CaseQueries, "list_open_sittings", lambda *_: ())
    page = await open_as(visitor, "thu-ky", "/tasks")
    assert any(link.endswith("/minutes") for link in page.links)
    assert "Hiện không có phiên họp nào" in page.words  # "There is no sitting at present"


async def test_a_nomination_that_has_ended_still_counts_as_sent(visitor, populated):
    round_ = populated.database.case_queries.get_round("2024.vhxh")
    case = populated.record_proposal(round_, "cao-dang", MERIT)
    populated.overwrite(replace(case, stage=NominationStage.NOT_RECOMMENDED, revision=case.revision + 1), "ended")
    page = await open_as(visitor, "cao-dang", "/tasks")
    assert "/rounds/2024.vhxh/proposal" in page.links
    assert "chưa gửi đề nghị nào" not in page.words  # "no nomination sent yet"


@needs_chromium
async def test_a_reason_keeps_its_lines(browser, site, populated):
    reason = "1. Số liệu năm 2025\n2. Chữ ký ở trang 2"
    case = populated.database.case_queries.get_nomination(f"2023.vhxh.so-van-hoa.{MERIT}")
    act = populated.build_act(populated.actor("so-noi-vu"), reason)
    case = populated.record_nomination_act(case, NominationAct.RETURN, act)
    populated.send_notice(case, "nomination_returned", reason=reason, until=populated.now.isoformat())

    async with open_window(browser, site) as page:
        await sign_in_browser(page, "so-van-hoa")
        for url in (f"/nominations/{case.id}", f"/nominations/{case.id}/history", "/tasks", "/notices"):
            await page.goto(url)
            assert reason in await page.locator("main").inner_text(), url


@needs_chromium
async def test_the_choice_of_a_column_that_is_not_read_keeps_its_arrow(browser, site):
    html = '<div class="list-preview"><div class="unread"><select></select></div></div>'
    async with open_window(browser, site, script=True) as page:
        await page.goto("/sign-in")
        await page.locator("main").evaluate("(main, html) => main.innerHTML = html", html)
        assert await page.locator("select").evaluate("select => getComputedStyle(select).backgroundImage") != "none"
