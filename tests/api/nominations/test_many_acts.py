"""One form acts on many cases through the whole service, and each gets its own audit entry.

``anonymous_client`` and ``service`` belong to one shared service with Temporal. The logins are those of
tests/seed-data.md.
"""

import pytest

from tests.api.callers import sign_in_client
from tests.api.nominations.proposals import UNITS, propose_sudden_award
from tests.pages.page_reading import open_page
from tests.pages.signing_in import open_as, sign_in
from tests.support.papers.plain_papers import build_plain_pdf

pytestmark = pytest.mark.slow


async def test_one_form_returns_many_cases_and_a_second_submission_changes_nothing(anonymous_client, service):
    cases = [await propose_sudden_award(anonymous_client, unit) for unit in UNITS]
    await sign_in(anonymous_client, "so-noi-vu")
    ticked = {"act": "return_for_supplement", "nomination_id": cases}
    form = (await open_page(anonymous_client, "/many", ticked)).form("return_for_supplement")
    sent = {**form.fields, "reason": "Thiếu biên bản bình xét"}
    results = {(await anonymous_client.post("/many", data=sent)).headers["location"] for _ in range(2)}
    # In English: "2 done, 0 failed, 0 not tried"
    assert "2 xong, 0 chưa được, 0 chưa làm" in (await anonymous_client.get(results.pop())).text
    assert not results
    for case in cases:
        tags = [line.entry.tag for line in service.database.case_queries.list_chain_entries(f"nomination:{case}")]
        assert tags.count("standing:nomination:returned") == 1


async def test_a_units_decision_is_entered_once_for_all_its_nominees(anonymous_client, service):
    unit = await sign_in_client(anonymous_client, "so-khoa-hoc")
    fields = {"award_id": "advanced_worker", "subject_kind": "individual", "occupation": "worker"}
    cases = []
    for name in ("Lê Văn An", "Ma Thị Bình", "Vi Văn Cường"):
        proposal = {**fields, "subject_name": name, "dossier": await unit.upload_dossier()}
        cases.append(await unit.open_case("/nominations", proposal))
    links = (await open_as(anonymous_client, "so-khoa-hoc", "/tasks")).links
    (together,) = [link for link in links if link.startswith("/many?act=record_unit_decision")]
    form = (await open_page(anonymous_client, together)).form("record_unit_decision")
    assert set(cases) == set(form.fields["nomination_id"])
    named = {"nomination_id": cases[:2], "number": "12/QĐ-SKHCN", "decided_on": "2026-01-05"}
    paper = {"paper:award_decision": ("qd.pdf", build_plain_pdf(), "application/pdf")}
    done = await anonymous_client.post("/many", data={**form.fields, **named}, files=paper)
    assert done.status_code == 303
    queries = service.database.case_queries
    assert [queries.get_nomination(case_id).decision_number for case_id in cases] == ["12/QĐ-SKHCN"] * 2 + [""]
    last = queries.list_chain_entries(f"nomination:{cases[0]}")[-1].entry
    assert [paper.kind for paper in last.attachments] == ["award_decision"]


async def test_passing_many_cases_with_unproven_conditions_asks_for_one_reason_first(anonymous_client, service):
    cases = [await propose_sudden_award(anonymous_client, unit, "Cứu rừng") for unit in UNITS]
    await sign_in(anonymous_client, "so-noi-vu")
    ticked = {"act": "pass_appraisal", "nomination_id": cases}
    page = await open_page(anonymous_client, "/many", ticked)
    assert "Điều kiện cần xác nhận" in page.text  # "Conditions to confirm"
    form = page.form("pass_appraisal")
    assert (await anonymous_client.post("/many", data=form.untouched)).status_code == 422
    sent = {**form.untouched, "remark": "Đã đối chiếu bản giấy"}
    assert (await anonymous_client.post("/many", data=sent)).status_code == 303
    stages = {service.database.case_queries.get_nomination(case_id).stage for case_id in cases}
    assert "in_appraisal" not in stages


async def test_papers_ticked_as_missing_are_what_the_unit_is_asked_to_bring(anonymous_client, service):
    case = await propose_sudden_award(anonymous_client, "so-khoa-hoc", "Dập dịch")
    tax = "Xác nhận của Thuế tỉnh"
    await sign_in(anonymous_client, "so-noi-vu")
    form = (await open_page(anonymous_client, f"/nominations/{case}")).form("return_for_supplement")
    ticked = {"to_bring": ["selection_minutes", tax], "reason.phrase": ""}
    await anonymous_client.post(form.action, data={**form.fields, **ticked})
    returned = service.database.case_queries.get_nomination(case)
    # In English: "To add or redo: Selection minutes, …"
    assert returned.reason == f"Cần bổ sung hoặc làm lại: Biên bản bình xét, {tax}."
    unit = await sign_in_client(anonymous_client, "so-khoa-hoc")
    sent = {"dossier": [(await unit.upload("m.pdf", "selection_minutes", build_plain_pdf("mới"))).json()]}
    answer = await unit.post_act(f"/nominations/{case}/resubmission", sent)
    assert answer.json()["facts"]["missing"] == tax
    form = (await open_as(anonymous_client, "so-khoa-hoc", f"/nominations/{case}")).form("resubmit")
    files = {
        f"paper:{kind}": ("x.pdf", build_plain_pdf(f"mới {kind}"), "application/pdf") for kind in returned.to_bring
    }
    await anonymous_client.post(form.action, data=form.fields | {"remove": []}, files=files)
    sent_again = service.database.case_queries.get_nomination(case)
    assert (sent_again.stage, sent_again.to_bring) == ("in_appraisal", ())
    assert tax in {paper.kind for paper in sent_again.dossier}


async def test_agencies_are_asked_by_one_letter_and_answer_by_one_on_many_cases(anonymous_client, service):
    cases = [await propose_sudden_award(anonymous_client, unit, "Phòng dịch") for unit in UNITS]
    await sign_in(anonymous_client, "so-noi-vu")
    queries = service.database.case_queries

    async def submit_for_all_cases(act: str, **sent: object) -> None:
        ticked = {"act": act, "nomination_id": cases, "agency_id": "Công an tỉnh"}
        form = (await open_page(anonymous_client, "/many", ticked)).form(act)
        assert (await anonymous_client.post("/many", data={**form.fields, **sent})).status_code == 303

    letter = {"letter": "12/SNV ngày 02/12", "question": "Có vi phạm không?", "question.phrase": ""}
    await submit_for_all_cases("consult", agency_id="Công an tỉnh, Thanh tra tỉnh", answer_by="", **letter)
    for case in cases:
        agency_names = [consultation.agency_name for consultation in queries.get_nomination(case).consultations]
        assert agency_names == ["Công an tỉnh", "Thanh tra tỉnh"]
    page = await open_page(anonymous_client, "/tasks?only=asked")
    assert "Công an tỉnh trả lời (2)" in page.text  # "The provincial police answered (2)"
    await submit_for_all_cases("answer_consultation", agrees="yes", remark="Không có vi phạm")
    for case in cases:
        (left,) = queries.get_nomination(case).open_consultations
        assert left.agency_name == "Thanh tra tỉnh"
