"""A proposal's idempotency key counts per account, so that a changed proposal opens no second nomination."""

import asyncio

import pytest

from tests.api.callers import API, MERIT, make_unique_key, read_problem, sign_in_client
from tests.api.nominations.stages import UNIT
from tests.support.papers.plain_papers import build_plain_pdf

pytestmark = pytest.mark.slow

KEY_REUSED = (409, "idempotency_key_reused")


@pytest.fixture
async def unit(anonymous_client):
    return await sign_in_client(anonymous_client, UNIT)


@pytest.fixture
async def proposal(unit):
    return await unit.build_sudden_proposal(UNIT, f"Cứu nạn {make_unique_key()}")


async def test_another_proposal_is_refused_with_the_first_nomination_and_the_same_gets_its_receipt(unit, proposal):
    key = make_unique_key()
    receipt = await unit.post_act_ok("/nominations", proposal, 201, key=key)

    headers = unit.headers | {"Idempotency-Key": key, "Accept-Language": "en"}
    for change in ({"achievement": "Chữa cháy rừng"}, {"summary": "Lời khác"}):
        answer = await unit.client.post(f"{API}/nominations", json=proposal | change, headers=headers)
        assert read_problem(answer) == KEY_REUSED
        assert answer.json()["facts"]["chain"] == receipt["chain"]
        assert all(words in answer.json()["detail"] for words in (receipt["id"], "new Idempotency-Key", "new “job”"))
    assert await unit.post_act_ok("/nominations", proposal, 201, key=key) == receipt


async def test_a_namesake_who_differs_only_in_their_birth_is_another_proposal(unit, proposal):
    key = make_unique_key()
    proposal |= {"subject_kind": "individual", "subject_name": "Lý Văn Trùng"}
    await unit.post_act_ok("/nominations", proposal | {"birth": "1980"}, 201, key=key)
    assert read_problem(await unit.post_act("/nominations", proposal | {"birth": "1991"}, key=key)) == KEY_REUSED


async def test_of_two_proposals_that_are_sent_at_once_one_is_refused(unit, proposal):
    key = make_unique_key()
    bodies = [proposal | {"achievement": deed} for deed in ("Dập lửa ở chợ", "Tìm trẻ lạc")]
    answers = await asyncio.gather(*(unit.post_act("/nominations", body, key=key) for body in bodies))
    assert sorted(answer.status_code for answer in answers) == [201, 409]


async def test_a_form_with_uploads_is_treated_alike(unit, proposal):
    headers = unit.headers | {"Idempotency-Key": make_unique_key()}
    files = {paper["kind"]: ("a.pdf", build_plain_pdf(paper["kind"])) for paper in proposal["dossier"]}

    async def send(deed):
        fields = {"award_id": MERIT, "kind": "sudden", "achievement": deed}
        return await unit.client.post(f"{API}/nominations", data=fields, files=files, headers=headers)

    first = await send("Vớt người đuối nước")
    assert first.status_code == 201, first.text
    assert read_problem(await send("Mở đường sau sạt lở")) == KEY_REUSED
    assert (await send("Vớt người đuối nước")).json() == first.json()
