"""A person put forward has a record of their own, which no other unit may put forward.

``anonymous_client`` reaches a shared service with Temporal and the people of tests/seed-data.md.
"""

from datetime import datetime

import pytest

from suyton.domain.working_days import HANOI
from tests.api.callers import ApiClient, Json, read_problem, sign_in_client

pytestmark = pytest.mark.slow

YEAR = datetime.now(HANOI).year
PERSON = "hoang-thi-b"


async def build_proposal(unit: ApiClient, unit_id: str) -> Json:
    person = {"subject_kind": "individual", "subject_id": PERSON, "subject_name": "Hoàng Thị B"}
    return await unit.build_sudden_proposal(unit_id, "Cứu người") | person


async def test_a_proposed_person_has_a_record_that_their_unit_manages(anonymous_client):
    unit = await sign_in_client(anonymous_client, "bao-hiem")
    other = await sign_in_client(anonymous_client, "cao-dang")
    assert read_problem(await unit.get(f"/subjects/{PERSON}")) == (404, "unknown")
    before = {subject["id"] for subject in await unit.read_list("/subjects", unit_id="bao-hiem")}
    proposed = await unit.post_act("/nominations", await build_proposal(unit, "bao-hiem"))
    assert proposed.status_code == 201, proposed.text
    listed = await unit.read_list("/subjects", unit_id="bao-hiem")
    others = before - {"bao-hiem"}  # tests that share the service propose people too
    assert [subject["id"] for subject in listed if subject["id"] not in others] == ["bao-hiem", PERSON]
    initiative = {
        "kind": "initiative",
        "content": {
            "id": "sk-b-1",
            "name": "Tra cứu nhanh",
            "scope": "grassroots",
            "recognised_on": f"{YEAR - 1}-06-01",
        },
    }
    await unit.post_act_ok(f"/subjects/{PERSON}/facts", initiative, 201)
    where = proposed.headers["location"].removeprefix("/api/v1")
    rules = {finding["rule"] for finding in (await unit.read(f"{where}/eligibility"))["findings"]}
    assert {"subject", "one_reward"} <= rules
    refused = await other.post_act("/nominations", await build_proposal(other, "cao-dang"))
    assert read_problem(refused) == (404, "unknown")
    assert read_problem(await other.get(f"/subjects/{PERSON}")) == (404, "unknown")
