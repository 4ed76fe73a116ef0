"""A proposal is filled in on a slow line, offline and in two tabs, and nothing is lost.

The tests start from the cases of tests/seed-data.md, where the round `2024.vhxh` is being scored.
"""

import asyncio
from collections.abc import AsyncIterator
from datetime import UTC, datetime

import pytest
from playwright.async_api import Browser, Page, Route, expect

from suyton.domain.nomination.requests import ReturnForSupplement
from tests.environments.browser import PATIENCE_MS, open_window
from tests.factories.blanks import MERIT
from tests.pages.page_reading import drop_file_fields, open_page, read_page, submit_form
from tests.pages.signing_in import open_as, sign_in, sign_in_browser
from tests.support.not_run import needs_chromium
from tests.support.papers.plain_papers import build_plain_pdf

UNIT = "ban-dan-toc"
FORM = f"/proposals?unit_id={UNIT}&award_id={MERIT}&kind=sudden"
PERSON = f"{FORM}&subject_kind=individual&subject_name=Lò Thị Mơ"
REPORT = "paper:achievement_report"
LETTER = "paper:submission_letter"
LATENCY_SECONDS = 2


@pytest.fixture(autouse=True)
def list_drafts(populated):
    """Start without drafts, and return a function that lists the unit's."""
    drafts = populated.database.form_drafts
    for draft in drafts.list_drafts(UNIT, datetime.now(UTC)):
        drafts.delete_draft(UNIT, draft.place, draft.act)
    return lambda: drafts.list_drafts(UNIT, datetime.now(UTC))


@pytest.fixture
async def page(browser: Browser, site: str) -> AsyncIterator[Page]:
    """Yield a browser with JavaScript, in which the unit has opened the form that proposes a person."""
    async with open_window(browser, site, script=True) as opened:
        await sign_in_browser(opened, UNIT)
        await opened.goto(PERSON)
        yield opened


async def type_into(page: Page, name: str, text: str) -> None:
    await page.locator(f"#propose [name={name}]").fill(text)
    await page.locator(f"#propose [name={name}]").blur()


async def wait_for_status(page: Page, text: str) -> None:
    await expect(page.locator("main form [role=status]")).to_contain_text(text, timeout=PATIENCE_MS)


async def choose_files(page: Page, field: str, **contents: bytes) -> None:
    files = [
        {"name": f"{name}.pdf", "mimeType": "application/pdf", "buffer": content} for name, content in contents.items()
    ]
    await page.locator(f'[name="{field}"]').set_input_files(files)  # type: ignore[arg-type]


@pytest.mark.exhaustive
@needs_chromium
async def test_a_late_answer_replaces_nothing_that_was_entered_since(page, list_drafts):
    posts: asyncio.Queue[None] = asyncio.Queue()

    async def delay(route: Route) -> None:
        posts.put_nowait(None)
        await asyncio.sleep(LATENCY_SECONDS)
        await route.continue_()

    await page.route("**/proposals", delay)
    await page.locator("[name=occupation]").select_option("worker")
    await posts.get()
    await type_into(page, "post", "Bác sĩ")
    await type_into(page, "achievement", "Cứu người")
    await wait_for_status(page, "Đang lưu")  # "Saving"
    await wait_for_status(page, "Đã lưu nháp")  # "Draft saved"
    entered = {"occupation": "worker", "post": "Bác sĩ", "achievement": "Cứu người"}
    assert {name: await page.locator(f"[name={name}]").input_value() for name in entered} == entered
    assert entered.items() <= dict(list_drafts()[0].typed).items()
    assert "Cứu người" in await page.locator("[name=merit]").input_value(), "the last answer is shown"


@pytest.mark.exhaustive
@needs_chromium
async def test_offline_the_page_says_so_warns_before_leaving_and_saves_later(page, list_drafts):
    await page.locator("[name=summary]").click()  # a browser warns only somebody who has used the page
    await type_into(page, "summary", "Bản đầu")  # "First version"
    await wait_for_status(page, "Đã lưu nháp")  # "Draft saved"
    await page.context.set_offline(True)
    await type_into(page, "summary", "Bản sau")  # "Later version"
    await choose_files(page, REPORT, report=build_plain_pdf())
    await wait_for_status(page, "Chưa lưu được")  # "Not saved"
    async with page.expect_event("dialog") as warning:
        await page.close(run_before_unload=True)
    assert (await warning.value).type == "beforeunload"
    await (await warning.value).dismiss()

    await page.context.set_offline(False)
    await wait_for_status(page, "Đã lưu nháp")
    (draft,) = list_drafts()
    assert (dict(draft.typed)["summary"], [paper.name for paper in draft.papers]) == ("Bản sau", ["report.pdf"])


@pytest.mark.exhaustive
@needs_chromium
async def test_a_lost_response_to_a_save_is_no_conflict_and_a_lost_session_is_not_shown_as_saved(page, list_drafts):
    async def lose_answer(route: Route) -> None:
        await route.fetch()
        await route.abort()

    await page.route("**/proposals", lose_answer, times=1)
    await type_into(page, "summary", "Bản đầu")  # "First version"
    await wait_for_status(page, "Chưa lưu được")  # "Not saved"
    await type_into(page, "summary", "Bản sau")  # "Later version"
    await wait_for_status(page, "Đã lưu nháp")  # "Draft saved"

    await page.context.clear_cookies()
    await type_into(page, "summary", "Bản cuối")  # "Last version"
    await wait_for_status(page, "Chưa lưu được")
    assert dict(list_drafts()[0].typed)["summary"] == "Bản sau"
    await page.get_by_role("button", name="Lưu lại").click()  # "Save again"
    assert "summary" in await page.locator("[name=unsent]").input_value()


