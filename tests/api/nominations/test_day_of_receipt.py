"""The real day of receipt decides which rule pack applies, through the whole service.

``anonymous_client`` reaches a shared service with Temporal and the people of tests/seed-data.md.
"""

import pytest

from tests.api.callers import format_days_ahead, read_problem, sign_in_client

pytestmark = pytest.mark.slow

UNIT = "so-thong-tin"


async def test_a_dossier_is_judged_by_the_rule_pack_of_its_day_of_receipt_until_that_day_is_corrected(anonymous_client):
    unit = await sign_in_client(anonymous_client, UNIT)
    standing_body = await sign_in_client(anonymous_client, "so-noi-vu")
    proposal = await unit.build_sudden_proposal(UNIT, "Cứu người năm trước") | {"achieved_from": "2023-11-01"}
    case = f"/nominations/{await unit.open_case('/nominations', proposal | {'year': 2023})}"
    url = f"{case}/day-of-receipt"
    todays_pack = (await standing_body.read(case))["pack_id"]
    entry = {"received_on": "2023-12-08", "reason": "Sổ văn bản đến, số 412"}
    assert read_problem(await unit.post_act(url, entry)) == (403, "not_authorised")
    assert read_problem(await standing_body.post_act(url, entry | {"received_on": format_days_ahead(3)[:10]})) == (
        422,
        "day_ahead",
    )
    assert read_problem(await standing_body.post_act(url, entry | {"received_on": "2023-10-31"})) == (
        422,
        "day_too_early",
    )
    await standing_body.post_act_ok_twice(url, entry)
    assert (await standing_body.read(case))["pack_id"].startswith("2017-10")
    await standing_body.post_act_ok(url, entry | {"received_on": format_days_ahead(-1)[:10]})
    assert (await standing_body.read(case))["pack_id"] == todays_pack
