"""What is on record stops an appraisal, through the whole service, and lets it go on once struck.

``anonymous_client`` reaches a shared service with Temporal and the people of tests/seed-data.md.
"""

from datetime import datetime
from unicodedata import normalize

import pytest

from suyton.domain.working_days import HANOI
from tests.api.callers import ApiClient, read_problem, sign_in_client

pytestmark = pytest.mark.slow

UNIT = "so-thong-tin"
TODAY = datetime.now(HANOI).date()
RECORD = f"/subjects/{UNIT}"


async def propose_for_appraisal(unit: ApiClient, deed: str) -> str:
    """Propose a case that goes straight to appraisal, and return its path."""
    case = await unit.open_case("/nominations", await unit.build_sudden_proposal(UNIT, deed))
    return f"/nominations/{case}"


async def test_only_an_agency_with_somebody_to_answer_is_consulted(anonymous_client):
    where = await propose_for_appraisal(await sign_in_client(anonymous_client, UNIT), "Chữa cháy")
    body = await sign_in_client(anonymous_client, "so-noi-vu")
    question = {"question": "Đã nộp đủ chưa?"}
    nobody = await body.post_act(f"{where}/consultations", question | {"agency_id": "so-y-te"})
    assert read_problem(nobody) == (409, "nobody_answers")
    await body.post_act_ok(f"{where}/consultations", question | {"agency_id": "bao-hiem"})


async def test_a_refusal_names_only_fields_that_the_request_has(anonymous_client):
    where = await propose_for_appraisal(await sign_in_client(anonymous_client, UNIT), "Cứu người")
    body = await sign_in_client(anonymous_client, "so-noi-vu")
    blank = (await body.post_act(f"{where}/consultations", {"agency_id": "bao-hiem", "question": " "})).json()
    assert (blank["code"], blank["concerns"]) == ("reason_missing", ["question"])
    assert "“question”" in blank["detail"]
    assert "reason" not in blank["detail"]
    late = await body.post_act(
        f"{where}/consultations", {"agency_id": "bao-hiem", "question": "?", "answer_by": "2020-01-01"}
    )
    assert late.json()["concerns"] == ["answer_by"]
    unexplained = await body.post_act(f"{where}/refusal", {"reason": " ", "ground": "dossier"})
    assert unexplained.json()["concerns"] == ["reason"]


async def test_a_refusal_needs_its_ground(anonymous_client):
    where = await propose_for_appraisal(await sign_in_client(anonymous_client, UNIT), "Vá đê")
    body = await sign_in_client(anonymous_client, "so-noi-vu")
    answer = await body.post_act(f"{where}/refusal", {"reason": "Có vi phạm"})
    assert read_problem(answer) == (422, "request_invalid")
    assert "ground" in answer.json()["detail"]


async def test_each_office_is_offered_only_the_answers_that_it_may_give(anonymous_client):
    where = await propose_for_appraisal(await sign_in_client(anonymous_client, UNIT), "Dập lửa")
    body = await sign_in_client(anonymous_client, "so-noi-vu")
    agency = await sign_in_client(anonymous_client, "y-kien-bao-hiem")
    for addressee in ({"agency_id": "bao-hiem"}, {"agency_id": "Bộ Công an", "letter": "1"}):
        await body.post_act_ok(f"{where}/consultations", addressee | {"question": "Xin ý kiến"})
    for reader, own in ((agency, "c1"), (body, "c2")):
        offered = [
            link["href"] for link in (await reader.read(where))["next_acts"] if link["act"] == "answer_consultation"
        ]
        assert offered == [f"/api/v1{where}/consultations/{own}/answer"]


async def test_a_pending_matter_on_record_blocks_an_appraisal_until_the_fact_is_struck(anonymous_client):
    unit = await sign_in_client(anonymous_client, UNIT)
    body = await sign_in_client(anonymous_client, "so-noi-vu")
    where = await propose_for_appraisal(unit, "Cứu hộ trong lũ")
    matter = {"kind": "hold", "content": {"cause": "inspection", "since": TODAY.isoformat()}}
    await unit.post_act_ok(f"{RECORD}/facts", matter, 201)
    facts = (await body.read(RECORD))["facts"]
    (fact,) = [fact["id"] for fact in facts if fact["standing"] == "declared"]
    await body.post_act(f"{RECORD}/facts/{fact}/confirm", {})
    assert (await unit.read(f"{where}/eligibility"))["answer"] == "not_eligible"
    refused = await body.post_act(f"{where}/appraisal", {}, language="vi")
    assert read_problem(refused) == (409, "not_eligible")
    assert "thanh tra" in refused.json()["detail"]
    await body.post_act(f"{RECORD}/facts/{fact}/strike", {"reason": "Đã có kết luận"})
    assert read_problem(await body.post_act(f"{where}/appraisal", {}, key="same")) == (409, "pass_unexplained")
    # A refusal uses up no key, although Temporal remembers its answer to that update.
    await body.post_act_ok(f"{where}/appraisal", {"remark": "Đã xem bản giấy"}, key="same")


async def test_a_deed_in_another_case_or_spacing_is_the_same_deed(anonymous_client):
    unit = await sign_in_client(anonymous_client, UNIT)
    proposal = await unit.build_sudden_proposal(UNIT, "Chữa cháy rừng")
    deed = proposal.pop("achievement")
    unknown = await unit.post_act("/nominations", {**proposal, "achievement_id": "chay-rung"})
    assert read_problem(unknown) == (422, "achievement_unknown")
    await unit.post_act_ok("/nominations", {**proposal, "achievement": deed}, 201)
    # the same deed in another case and spacing
    for again in ({"achievement": normalize("NFD", "CHỮA  cháy rừng ")}, {"achievement_id": "chua-chay-rung"}):
        assert read_problem(await unit.post_act("/nominations", proposal | again)) == (409, "already_proposed")
