"""A thematic movement from its launch to its review, through the API.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

from tests.api.callers import MERIT, read_problem, sign_in_client

LAUNCH = {
    "name": "Chuyển đổi số 2026-2030",
    "begins_on": "2026-02-01",
    "ends_on": "2030-12-31",
    "plan": "Mọi thủ tục làm trực tuyến.",
}
HERE = "/movements/chuyen-doi-so-2026-2030"
AIMS = {"unit_id": "ban-dan-toc", "award_ids": [MERIT], "targets": "100% hồ sơ trực tuyến"}


async def test_the_standing_body_launches_a_movement_and_units_join_it(
    client_without_temporal, unit, standing_body, sqlite_database
):
    assert read_problem(await unit.post_act("/movements", LAUNCH)) == (403, "not_authorised")
    reversed_ = {**LAUNCH, "ends_on": "2025-12-31"}
    assert read_problem(await standing_body.post_act("/movements", reversed_)) == (422, "period_reversed")
    await standing_body.post_act_ok_twice("/movements", LAUNCH, 201)
    assert read_problem(await standing_body.post_act("/movements", LAUNCH)) == (409, "wrong_stage")
    for notified in ("ban-dan-toc", "so-y-te"):
        notices = await (await sign_in_client(client_without_temporal, notified)).read_list("/notices")
        assert [notice["code"] for notice in notices] == ["movement_launched"], "each unit, once"

    assert read_problem(await standing_body.post_act(f"{HERE}/registrations", AIMS)) == (403, "not_authorised")
    await unit.post_act_ok(f"{HERE}/registrations", AIMS)
    (movement,) = await unit.read_list("/movements")
    assert movement["registrations"]["ban-dan-toc"]["targets"] == AIMS["targets"]

    reviewed = await standing_body.post_act(f"{HERE}/review", {"findings": "Ba mươi đơn vị đạt chỉ tiêu."})
    assert reviewed.json()["stage"] == "reviewed"
    assert list(sqlite_database.case_queries.find_broken_audit_links()) == []


async def test_a_unit_is_proposed_for_a_movement_by_the_movements_name(standing_body, sqlite_database):
    await standing_body.post_act("/movements", LAUNCH)
    (deed,) = sqlite_database.case_queries.list_unit_achievements("ban-dan-toc")
    assert (deed.id, deed.name) == ("chuyen-doi-so-2026-2030", LAUNCH["name"])
    assert [str(deed.first_day), str(deed.last_day)] == [LAUNCH["begins_on"], LAUNCH["ends_on"]]
