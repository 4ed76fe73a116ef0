"""A unit that was merged or dissolved is neither offered nor awaited, and another member does its cross-check.

``bloc`` drives this year's open round of three units: `LEADER`, `DEPUTY` and `UNIT`.
"""

from datetime import UTC, datetime, timedelta

import pytest

from suyton.domain.alarms import Alarm, AlarmKind
from suyton.domain.roles_and_permissions import Role
from suyton.domain.working_days import to_local_date
from tests.api.callers import FLAG, MERIT, format_days_ahead
from tests.api.nominations.stages import BLOC, DEPUTY, LEADER, STANDING_BODY, UNIT
from tests.api.rounds.bloc import LEADERS, Bloc, format_today
from tests.environments.province import get_this_year
from tests.pages.page_reading import open_page
from tests.pages.signing_in import open_as
from tests.provinces.province import get_id

pytestmark = pytest.mark.slow

RING = {
    "checks": [
        {"unit_id": DEPUTY, "by_unit_id": LEADER},
        {"unit_id": UNIT, "by_unit_id": DEPUTY},
        {"unit_id": LEADER, "by_unit_id": UNIT},
    ]
}


async def list_checks_to_do(province, login):
    """List the names of the units that this person has a task to cross-check."""
    tasks = await (await province.sign_in(login)).read_list("/tasks")
    return [task["title"] for task in tasks if task["act"] == "cross_check_score"]


async def get_name(bloc, unit_id):
    return next(line["unit_name"] for line in (await bloc.read())["scores"] if line["unit_id"] == unit_id)


async def test_the_form_for_cross_checks_neither_assigns_nor_offers_an_ended_unit(bloc, own_province):
    await bloc.end_unit(UNIT, successor_id=LEADER)
    form = (await open_as(own_province.client, LEADER, f"{bloc.path}/checks")).form("assign_checks")
    options = {control.name: control.options for control in form.controls if control.type == "select"}
    assert options == {f"checker:{LEADER}": ["", DEPUTY], f"checker:{DEPUTY}": ["", LEADER]}
    assert (form.untouched[f"checker:{LEADER}"], form.untouched[f"checker:{DEPUTY}"]) == ([DEPUTY], [LEADER])


@pytest.mark.parametrize("is_assigned_first", [True, False])
async def test_another_member_gets_and_does_the_cross_check_of_a_merged_unit(bloc, own_province, is_assigned_first):
    await bloc.score({LEADER: 95, DEPUTY: 90})
    if is_assigned_first:
        await bloc.post_act_ok("checks", RING)
    await bloc.end_unit(UNIT, successor_id=LEADER)
    if not is_assigned_first:
        await bloc.post_act_ok("checks", RING)

    assert await list_checks_to_do(own_province, DEPUTY) == [await get_name(bloc, LEADER)]
    form = (await open_as(own_province.client, DEPUTY, bloc.path)).form("cross_check_score")
    assert (await own_province.client.post(form.action, data=form.untouched | {"score": "95"})).status_code == 303
    assert await list_checks_to_do(own_province, DEPUTY) == []
    assert (await bloc.read())["unchecked_unit_ids"] == [DEPUTY]


async def test_another_member_checks_a_score_sheet_in_place_of_a_dissolved_unit(bloc, own_province):
    await bloc.post_act_ok("score-table", {"criteria": [{"code": "A", "name": "Nhiệm vụ", "maximum": 100}]})
    sheet = {"unit_id": LEADER, "table_version": 1, "lines": [{"code": "A", "points": 95}]}
    await bloc.post_act_ok("self-sheets", sheet)
    await bloc.post_act_ok("checks", RING)
    await bloc.end_unit(UNIT)

    browser = own_province.client
    assert f"{bloc.path}/sheets/{LEADER}" in (await open_as(browser, DEPUTY, bloc.path)).links
    assert (await open_page(browser, f"{bloc.path}/sheets/{UNIT}")).acts.isdisjoint({"cross_check_sheet"})
    form = (await open_page(browser, f"{bloc.path}/sheets/{LEADER}")).form("cross_check_sheet")
    assert (await browser.post(form.action, data=form.untouched)).status_code == 303
    assert (await bloc.read())["unchecked_unit_ids"] == []


