"""One nomination goes through all seven roles in a real browser, on a phone and a laptop, in both languages.

Each person starts on their home page and follows its main button or first task. axe checks every page on the way.
"""

import asyncio
from contextlib import asynccontextmanager
from datetime import datetime, timedelta

import pytest
from playwright.async_api import expect

from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.working_days import HANOI
from tests.api.callers import MERIT
from tests.environments.browser import open_window
from tests.pages.browser_user import build_pdf_attachment
from tests.pages.live_service import MAIN_BUTTON, UNIT, YEAR, Person, open_api_client
from tests.pages.signing_in import sign_in_browser
from tests.support.not_run import needs_chromium
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.exhaustive, needs_chromium, pytest.mark.timeout(300)]

VOTER, *OTHER_VOTERS = (f"uy-vien-{number:02}" for number in range(1, 16))


@pytest.mark.parametrize(
    ("width", "language", "name"),
    [(360, "vi", "Lò Thị An"), (360, "en", "Lò Văn Bình"), (1366, "vi", "Lò Thị Cúc"), (1366, "en", "Lò Văn Dũng")],
)
async def test_every_role_does_its_main_task(browser, live_site, width, language, name):
    @asynccontextmanager
    async def signed_in(login):
        async with open_window(browser, live_site.base_url, width=width, height=768, script=True) as page:
            await page.context.add_cookies([{"name": "language", "value": language, "url": live_site.base_url}])
            await sign_in_browser(page, login)
            await expect(page.locator("html")).to_have_attribute("lang", language)
            person = Person(page)
            yield person
            await person.check_page()

    async with signed_in(UNIT) as unit:
        case = await propose(unit, name)
    async with signed_in("so-noi-vu") as appraiser:
        await appraiser.click(f'main a[href$="{case}"]')
        await appraiser.page.locator(".act:has(#pass_appraisal) > summary").click()
        await appraiser.fill(remark="Đã xem xác nhận bản giấy")
        await appraiser.click("#pass_appraisal button.main")
    async with signed_in("thu-ky") as secretary:
        await secretary.click('main a.button[href="/sittings/new"]')
        await secretary.fill(meets_at=f"{await choose_time_later_today():%Y-%m-%dT%H:%M}")
        await secretary.click()
        for box in await secretary.page.locator('[name="present"]').all():
            await box.check()
        await secretary.click("#record_presence button.main")
    sitting = live_site.database.case_queries.get_sitting(
        live_site.database.case_queries.get_nomination(case).sitting_id
    )
    for login in OTHER_VOTERS:
        async with open_api_client(live_site, login) as member:
            assert (
                await member.post_act(f"/ballots/{sitting.ballot_id}/papers", {"choices": {case: "yes"}})
            ).is_success
    async with signed_in(VOTER) as member:
        await member.click()
        await member.page.locator('.pick [value="yes"]').check()
        await member.page.locator(MAIN_BUTTON).click()
        await member.click("main button.sent")
    await wait_for_stage(live_site, case, NominationStage.AWAITING_DECISION)
    async with signed_in("so-noi-vu") as drafter:
        await drafter.click(f'main tbody a[href$="{case}"]')
        await drafter.click('main a[href^="/decisions/new"]')
        await drafter.page.select_option("[name=signer_id]", "pho-chu-tich")
        await drafter.click()
        await drafter.click("form.last-look button.main")
    for login in ("pho-chu-tich", "van-thu"):
        async with signed_in(login) as person:
            await person.confirm_with_pin()
    await wait_for_stage(live_site, case, NominationStage.AWARDED)
    async with signed_in("kiem-toan") as auditor:
        # In English: "Who voted on {}?"
        await auditor.fill(q={"vi": "Ai bỏ phiếu cho {}?", "en": "Who voted for {}?"}[language].format(name))
        await auditor.click()
        for fact in ("15/15", "Vi Thị Hoài An", live_site.database.case_queries.get_nomination(case).decision_number):
            await expect(auditor.page.locator(".facts.summary")).to_contain_text(fact)


async def propose(unit, name):
    """Nominate a person for a movement, filling in only what is in sight, and return the case's id."""
    await unit.click()
    await unit.page.locator("[name=subject_kind][value=individual]").check()
    await unit.page.locator("[name=occasion][value=movement]").check()
    await unit.page.select_option("[name=year]", str(YEAR))
    await unit.fill(subject_name=name)
    await unit.click()
    await unit.click(f'#fitting a[href*="award_id={MERIT}"]')
    await unit.page.select_option("[name=occupation]", "worker")
    await unit.fill(achievement="Phong trào hiến máu", summary="Vận động được 300 người hiến máu.")
    # Count before attaching the papers: each gets a checkbox once the autosave has stored it.
    fields = unit.page.locator("#propose :is(input, select, textarea):visible:not([type=file], [type=radio])")
    await expect(fields).to_have_count(8)
    for paper in await unit.page.locator("#papers [type=file]").all():
        await paper.set_input_files(build_pdf_attachment("giay-to.pdf"))
    await unit.click()
    await unit.click("form.last-look button.main")
    return unit.page.url.partition("?")[0].partition("#")[0].rpartition("/")[2]


async def choose_time_later_today():
    """Choose a time at which a sitting can be both convened and opened now; just before midnight, wait for it."""
    ahead = timedelta(minutes=2)
    if (datetime.now(HANOI) + ahead).date() != datetime.now(HANOI).date():
        await asyncio.sleep(ahead.total_seconds())
    return datetime.now(HANOI) + ahead


async def wait_for_stage(live_site, case, stage):
    await wait_until(lambda: live_site.database.case_queries.get_nomination(case).stage is stage)
