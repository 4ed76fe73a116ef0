"""After a withdrawal or a return, the pages and the API offer exactly the ways that work."""

import httpx
import pytest

from suyton.wording import Wording
from tests.api.callers import read_problem, sign_in_client
from tests.api.nominations.stages import DEPUTY, STANDING_BODY, UNIT, advance_nomination, create_nomination_at
from tests.environments.service import run_service
from tests.environments.temporal import running_dev_server
from tests.pages.page_reading import open_page, open_review, submit_form, submit_through_review
from tests.pages.signing_in import open_as
from tests.support.papers.paper_office import send_with_retries
from tests.support.papers.plain_papers import SECRET
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
WORDING = Wording.load()


@pytest.fixture(scope="module")
async def service(tmp_path_factory):
    """Run a service of this file's own, since a bloc has only one round a year."""
    async with running_dev_server() as server, run_service(server.client, tmp_path_factory.mktemp("back")) as own:
        yield own


@pytest.fixture
async def visitor(service):
    async with httpx.AsyncClient(base_url=service.base_url, timeout=30) as client:
        yield client


async def withdraw(visitor, path):
    """Withdraw the nomination on its page; return the review page, and the nomination's page with the receipt."""
    form = (await open_as(visitor, UNIT, path)).form("withdraw")
    return await submit_through_review(visitor, form, {"reason": "Nhầm"}), await open_page(visitor, path)


async def test_a_withdrawal_after_the_blocs_vote_can_be_undone_until_the_bloc_reports(anonymous_client, visitor):
    case = await create_nomination_at(anonymous_client, "in_bloc")
    unit, other = [await sign_in_client(anonymous_client, login) for login in (UNIT, DEPUTY)]
    proposal = {"award_id": case["award_id"], "round_id": case["round_id"]}
    other_id = await other.open_case("/nominations", proposal | {"dossier": await other.upload_dossier()})
    await advance_nomination(anonymous_client, case["id"], "acclaimed")
    path = f"/nominations/{case['id']}"

    _, page = await withdraw(visitor, path)
    assert "Đề nghị lại" not in page.words  # "Nominate again"
    assert (await submit_form(visitor, page.form("take_back"), {})).status_code == 303
    assert (await unit.read(path))["stage"] == "acclaimed"

    await withdraw(visitor, path)
    await advance_nomination(anonymous_client, other_id, "in_appraisal")
    assert (await unit.read(path))["next_acts"] == []
    assert "take_back" not in (await open_page(visitor, path)).acts | (await open_page(visitor, "/recent")).acts
    assert read_problem(await unit.post_act(f"{path}/taking-back", {})) == (409, "acted_on_since")
    again = await unit.post_act("/nominations", proposal | {"dossier": await unit.upload_dossier()})
    assert read_problem(again) == (409, "wrong_stage")


async def test_a_withdrawal_from_a_draft_is_marked_as_final_and_offers_no_undo(anonymous_client, visitor):
    case = await create_nomination_at(anonymous_client, "in_signing")
    review, page = await withdraw(visitor, f"/nominations/{case['id']}")
    assert "Không rút lại được việc này" in review.words  # "This cannot be undone"
    assert "take_back" not in page.acts


async def test_the_office_ends_a_returned_dossier_on_its_page(anonymous_client, visitor):
    path = f"/nominations/{(await create_nomination_at(anonymous_client, 'in_appraisal'))['id']}"
    standing_body = await sign_in_client(anonymous_client, STANDING_BODY)
    assert (await standing_body.post_act(f"{path}/return", {"reason": "Thiếu báo cáo"})).is_success
    form = (await open_as(visitor, STANDING_BODY, path)).form("refuse")
    await submit_through_review(visitor, form, {"reason": "Không bổ sung", "ground": "dossier"})
    assert (await standing_body.read(path))["stage"] == "refused"


async def test_each_new_draft_prints_the_citation_that_was_entered_last(anonymous_client, visitor):
    case = await create_nomination_at(anonymous_client, "in_signing")
    standing_body, unit, signer = [
        await sign_in_client(anonymous_client, login) for login in (STANDING_BODY, UNIT, "chu-tich")
    ]
    path = f"/nominations/{case['id']}"

    async def send_back():
        await signer.post_act_ok(
            f"/decisions/{(await standing_body.read(path))['decision_id']}/sending-back",
            {"reason": "Xem lại"},  # "Review"
        )
        await wait_until(lambda: standing_body.read(path), lambda found: found["stage"] == "awaiting_decision")

    async def draft_again():
        draft_id = (await advance_nomination(anonymous_client, case["id"], "in_signing"))["decision_id"]
        return (await standing_body.read(f"/decisions/{draft_id}"))["recipients"][0]["merit"]

    await standing_body.post_act_ok(f"/decisions/{case['decision_id']}/merits", {"merit": "Đã cứu rừng"})
    await send_back()
    assert "Đã cứu rừng" in (await open_as(visitor, STANDING_BODY, path)).words
    assert await draft_again() == "Đã cứu rừng"
    await send_back()
    assert await draft_again() == "Đã cứu rừng"

    await send_back()
    await standing_body.post_act_ok(f"{path}/return", {"reason": "Sửa thành tích"})
    await unit.post_act_ok(f"{path}/resubmission", {"merit": "Đã dập cháy"})
    assert await draft_again() == "Đã dập cháy"


async def test_the_standing_body_is_notified_when_a_received_dossier_is_withdrawn_and_restored(anonymous_client):
    case = await create_nomination_at(anonymous_client, "in_appraisal")
    standing_body, unit = [await sign_in_client(anonymous_client, login) for login in (STANDING_BODY, UNIT)]
    await unit.post_act_ok(f"/nominations/{case['id']}/withdrawal", {"reason": "Nhầm"})
    assert (await send_with_retries(unit, f"/nominations/{case['id']}/taking-back", {})).is_success
    notices = await standing_body.read_list("/notices")
    assert [notice["code"] for notice in notices[:2]] == ["act_taken_back", "nomination_withdrawn"]


async def test_the_review_of_a_hold_says_that_the_case_leaves_its_draft(anonymous_client, visitor):
    case = await create_nomination_at(anonymous_client, "in_signing")
    form = (await open_as(visitor, STANDING_BODY, f"/nominations/{case['id']}")).form("open_hold")
    review = await open_review(visitor, form, {"cause": "press", "reason": "Báo nêu"})
    assert "đưa ra khỏi dự thảo" in review.words  # "removed from the draft"
    assert WORDING.format_message("vi", "stage.office.awaiting_decision") in review.words


async def test_the_reason_of_an_amendment_is_not_shown_as_that_of_the_award(anonymous_client, visitor):
    case = await create_nomination_at(anonymous_client, "awarded")
    standing_body = await sign_in_client(anonymous_client, STANDING_BODY)
    path = f"/nominations/{case['id']}"
    body = {"signer_id": "pho-chu-tich", "title": "Sửa đổi", "reason": "Sai tên", "names": {case["id"]: "Sở Mới"}}
    amendment = await standing_body.open_case(f"/decisions/{case['decision_id']}/corrections", body)
    for login, act in (("pho-chu-tich", "signature"), ("van-thu", "issue")):
        person = await sign_in_client(anonymous_client, login)
        assert (await send_with_retries(person, f"/decisions/{amendment}/{act}", {"secret": SECRET})).is_success
    await wait_until(lambda: standing_body.read(path), lambda found: found["outcome"] == "corrected")
    assert "Lý do sửa đổi" in (await open_as(visitor, STANDING_BODY, path)).words  # "Reason for the amendment"