async def test_a_cross_check_goes_back_to_its_unit_when_the_merger_is_taken_back(bloc, own_province):
    await bloc.score({LEADER: 95})
    await bloc.post_act_ok("checks", RING)
    await bloc.end_unit(UNIT, successor_id=DEPUTY)
    assert len(await list_checks_to_do(own_province, DEPUTY)) == 1

    await bloc.office.post_act_ok(f"/units/{UNIT}/taking-back", {"reason": "Ghi nhầm"})
    assert [len(await list_checks_to_do(own_province, login)) for login in (DEPUTY, UNIT)] == [0, 1]
    check = {"unit_id": LEADER, "by_unit_id": DEPUTY, "score": 95}
    assert (await bloc.post_act_ok("cross-checks", check, by=DEPUTY, status=403))["code"] == "checked_by_another"


async def test_a_cross_check_moves_on_the_day_on_which_a_planned_dissolution_takes_effect(bloc, own_province):
    await bloc.score({LEADER: 95})
    await bloc.post_act_ok("checks", RING)
    later = datetime.now(UTC) + timedelta(days=3)
    ending = {"decision_number": "9/QĐ-UBND", "ended_on": to_local_date(later).isoformat()}
    await bloc.office.post_act_ok(f"/units/{UNIT}/dissolution", ending)
    assert await list_checks_to_do(own_province, DEPUTY) == []

    own_province.database.round_tasks.refresh_tasks(later)
    assert len(await list_checks_to_do(own_province, DEPUTY)) == 1


async def test_the_consistency_check_accepts_the_tasks_from_before_and_after_an_ending(bloc, own_province):
    await bloc.score({LEADER: 95})
    await bloc.post_act_ok("checks", RING)
    await bloc.end_unit(UNIT, successor_id=DEPUTY)
    database = own_province.database
    for days_ago in (0, 2):
        database.round_tasks.refresh_tasks(datetime.now(UTC) - timedelta(days=days_ago))
        assert list(database.consistency.find_violations()) == []


async def test_a_successor_has_no_task_to_check_the_unit_that_it_has_absorbed(bloc, own_province):
    await bloc.score({UNIT: 89})
    await bloc.post_act_ok("checks", RING)
    await bloc.end_unit(UNIT, successor_id=DEPUTY)
    assert await list_checks_to_do(own_province, DEPUTY) == []
    await bloc.post_act_ok("cross-checks", {"unit_id": UNIT, "by_unit_id": LEADER, "score": 89})


async def test_the_score_of_a_merged_unit_is_still_checked_and_can_get_another_checker(bloc, own_province):
    await bloc.score({UNIT: 89})
    await bloc.post_act_ok("checks", RING)
    await bloc.end_unit(UNIT, successor_id=LEADER)
    assert await list_checks_to_do(own_province, DEPUTY) == [await get_name(bloc, UNIT)]
    form = (await open_as(own_province.client, LEADER, f"{bloc.path}/checks")).form("assign_checks")
    assert form.untouched[f"checker:{UNIT}"] == [DEPUTY]


async def test_whoever_takes_over_a_cross_check_is_notified_once(bloc, own_province):
    await bloc.score({LEADER: 95})
    await bloc.post_act_ok("checks", RING)
    await bloc.end_unit(UNIT)
    own_province.database.round_tasks.refresh_tasks(datetime.now(UTC))
    notices = await (await own_province.sign_in(DEPUTY)).read_list("/notices")
    checked_names = [notice["facts"]["unit"] for notice in notices if notice["code"] == "check_assigned"]
    assert checked_names == [await get_name(bloc, LEADER), await get_name(bloc, UNIT)]


async def test_a_merged_units_higher_score_is_not_said_to_keep_the_leading_unit_off_the_ballot(bloc, own_province):
    await bloc.propose(DEPUTY, FLAG)
    await bloc.score({UNIT: 99, DEPUTY: 95, LEADER: 90})
    forecast = "sẽ không được lên phiếu"  # "will not be on the ballot"
    assert forecast in (await open_as(own_province.client, LEADER, bloc.path)).words
    await bloc.end_unit(UNIT, successor_id=LEADER)
    assert forecast not in (await open_as(own_province.client, LEADER, bloc.path)).words


