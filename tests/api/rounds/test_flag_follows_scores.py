"""The flag goes to the unit that leads its bloc, whenever the scores are corrected.

Each test runs its own service with Temporal and no cases; ``office`` is the standing body. ``bloc`` drives this year's
open round of three units: `LEADER`, `DEPUTY` and `UNIT`. The login `pho-chu-tich` is the vice-chairman.
"""

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from decimal import Decimal

import pytest
from sqlalchemy.orm import Session

from suyton.adapters.persistence.cases import outgoing_messages
from suyton.adapters.persistence.tables.cases import RoundRow
from suyton.domain.round.state import with_unit_scores
from tests.api.callers import FLAG, MERIT, do_with_retries, format_days_ahead
from tests.api.nominations.stages import BLOC_UNITS, DEPUTY, LEADER, STANDING_BODY, UNIT, advance_nomination
from tests.api.rounds.bloc import list_notice_codes
from tests.pages.page_reading import open_page, read_page, submit_form
from tests.pages.signing_in import open_as
from tests.provinces.province import get_id
from tests.support.papers.plain_papers import SECRET
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
SCORES = {LEADER: 95, DEPUTY: 90, UNIT: 89}


async def correct_score(bloc, score, *, by=STANDING_BODY, status=200):
    """Correct the adopted score of `UNIT`."""
    body = {"finals": [{"unit_id": UNIT, "score": score}], "reason": "Cộng sai"}
    return await bloc.post_act_ok("adoption", body, by=by, status=status)


async def report_first_leader(bloc):
    """Take the flag of `LEADER` through scoring, ballot and report, and return the nomination's path."""
    flag = await bloc.propose(LEADER, FLAG)
    await bloc.score(SCORES)
    await bloc.adopt(SCORES)
    await bloc.open_ballot()
    await bloc.vote_yes(BLOC_UNITS)
    await bloc.post_act_ok("report", {})
    await bloc.province.wait_until_past(flag, "in_ballot", "acclaimed")
    return flag


async def read_hold(bloc, case):
    (hold,) = (await wait_until(lambda: bloc.office.read(case), lambda found: found["holds"]))["holds"]
    return hold


async def list_task_acts(person):
    return [task["act"] for task in await person.read_list("/tasks")]


async def test_after_the_report_the_new_leader_is_invited_and_the_former_one_is_held(bloc, own_province):
    former = await report_first_leader(bloc)
    await correct_score(bloc, 98)
    assert (await read_hold(bloc, former))["cause"] == "lead_lost"
    leader = await own_province.sign_in(LEADER)
    unit = await own_province.sign_in(UNIT)
    assert (await list_notice_codes(leader, former))[0] == "nomination_held"
    assert "invited_to_propose" in await list_notice_codes(unit, bloc.path)
    assert await list_task_acts(unit) == ["propose"]
    [link] = (link for link in (await unit.read(bloc.path))["next_acts"] if link["act"] == "propose")
    assert link["body"] == {"round_id": get_id(bloc.path), "unit_id": UNIT, "award_id": FLAG}

    late = await own_province.propose(UNIT, award_id=FLAG)
    assert ((await unit.read(late))["round_id"], await list_task_acts(unit)) == (get_id(bloc.path), [])
    assert [link["act"] for link in (await leader.read(bloc.path))["next_acts"] if link["is_due"]] == ["open_ballot"]
    await bloc.open_ballot()
    await bloc.vote_yes(BLOC_UNITS)
    await bloc.post_act_ok("report", {})
    arrived = await own_province.wait_until_past(late, "in_ballot", "acclaimed")
    assert (arrived["stage"], arrived["lateness"]) == ("in_appraisal", None)
    minutes = " ".join((await own_province.read_paper(bloc.path, "bloc_minutes", "papers")).split())
    assert "Bỏ phiếu bổ sung" in minutes  # "Supplementary ballot"
    assert "đề nghị khen thưởng 01 trường hợp" in minutes  # "proposes 1 award"


async def test_the_hold_of_a_former_leader_can_be_cleared_only_when_that_unit_leads_again(bloc):
    former = await report_first_leader(bloc)
    await correct_score(bloc, 98)
    path = f"{former}/holds/{(await read_hold(bloc, former))['id']}/conclusion"
    clearing = {"conclusion": "no_fault", "reason": "Đã rà soát"}
    assert (await do_with_retries(bloc.office, path, clearing, 409)).json()["code"] == "not_leading"
    await correct_score(bloc, 89)
    await do_with_retries(bloc.office, path, clearing, 200)
    assert (await bloc.read())["withdrawn"] == []


