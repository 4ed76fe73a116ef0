"""After the demonstration story every case is closed, and each role gets the fitting refusal.

The tests share a running service, in which the demonstration has played the awards of 2023 to their end. The logins are
those of tests/seed-data.md.
"""

from datetime import UTC, datetime
from io import BytesIO
from zipfile import ZipFile

import pytest

from suyton.adapters.features.archive.case_file import verify_case_file
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.domain.nomination.procedure import NominationAct
from tests.api.callers import FLAG, format_days_ahead, read_problem, sign_in_client
from tests.api.nominations.stages import advance_nomination, create_nomination_at
from tests.environments.province import load_rule_packs
from tests.environments.service import Service
from tests.factories.databases import LOG_KEYS
from tests.factories.registrar import Registrar

pytestmark = pytest.mark.slow

NOMINATION = f"2023.vhxh.ban-dan-toc.{FLAG}"


async def find_sitting_and_decision_ids(played: Service) -> dict[str, str]:
    """The story's only sitting and its decision on the flag."""
    case = played.database.case_queries.get_nomination(NOMINATION)
    return {"sitting": case.sitting_id, "decision": case.decision_id, "round": case.round_id}


SECRET = {"secret": "suyton-demo"}
REASON = {"reason": "Thử"}
ASIDE = {"way": "put_off", "reason": "Thử"}
SENT = {
    "member_id": "uy-vien-15",
    "account_id": "uy-vien-01",
    "number": "12/GUQ",
    "dated_on": "2024-01-12",
    "paper": {"sha256": "a" * 64, "size": 1, "media_type": "application/pdf"},
}
UNTIL = {"until": format_days_ahead(9), "reason": "Thử"}
CLOSED = [
    ("ban-dan-toc", f"/nominations/{NOMINATION}/withdrawal", REASON, "wrong_stage"),
    ("so-y-te", f"/nominations/{NOMINATION}/withdrawal", REASON, "not_authorised"),
    ("so-noi-vu", f"/nominations/{NOMINATION}/refusal", REASON | {"ground": "standards"}, "wrong_stage"),
    ("truong-khoi", f"/nominations/{NOMINATION}/refusal", REASON | {"ground": "standards"}, "not_authorised"),
    ("so-noi-vu", f"/nominations/{NOMINATION}/appraisal", {}, "wrong_stage"),
    ("truong-khoi", "/rounds/{round}/report", {}, "wrong_stage"),
    ("truong-khoi", "/rounds/{round}/ballot", {"closes_at": format_days_ahead(1)}, "wrong_stage"),
    ("ban-dan-toc", "/rounds/{round}/ballot", {"closes_at": format_days_ahead(1)}, "not_authorised"),
    ("kiem-toan", "/rounds/{round}/scoring-extension", UNTIL, "not_authorised"),
    ("thu-ky", "/sittings/{sitting}/extension", UNTIL, "wrong_stage"),
    ("uy-vien-01", "/sittings/{sitting}/extension", UNTIL, "not_authorised"),
    ("uy-vien-01", "/sittings/{sitting}/opinions", {"choices": {}}, "wrong_stage"),
    ("chu-tich", "/sittings/{sitting}/cancellation", REASON, "not_authorised"),
    ("thu-ky", "/sittings/{sitting}/items/a/set-aside", ASIDE, "wrong_stage"),
    ("uy-vien-01", "/sittings/{sitting}/items/a/set-aside", ASIDE, "not_authorised"),
    ("so-noi-vu", "/sittings/{sitting}/items/a/vote", {}, "wrong_stage"),
    ("uy-vien-01", "/sittings/{sitting}/items/a/vote", {}, "not_authorised"),
    ("thu-ky", "/sittings/{sitting}/item-votes/b/end", {}, "wrong_stage"),
    ("chu-tich", "/sittings/{sitting}/item-votes/b/end", {}, "not_authorised"),
    ("thu-ky", "/sittings/{sitting}/stand-ins", SENT, "wrong_stage"),
    ("uy-vien-01", "/sittings/{sitting}/stand-ins", SENT, "not_authorised"),
    ("uy-vien-01", "/sittings/{sitting}/differing-opinions", {"text": "Khác"}, "wrong_stage"),
    ("thu-ky", "/sittings/{sitting}/differing-opinions", {"text": "Khác"}, "not_authorised"),
    ("truong-khoi", "/rounds/{round}/tie", REASON, "wrong_stage"),
    ("ban-dan-toc", "/rounds/{round}/tie", REASON, "not_authorised"),
    ("uy-vien-01", "/sittings/{sitting}/tie", REASON, "wrong_stage"),
    ("thu-ky", "/sittings/{sitting}/tie", REASON, "not_authorised"),
    ("pho-chu-tich", "/decisions/{decision}/signature", SECRET, "wrong_stage"),
    ("so-noi-vu", "/decisions/{decision}/signature", SECRET, "not_authorised"),
    ("van-thu", "/decisions/{decision}/issue", SECRET, "wrong_stage"),
    ("pho-chu-tich", "/decisions/{decision}/issue", SECRET, "not_authorised"),
    ("van-thu", "/decisions/{decision}/number", {}, "wrong_stage"),
    ("pho-chu-tich", "/decisions/{decision}/preparation", {}, "wrong_stage"),
    ("kiem-toan", "/decisions/{decision}/preparation", {}, "not_authorised"),
    ("chu-tich", "/decisions/{decision}/sending-back", REASON, "wrong_stage"),
    ("kiem-toan", "/decisions/{decision}/sending-back", REASON, "not_authorised"),
]


