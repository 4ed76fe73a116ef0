"""A slip outside a case can be mended, or the page says beforehand that the act is final.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

import re
from datetime import datetime, timedelta

import pytest

from suyton.domain.working_days import HANOI
from tests.api.callers import read_problem
from tests.pages.page_reading import submit_through_review
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

UNIT = "/units/so-y-te"
WHY = {"reason": "Ghi nhầm"}
LAUNCH = {"name": "Chuyển đỏi xanh", "begins_on": "2026-01-01", "ends_on": "2072-12-31", "plan": "Kế hoạch"}
CORRECTION = {"name": "Giao thông nông thôn", "begins_on": "2026-01-01", "ends_on": "2027-12-31"}
FINAL = "không thể rút lại"  # "cannot be undone"


def format_day(days):
    return str(datetime.now(HANOI).date() + timedelta(days))


def build_ending(days, **more):
    return {"ended_on": format_day(days), "decision_number": "9/QĐ"} | more


async def test_a_units_changes_are_taken_back_from_the_last_to_the_first(standing_body, unit, sqlite_database):
    first = await standing_body.read(UNIT)
    await standing_body.post_act_ok(
        f"{UNIT}/names", {"name": "Sở Mới", "valid_from": format_day(-9), "decision_number": "1"}, 201
    )
    renamed = await standing_body.read(UNIT)
    for act, more in (("dissolution", {}), ("merger", {"successor_id": "so-tu-phap"})):
        await standing_body.post_act_ok(f"{UNIT}/{act}", build_ending(-1, **more))
        assert read_problem(await unit.post_act(f"{UNIT}/taking-back", WHY)) == (403, "not_authorised")
        await standing_body.post_act_ok_twice(f"{UNIT}/taking-back", WHY)
        assert await standing_body.read(UNIT) == renamed
    await standing_body.post_act_ok(f"{UNIT}/taking-back", WHY)
    assert await standing_body.read(UNIT) == first
    assert read_problem(await standing_body.post_act(f"{UNIT}/taking-back", WHY)) == (409, "no_unit_change")
    assert list(sqlite_database.case_queries.find_broken_audit_links()) == []


async def test_a_planned_merger_leaves_the_unit_active_and_can_be_rescheduled_on_the_page(
    standing_body, client_without_temporal
):
    await standing_body.post_act_ok(f"{UNIT}/merger", build_ending(60, successor_id="so-tu-phap"))
    await standing_body.post_act_ok(f"{UNIT}/spelling", {"name": "Sở Y Tế"})
    await standing_body.post_act_ok(f"{UNIT}/parent", {"parent_id": "so-tu-phap"})
    later = build_ending(180, successor_id="so-tu-phap")
    assert "undo that change" in (await standing_body.post_act(f"{UNIT}/merger", later)).text

    page = await open_as(client_without_temporal, "so-noi-vu", UNIT)
    assert "Sẽ sáp nhập vào Sở Tư pháp" in page.words  # "Will be merged into the Department of Justice"
    assert "Đã kết thúc" not in page.words  # "Ended"
    assert {"respell_unit", "set_unit_parent"} <= page.acts - {"merge_unit"}
    review = await submit_through_review(client_without_temporal, page.form("take_back_unit_change"), WHY)
    assert "Sở Tư pháp" in review.words
    assert "take_back_unit_change" not in (await open_as(client_without_temporal, "so-noi-vu", UNIT)).acts
    await standing_body.post_act_ok(f"{UNIT}/merger", later)


async def test_the_history_names_a_unit_as_successor_although_a_login_has_its_id(
    standing_body, client_without_temporal
):
    await standing_body.post_act_ok(f"{UNIT}/merger", build_ending(0, successor_id="so-tu-phap"))
    words = (await open_as(client_without_temporal, "so-noi-vu", UNIT)).words
    assert re.search(r"Đơn vị kế tục ?Sở Tư pháp", words)  # "Successor unit: Department of Justice"


async def test_a_movement_is_found_under_its_corrected_name_and_dates(standing_body, client_without_temporal):
    movement = "/movements/" + await standing_body.open_case("/movements", LAUNCH)
    await standing_body.post_act_ok(f"{movement}/last-day", {"dossiers_due_on": "2027-12-15"})
    form = (await open_as(client_without_temporal, "so-noi-vu", movement)).form("correct_movement")
    assert (await client_without_temporal.post(form.action, data=form.untouched | CORRECTION)).status_code == 303

    (shown,) = await standing_body.read_list("/movements")
    assert shown.items() >= CORRECTION.items()
    (task,) = [task for task in await standing_body.read_list("/tasks") if task["act"] == "review_movement"]
    assert (task["title"], task["until"][:10]) == (CORRECTION["name"], CORRECTION["ends_on"])
    url = (
        f"/proposals?unit_id=so-y-te&award_id=provincial_certificate_of_merit&kind=movement&achievement={shown['name']}"
    )
    assert "15/12/2027" in (await open_as(client_without_temporal, "so-y-te", url)).words


async def test_two_movements_never_share_a_name(standing_body):
    first = await standing_body.open_case("/movements", LAUNCH)
    await standing_body.post_act_ok_twice(f"/movements/{first}/correction", CORRECTION)
    assert read_problem(await standing_body.post_act("/movements", LAUNCH | CORRECTION)) == (409, "name_taken")
    second = await standing_body.open_case("/movements", LAUNCH | {"name": "Cao điểm"})
    assert read_problem(await standing_body.post_act(f"/movements/{second}/correction", CORRECTION)) == (
        409,
        "name_taken",
    )


@pytest.mark.parametrize(
    ("login", "url", "act", "typed"),
    [
        ("so-noi-vu", "/blocs", "found_bloc", {"name": "Khối mới"}),
        ("so-noi-vu", "/movements", "launch_movement", LAUNCH | {"name": "Cao điểm"}),
        ("so-y-te", "/movements/chuyen-doi-xanh", "join_movement", {"targets": "Đạt hết"}),
        ("so-noi-vu", "/movements/chuyen-doi-xanh", "review_movement", {"findings": "Rất tốt"}),
        ("so-noi-vu", "/subjects/so-y-te", "close_year", {"year": "2021"}),
    ],
)
async def test_a_final_act_says_so_on_its_review_page(standing_body, client_without_temporal, login, url, act, typed):
    await standing_body.open_case("/movements", LAUNCH)
    page = await open_as(client_without_temporal, login, url)
    html = (await client_without_temporal.get(url)).text
    assert 'name="review" value="first"' in html.partition(f'id="{act}"')[2].partition("</form>")[0]
    review = await submit_through_review(client_without_temporal, page.form(act), typed)
    assert FINAL in review.words
    assert next(iter(typed.values())) in review.words


async def test_a_saved_draft_for_the_officers_former_unit_explains_the_refusal_to_open(admin, client_without_temporal):
    url = "/proposals?unit_id=so-y-te&award_id=provincial_certificate_of_merit&kind=sudden&draft_id=1"
    assert "Không thể lập" not in (await open_as(client_without_temporal, "so-y-te", url)).words  # "Cannot create"
    await admin.post_act_ok(
        "/people/so-y-te/offices", {"office": "unit_officer/so-tu-phap", "begins_on": format_day(0)}
    )
    await admin.post_act_ok("/people/so-y-te/relief", {"office": "unit_officer/so-y-te"} | WHY)
    # In English: "continue the Department of Health's nomination"
    assert "viết tiếp đề nghị của Sở Y tế" in (await open_as(client_without_temporal, "so-y-te", url)).words
