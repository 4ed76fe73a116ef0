"""Facts through the API: who may declare, confirm and read them, and what is invalid.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

import pytest

from tests.api.callers import Json, make_unique_key, read_problem, sign_in_client

UNIT = "/subjects/ban-dan-toc"
RATING: Json = {"kind": "rating", "content": {"year": 2022, "level": "excellent"}}


async def test_a_unit_declares_and_the_standing_body_confirms_each_once(unit, standing_body):
    before = (await unit.read(UNIT))["facts"]
    key = make_unique_key()
    declared = await unit.post_act(f"{UNIT}/facts", RATING, key=key)
    again = await unit.post_act(f"{UNIT}/facts", RATING, key=key)
    assert (declared.status_code, again.json()) == (201, declared.json())
    other = RATING | {"content": {"year": 2021, "level": "good"}}
    refused = await unit.post_act(f"{UNIT}/facts", other, key=key)
    assert read_problem(refused) == (409, "idempotency_key_reused")
    facts = (await unit.read(UNIT))["facts"]
    (fact,) = [fact for fact in facts if fact not in before]
    assert (fact["standing"], fact["content"]["level"]) == ("declared", "excellent")
    path = f"{UNIT}/facts/{fact['id']}"
    assert read_problem(await unit.post_act(f"{path}/confirm", {})) == (403, "not_authorised")
    confirmed = await standing_body.post_act(f"{path}/confirm", {})
    assert confirmed.json()["stage"] == "confirmed"
    assert read_problem(await standing_body.post_act(f"{path}/confirm", {})) == (409, "wrong_stage")
    assert read_problem(await standing_body.post_act(f"{path}/strike", {"reason": " "})) == (422, "reason_missing")
    struck = await standing_body.post_act(f"{path}/strike", {"reason": "Nhầm năm"})
    assert struck.json()["stage"] == "struck"


async def test_only_the_standing_body_closes_a_year_and_only_once(unit, standing_body):
    path = f"{UNIT}/years/2019/close"
    assert read_problem(await unit.post_act(path, {})) == (403, "not_authorised")
    assert (await standing_body.post_act(path, {})).json()["stage"] == "year_closed"
    assert read_problem(await standing_body.post_act(path, {})) == (409, "wrong_stage")
    assert read_problem(await standing_body.post_act(f"{UNIT}/years/1800/close", {})) == (422, "fact_invalid")
    assert read_problem(await standing_body.post_act(f"{UNIT}/years/{10**25}/close", {})) == (422, "unrecordable")


IMPOSSIBLE: dict[str, Json] = {
    "level": {"kind": "rating", "content": {"year": 2022, "level": "splendid"}},
    "year": {"kind": "rating", "content": {"level": "good"}},
    "colour": {"kind": "rating", "content": {"year": 2022, "level": "good", "colour": "red"}},
    "value": {
        "kind": "share",
        "content": {"year": 2022, "what": "advanced_worker", "value": {"numerator": 3, "denominator": 2}},
    },
    "to": {"kind": "discipline", "content": {"level": "warning", "since": "2022-02-01", "to": "2022-01-01"}},
}


@pytest.mark.parametrize("field", IMPOSSIBLE)
async def test_an_invalid_fact_is_refused_by_its_field(unit, field):
    refused = await unit.post_act(f"{UNIT}/facts", IMPOSSIBLE[field])
    assert read_problem(refused) == (422, "fact_invalid")
    assert refused.json()["facts"]["field"] == field


async def test_nobody_declares_facts_for_another_unit_or_reads_its_record(client_without_temporal):
    for login in ("so-y-te", "truong-khoi", "quan-tri"):
        outsider = await sign_in_client(client_without_temporal, login)
        assert read_problem(await outsider.post_act(f"{UNIT}/facts", RATING)) == (404, "unknown"), login
        assert read_problem(await outsider.get(UNIT)) == (404, "unknown"), login
        assert read_problem(await outsider.get("/subjects", unit_id="ban-dan-toc")) == (404, "unknown")


async def test_an_unknown_subject_fact_or_paper_is_refused(standing_body):
    assert read_problem(await standing_body.get("/subjects/nobody")) == (404, "unknown")
    assert read_problem(await standing_body.post_act("/subjects/nobody/facts", RATING)) == (404, "unknown")
    assert read_problem(await standing_body.post_act(f"{UNIT}/facts/f-0/confirm", {})) == (404, "unknown")
    paper = {"sha256": "ab" * 32, "size": 1, "media_type": "application/pdf"}
    missing = await standing_body.post_act(f"{UNIT}/facts", RATING | {"evidence": paper})
    assert read_problem(missing) == (422, "document_missing")


async def test_a_unit_finds_its_own_subjects(unit):
    (own,) = await unit.read_list("/subjects", unit_id="ban-dan-toc")
    assert (own["id"], own["kind"]) == ("ban-dan-toc", "collective")
