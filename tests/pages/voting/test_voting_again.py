"""Whoever leads a bloc reads why it votes again, on whom, and has the form for it.

The tests start from the cases of tests/seed-data.md, where the round `2023.vhxh` is reported and the round
`2024.kinh-te` is voting. The acts of ``recording_visitor`` are only recorded, not executed.
"""

from dataclasses import replace

import pytest

from suyton.domain.ballot.ballot import Choice, LineResult, tally_ballot
from suyton.domain.nomination.acts_from_other_cases import build_ballot_candidate
from suyton.domain.nomination.outcomes.reasons import format_quorum_missed_reason
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.requests import AnswerComplaint, Complain
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.round import ballot as round_ballot
from suyton.domain.round import requests as of_round
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.state import BlocRound, Quota
from suyton.domain.round.vote_count import record_ballot_tally
from tests.factories.blanks import FLAG, MERIT
from tests.factories.registrar import Registrar
from tests.pages.form_requests import SOON, SOON_UTC
from tests.pages.page_reading import open_page, submit_form
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

REPORTED = "/rounds/2023.vhxh"


def void_ballot(registrar: Registrar, round_: BlocRound) -> BlocRound:
    """One unit alone has voted."""
    box = round_ballot.build_bloc_ballot(round_, registrar.rulebook)
    tally = tally_ballot(box, [{candidate.nomination_id: Choice.YES for candidate in box.slate}])
    act = registrar.build_act(SYSTEM_ACTOR, format_quorum_missed_reason(tally))
    return registrar.record_and_reload(record_ballot_tally(round_, tally, act))


async def test_the_leader_repeats_a_second_ballot_that_missed_its_quorum(recording_visitor, populated, recorded):
    registrar = populated
    leader = populated.actor("so-tai-chinh")
    round_ = registrar.database.case_queries.get_round("2024.kinh-te")
    box = round_ballot.build_bloc_ballot(round_, registrar.rulebook)
    tally = tally_ballot(box, [{candidate.nomination_id: Choice.YES for candidate in box.slate}] * 4)
    tied_line = replace(tally.lines[0], result=LineResult.TIE_AGAIN)
    rivals = [registrar.record_proposal(round_, unit_id, MERIT) for unit_id in ("so-cong-thuong", "so-tai-chinh")]
    rival_lines = [replace(tied_line, nomination_id=rival.id, unit_name=rival.unit_name) for rival in rivals]
    tied = replace(tally, lines=(tied_line, *rival_lines))
    slate = (*round_.slate, *map(build_ballot_candidate, rivals))
    round_ = replace(round_, slate=slate, quotas=(Quota(MERIT, 2),))  # three for two places
    round_ = registrar.record_and_reload(record_ballot_tally(round_, tied, registrar.build_act(SYSTEM_ACTOR)))
    page = await open_as(recording_visitor, "so-tai-chinh", "/rounds/2024.kinh-te")
    assert "report_round" not in page.acts
    quota = replace(registrar.rulebook.award(MERIT).bloc_ballot, quota=2, second_ballots=1)
    award = replace(registrar.rulebook.award(MERIT), bloc_ballot=quota)
    rules = replace(registrar.rulebook, awards=(award,))
    hold = of_round.HoldSecondBallot(leader, registrar.now)
    held = registrar.record_and_reload(hold.validate_and_apply(round_, registrar.build_act(leader), rules))
    void_ballot(registrar, held)
    page = await open_page(recording_visitor, "/rounds/2024.kinh-te")
    assert "Cuộc bỏ phiếu không có giá trị: chỉ có 1/" in page.text  # "The ballot is invalid: only 1 of …"
    assert "report_round" in page.acts
    answer = await submit_form(recording_visitor, page.form("hold_second_ballot"), {"closes_at": SOON})
    assert answer.status_code == 303
    assert recorded.last == ("2024.kinh-te", of_round.HoldSecondBallot(leader, SOON_UTC))


async def test_after_an_upheld_complaint_the_leader_has_the_bloc_vote_afresh(recording_visitor, populated, recorded):
    registrar = populated
    leader = populated.actor("so-giao-duc")
    assert "open_ballot" not in (await open_as(recording_visitor, "so-giao-duc", REPORTED)).acts
    round_ = registrar.database.case_queries.get_round("2023.vhxh")
    lost = registrar.record_proposal(round_, "so-khoa-hoc", FLAG)
    lost = registrar.record_system_acts(lost, NominationAct.NOT_ACCLAIM)
    case_in_complaint = registrar.record_request(lost, Complain(registrar.actor("so-khoa-hoc"), "Kiểm phiếu sai"))
    standing_body = registrar.actor("so-noi-vu")
    back = registrar.record_request(
        case_in_complaint, AnswerComplaint(standing_body, upheld=True, reason="Đúng là sai")
    )
    home = (await recording_visitor.get("/tasks")).text
    assert f'href="{REPORTED}"' in home
    assert "Bỏ phiếu bổ sung" in home  # "Supplementary ballot"
    page = await open_page(recording_visitor, REPORTED)
    # In English: "The bloc holds a supplementary ballot only on"
    assert f"Khối bỏ phiếu bổ sung riêng về {back.title}" in page.text
    answer = await submit_form(recording_visitor, page.form("open_ballot"), {"closes_at": SOON})
    assert answer.status_code == 303
    assert recorded.last is not None
    case_id, request = recorded.last
    assert (case_id, type(request)) == ("2023.vhxh", of_round.OpenBallot)
    opening_request = replace(of_round.OpenBallot(leader, SOON_UTC), nominations=(back,))
    opened = registrar.record_and_reload(
        opening_request.validate_and_apply(round_, registrar.build_act(leader), registrar.rulebook)
    )
    for suffix in ("", "/ballots", "/papers", "/history"):
        assert (await recording_visitor.get(f"{REPORTED}{suffix}")).status_code == 200
    void = void_ballot(registrar, opened)
    assert (void.stage, void.tally) == (RoundStage.COUNTED, round_.tally)
    page = await open_page(recording_visitor, REPORTED)
    assert "Cuộc bỏ phiếu không có giá trị: chỉ có 1/" in page.text  # "The ballot is invalid: only 1 of …"
    assert {"open_ballot", "report_round"} <= {*page.acts}