@pytest.mark.timeout(300)
@pytest.mark.parametrize(("login", "path", "body", "expected"), CLOSED)
async def test_a_closed_case_checks_the_role_first_and_the_stage_second(
    service_after_story, anonymous_client, login, path, body, expected
):
    person = await sign_in_client(anonymous_client, login)
    answer = await person.post_act(path.format(**await find_sitting_and_decision_ids(service_after_story)), body)
    assert read_problem(answer) == (403 if expected == "not_authorised" else 409, expected)


async def test_a_bloc_has_one_round_a_year(service_after_story, anonymous_client):
    leader = await sign_in_client(anonymous_client, "truong-khoi")
    again = {"bloc_id": "vhxh", "year": 2023, "scores_due_at": format_days_ahead(1)}
    assert read_problem(await leader.post_act("/rounds", again)) == (409, "round_exists")


async def test_sittings_and_decisions_take_only_nominations_that_are_ready(service_after_story, anonymous_client):
    secretary = await sign_in_client(anonymous_client, "thu-ky")
    sitting = {"council_id": "hoi-dong-tdkt", "meets_at": format_days_ahead(1), "nomination_ids": []}
    assert read_problem(await secretary.post_act("/sittings", sitting)) == (422, "no_candidates")
    sitting["nomination_ids"] = [NOMINATION]
    assert read_problem(await secretary.post_act("/sittings", sitting)) == (409, "nomination_not_ready")
    unit = await sign_in_client(anonymous_client, "ban-dan-toc")
    assert read_problem(await unit.post_act("/sittings", sitting)) == (403, "not_authorised")
    officer = await sign_in_client(anonymous_client, "so-noi-vu")
    draft = {"award_id": FLAG, "title": "x", "nomination_ids": [NOMINATION], "signer_id": "thu-ky"}
    assert read_problem(await officer.post_act("/decisions", draft)) == (409, "nomination_not_ready")
    assert read_problem(await unit.post_act("/decisions", draft)) == (403, "not_authorised")


async def test_a_body_is_convened_only_for_nominations_whose_route_includes_that_body(
    service_after_story, anonymous_client
):
    there = Registrar(service_after_story.database, load_rule_packs().select_rulebook_for_year(2023), datetime.now(UTC))
    queries = service_after_story.database.case_queries
    proposed = queries.list_nominations(NominationFilter(round_id="2023.vhxh"), limit=200).items
    taken = {case.unit_id for case in proposed if case.award_id == FLAG}
    round_ = queries.get_round("2023.vhxh")
    unit = next(line.unit_id for line in round_.scores if line.unit_id not in taken)
    case = there.record_proposal(round_, unit, FLAG)
    ways = (NominationAct.PLACE_ON_SLATE, NominationAct.ACCLAIM, NominationAct.REPORT)
    reported = there.record_system_acts(case, *ways)
    there.record_nomination_act(
        reported, NominationAct.PASS_APPRAISAL, there.build_act(there.actor("so-noi-vu"), "Đạt")
    )
    secretary = await sign_in_client(anonymous_client, "thu-ky")
    sitting = {
        "council_id": "hoi-dong-tdkt",
        "meets_at": format_days_ahead(1),
        "nomination_ids": [case.id],
        "body": "standing_committee",
    }
    # Written here by hand, the case has no workflow yet: it gets one before a no is final.
    assert read_problem(await secretary.post_act("/sittings", sitting)) == (503, "unsettled")
    assert read_problem(await secretary.post_act("/sittings", sitting)) == (422, "not_for_this_body")
    nobody = sitting | {"body": "decision"}
    assert read_problem(await secretary.post_act("/sittings", nobody)) == (422, "request_invalid")