async def test_no_page_of_the_leader_awaits_the_score_of_a_merged_unit(bloc, own_province):
    await bloc.score({LEADER: 95, DEPUTY: 90})
    await bloc.end_unit(UNIT, successor_id=LEADER)
    home = await open_as(own_province.client, LEADER, "/tasks")
    assert "Đang chờ" not in home.words  # "Waiting for"
    assert f"{bloc.path}/scores" in home.links

    scores = await open_page(own_province.client, f"{bloc.path}/scores")
    assert "2/3" not in scores.words
    form = scores.form("adopt_scores")
    assert f"points:{UNIT}:" not in form.fields
    assert (await own_province.client.post(form.action, data=form.untouched)).status_code == 303


async def test_the_successor_of_a_merged_deputy_checks_only_in_its_own_name(bloc, own_province):
    await bloc.score({LEADER: 95, UNIT: 89})
    await bloc.end_unit(DEPUTY, successor_id=UNIT)
    form = (await open_as(own_province.client, UNIT, bloc.path)).form("cross_check_score")
    assert form.untouched["by_unit_id"] == [UNIT]
    assert form.untouched["unit_id"] == [LEADER]


async def test_before_the_adoption_the_leader_reads_whose_scores_nobody_checked(bloc, own_province):
    await bloc.score({LEADER: 95, DEPUTY: 90})
    await bloc.post_act_ok("cross-checks", {"unit_id": DEPUTY, "by_unit_id": LEADER, "score": 90})
    warning = "chưa được chấm chéo:"  # "not cross-checked yet"
    leader_name = await get_name(bloc, LEADER)
    early_form = await open_as(own_province.client, LEADER, f"{bloc.path}/scores?missing=1")
    assert f"{warning} {leader_name}." in early_form.words

    await bloc.score({UNIT: 89})
    for url in ("/tasks", bloc.path, f"{bloc.path}/scores"):
        page = await open_as(own_province.client, LEADER, url)
        assert f"{warning} {await get_name(bloc, UNIT)}; {leader_name}." in page.words, url
    assert (await bloc.read())["unchecked_unit_ids"] == [UNIT, LEADER]


async def test_reminders_neither_reach_nor_name_a_merged_unit(bloc, own_province):
    await bloc.score({LEADER: 95})
    await bloc.end_unit(UNIT, successor_id=LEADER)
    round_ = own_province.database.case_queries.get_round(get_id(bloc.path))
    alarms = [Alarm(round_.scores_due_at, kind, round_.scores_due_at) for kind in AlarmKind]
    own_province.database.cases.record_alarms(round_.chain, alarms, Role.CHAIRMAN, datetime.now(UTC))

    assert await (await own_province.sign_in(UNIT)).read_list("/notices") == []
    (overdue,) = await (await own_province.sign_in(LEADER)).read_list("/notices")
    assert overdue["facts"]["units"] == await get_name(bloc, DEPUTY)


async def test_the_plan_does_not_await_the_registration_of_an_ended_unit(own_province):
    year = get_this_year()
    await own_province.office.post_act_ok(f"/blocs/{BLOC}/years/{year}/leaders", LEADERS)
    form = (await open_as(own_province.client, LEADER, f"/blocs/{BLOC}?year={year}")).form("launch_year")
    await own_province.client.post(form.action, data=form.untouched | {"plan": "Kế hoạch năm"})
    bloc = Bloc(own_province, f"/rounds/{year}.{BLOC}")
    await bloc.end_unit(UNIT)
    assert await get_name(bloc, UNIT) not in (await open_page(own_province.client, bloc.path)).words


async def test_the_minutes_do_not_name_a_merged_unit_as_deputy(bloc, own_province):
    await bloc.propose(UNIT, MERIT)
    await bloc.end_unit(DEPUTY, successor_id=LEADER)
    await bloc.score({LEADER: 95, UNIT: 89})
    await bloc.adopt({LEADER: 95, UNIT: 89})
    await bloc.open_ballot()
    await bloc.vote_yes([LEADER, UNIT])
    minutes = " ".join((await own_province.read_paper(bloc.path, "bloc_minutes", "papers")).split())
    assert "Khối trưởng" in minutes  # "Bloc leader"
    assert "Khối phó" not in minutes  # "Deputy leader"


