"""On the way to a first proposal, each incomplete request is answered with what is missing.

``anonymous_client`` reaches a shared service with Temporal and the people of tests/seed-data.md.
``client_without_temporal`` reaches a test's own province, which has no cases.
"""

import pytest

from tests.api.callers import API, KINDS, MERIT, make_unique_key, read_problem, sign_in_client
from tests.environments.province import PASSWORD, get_this_year
from tests.support.papers.plain_papers import build_plain_pdf

ENGLISH = {"Accept-Language": "en"}
YEAR = get_this_year()
LABOUR = "excellent_labour_collective"
SIGN_IN = {"login": "so-y-te", "password": PASSWORD}


async def test_routes_that_require_a_token_explain_how_to_get_one(client_without_temporal):
    anonymous = await client_without_temporal.post(f"{API}/nominations", headers=ENGLISH)
    assert read_problem(anonymous) == (401, "not_signed_in")
    assert "POST /api/v1/tokens" in anonymous.json()["detail"]
    unnamed = await client_without_temporal.post(f"{API}/session", content=b"{}", headers=ENGLISH)
    assert "Content-Type: application/json" in unnamed.json()["detail"]
    half = await client_without_temporal.post(f"{API}/tokens", json={"login": "a"}, headers=ENGLISH)
    assert half.json()["detail"] == "Missing: password. Add it and send again."
    token = (await client_without_temporal.post(f"{API}/tokens", data=SIGN_IN)).text
    me = await client_without_temporal.get(f"{API}/me", headers={"Authorization": f"Bearer {token}"})
    assert me.json()["account"]["login"] == "so-y-te"


@pytest.mark.parametrize(
    ("sent", "refused", "told"),
    [
        ({}, "request_invalid", "award_id"),
        ({"award_id": "nobel"}, "award_unknown", LABOUR),
        ({"award_id": LABOUR}, "dossier_incomplete", "Submission letter"),
        ({"award_id": LABOUR, "round_id": "2023.vhxh"}, "step_missing", "/api/v1/rounds"),
        ({"award_id": MERIT}, "bloc_takes_none", "Sở Y tế"),
        ({"award_id": MERIT, "kind": "sudden"}, "achievement_nameless", "name of the exceptional"),
        ({"award_id": MERIT, "subject_kind": "individual"}, "subject_nameless", "name is missing"),
        ({"award_id": "commemorative_medal"}, "subject_nameless", "name is missing"),
        (
            {"award_id": "commemorative_medal", "subject_name": "Nguyễn Văn A"},
            "dossier_incomplete",
            "Achievement report",
        ),
        ({"award_id": LABOUR, "summary": "Giỏi 🎉"}, "sign_unprintable", '"concerns":["summary"]'),
        ({"award_id": LABOUR, "is_posthumous": True}, "particular_unfit", "Posthumous award"),
    ],
)
async def test_each_refusal_names_what_is_missing(client_without_temporal, sent, refused, told):
    unit = await sign_in_client(client_without_temporal, "so-y-te")
    answer = await unit.post_act("/nominations", sent)
    assert read_problem(answer)[1] == refused
    assert told in answer.text  # the sentence says names, the facts beside it the codes to send


async def test_a_caller_who_is_no_units_officer_is_told_the_role_that_proposes(client_without_temporal):
    caller = await sign_in_client(client_without_temporal, "pho-chu-tich")
    proposal = {"award_id": LABOUR}
    headers = caller.headers | {"Idempotency-Key": "as-a-form"}
    answers = [
        await caller.post_act("/nominations", proposal),
        await caller.post_act("/nominations/drafts/submission_letter", proposal),
        await caller.post_act("/allowances/preview", proposal),
        await caller.client.post(f"{API}/nominations", files={"award_id": (None, LABOUR)}, headers=headers),
        await caller.post_act("/lists/proposals/preview", {"pasted": "Họ tên"}),
    ]
    for answer in answers:
        assert read_problem(answer) == (403, "not_authorised"), answer.url
        assert answer.json()["lists"]["roles"] == ["unit_officer"]


async def test_an_officer_of_two_units_is_asked_to_name_one(client_without_temporal, monkeypatch):
    caller = await sign_in_client(client_without_temporal, "so-y-te")
    monkeypatch.setattr("suyton.domain.roles_and_permissions.Actor.scopes", lambda *_: ("so-y-te", "cao-dang"))
    answer = await caller.post_act("/nominations", {"award_id": LABOUR})
    assert read_problem(answer) == (422, "unit_needed")
    assert answer.json()["concerns"] == ["unit_id"]


async def test_a_proposal_needs_only_an_award_and_its_papers(anonymous_client):
    """As one form; sent again, in whichever form, it is the same act."""
    unit = await sign_in_client(anonymous_client, "so-giao-duc")
    papers = {kind: (f"{kind}.pdf", build_plain_pdf(kind)) for kind in KINDS}
    headers = unit.headers | {"Idempotency-Key": make_unique_key()}
    first, again = [
        await anonymous_client.post(f"{API}/nominations", data={"award_id": LABOUR}, files=papers, headers=headers)
        for _ in range(2)
    ]
    assert first.status_code == 201, first.text
    assert again.json() == first.json()
    case = (await anonymous_client.get(first.headers["location"], headers=unit.headers)).json()
    assert case["id"] == f"{YEAR}.so-giao-duc.{LABOUR}"
    assert {paper["kind"] for paper in case["dossier"]} == set(KINDS)


async def test_a_person_is_proposed_by_name(anonymous_client):
    unit = await sign_in_client(anonymous_client, "so-giao-duc")
    printed = {"honorific": "mr", "post": "Bác sĩ", "address": "Bệnh viện tỉnh"}
    proposed = {"award_id": "advanced_worker", "subject_name": "Nguyễn Văn A", **printed}
    sent = await unit.post_act("/nominations", proposed | {"dossier": await unit.upload_dossier()})
    assert sent.status_code == 201, sent.text
    case = (await anonymous_client.get(sent.headers["location"], headers=unit.headers)).json()
    assert (case["subject_kind"], case["subject_name"]) == ("individual", "Nguyễn Văn A")
    assert case["particulars"].items() >= printed.items()


async def test_an_item_that_is_no_object_is_named_and_not_taken_for_a_missing_header(unit):
    answer = await unit.post_act("/nominations", {"award_id": LABOUR, "facts": ["rating:2026"], "dossier": ["a"]})
    assert answer.json()["detail"].startswith("Not valid: ")
    assert "facts.0 (must be a JSON object" in answer.json()["detail"]
