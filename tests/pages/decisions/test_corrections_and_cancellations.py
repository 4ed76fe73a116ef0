"""What the drafter of an amendment is told, and what the public learns of it."""

import pytest

from tests.api.callers import sign_in_client
from tests.api.nominations.stages import STANDING_BODY, advance_nomination, create_nomination_at
from tests.pages.page_reading import open_page, open_review, read_page, submit_form
from tests.pages.signing_in import open_as
from tests.support.papers.paper_office import do_act, send_with_retries
from tests.support.papers.plain_papers import SECRET
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
DRAFT = {"title": "Sửa đổi", "signer_id": "pho-chu-tich", "reason": "Theo kết luận số 12"}


async def nominate(client, name, stage, **fields):
    return await create_nomination_at(client, stage, subject_kind="individual", subject_name=name, **fields)


async def issue_amendment(client, path, body, nomination_id):
    """Draft, sign and publish a correction or cancellation, and return it once its nomination knows of it."""
    office = await sign_in_client(client, STANDING_BODY)
    revision = (await office.read(f"/nominations/{nomination_id}"))["revision"]
    decision_path = f"/decisions/{await do_act(office, path, DRAFT | body)}"
    await do_act(await sign_in_client(client, "pho-chu-tich"), f"{decision_path}/signature", {"secret": SECRET})
    await do_act(await sign_in_client(client, "van-thu"), f"{decision_path}/issue", {"secret": SECRET, "publish": True})
    await wait_until(lambda: office.read(f"/nominations/{nomination_id}"), lambda case: case["revision"] > revision)
    return await office.read(decision_path)


async def test_an_amendment_names_its_decision_and_the_later_cancellation_of_its_own_recipient(anonymous_client):
    client = anonymous_client
    office = await sign_in_client(client, STANDING_BODY)
    other = await nominate(client, "Hà Văn Khác", "awaiting_decision")
    case = await nominate(client, "Hà Văn Hung", "awaiting_decision")
    both_ids = [case["id"], other["id"]]
    case = await advance_nomination(client, case["id"], "awarded", draft={"nomination_ids": both_ids})
    await advance_nomination(client, other["id"], "awarded")
    grant_path = f"/decisions/{case['decision_id']}"
    grant = await office.read(grant_path)

    names = {"names": {case["id"]: "Hà Văn Hưng"}}
    correction = await issue_amendment(client, f"{grant_path}/corrections", names, case["id"])
    cancelled = {"nomination_ids": both_ids, "ground": "false_declaration"}
    cancellation = await issue_amendment(client, f"{grant_path}/cancellations", cancelled, case["id"])

    status = (await client.get(f"/api/v1/verify/{correction['code']}")).json()
    assert status["amends"] == {"number": grant["number"], "dated_on": grant["dated_on"]}
    assert (status["recipients"], status["corrected_names"]) == (["Hà Văn Hung"], ["Hà Văn Hưng"])
    (change,) = status["changes"]
    assert (change["number"], change["names"], change["code"]) == (cancellation["number"], ["Hà Văn Hung"], "")
    assert status in (await client.get("/api/v1/published")).json()["items"]

    page = await open_page(client, f"/verify/{correction['code']}")
    assert page.headings == ["Văn bản này đã bị hủy bỏ"]
    for words in (grant["number"], cancellation["number"], "Hà Văn Hung → Hà Văn Hưng"):
        assert words in page.words
    assert "Hà Văn Khác" not in page.words
    assert not {f"/verify/{grant['code']}", f"/verify/{cancellation['code']}"} & set(page.links)

    public_list = await open_page(client, "/published")
    assert f"Sửa đổi quyết định số {grant['number']}" in public_list.words


