"""An inbox takes a nomination along its whole route with what its tasks say, and what a person decides."""

from datetime import UTC, datetime

import pytest

from api.web.openapi import load_openapi_document
from tests.api.callers import API, MERIT, format_days_ahead, sign_in_client
from tests.api.decisions.reviewers import appoint_reviewer, list_bodies
from tests.api.nominations.stages import (
    BLOC_UNITS,
    CLERK,
    LEADER,
    SECRETARY,
    STANDING_BODY,
    UNIT,
    create_nomination_at,
)
from tests.environments.service import run_service
from tests.environments.temporal import running_dev_server
from tests.support.papers.paper_office import send_with_retries
from tests.support.papers.plain_papers import SECRET
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

SIGNER = "pho-chu-tich"
PATHS_BY_OPERATION = {
    spec["operationId"]: path for path, specs in load_openapi_document()["paths"].items() for spec in specs.values()
}


@pytest.fixture
async def service(tmp_path):
    """A service of its own, because a bloc has only one round a year."""
    async with running_dev_server() as server, run_service(server.client, tmp_path) as service:
        yield service


class Inbox:
    def __init__(self, client):
        self._client = client

    async def wait_for_task(self, login, act):
        user = await sign_in_client(self._client, login)
        (task,) = await wait_until(lambda: user.read_list("/tasks", act=act), bool)
        return task

    async def do(self, login, act, optional=None, **inputs):
        """Do the user's task. ``inputs`` must be exactly the required fields that its body lacks."""
        user = await sign_in_client(self._client, login)
        task = await self.wait_for_task(login, act)
        body = task["body"] or {}
        assert task["operation_id"] in PATHS_BY_OPERATION
        assert inputs.keys() == set(task["required_fields"]) - body.keys(), task

        case_type, _, case_id = task["subject"].partition(":")
        if case_type not in {"ballot", "movement"}:
            case = await user.read(f"/{case_type}s/{case_id}")
            (link,) = (link for link in case["next_acts"] if (link["act"], link["href"]) == (act, task["href"]))
            assert (link["body"], link["required_fields"]) == (task["body"], task["required_fields"])
        if case_type == "decision":
            await user.read(f"/decisions/{case_id}/briefing")

        answer = await send_with_retries(user, task["href"].removeprefix(API), body | inputs | (optional or {}))
        assert answer.is_success, answer.text
        return answer.json()


async def test_an_inbox_takes_a_nomination_from_its_bloc_to_its_award(anonymous_client):
    inbox = Inbox(anonymous_client)
    office = await sign_in_client(anonymous_client, STANDING_BODY)
    nomination = await create_nomination_at(anonymous_client, "in_bloc")
    tomorrow = format_days_ahead(1)
    all_yes = {"rest": "yes"}

    for unit_id in BLOC_UNITS:
        await inbox.do(unit_id, "submit_self_score", score=95)
    await inbox.do(LEADER, "adopt_scores", finals=[{"unit_id": unit_id, "score": 95} for unit_id in BLOC_UNITS])
    await inbox.do(LEADER, "open_ballot", closes_at=tomorrow)
    for unit_id in BLOC_UNITS:
        await inbox.do(unit_id, "cast", all_yes, choices={})
    await inbox.do(LEADER, "report_round")

    await inbox.wait_for_task(STANDING_BODY, "pass_appraisal")
    await office.post_act_ok(f"/nominations/{nomination['id']}/return", {"reason": "Thiếu xác nhận"})
    unit = await sign_in_client(anonymous_client, UNIT)
    await inbox.do(UNIT, "resubmit", {"remark": "Đã bổ sung"}, dossier=await unit.upload_dossier())
    await inbox.do(STANDING_BODY, "pass_appraisal", {"remark": "Đã đối chiếu"})

    sitting_path = f"/sittings/{(await inbox.do(STANDING_BODY, 'place_on_agenda'))['id']}"
    sitting = await office.read(sitting_path)
    assert datetime.fromisoformat(sitting["meets_at"]) > datetime.now(UTC)
    secretary = await sign_in_client(anonymous_client, SECRETARY)
    await secretary.post_act_ok(
        f"{sitting_path}/postponement", {"meets_at": format_days_ahead(0.01), "reason": "Họp sớm"}
    )
    members = [seat["account_id"] for seat in sitting["seats"] if seat["votes"]]
    await inbox.do(SECRETARY, "record_presence", present=members, closes_at=tomorrow)
    for member in members:
        await inbox.do(member, "cast", all_yes, choices={})

    returned_draft = await inbox.do(STANDING_BODY, "place_on_decision")
    signer = await sign_in_client(anonymous_client, SIGNER)
    await signer.post_act_ok(f"/decisions/{returned_draft['id']}/sending-back", {"reason": "Xem lại"})
    decision_path = f"/decisions/{(await inbox.do(STANDING_BODY, 'place_on_decision'))['id']}"
    await inbox.do(SIGNER, "sign", secret=SECRET)
    await inbox.do(CLERK, "issue", secret=SECRET)
    await wait_until(lambda: office.read(f"/nominations/{nomination['id']}"), lambda case: case["stage"] == "awarded")
    assert (await office.read(decision_path))["title"].startswith("Tặng Bằng khen")

    cancellation = {"title": "Hủy bỏ", "signer_id": SIGNER, "reason": "Khai sai", "ground": "false_declaration"}
    cancellation["nomination_ids"] = [nomination["id"]]
    returned_draft = await office.post_act_ok(f"{decision_path}/cancellations", cancellation, 201)
    await signer.post_act_ok(f"/decisions/{returned_draft['id']}/sending-back", {"reason": "Xem lại"})
    assert (await inbox.wait_for_task(STANDING_BODY, "cancel_award"))["body"] == cancellation
    await inbox.do(STANDING_BODY, "cancel_award")


