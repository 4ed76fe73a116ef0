"""A justified complaint, and an award that the office's own error cost, both lead back to the appraisal."""

import pytest

from tests.api.callers import KINDS, MERIT, code, fresh_key
from tests.api.decisions.test_wages import settled
from tests.pages.page_reading import open_page, read_page
from tests.pages.signing_in import open_as
from tests.provinces.province import PASSING, get_id
from tests.support.papers.plain_papers import SECRET, pdf

pytestmark = [pytest.mark.timeout(600), pytest.mark.proof, pytest.mark.parametrize("rule_file", ["hung-yen"])]
DEED = {"award_id": MERIT, "kind": "sudden", "achievement": "Cứu người", "summary": "Cứu hai cháu bé"}
NOMINEE = {"subject_kind": "individual", "subject_name": "Lê Thị Hạnh", "occupation": "worker"}


async def test_an_award_cancelled_for_the_offices_error_is_appraised_afresh(province):
    unit, chairman = await province.sign_in("so-y-te"), await province.sign_in("chu-tich")
    dossier = [await unit.hand_in(kind) for kind in (*KINDS, "achievement_confirmation")]
    proposal, key = DEED | NOMINEE | {"dossier": dossier}, fresh_key()
    receipt = await unit.do("/nominations", proposal, 201, key=key)
    first = f"/nominations/{receipt['id']}"
    await province.appraise(first)
    grant = await province.award(first)
    body = {"title": "Hủy bỏ", "signer_id": "chu-tich", "ground": "unlawful_appraisal", "reason": "Thiếu ý kiến"}
    draft = await province.office.open_case(f"{grant}/cancellations", body | {"nomination_ids": [get_id(first)]})
    await settled(chairman, f"/decisions/{draft}/preparation", {})
    await settled(chairman, f"/decisions/{draft}/signature", {"secret": SECRET})
    await settled(await province.sign_in("van-thu"), f"/decisions/{draft}/issue", {"secret": SECRET})
    await province.wait_until_past(first, "awarded")
    early = await unit.act("/nominations", proposal)
    assert (code(early), early.json()["facts"]["whom"]) == ((409, "already_proposed"), "after_recovery")
    recovery = {"artefact_returned": True, "money_returned_vnd": 0, "is_final": True, "reason": "Biên bản số 3"}
    await province.act(f"{first}/recovery", recovery)

    assert await unit.do("/nominations", proposal, 201, key=key) == receipt
    listed = {
        "pasted": "Họ và tên\tChức vụ\tHình thức\tThành tích\nLê Thị Hạnh\tBác sĩ\tBằng khen\tTốt",
        "dossier": dossier,
    }
    preview = await unit.do(
        "/lists/proposals/preview", listed | {"kind": "sudden", "achievement_name": DEED["achievement"]}
    )
    assert preview["is_ready"], preview
    page = await open_as(province.client, "so-y-te", first)
    (address,) = (one for one in page.links if one.startswith("/proposals?"))
    form = (await open_page(province.client, address)).form("propose")
    files = [(name, ("giay.pdf", pdf(name), "application/pdf")) for name in form.fields if name.startswith("paper")]
    typed = form.untouched | {"summary": "Cứu hai cháu bé", "review": "first"}
    review = read_page((await province.client.post(form.action, data=typed, files=files)).text).form("propose")
    sent = await province.client.post(review.action, data=review.untouched)
    assert sent.status_code == 303, read_page(sent.text).words
    second = sent.headers["location"].partition("?")[0]
    assert second == f"{first}~2"
    assert second in (await open_page(province.client, first)).links
    page = await open_as(province.client, "so-noi-vu", second)
    assert first in page.links
    assert "chưa thu hồi được" in page.words
    again = await unit.act("/nominations", proposal)
    assert (code(again), again.json()["facts"]["nomination"]) == ((409, "already_proposed"), get_id(second))
    await province.appraise(second)
    assert "chưa thu hồi được" in (await open_as(province.client, "so-noi-vu", "/decisions/new")).words
    await province.award(second)

    # The deed is now taken, but a complaint about the cancellation can still be upheld.
    await unit.do(f"{first}/complaint", {"reason": "Thẩm định đã đúng"})
    upheld = await chairman.do_twice(f"{first}/complaint/answer", {"upheld": True, "reason": "Đúng"})
    assert upheld["stage"] == "in_appraisal"
    assert (await province.office.act(f"{first}/appraisal", PASSING)).status_code == 409