async def test_a_counted_ballot_shows_its_arithmetic_and_takes_no_paper(service_after_story, anonymous_client):
    unit = await sign_in_client(anonymous_client, "ban-dan-toc")
    ballot = await unit.read("/ballots/2023.vhxh.b1")
    assert (ballot["stage"], ballot["secret"]) == ("counted", True)
    assert ballot["tally"]["cast"] == ballot["turnout"]["cast"]
    paper = {"choices": {candidate["nomination_id"]: "yes" for candidate in ballot["slate"]}}
    path = "/ballots/2023.vhxh.b1/papers"
    assert read_problem(await unit.post_act(path, paper))[0] == 409
    outsider = await sign_in_client(anonymous_client, "so-tai-chinh")
    assert read_problem(await outsider.post_act(path, paper)) == (404, "unknown")
    assert read_problem(await outsider.get("/ballots/2023.vhxh.b1")) == (404, "unknown")


async def test_sittings_and_drafts_are_visible_only_to_the_central_bodies(service_after_story, anonymous_client):
    known = await find_sitting_and_decision_ids(service_after_story)
    unit = await sign_in_client(anonymous_client, "ban-dan-toc")
    assert await unit.read_list("/sittings") == []
    assert read_problem(await unit.get(f"/sittings/{known['sitting']}")) == (404, "unknown")
    issued = await unit.get(f"/decisions/{known['decision']}")
    assert (issued.status_code, issued.json()["stage"]) == (200, "issued")

    person = {"subject_kind": "individual", "occupation": "worker", "subject_name": "Lục Văn Thảo"}
    case = await create_nomination_at(anonymous_client, "in_signing", "ban-dan-toc", **person)
    draft = f"/decisions/{case['decision_id']}"
    standing_body = await sign_in_client(anonymous_client, "so-noi-vu")
    assert (await standing_body.get(draft)).status_code == 200
    assert read_problem(await unit.get(draft)) == (404, "unknown")
    await advance_nomination(anonymous_client, case["id"], "awarded")
    assert (await unit.read(draft))["stage"] == "issued"


async def test_an_exported_case_can_be_verified_without_the_service(service_after_story, anonymous_client):
    decision = (await find_sitting_and_decision_ids(service_after_story))["decision"]
    auditor = await sign_in_client(anonymous_client, "kiem-toan")
    unit = await sign_in_client(anonymous_client, "ban-dan-toc")
    for case, judged in ((f"/nominations/{NOMINATION}", 1), (f"/decisions/{decision}", 0)):
        taken = await auditor.get(f"{case}/case-file")
        assert taken.status_code == 200, taken.text
        verification = verify_case_file(BytesIO(taken.content), [LOG_KEYS.own.public_key])
        assert (verification.problems, verification.file_count > 0) == ((), True)
        assert verification.end_statement.case_chain.partition(":")[2] == case.rpartition("/")[2]
        names = ZipFile(BytesIO(taken.content)).namelist()
        assert sum(name.endswith(".rules.json") for name in names) == judged
        minutes = ["minutes/bien-ban-hoi-nghi-khoi.pdf", "minutes/bien-ban-hop-hoi-dong.pdf"]
        assert [name for name in names if name.startswith("minutes/")] == minutes * judged
        assert any(name.startswith("files/Ban-da-dong-dau-") for name in names), names
        assert read_problem(await unit.get(f"{case}/case-file")) == (403, "case_file_restricted")
    tags = {entry.content["tag"] for _, entry in verification.entries}
    assert "clerk:decision:issued" in tags
