"""A justified complaint, and an award that the office's own error cost, both lead back to the appraisal."""

from datetime import datetime

import pytest

from suyton.domain.working_days import HANOI
from tests.api.callers import KINDS, MERIT, do_with_retries, make_unique_key, read_problem
from tests.pages.page_reading import open_page, read_page
from tests.pages.signing_in import open_as
from tests.provinces.province import PASSING, get_id
from tests.support.papers.plain_papers import SECRET, build_plain_pdf

pytestmark = [pytest.mark.exhaustive, pytest.mark.timeout(600), pytest.mark.parametrize("rule_file", ["hung-yen"])]
DEED = {"award_id": MERIT, "kind": "sudden", "achievement": "Cứu người", "summary": "Cứu hai cháu bé"}
RECOVERY = {"artefact_returned": True, "money_returned_vnd": 0, "is_final": True, "reason": "Biên bản số 3"}
NOMINEE = {"subject_kind": "individual", "subject_name": "Lê Thị Hạnh", "occupation": "worker"}


async def award_and_cancel(province, case):
    grant = await province.award(case)
    chairman = await province.sign_in("chu-tich")
    body = {"title": "Hủy bỏ", "signer_id": "chu-tich", "ground": "unlawful_appraisal", "reason": "Thiếu ý kiến"}
    draft = await province.office.open_case(f"{grant}/cancellations", body | {"nomination_ids": [get_id(case)]})
    await do_with_retries(chairman, f"/decisions/{draft}/preparation", {})
    await do_with_retries(chairman, f"/decisions/{draft}/signature", {"secret": SECRET})
    await do_with_retries(await province.sign_in("van-thu"), f"/decisions/{draft}/issue", {"secret": SECRET})
    await province.wait_until_past(case, "awarded")


async def test_two_periods_of_one_year_get_two_cases_and_an_unlawful_appraisal_is_not_reused(province):
    unit = await province.sign_in("so-y-te")
    year = datetime.now(HANOI).year - 1
    dossier = [await unit.upload_paper(kind) for kind in (*KINDS, "achievement_confirmation")]

    async def send(first, last):
        period = {"achieved_from": f"{year}-{first}", "achieved_to": f"{year}-{last}", "kind": "movement"}
        return await unit.post_act("/nominations", DEED | NOMINEE | period | {"dossier": dossier})

    first = (await send("01-02", "03-31")).json()
    second = (await send("04-01", "11-30")).json()
    assert second["id"] == f"{first['id']}~2"
    assert (await send("03-01", "05-31")).json()["facts"]["whom"] == "other_period"

    case = await province.propose(
        "so-y-te", **DEED | NOMINEE | {"achievement": "Chữa cháy", "papers": (*KINDS, "achievement_confirmation")}
    )
    await province.appraise(case)
    await award_and_cancel(province, case)
    await province.post_act_ok(f"{case}/recovery", RECOVERY)
    await unit.post_act_ok(f"{case}/complaint", {"reason": "Lỗi của cơ quan thẩm định"})
    chairman = await province.sign_in("chu-tich")
    upheld = await chairman.post_act_ok(f"{case}/complaint/answer", {"upheld": True, "reason": "Đúng"})
    assert upheld["stage"] == "in_appraisal"


async def test_an_award_cancelled_for_the_offices_error_is_appraised_afresh(province):
    unit = await province.sign_in("so-y-te")
    chairman = await province.sign_in("chu-tich")
    dossier = [await unit.upload_paper(kind) for kind in (*KINDS, "achievement_confirmation")]
    proposal = DEED | NOMINEE | {"dossier": dossier}
    key = make_unique_key()
    receipt = await unit.post_act_ok("/nominations", proposal, 201, key=key)
    first = f"/nominations/{receipt['id']}"
    await province.appraise(first)
    await award_and_cancel(province, first)
    early = await unit.post_act("/nominations", proposal)
    assert (read_problem(early), early.json()["facts"]["whom"]) == ((409, "already_proposed"), "after_recovery")
    await province.post_act_ok(f"{first}/recovery", RECOVERY)

    assert await unit.post_act_ok("/nominations", proposal, 201, key=key) == receipt
    listed = {
        "pasted": "Họ và tên\tChức vụ\tHình thức\tThành tích\nLê Thị Hạnh\tBác sĩ\tBằng khen\tTốt",
        "dossier": dossier,
    }
    preview = await unit.post_act_ok(
        "/lists/proposals/preview", listed | {"kind": "sudden", "achievement_name": DEED["achievement"]}
    )
    assert preview["is_ready"], preview
    page = await open_as(province.client, "so-y-te", first)
    (address,) = (link for link in page.links if link.startswith("/proposals?"))
    form = (await open_page(province.client, address)).form("propose")
    files = [
        (name, ("giay.pdf", build_plain_pdf(name), "application/pdf"))
        for name in form.fields
        if name.startswith("paper")
    ]
    typed = form.untouched | {"summary": "Cứu hai cháu bé", "review": "first"}
    review = read_page((await province.client.post(form.action, data=typed, files=files)).text).form("propose")
    sent = await province.client.post(review.action, data=review.untouched)
    assert sent.status_code == 303, read_page(sent.text).words
    second = sent.headers["location"].partition("?")[0]
    assert second == f"{first}~2"
    assert second in (await open_page(province.client, first)).links
    page = await open_as(province.client, "so-noi-vu", second)
    assert first in page.links
    assert "chưa thu hồi được" in page.words  # not recovered yet
    again = await unit.post_act("/nominations", proposal)
    assert (read_problem(again), again.json()["facts"]["nomination"]) == ((409, "already_proposed"), get_id(second))
    await province.appraise(second)
    assert "chưa thu hồi được" in (await open_as(province.client, "so-noi-vu", "/decisions/new")).words
    await province.award(second)

    # The deed is now taken, but a complaint about the cancellation can still be upheld.
    await unit.post_act_ok(f"{first}/complaint", {"reason": "Thẩm định đã đúng"})
    upheld = await chairman.post_act_ok_twice(f"{first}/complaint/answer", {"upheld": True, "reason": "Đúng"})
    assert upheld["stage"] == "in_appraisal"
    assert (await province.office.post_act(f"{first}/appraisal", PASSING)).status_code == 409
