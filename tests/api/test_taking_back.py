"""A wrong click is taken back where its receipt stands, for one case or for many."""

from tests.api.test_many_acts import UNITS, proposed
from tests.e2e.page_reading import read_page
from tests.e2e.signing_in import sign_in
from tests.fixtures.service import Service


def stage_of(service: Service, case: str) -> str:
    return service.database.records.nomination(case).stage


async def test_the_receipt_of_a_wrong_return_takes_it_back(caller, service):
    case = await proposed(caller, UNITS[0], "Cứu nạn")
    await sign_in(caller, "so-noi-vu")
    here = f"/nominations/{case}"
    form = read_page((await caller.get(here)).text).form("return_for_supplement")
    sent = {**form.fields, "reason": "Thiếu biên bản"}
    done = await caller.post(form.action, data=sent, follow_redirects=True)
    assert stage_of(service, case) == "returned"
    way_back = read_page(done.text).form("take_back")
    after = await caller.post(way_back.action, data=way_back.fields, follow_redirects=True)
    assert "Rút lại việc vừa làm" in after.text
    assert stage_of(service, case) == "in_appraisal"
    assert "take_back" not in read_page(after.text).acts


async def test_many_acts_are_taken_back_together(caller, service):
    cases = [await proposed(caller, unit, "Dập cháy") for unit in UNITS]
    await sign_in(caller, "so-noi-vu")
    ticked = {"act": "return_for_supplement", "nomination_id": cases}
    form = read_page((await caller.get("/many", params=ticked)).text).form("return_for_supplement")
    sent = {**form.fields, "reason": "Thiếu biên bản bình xét"}
    done = await caller.post("/many", data=sent, follow_redirects=True)
    while "refresh" in done.headers:
        done = await caller.get(done.url)
    results = read_page(done.text)
    (way_back,) = [one for one in results.links if one.startswith("/many?act=take_back")]
    review = read_page((await caller.get(way_back)).text).form("take_back")
    await caller.post(review.action, data=review.fields, follow_redirects=True)
    assert {stage_of(service, one) for one in cases} == {"in_appraisal"}


async def test_what_one_wrote_last_is_chosen_instead_of_typed(caller, service):
    first, second = [await proposed(caller, unit, "Vượt lũ") for unit in UNITS]
    await sign_in(caller, "so-noi-vu")
    for case, said in (
        (first, {"reason": "Thiếu chữ ký"}),
        (second, {"reason.phrase": "Thiếu chữ ký"}),
    ):
        form = read_page((await caller.get(f"/nominations/{case}")).text).form(
            "return_for_supplement"
        )
        sent = {**form.fields, "reason": "", **said}
        await caller.post(form.action, data=sent, follow_redirects=True)
        assert service.database.records.nomination(case).reason == "Thiếu chữ ký"
    assert "Thiếu chữ ký" in form.text  # offered to be chosen


async def test_a_wrong_act_is_found_among_the_last_ones_and_undone_there(caller, service):
    case = await proposed(caller, UNITS[0], "Hộ đê trong đêm")
    await sign_in(caller, "so-noi-vu")
    form = read_page((await caller.get(f"/nominations/{case}")).text).form("return_for_supplement")
    sent = {**form.fields, "reason": "Thiếu biên bản"}
    await caller.post(form.action, data=sent, follow_redirects=True)  # reads the receipt
    recent = (await caller.get("/recent")).text
    (way_back,) = [one for one in read_page(recent).forms if f"/{case}/acts/" in one.action]
    undone = {**way_back.fields, "onward": "/recent"}
    after = await caller.post(way_back.action, data=undone, follow_redirects=True)
    assert after.url.path == "/recent"
    assert stage_of(service, case) == "in_appraisal"
    assert "<s>" in after.text
