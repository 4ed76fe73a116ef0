"""Each of a unit's everyday questions takes one request."""

import pytest

from tests.api.callers import API, read_problem, sign_in_client
from tests.api.nominations.stages import UNIT, advance_nomination, create_nomination_at
from tests.environments.province import get_this_year
from tests.environments.service import run_service
from tests.environments.temporal import running_dev_server
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
async def service(tmp_path_factory):
    """Run a service of this file's own, since a bloc has only one round a year."""
    async with running_dev_server() as server, run_service(server.client, tmp_path_factory.mktemp("reads")) as own:
        yield own


async def test_a_unit_follows_its_nomination_to_the_signed_decision(anonymous_client):
    unit = await sign_in_client(anonymous_client, UNIT)
    case_id = (await create_nomination_at(anonymous_client, "in_council"))["id"]

    async def list_own(**filters):
        return {row["id"]: row["is_closed"] for row in await unit.read_list("/nominations", unit_id=UNIT, **filters)}

    async def list_awaited():
        return [
            (task["action"], task["role"])
            for task in (await unit.read(f"/nominations/{case_id}/summary"))["waiting_for"]
        ]

    assert (await list_own(is_closed=False))[case_id] is False
    assert case_id not in await list_own(is_closed=True)
    assert await list_awaited() == [("review_in_council", "council")]
    await advance_nomination(anonymous_client, case_id, "in_signing")
    assert await list_awaited() == [("sign_and_issue", "peoples_committee")]

    await advance_nomination(anonymous_client, case_id, "awarded")
    assert (await list_own(is_closed=True))[case_id] is True
    assert case_id not in await list_own(is_closed=False)
    decision = (await unit.read(f"/nominations/{case_id}/summary"))["decision"]
    (recipient,) = (await unit.read(f"/decisions/{decision['id']}"))["recipients"]
    assert decision["citation"] == recipient["merit"] != ""
    assert (await unit.get(decision["pdf_href"].removeprefix(API))).content.startswith(b"%PDF")

    events = await unit.read_list("/events", nomination_id=case_id)
    assert [(event["stage"], event["is_closed"]) for event in events[-2:]] == [("in_signing", False), ("awarded", True)]
    assert await unit.read_list("/events", case=case_id) == events
    assert await unit.read_list("/events", case=case_id, unit_id=UNIT, type="awarded") == events[-1:]
    assert await unit.read_list("/events", case=decision["id"], type="issued")
    assert len(await unit.read_list("/history", chain=case_id)) == len(events)
    assert read_problem(await unit.get("/events", nomination_id=f"{case_id}x")) == (404, "unknown")
    assert read_problem(await unit.get("/events", case=f"{case_id}x")) == (404, "unknown")
    assert read_problem(await unit.get("/events", unit_id="so-y-tee")) == (404, "unknown")


async def test_a_unit_that_has_voted_is_told_who_has_not(anonymous_client):
    unit = await sign_in_client(anonymous_client, UNIT)
    case = await create_nomination_at(anonymous_client, "in_ballot")
    ballot_id = (await unit.read(f"/rounds/{case['round_id']}"))["ballot_id"]
    await unit.post_act_ok(f"/ballots/{ballot_id}/papers", {"choices": {}, "rest": "yes"})
    (awaited,) = (await unit.read(f"/nominations/{case['id']}/summary"))["waiting_for"]
    assert (awaited["action"], len(awaited["who"])) == ("cast", 2)


async def test_a_consulted_agency_finds_the_case_in_the_audit_log(anonymous_client):
    standing_body, agency = [
        await sign_in_client(anonymous_client, login) for login in ("so-noi-vu", "y-kien-bao-hiem")
    ]
    case_id = (await create_nomination_at(anonymous_client, "in_appraisal"))["id"]
    assert await agency.read_list("/history", nomination_id=case_id) == []
    await standing_body.post_act_ok(
        f"/nominations/{case_id}/consultations", {"agency_id": "bao-hiem", "question": "Có nợ không?"}
    )
    own = await agency.read_list(f"/nominations/{case_id}/history")
    assert await agency.read_list("/history", nomination_id=case_id) == own != []


async def test_a_measure_declared_after_the_appraisal_logs_those_who_see_its_warning(anonymous_client, service):
    person = {"subject_kind": "individual", "subject_name": "Hà Văn Kỷ", "honorific": "mr", "post": "Chuyên viên"}
    case = await create_nomination_at(anonymous_client, "in_signing", **person)
    subject_id = case["subject_id"]
    unit = await sign_in_client(anonymous_client, UNIT)
    measure = {"kind": "discipline", "content": {"level": "demotion", "since": f"{get_this_year() - 1}-06-01"}}
    await unit.post_act_ok(
        f"/subjects/{subject_id}/facts", measure | {"evidence": await unit.upload_paper("other")}, 201
    )
    member = await sign_in_client(anonymous_client, "uy-vien-01")
    assert (await member.read(f"/nominations/{case['id']}/summary"))["warnings"]
    await open_as(anonymous_client, "pho-chu-tich", f"/decisions/{case['decision_id']}")
    readers = {who for _, who in service.database.user_data.list_discipline_record_readers(subject_id)}
    assert readers == {"uy-vien-01", "pho-chu-tich"}
