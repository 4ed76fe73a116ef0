"""The history keeps the words that a unit replaces, and the appraiser can compare them."""

from io import BytesIO
from zipfile import ZipFile

import pytest

from tests.adapters.documents.pdf_text import extract_words
from tests.api.callers import sign_in_client
from tests.api.nominations.stages import STANDING_BODY, UNIT, create_nomination_at
from tests.pages.signing_in import open_as
from tests.support.papers.paper_office import do_act

pytestmark = pytest.mark.slow
NOMINEE = {"subject_kind": "individual", "post": "Chuyên viên", "summary": "Cứu 2 người"}


async def read_latest_facts(reader, case_id):
    entries = await reader.read_list(f"/nominations/{case_id}/history")
    return entries[-1]["entry"]["facts"]


async def test_the_appraiser_and_the_auditor_see_the_words_before_and_after_a_resubmission(anonymous_client):
    office = await sign_in_client(anonymous_client, STANDING_BODY)
    unit = await sign_in_client(anonymous_client, UNIT)
    case = await create_nomination_at(anonymous_client, "in_appraisal", subject_name="Vi Văn Cứu", **NOMINEE)
    path = f"/nominations/{case['id']}"
    await do_act(office, f"{path}/return", {"reason": "Thiếu số liệu"})
    await do_act(unit, f"{path}/resubmission", {"summary": "Cứu 20 người", "erase": ["post"], "honorific": "mr"})

    facts = await read_latest_facts(await sign_in_client(anonymous_client, "kiem-toan"), case["id"])
    assert (facts["old_summary"], facts["new_summary"]) == ("Cứu 2 người", "Cứu 20 người")
    assert (facts["old_post"], facts["new_post"]) == ("Chuyên viên", "")

    warnings = " ".join(warning["text"] for warning in (await office.read(f"{path}/eligibility"))["warnings"])
    page = await open_as(anonymous_client, STANDING_BODY, path)
    for words in (warnings, page.words):
        assert "Tóm tắt thành tích: “Cứu 2 người” → “Cứu 20 người”" in words
        assert "Chức vụ: “Chuyên viên” → (để trống)" in words
        assert "Xưng hô: (để trống) → “Ông”" in words

    history = await open_as(anonymous_client, "kiem-toan", f"{path}/history")
    assert "Tóm tắt thành tích (cũ) Cứu 2 người" in history.words

    case_file = ZipFile(BytesIO((await office.get(f"{path}/case-file")).content))
    assert "“Cứu 2 người” sửa thành “Cứu 20 người”" in extract_words(case_file.read("history.pdf"))


async def test_proposing_a_withdrawn_nomination_again_keeps_its_old_words_too(anonymous_client):
    unit = await sign_in_client(anonymous_client, UNIT)
    proposal = await unit.build_sudden_proposal(UNIT, "Cứu người ở ngầm tràn") | NOMINEE | {"subject_name": "Vi Văn Lũ"}
    case_id = await unit.open_case("/nominations", proposal)
    assert "old_summary" not in await read_latest_facts(unit, case_id)

    await do_act(unit, f"/nominations/{case_id}/withdrawal", {"reason": "Viết lại"})
    await unit.open_case("/nominations", proposal | {"summary": "Cứu 20 người"})
    facts = await read_latest_facts(unit, case_id)
    assert (facts["old_summary"], facts["new_summary"]) == ("Cứu 2 người", "Cứu 20 người")


async def test_the_other_units_of_the_bloc_do_not_read_the_replaced_words(own_province):
    client = own_province.client
    case = await create_nomination_at(client, "in_bloc", summary="Cứu 2 người")
    path = f"/nominations/{case['id']}"
    leader = await sign_in_client(client, "van-phong")
    unit = await sign_in_client(client, UNIT)
    await do_act(leader, f"{path}/return", {"reason": "Thiếu số liệu"})
    await do_act(unit, f"{path}/resubmission", {"summary": "Cứu 20 người"})

    assert (await read_latest_facts(unit, case["id"]))["old_summary"] == "Cứu 2 người"
    facts_for_leader = await read_latest_facts(leader, case["id"])
    assert facts_for_leader["changed_texts"] == "summary"
    assert "Cứu 2 người" not in str(facts_for_leader)
    assert "Cứu 2 người" not in (await open_as(client, "van-phong", path)).words