async def test_the_clause_behind_a_deadline_is_in_the_callers_language(anonymous_client):
    nomination = await create_nomination_at(anonymous_client, "in_appraisal")
    office = await sign_in_client(anonymous_client, STANDING_BODY)
    for path in ("/tasks", f"/nominations/{nomination['id']}/awaited"):
        (vietnamese,) = await office.read_list(path)
        answer = await anonymous_client.get(API + path, headers=office.headers | {"Accept-Language": "en"})
        (english,) = answer.json()["items"]
        assert vietnamese["because"].startswith("Nghị định")
        assert english["because"].startswith("Decree")


async def test_a_unit_does_not_learn_the_defaults_of_the_standing_bodys_task(anonymous_client):
    nomination = await create_nomination_at(anonymous_client, "awaiting_decision")
    task = await Inbox(anonymous_client).wait_for_task(STANDING_BODY, "place_on_decision")
    assert task["body"]["signer_id"] == SIGNER

    unit = await sign_in_client(anonymous_client, UNIT)
    (awaited_task,) = await unit.read_list(f"/nominations/{nomination['id']}/awaited")
    assert awaited_task["body"].keys() == {"award_id", "nomination_ids"}


async def test_a_consulted_agency_and_a_drafts_reviewer_need_only_their_tasks(own_province):
    inbox = Inbox(own_province.client)
    await appoint_reviewer(own_province, "so-y-te", STANDING_BODY)
    await list_bodies(own_province, STANDING_BODY)
    nomination = await create_nomination_at(own_province.client, "in_appraisal")
    question = {"agency_id": "bao-hiem", "question": "Đã nộp đủ chưa?"}
    await own_province.office.post_act_ok(f"/nominations/{nomination['id']}/consultations", question)

    await inbox.do("y-kien-bao-hiem", "answer_consultation", agrees=True)
    await inbox.do(STANDING_BODY, "pass_appraisal", {"remark": "Đã đối chiếu"})
    await inbox.do(STANDING_BODY, "place_on_decision")
    await inbox.do("so-y-te", "clear_draft")
    await inbox.wait_for_task(SIGNER, "sign")


async def test_a_unit_that_a_movement_honours_sends_its_dossier_by_its_task(anonymous_client):
    office = await sign_in_client(anonymous_client, STANDING_BODY)
    unit = await sign_in_client(anonymous_client, UNIT)
    period = {"begins_on": format_days_ahead(-800)[:10], "ends_on": format_days_ahead(1)[:10]}
    movement_id = await office.open_case("/movements", {"name": "Chuyển đổi số", "plan": "Làm trực tuyến."} | period)
    aims = {"unit_id": UNIT, "award_ids": [MERIT], "targets": "100% hồ sơ trực tuyến"}
    await unit.post_act_ok(f"/movements/{movement_id}/registrations", aims)
    review = {"findings": "Đạt chỉ tiêu.", "honours": [{"unit_id": UNIT, "award_id": MERIT}]}
    await office.post_act_ok(f"/movements/{movement_id}/review", review)

    receipt = await Inbox(anonymous_client).do(UNIT, "nominate_for_movement", dossier=await unit.upload_dossier())
    assert (await unit.read(f"/nominations/{receipt['id']}"))["achievement_id"] == movement_id
    assert await unit.read_list("/tasks", act="nominate_for_movement") == []