async def test_pages_and_minutes_use_the_name_that_a_member_got_during_the_round(bloc, own_province):
    old_name = await get_name(bloc, LEADER)
    renaming = {"name": "Sở Tên Mới", "valid_from": format_today(), "decision_number": "7/QĐ-UBND"}
    await bloc.office.post_act_ok(f"/units/{LEADER}/names", renaming, 201)
    await bloc.propose(UNIT, MERIT)
    scores = {LEADER: 95, DEPUTY: 90, UNIT: 89}
    await bloc.score(scores)
    assert old_name not in (await open_as(own_province.client, DEPUTY, f"{bloc.path}/checks")).words

    await bloc.adopt(scores)
    await bloc.open_ballot()
    await bloc.vote_yes([LEADER, DEPUTY, UNIT])
    minutes = " ".join((await own_province.read_paper(bloc.path, "bloc_minutes", "papers")).split())
    assert "Sở Tên Mới" in minutes
    assert old_name not in minutes


async def test_a_planned_year_offers_no_ended_unit_as_member_or_leader(own_province):
    year = get_this_year()
    await own_province.office.post_act_ok(f"/blocs/{BLOC}/years/{year}/leaders", LEADERS)
    await Bloc(own_province, "").end_unit(DEPUTY)
    page = await open_as(own_province.client, STANDING_BODY, f"/blocs/{BLOC}?year={year}")
    offered_values = {
        value for control in page.form("rotate_bloc").controls for value in (control.value, *control.options)
    }
    assert offered_values & {LEADER, DEPUTY, UNIT} == {LEADER, UNIT}


async def test_the_officer_of_a_merged_unit_is_told_so_and_not_offered_to_nominate(bloc, own_province):
    await bloc.end_unit(UNIT, successor_id=LEADER)
    for url in ("/tasks", "/nominations"):
        assert "/proposals" not in (await open_as(own_province.client, UNIT, url)).links, url
    for url in ("/tasks", "/proposals"):
        words = (await open_page(own_province.client, url)).words
        assert f"Sáp nhập vào {await get_name(bloc, LEADER)}" in words, url  # "Merged into"
        assert "Hãy hỏi Khối trưởng" not in words, url  # "Ask the bloc leader"
    successors_home = await open_as(own_province.client, LEADER, "/tasks")
    assert ("/proposals" in successors_home.links, "Sáp nhập vào" in successors_home.words) == (True, False)


async def test_a_successor_has_no_task_to_report_for_a_merged_unit_in_a_movement(bloc, own_province):
    launch = {"name": "Chuyển đổi số", "plan": "Cả tỉnh", "begins_on": format_today()}
    movement_id = await bloc.office.open_case("/movements", launch | {"ends_on": format_days_ahead(90)[:10]})
    registration = {"unit_id": UNIT, "award_ids": [], "targets": "Hồ sơ trực tuyến"}
    await (await own_province.sign_in(UNIT)).post_act_ok(f"/movements/{movement_id}/registrations", registration)
    await bloc.end_unit(UNIT, successor_id=DEPUTY)
    tasks = await (await own_province.sign_in(DEPUTY)).read_list("/tasks")
    assert [task["act"] for task in tasks] == ["submit_self_score"]


async def test_an_ended_agency_is_not_offered_for_a_consultation(own_province):
    admin = await own_province.sign_in("quan-tri")
    for unit_id in (DEPUTY, UNIT):
        office = {"office": f"agency_officer/{unit_id}", "begins_on": format_today()}
        await admin.post_act(f"/people/{unit_id}/offices", office)
    unit = await own_province.sign_in(LEADER)
    case_id = await unit.open_case("/nominations", await unit.build_sudden_proposal(LEADER, "Cứu nạn"))
    await Bloc(own_province, "").end_unit(UNIT)
    form = (await open_as(own_province.client, STANDING_BODY, f"/nominations/{case_id}")).form("consult")
    offered_values = {value for control in form.controls for value in (control.value, *control.options)}
    assert offered_values & {DEPUTY, UNIT} == {DEPUTY}