@pytest.mark.exhaustive
@needs_chromium
async def test_an_older_tab_replaces_a_newer_draft_only_when_told_to(page, list_drafts):
    await type_into(page, "summary", "Bản đầu")  # "First version"
    await wait_for_status(page, "Đã lưu nháp")  # "Draft saved"
    newer = await page.context.new_page()
    await newer.goto(page.url)
    await type_into(newer, "summary", "Bản sau")  # "Later version"
    await choose_files(newer, REPORT, report=build_plain_pdf())
    await wait_for_status(newer, "Đã lưu nháp")
    saved = list_drafts()

    await type_into(page, "post", "Bác sĩ")
    await wait_for_status(page, "đã được sửa ở thẻ khác")  # "was edited in another tab"
    assert list_drafts() == saved
    await page.get_by_role("button", name="Thay bằng bản này").click()  # "Replace with this version"
    await wait_for_status(page, "Đã lưu nháp")
    assert {"summary": "Bản đầu", "post": "Bác sĩ"}.items() <= dict(list_drafts()[0].typed).items()


@pytest.mark.exhaustive
@needs_chromium
async def test_files_are_saved_when_chosen_and_a_refused_one_drops_no_other(page, list_drafts):
    await choose_files(page, REPORT, empty=b"", first=build_plain_pdf())
    await wait_for_status(page, "Đã lưu nháp")  # "Draft saved"
    await type_into(page, "summary", "Cứu ba người")
    await wait_for_status(page, "Đã lưu nháp")
    await expect(page.locator("#papers")).to_contain_text("Không nhận “empty.pdf”")  # "“empty.pdf” is refused"
    await choose_files(page, REPORT, second=build_plain_pdf() + b"\n", third=build_plain_pdf() + b"\n\n")
    await page.get_by_label("second.pdf").uncheck()
    await wait_for_status(page, "Đã lưu nháp")
    assert [paper.name for paper in list_drafts()[0].papers] == ["first.pdf", "third.pdf"]
    await page.reload()
    await expect(page.locator("#papers [name=kept]")).to_have_count(2)


@pytest.mark.slow
async def test_two_forms_without_a_nominee_have_a_draft_each(visitor, list_drafts):
    await sign_in(visitor, UNIT)
    forms = {name: (await open_page(visitor, FORM)).form("propose") for name in ("Khoa Nhi", "Khoa Sản")}
    for name, form in forms.items():
        await submit_form(visitor, form, {"subject_name": name, "review": "look"})
    reopened = [(await open_page(visitor, draft.place)).form("propose") for draft in list_drafts()]
    assert {form.value("subject_name") for form in reopened} == set(forms)


async def test_a_draft_that_an_earlier_release_saved_without_an_id_is_restored(visitor, list_drafts):
    form = (await open_as(visitor, UNIT, FORM)).form("propose")
    earlier = {"draft_id": "", "draft_loaded": "", "draft_revision": ""}
    await submit_form(visitor, form, earlier | {"subject_name": "Khoa Nhi", "review": "keep"})
    form = (await open_page(visitor, list_drafts()[0].place)).form("propose")
    assert form.value("subject_name") == "Khoa Nhi"
    assert (await submit_form(visitor, form, {"review": "keep"})).status_code == 303


@pytest.mark.slow
async def test_a_returned_dossier_keeps_its_good_files_and_refuses_an_older_tab(visitor, populated):
    case = populated.record_proposal(populated.database.case_queries.get_round("2024.vhxh"), "so-y-te", MERIT)
    paper_kinds = tuple(field.removeprefix("paper:") for field in (LETTER, REPORT))
    populated.record_request(case, ReturnForSupplement(populated.actor("pho-khoi"), "Thiếu số liệu", paper_kinds))
    url = f"/nominations/{case.id}"
    await sign_in(visitor, "so-y-te")
    older, newer = [(await open_page(visitor, url)).form("resubmit") for _ in range(2)]
    files = [
        (LETTER, ("a.pdf", b"")),
        (REPORT, ("b.pdf", build_plain_pdf())),
        (REPORT, ("c.pdf", build_plain_pdf() + b"\n")),
    ]
    files.append((REPORT, ("d.pdf", b"")))
    answer = await visitor.post(newer.action, data=drop_file_fields(newer.untouched) | {"review": "keep"}, files=files)
    # In English: "… is refused"
    assert all(f"Không nhận “{name}”" in read_page(answer.text).form("resubmit").text for name in ("a.pdf", "d.pdf"))

    assert (await submit_form(visitor, older, {"review": "keep"})).status_code == 409
    assert (await submit_form(visitor, older, {})).status_code == 409, "nor may it send its older text"
    assert len((await open_page(visitor, url)).form("resubmit").untouched["kept"]) == 2


async def test_signing_in_returns_to_the_whole_link(visitor):
    link = "/history?act=signed&since=2026-12-01&q=a%26b"
    page = read_page((await visitor.get(link, follow_redirects=True)).text)
    assert next(form for form in page.forms if form.action == "/sign-in").value("next") == link
