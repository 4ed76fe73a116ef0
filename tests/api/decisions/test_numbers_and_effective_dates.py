"""A number that cannot be used, and an effective date that is years away, are refused where they are typed."""

from datetime import date

import pytest

from tests.api.callers import MERIT, read_problem, sign_in_client
from tests.api.nominations.stages import advance_nomination, create_nomination_at
from tests.pages.page_reading import read_page, submit_form
from tests.pages.signing_in import open_as
from tests.provinces.province import YEAR
from tests.support.papers.paper_office import PaperOffice, format_day_ahead
from tests.support.papers.plain_papers import SECRET, build_plain_pdf

pytestmark = pytest.mark.slow


async def ask_for_review(browser, login, url, act, typed):
    """Press the form's button that leads to its review; return the ids of the fields that are marked as wrong."""
    form = (await open_as(browser, login, url)).form(act)
    answer = await submit_form(browser, form, form.untouched | typed | {"review": "first"})
    return [id_ for id_ in read_page(answer.text).ids if id_.endswith("-wrong")]


async def test_no_way_of_numbering_takes_0(own_province):
    browser = own_province.client
    office = await PaperOffice.sign_in(browser)
    case = await create_nomination_at(browser, "in_signing")
    url = f"/decisions/{case['decision_id']}"

    async def assert_refused(path, body, field):
        answer = await office.clerk.post_act(path, body)
        assert read_problem(answer) == (422, f"{field}_invalid")
        assert answer.json()["concerns"] == [field]

    await office.clerk.read(f"{url}/briefing")
    scan = await office.upload(build_plain_pdf("không"), "quet.pdf")
    entry = {"number": 7, "signed_on": format_day_ahead(), "scan": scan}
    await assert_refused(f"{url}/paper-original", entry | {"golden_number": 0}, "golden_number")
    series = {"symbol": "QĐ-UBND", "reason": "Theo sổ"}
    await assert_refused("/provinces/bac-kan/numbers", series | {"number": 0}, "number")

    signer = await sign_in_client(browser, "pho-chu-tich")
    await signer.post_act_ok(f"{url}/signature", {"secret": SECRET})
    for field in ("number", "golden_number"):
        assert await ask_for_review(browser, "van-thu", url, "number", {field: "0"}) == [f"number-{field}-wrong"]
        await assert_refused(f"{url}/number", {field: 0}, field)

    await office.clerk.post_act_ok(f"{url}/number", {"number": 7})
    correction = {"number": 0, "reason": "Gõ nhầm"}
    assert await ask_for_review(browser, "van-thu", url, "renumber", correction) == ["renumber-number-wrong"]
    await assert_refused(f"{url}/number-correction", correction, "number")


async def test_a_decision_takes_effect_between_the_year_that_it_rewards_and_next_year(own_province):
    browser = own_province.client
    period = {"year": YEAR - 1, "achieved_from": f"{YEAR - 1}-01-01", "achieved_to": f"{YEAR - 1}-12-01"}
    case = await create_nomination_at(browser, "awaiting_decision", **period)
    standing_body = await sign_in_client(browser, "so-noi-vu")
    draft = {"award_id": MERIT, "title": "Tặng Bằng khen", "nomination_ids": [case["id"]], "signer_id": "chu-tich"}

    for day, code in (
        (date(YEAR - 2, 12, 31), "effective_date_too_early"),
        (date(YEAR + 2, 1, 1), "effective_date_too_late"),
    ):
        typed = {"effective_on": day.isoformat()}
        assert read_problem(await standing_body.post_act("/decisions", draft | typed)) == (422, code)
        url = f"/decisions/new?nomination_id={case['id']}"
        wrong_fields = await ask_for_review(browser, "so-noi-vu", url, "draft", typed | {"signer_id": "chu-tich"})
        assert wrong_fields == ["draft-effective_on-wrong"]

    await advance_nomination(browser, case["id"], "in_signing", draft={"effective_on": f"{YEAR - 1}-12-31"})
