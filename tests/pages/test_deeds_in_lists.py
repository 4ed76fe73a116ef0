"""Every list says which case it means: by its deed, and by its year unless that is the year under review."""

import pytest

from suyton.adapters.persistence.queries.visibility import Visibility
from tests.api.callers import format_days_ahead, make_unique_key, sign_in_client
from tests.api.nominations.stages import SECRETARY, STANDING_BODY, advance_nomination, create_nomination_at
from tests.pages.signing_in import open_as
from tests.support.statements import capture_statements
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

UNIT = "so-y-te"
MEMBER = "uy-vien-01"


async def nominate_for_two_deeds(client, stage):
    deeds = [f"Cứu trợ {make_unique_key()}" for _ in range(2)]
    return [await create_nomination_at(client, stage, UNIT, achievement=deed) for deed in deeds]


async def assert_pages_name_deeds(client, login, urls, cases):
    for url in urls:
        words = (await open_as(client, login, url)).words
        assert [case["id"] for case in cases if case["achievement_name"] not in words] == [], url
    client.cookies.clear()


async def read_deeds_of_tasks(client, login):
    tasks = await (await sign_in_client(client, login)).read_list("/tasks")
    return {task["subject"]: (task["achievement"], task["year"]) for task in tasks}


def get_deed(case):
    return case["achievement_name"], case["year"]


async def test_the_appraiser_and_the_unit_can_tell_two_nominations_of_one_unit_apart(anonymous_client):
    cases = await nominate_for_two_deeds(anonymous_client, "in_appraisal")
    selection = "&".join(f"nomination_id={case['id']}" for case in cases)
    urls = [
        "/tasks?order=-waiting",
        "/tasks.csv",
        "/nominations",
        "/nominations.csv",
        f"/units/{UNIT}",
        f"/many?act=pass_appraisal&{selection}",
    ]
    await assert_pages_name_deeds(anonymous_client, STANDING_BODY, urls, cases)
    await assert_pages_name_deeds(anonymous_client, UNIT, ["/nominations"], cases)

    tasks = await read_deeds_of_tasks(anonymous_client, STANDING_BODY)
    unit = await sign_in_client(anonymous_client, UNIT)
    overviews = {row["id"]: row for row in await unit.read_list("/nominations/overview", unit_id=UNIT)}
    for case in cases:
        assert tasks[f"nomination:{case['id']}"] == get_deed(case)
        assert overviews[case["id"]]["achievement"] == case["achievement_name"]
        (awaited,) = await unit.read_list(f"/nominations/{case['id']}/awaited")
        assert (awaited["achievement"], awaited["year"]) == get_deed(case)


async def test_an_agenda_and_its_ballot_name_each_deed_and_leave_the_candidates_as_they_are(anonymous_client):
    cases = await nominate_for_two_deeds(anonymous_client, "awaiting_council")
    await assert_pages_name_deeds(anonymous_client, SECRETARY, ["/sittings/new"], cases)

    secretary = await sign_in_client(anonymous_client, SECRETARY)
    ids = [case["id"] for case in cases]
    agenda = {"council_id": "hoi-dong-tdkt", "meets_at": format_days_ahead(0.01), "nomination_ids": ids}
    path = f"/sittings/{await secretary.open_case('/sittings', agenda)}"
    members = [seat["account_id"] for seat in (await secretary.read(path))["seats"] if seat["votes"]]
    await secretary.post_act_ok(f"{path}/presence", {"present": members, "closes_at": format_days_ahead(1)})
    member = await sign_in_client(anonymous_client, MEMBER)
    sitting = await member.read(path)
    ballot_path = f"/ballots/{sitting['ballot_id']}"
    ballot = (await wait_until(lambda: member.get(ballot_path), lambda answer: answer.is_success)).json()

    for answer in (sitting, ballot):
        deeds = {case_id: (deed["achievement"], deed["year"]) for case_id, deed in answer["achievements"].items()}
        assert deeds == {case["id"]: get_deed(case) for case in cases}
    assert set(ballot["slate"][0]) == {"nomination_id", "unit_id", "unit_name", "award_id"}
    assert (await read_deeds_of_tasks(anonymous_client, MEMBER))[f"ballot:{ballot['id']}"] == (None, None)
    await assert_pages_name_deeds(anonymous_client, MEMBER, [path, ballot_path], cases)
    await assert_pages_name_deeds(anonymous_client, SECRETARY, [path, ballot_path], cases)


async def test_the_signer_can_tell_two_decisions_for_one_unit_apart(anonymous_client):
    cases = await nominate_for_two_deeds(anonymous_client, "awaiting_decision")
    await assert_pages_name_deeds(
        anonymous_client, STANDING_BODY, [f"/decisions/new?award_id={cases[0]['award_id']}"], cases
    )
    cases = [await advance_nomination(anonymous_client, case["id"], "in_signing") for case in cases]

    tasks = await read_deeds_of_tasks(anonymous_client, "pho-chu-tich")
    assert [tasks[f"decision:{case['decision_id']}"] for case in cases] == [get_deed(case) for case in cases]
    await assert_pages_name_deeds(anonymous_client, "pho-chu-tich", ["/tasks", "/decisions"], cases)


async def test_deeds_take_one_query_and_are_found_only_for_those_who_may_read_them(anonymous_client, service):
    ids = [case["id"] for case in await nominate_for_two_deeds(anonymous_client, "in_appraisal")]
    queries = service.database.case_queries

    with capture_statements(service.database.engine) as statements:
        deeds = queries.find_deeds("nomination", ids, Visibility(reads_everything=False, unit_ids=(UNIT,)))

    assert set(deeds) == set(ids)
    assert len([statement for statement in statements if "nominations.is_school_year" in statement]) == 1
    assert queries.find_deeds("nomination", ids, Visibility(reads_everything=False, unit_ids=("so-giao-duc",))) == {}


@pytest.mark.parametrize(("year_under_review", "is_shown"), [(2023, False), (2024, True)])
async def test_a_task_shows_its_year_unless_that_is_under_review(visitor, monkeypatch, year_under_review, is_shown):
    monkeypatch.setattr("api.pages.base.request_context.get_year_under_review", lambda *_: year_under_review)
    await open_as(visitor, STANDING_BODY, "/tasks")
    assert ('<small class="deed">2023</small>' in (await visitor.get("/tasks")).text) is is_shown


async def test_the_signer_is_told_once_how_many_decisions_wait(visitor):
    words = (await open_as(visitor, "pho-chu-tich", "/tasks")).words
    assert "việc đang chờ" not in words  # "tasks waiting"
    assert "quyết định cho" not in words  # "decisions for"