async def test_a_draft_with_a_former_leader_is_not_signed_and_a_signature_settles_the_scores(bloc, own_province):
    former = await report_first_leader(bloc)
    drafted = await advance_nomination(own_province.client, get_id(former), "in_signing")
    await correct_score(bloc, 98)
    await read_hold(bloc, former)
    signer = await own_province.sign_in("pho-chu-tich")
    signature = f"/decisions/{drafted['decision_id']}/signature"
    assert (await do_with_retries(signer, signature, {"secret": SECRET}, 409)).json()["code"] == "not_leading"
    await correct_score(bloc, 89)
    await do_with_retries(signer, signature, {"secret": SECRET}, 200)
    assert (await correct_score(bloc, 98, status=409))["code"] == "scores_settled"


async def test_verify_reports_a_flag_that_went_to_a_unit_which_does_not_lead(bloc, own_province):
    former = await report_first_leader(bloc)
    await advance_nomination(own_province.client, get_id(former), "awarded")

    def list_false_leaders():
        violations = own_province.database.consistency.find_violations(timedelta())
        return [violation.subject for violation in violations if violation.invariant == "only_leaders"]

    assert list_false_leaders() == []
    with Session(own_province.database.engine) as session, session.begin():
        row = session.get(RoundRow, get_id(bloc.path))
        row.state = with_unit_scores(row.state, replace(row.state.get_unit_score(UNIT), final_score=Decimal(98)))
    assert list_false_leaders() == [f"nomination:{get_id(former)}"]


async def test_the_runner_up_gets_the_flag_when_the_top_scorer_is_dissolved(bloc, own_province):
    runner_up = await bloc.propose(DEPUTY, FLAG)
    scores = {UNIT: 99, DEPUTY: 90, LEADER: 80}
    await bloc.score(scores)
    await bloc.adopt(scores)
    await bloc.end_unit(UNIT)
    await bloc.open_ballot()
    await bloc.vote_yes([LEADER, DEPUTY])
    await bloc.post_act_ok("report", {})
    assert (await advance_nomination(own_province.client, get_id(runner_up), "awarded"))["stage"] == "awarded"


async def test_the_leader_hears_of_a_resent_dossier_and_opens_the_ballot_only_on_named_candidates(bloc, own_province):
    seen = await bloc.propose(DEPUTY, MERIT)
    resent = await bloc.propose(UNIT, MERIT)
    await bloc.score(SCORES)
    await bloc.adopt(SCORES)
    leader = await own_province.sign_in(LEADER)
    await leader.post_act_ok(f"{resent}/return", {"reason": "Thiếu số liệu"})
    await (await own_province.sign_in(UNIT)).post_act_ok(f"{resent}/resubmission", {"remark": "Đã bổ sung"})
    assert await list_notice_codes(leader, resent) == ["dossier_back_in_bloc"]
    opening = {"closes_at": format_days_ahead(1), "candidate_ids": [get_id(seen)]}
    assert (await bloc.post_act_ok("ballot", opening, status=409))["code"] == "candidates_changed"


async def test_the_page_opens_the_ballot_only_on_the_candidates_shown(bloc, own_province):
    await bloc.propose(DEPUTY, MERIT)
    await bloc.score(SCORES)
    await bloc.adopt(SCORES)
    client = own_province.client
    stale = (await open_as(client, LEADER, bloc.path)).form("open_ballot")
    await bloc.propose(UNIT, MERIT)
    # In English: "The ballot's list has changed"
    assert "Danh sách bỏ phiếu đã thay đổi" in read_page((await submit_form(client, stale, {})).text).words
    assert (await submit_form(client, (await open_page(client, bloc.path)).form("open_ballot"), {})).status_code == 303


async def test_before_the_report_the_round_shows_a_lost_tie_and_an_empty_place(bloc, own_province):
    for unit_id in BLOC_UNITS:
        loser = await bloc.propose(unit_id, MERIT)
    await bloc.score(SCORES)
    await bloc.adopt(SCORES)
    await bloc.open_ballot()
    await bloc.vote_yes(BLOC_UNITS)
    assert (await own_province.wait_until_past(loser, "in_ballot"))["outcome"] == "bloc_tie_lost"
    client = own_province.client
    page = await open_as(client, LEADER, bloc.path)
    # In English: "not chosen, because its score was lower at the count"
    assert "không được chọn vì khi kiểm phiếu có điểm thấp hơn" in page.words
    assert "Còn trống 1/1 suất" in page.words  # "1 of 1 places is vacant"
    assert f"{bloc.path}/scores?correct=1" not in page.links
    assert f"{bloc.path}/scores?correct=1" in (await open_as(client, STANDING_BODY, bloc.path)).links
    assert loser in (await open_as(client, UNIT, "/tasks")).links