async def test_drafter_and_signer_are_warned_of_an_amendment_that_prints_the_same_words_twice(anonymous_client):
    office = await sign_in_client(anonymous_client, STANDING_BODY)
    case = await nominate(anonymous_client, "Hà Thị Y", "awarded", address="Phòng Hộ tịch")
    path = f"/decisions/{case['decision_id']}/corrections"
    workplace = "Phòng Hộ tịch, Sở Tư pháp"

    page = await open_as(anonymous_client, STANDING_BODY, path)
    review = await open_review(
        anonymous_client, page.form("correct_decision"), DRAFT | {f"workplace:{case['id']}": workplace}
    )
    assert "Nội dung sửa đổi giống nội dung đã ghi" in review.words

    answer = await send_with_retries(office, path, DRAFT | {"corrections": {case["id"]: {"workplace": workplace}}})
    briefing = await office.read(f"/decisions/{answer.json()['id']}/briefing")
    for warnings in (answer.json()["warnings"], briefing["warnings"]):
        assert [warning["code"] for warning in warnings] == ["words_unchanged"]

    answer = await send_with_retries(office, path, DRAFT | {"corrections": {case["id"]: {"workplace": "Phòng Luật"}}})
    assert answer.json()["warnings"] == []


async def test_both_forms_say_that_the_reason_is_printed_and_who_reads_it(anonymous_client):
    case = await nominate(anonymous_client, "Hà Thị Lý", "awarded")
    path = f"/decisions/{case['decision_id']}"
    decision_page = await open_as(anonymous_client, STANDING_BODY, path)
    recipients_page = await open_page(anonymous_client, f"{path}/corrections")
    picked = await submit_form(anonymous_client, recipients_page.form("correct_decision"), {"also": case["id"]})
    for page in (decision_page, read_page(picked.text)):
        assert "Lý do này được in trên quyết định. Mọi tài khoản đều đọc được" in page.words


async def test_the_review_of_a_new_name_lists_what_else_the_record_has(anonymous_client):
    accountant = await nominate(anonymous_client, "Sầm Thị Thủy", "awarded", post="Kế toán")
    nurse = await nominate(
        anonymous_client, "Sầm Thị Thủy", "awarded", post="Y tá", subject_id=accountant["subject_id"]
    )

    page = await open_as(anonymous_client, STANDING_BODY, f"/decisions/{nurse['decision_id']}/corrections")
    typed = DRAFT | {f"name:{nurse['id']}": "Sầm Thị Thúy"}
    assert "Sầm Thị Thủy, Kế toán" in (await open_review(anonymous_client, page.form("correct_decision"), typed)).words


async def test_the_nominated_name_still_finds_a_case_whose_name_was_amended(anonymous_client):
    office = await sign_in_client(anonymous_client, STANDING_BODY)
    case = await nominate(anonymous_client, "Đàm Thị Liên", "awarded")
    names = {"names": {case["id"]: "Đàm Thị Liễu"}}
    await issue_amendment(anonymous_client, f"/decisions/{case['decision_id']}/corrections", names, case["id"])
    assert [found["id"] for found in await office.read_list("/nominations", text="Đàm Thị Liên")] == [case["id"]]


async def test_a_partly_cancelled_decision_marks_whose_award_has_ended(anonymous_client):
    client = anonymous_client
    other = await nominate(client, "Hà Văn Còn", "awaiting_decision")
    case = await nominate(client, "Hà Văn Mất", "awaiting_decision")
    case = await advance_nomination(client, case["id"], "awarded", draft={"nomination_ids": [case["id"], other["id"]]})
    path = f"/decisions/{case['decision_id']}"
    cancelled = {"nomination_ids": [case["id"]], "ground": "false_declaration"}
    await issue_amendment(client, f"{path}/cancellations", cancelled, case["id"])

    grant = await (await sign_in_client(client, STANDING_BODY)).read(path)
    words = (await open_page(client, f"/verify/{grant['code']}")).words
    assert "Hà Văn Mất (đã hủy)" in words
    assert "Hà Văn Còn (đã hủy)" not in words
