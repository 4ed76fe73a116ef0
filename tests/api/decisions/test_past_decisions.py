"""A decision that was signed on paper before anybody typed it in keeps its day.

Each test runs its own service. The council voted on 29 December of last year.
"""

from datetime import date, timedelta

import pytest

from tests.api.callers import MERIT, read_problem
from tests.api.nominations.stages import advance_nomination, create_nomination_at
from tests.api.rounds.council import MEMBERS, Council
from tests.pages.page_reading import open_page, read_page, submit_form
from tests.pages.signing_in import open_as
from tests.provinces.province import YEAR
from tests.support.papers.paper_office import PaperOffice, do_act, format_day_ahead, send_with_retries
from tests.support.papers.plain_papers import build_plain_pdf
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

LAST_YEAR = YEAR - 1
NAME = "Lý Văn Muộn"


def december(day):
    return date(LAST_YEAR, 12, day).isoformat()


@pytest.fixture
async def office(own_province):
    return await PaperOffice.sign_in(own_province.client)


@pytest.fixture
async def case_id(own_province):
    """Return a nomination that the council recommended on 29 December, as entered today."""
    council = Council(own_province)
    nominee = {"subject_kind": "individual", "subject_name": NAME}
    period = {"year": LAST_YEAR, "achieved_from": f"{LAST_YEAR}-01-01", "achieved_to": december(1)}
    case = await create_nomination_at(own_province.client, "awaiting_council", "so-y-te", **nominee, **period)

    held_at = f"{december(29)}T09:00:00+07:00"
    sitting = await council.convene([case["id"]], was_held=True, meets_at=held_at)
    answer = await council.enter_paper_count(sitting, [case["id"]], held_at, MEMBERS)
    assert answer.is_success, answer.text
    await council.confirm_paper_count(sitting)
    await own_province.wait_until_past(f"/nominations/{case['id']}", "in_council")
    return case["id"]


@pytest.fixture
async def draft(own_province, case_id):
    return await draft_decision(own_province, case_id)


async def draft_decision(province, case_id):
    case = await advance_nomination(province.client, case_id, "in_signing", draft={"signer_id": "chu-tich"})
    return f"/decisions/{case['decision_id']}"


async def enter(office, draft, signed_on, **entry):
    scan = await office.upload(build_plain_pdf(draft), "quet.pdf")
    return await office.enter(draft, scan=scan, signed_on=signed_on, **entry)


def read_refusal(answer):
    assert read_problem(answer) == (422, "day_before_draft")
    return answer.json()["detail"]


def list_violations(province):
    return list(province.database.consistency.find_violations(timedelta(0)))


async def test_the_day_from_the_form_reaches_every_paper_and_last_years_register(own_province, office, case_id, draft):
    browser = own_province.client
    form = (await open_as(browser, "van-thu", draft)).form("issue_on_paper")
    typed = form.untouched | {"number": "2051", "signed_on": december(31), "review": "first"}
    scan = {"paper:paper_original": ("quet.pdf", build_plain_pdf("muộn"), "application/pdf")}
    review = read_page((await submit_form(browser, form, typed, scan)).text)
    confirmation = review.form("issue_on_paper")
    assert (await browser.post(confirmation.action, data=confirmation.untouched)).status_code == 303
    await office.wait_for_stage("awarded", case_id)

    decision = await office.clerk.read(draft)
    case = await office.standing.read(f"/nominations/{case_id}")
    assert (decision["number"], decision["dated_on"]) == ("2051/QĐ-UBND", december(31))
    for text in (
        await own_province.read_paper(draft, "certificate"),
        await own_province.read_paper(draft, "money_table"),
        await own_province.read_paper(f"/nominations/{case_id}", "notice_of_award", "notices"),
    ):
        assert f"ngày 31 tháng 12 năm {LAST_YEAR}" in " ".join(text.split())
    assert f"31/12/{LAST_YEAR}" in (await open_page(browser, f"/verify/{decision['code']}")).words

    (honour,) = own_province.database.subject_records.record(case["subject_id"]).honours
    assert honour.decided_on.isoformat() == december(31)
    stored = own_province.database.case_queries.get_decision(decision["id"])
    peek_next_number = own_province.database.case_queries.peek_next_decision_number
    assert (peek_next_number(stored, LAST_YEAR), peek_next_number(stored, YEAR)) == ("2052/QĐ-UBND", "01/QĐ-UBND")

    exceptions = await open_as(browser, "kiem-toan", "/exceptions?kind=on_paper")
    assert "Dự thảo được nhập sau, ngày" in exceptions.words  # "the draft was typed in afterwards, on"
    assert list_violations(own_province) == []


async def test_the_earliest_day_is_that_of_the_vote_also_in_a_correction(own_province, office, case_id, draft):
    await do_act(office.standing, f"{draft}/merits", {"merit": "Như trên bản giấy"})
    await office.clerk.read(f"{draft}/briefing")
    assert f"last vote on a recipient (29 Dec {LAST_YEAR})" in read_refusal(await enter(office, draft, december(28)))
    assert (await enter(office, draft, format_day_ahead(), number=7)).is_success
    await office.wait_for_stage("awarded", case_id)

    correction = f"{draft}/paper-original/correction"
    entry = {"number": 7, "reason": "Nhầm ngày"}
    read_refusal(await send_with_retries(office.clerk, correction, entry | {"signed_on": december(28)}))
    await do_act(office.clerk, correction, entry | {"signed_on": december(29)})
    await wait_until(
        lambda: office.standing.read(f"/nominations/{case_id}"),
        lambda case: case["decided_at"].startswith(december(29)),
    )
    assert list_violations(own_province) == []


async def test_a_printed_draft_keeps_its_limit_and_the_refusal_leads_to_a_new_one(own_province, office, case_id, draft):
    assert (await office.clerk.get(f"{draft}/drawn/printed_draft")).is_success
    assert "withdraw the draft" in read_refusal(await enter(office, draft, december(31)))

    await do_act(office.standing, f"{draft}/taking-back", {})
    await office.wait_for_stage("awaiting_decision", case_id)
    assert (await enter(office, await draft_decision(own_province, case_id), december(31))).is_success


async def test_a_correction_is_dated_from_the_decision_that_it_changes(own_province, office, case_id, draft):
    assert (await enter(office, draft, december(30))).is_success
    await office.wait_for_stage("awarded", case_id)
    body = {"title": "Sửa tên", "signer_id": "chu-tich", "reason": "Sai tên", "names": {case_id: "Lý Văn Muốn"}}
    correction = "/decisions/" + await do_act(office.standing, f"{draft}/corrections", body)

    assert f"that it changes (30 Dec {LAST_YEAR})" in read_refusal(await enter(office, correction, december(29)))
    assert (await enter(office, correction, december(31))).is_success
    await wait_until(lambda: office.standing.read(f"/nominations/{case_id}"), lambda case: case["subject_name"] != NAME)
    assert list_violations(own_province) == []


async def test_the_latest_vote_or_appraisal_of_all_recipients_counts(own_province, office, case_id):
    unvoted_case = await create_nomination_at(own_province.client, "awaiting_decision", "so-tu-phap")
    body = {"title": "Tặng Bằng khen", "award_id": MERIT, "signer_id": "chu-tich"}
    decision_id = await do_act(office.standing, "/decisions", body | {"nomination_ids": [case_id, unvoted_case["id"]]})
    await office.wait_for_stage("in_signing", case_id, unvoted_case["id"])

    refusal = read_refusal(await enter(office, f"/decisions/{decision_id}", december(31)))
    assert "appraisal" in refusal
    assert "Import earlier awards" in refusal