async def test_the_invited_unit_finds_only_the_flag_on_its_form_after_the_report(bloc, own_province):
    await report_first_leader(bloc)
    await correct_score(bloc, 98)
    client = own_province.client
    assert f"{bloc.path}/proposal" in (await open_as(client, UNIT, "/tasks")).links
    form_url = (await client.get(f"{bloc.path}/proposal")).headers["location"]
    assert FLAG in form_url
    assert not [link for link in (await open_page(client, form_url)).links if MERIT in link]


async def test_a_unit_that_the_conference_puts_first_is_asked_for_its_nomination(bloc):
    await bloc.propose(LEADER, FLAG)
    await bloc.propose(DEPUTY, MERIT)
    await bloc.score(SCORES | {UNIT: 99})
    await bloc.adopt(SCORES | {UNIT: 99})
    unit = await bloc.province.sign_in(UNIT)
    assert await list_task_acts(unit) == ["propose"]
    assert "invited_to_propose" in await list_notice_codes(unit, bloc.path)
    page = await open_as(bloc.province.client, LEADER, bloc.path)
    assert "nay dẫn đầu khối" in page.form("open_ballot").text  # "now leads the bloc"
    await bloc.open_ballot()
    await bloc.vote_yes(BLOC_UNITS)
    await bloc.propose(UNIT, FLAG)
    page = await open_as(bloc.province.client, LEADER, bloc.path)
    # In English: "Awaiting a supplementary ballot", "1 of 1 vacant"
    assert ("Chờ bỏ phiếu bổ sung" in page.words, "Còn trống 1/1" in page.words) == (True, False)


async def test_a_leader_whose_own_unit_comes_first_is_led_through_the_supplementary_ballot(bloc):
    await bloc.propose(DEPUTY, FLAG)
    await bloc.propose(UNIT, MERIT)
    await bloc.score(SCORES)
    client = bloc.province.client
    form_url = f"{bloc.path}/proposal"
    # In English: "Would miss the ballot on the scores so far"
    assert "Với điểm hiện nay sẽ không được lên phiếu" in (await open_as(client, LEADER, bloc.path)).words
    await bloc.adopt(SCORES)
    page = await open_page(client, bloc.path)
    assert "phải bỏ phiếu bổ sung" in page.form("open_ballot").text  # "needs a supplementary ballot"
    assert "chọn nhiều nhất 1 trong 1" in page.words  # "choose at most 1 of 1"
    home = (await open_page(client, "/tasks")).words
    # In English: "Open voting", "Proposed award: Flag", "The bloc's leading unit"
    assert home.index("Mở bỏ phiếu") < home.index("Đề nghị khen thưởng: Cờ") < home.index("Đơn vị dẫn đầu khối")
    assert FLAG in (await client.get(form_url)).headers["location"]

    await bloc.open_ballot()
    await bloc.vote_yes(BLOC_UNITS)
    late = await bloc.propose(LEADER, FLAG)
    for url in ("/tasks", bloc.path, late):
        page = await open_as(client, LEADER, url)
        assert (form_url in page.links, "sau khiếu nại" in page.words.lower()) == (False, False)  # "after a complaint"
    page = await open_page(client, f"{form_url}?unit_id={LEADER}&award_id={FLAG}")
    assert (late in page.links, "propose" in page.acts) == (True, False)
    assert f"{bloc.path}?report=1#report_round" in (await open_page(client, "/tasks")).links
    page = await open_page(client, f"{bloc.path}?report=1")
    assert ("report_round" in page.acts, "open_ballot" in page.acts) == (True, False)


async def apply_change_of_units(bloc):
    """Check that the standing body is told that another unit leads, and do what it is told."""
    assert "lead_changed" in await list_notice_codes(bloc.office, bloc.path)
    # In English: "changed the leading unit"
    assert "đã làm thay đổi đơn vị dẫn đầu" in (await open_as(bloc.province.client, STANDING_BODY, bloc.path)).words
    unchanged = {"finals": [], "reason": "Đơn vị thay đổi"}
    await bloc.post_act_ok("adoption", unchanged, by=STANDING_BODY)
    assert (await bloc.post_act_ok("adoption", unchanged, by=STANDING_BODY, status=409))["code"] == "scores_unchanged"


async def test_the_lead_returns_to_a_unit_whose_dissolution_is_taken_back(bloc, own_province):
    runner_up = await bloc.propose(DEPUTY, FLAG)
    scores = {UNIT: 99, DEPUTY: 90, LEADER: 80}
    await bloc.score(scores)
    await bloc.end_unit(UNIT)
    await bloc.adopt(scores)
    await bloc.open_ballot()
    await bloc.vote_yes([LEADER, DEPUTY])
    await bloc.post_act_ok("report", {})
    drafted = await advance_nomination(own_province.client, get_id(runner_up), "in_signing")
    await bloc.office.post_act_ok(f"/units/{UNIT}/taking-back", {"reason": "Ghi nhầm đơn vị"})
    signer = await own_province.sign_in("pho-chu-tich")
    signature = f"/decisions/{drafted['decision_id']}/signature"
    assert (await do_with_retries(signer, signature, {"secret": SECRET}, 409)).json()["code"] == "not_leading"
    await apply_change_of_units(bloc)
    assert (await read_hold(bloc, runner_up))["cause"] == "lead_lost"
    assert (await bloc.office.read(await bloc.propose(UNIT, FLAG)))["stage"] == "awaiting_fresh_ballot"


async def test_the_next_unit_may_stand_if_the_top_scorer_is_dissolved_after_the_ballot(bloc):
    await bloc.propose(LEADER, MERIT)
    scores = {UNIT: 99, DEPUTY: 90, LEADER: 80}
    await bloc.score(scores)
    await bloc.adopt(scores)
    await bloc.open_ballot()
    await bloc.vote_yes(BLOC_UNITS)
    await bloc.end_unit(UNIT)
    await apply_change_of_units(bloc)
    assert (await bloc.office.read(await bloc.propose(DEPUTY, FLAG)))["stage"] == "awaiting_fresh_ballot"


async def test_a_fresh_ballot_after_a_vote_on_paper_gets_minutes(bloc):
    first = await bloc.propose(LEADER, FLAG)
    await bloc.score(SCORES)
    await bloc.adopt(SCORES)
    count = {
        "held_at": datetime.now(UTC).isoformat(),
        "ballot_papers": 3,
        "votes": [{"nomination_id": get_id(first), "yes": 3, "no": 0}],
        "minutes": await (await bloc.province.sign_in(LEADER)).upload_paper("ballot_minutes"),
    }
    await bloc.post_act_ok("paper-counts", count)
    (entered,) = (await bloc.read())["paper_counts"]
    await bloc.post_act_ok(f"paper-counts/{entered['ballot_id']}/confirmation", {}, by=STANDING_BODY)
    minutes = f"{bloc.path}/papers/bloc_minutes"
    assert (await bloc.office.get(minutes)).is_success
    await correct_score(bloc, 98)
    await bloc.propose(UNIT, FLAG)
    await bloc.open_ballot()
    await bloc.vote_yes(BLOC_UNITS)
    assert (await bloc.office.get(minutes)).is_success


async def test_a_former_leader_is_not_submitted_to_the_chairman_and_is_notified_on_leading_again(bloc, own_province):
    former = await report_first_leader(bloc)
    sitting = (
        "/sittings/"
        + (await advance_nomination(own_province.client, get_id(former), "awaiting_decision"))["sitting_id"]
    )
    name = (await bloc.office.read(former))["unit_name"]
    assert name in " ".join((await own_province.read_paper(sitting, "submission_to_chairman", "papers")).split())
    await correct_score(bloc, 98)
    await read_hold(bloc, former)
    await bloc.office.post_act_ok(f"{former}/refusal", {"reason": "Không còn dẫn đầu", "ground": "standards"})
    assert name not in " ".join((await own_province.read_paper(sitting, "submission_to_chairman", "papers")).split())
    await correct_score(bloc, 89)
    for reader in (bloc.office, await own_province.sign_in(LEADER)):
        assert "leads_again" in await list_notice_codes(reader, bloc.path)


async def test_a_fresh_ballot_that_had_to_wait_opens_with_the_same_key_after_the_report(bloc, monkeypatch):
    await report_first_leader(bloc)
    await correct_score(bloc, 98)
    await bloc.propose(UNIT, FLAG)
    leader = await bloc.province.sign_in(LEADER)
    body = {"closes_at": format_days_ahead(1)}
    with monkeypatch.context() as meanwhile:
        meanwhile.setattr(outgoing_messages, "list_awaited_receivers", lambda *_: {"nomination:late"})
        assert (await leader.post_act_ok(f"{bloc.path}/ballot", body, 503, key="once"))["code"] == "unsettled"
    await leader.post_act_ok(f"{bloc.path}/ballot", body, key="once")
