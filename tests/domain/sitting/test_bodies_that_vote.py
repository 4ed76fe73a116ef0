"""Which body sits on what, and what a bloc can do when a vote comes to nothing."""

from dataclasses import replace

import pytest

from suyton.domain.ballot.ballot import Tally
from suyton.domain.errors import NoSeats, NotForThisBody, ReasonMissing
from suyton.domain.nomination.acts_from_other_cases import check_all_routed_to_review_body
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.round.procedure import RoundAct, RoundStage
from suyton.domain.round.requests import OpenBallot, ReportRound
from suyton.domain.round.state import may_unit_be_candidate
from suyton.domain.round.vote_count import record_ballot_tally
from suyton.domain.rules.award_rules import Ratio, Station
from suyton.domain.rules.rulebook import CandidateRule
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.requests import Convene
from suyton.domain.units.organisation import Council, Seat
from tests.domain.cases import (
    DAY,
    FLAG,
    NOW,
    OTHER_UNIT,
    UNIT,
    apply_request,
    build_act,
    build_actor,
    build_award_rule,
    build_ballot,
    build_ballot_rule,
    build_candidate,
    build_nomination,
    build_nominations_in_bloc,
    build_round,
    build_rulebook,
    build_score_line,
    build_sitting,
    tally_of,
)

SEATS = tuple(Seat(f"uv-{place}", f"Member {place}", "member", on_committee=place <= 2) for place in (1, 2, 3))
WHOLE = Council(id="c", name="Council", province_id="bac-kan", founding_decision="1/QĐ", seats=SEATS)
LEADER = build_actor(Role.BLOC_LEADER)


def test_n_is_the_number_of_the_body_that_sits():
    assert len(WHOLE.list_seats(Station.COUNCIL)) == 3
    assert [seat.account_id for seat in WHOLE.list_seats(Station.STANDING_COMMITTEE)] == ["uv-1", "uv-2"]


def test_a_body_in_which_nobody_sits_cannot_be_called():
    empty = replace(build_sitting(), seats=(), body=Station.STANDING_COMMITTEE)
    with pytest.raises(NoSeats):
        apply_request(empty, Convene(build_actor(Role.COUNCIL_SECRETARY)))


def test_the_audit_log_records_which_body_was_called():
    called = replace(build_sitting(), body=Station.STANDING_COMMITTEE)
    step = apply_request(called, Convene(build_actor(Role.COUNCIL_SECRETARY)))
    assert step.state.stage is SittingStage.CONVENED
    assert step.entry.facts["body"] == "standing_committee"


@pytest.mark.parametrize(
    ("reviewed_by", "sits", "listed"),
    [
        (Station.COUNCIL, Station.COUNCIL, True),
        (Station.STANDING_COMMITTEE, Station.STANDING_COMMITTEE, True),
        (Station.COUNCIL, Station.STANDING_COMMITTEE, False),
        (Station.STANDING_COMMITTEE, Station.COUNCIL, False),
    ],
)
def test_a_body_lists_only_what_the_route_gives_it(reviewed_by, sits, listed):
    route = (Station.APPRAISAL, reviewed_by, Station.DECISION)
    case = replace(build_nomination(NominationStage.AWAITING_COUNCIL), route=route)
    if listed:
        check_all_routed_to_review_body([case], sits)
    else:
        with pytest.raises(NotForThisBody):
            check_all_routed_to_review_body([case], sits)


# --- a bloc's vote that comes to nothing -----------------------------------------------------------


def vote_on_flag(yes: int, cast: int) -> Tally:
    """Four units vote on the flag of one candidate: quorum 3, threshold 4/5, so all four."""
    rules = {FLAG: build_ballot_rule(threshold=Ratio(4, 5), quorum=Ratio(2, 3), quota=1)}
    return tally_of(build_ballot((build_candidate(UNIT, FLAG),), electorate=4, rules=rules), cast, [yes])


@pytest.mark.parametrize(
    ("yes", "cast", "quorum_met", "result"),
    [
        (4, 4, True, "carried"),
        (3, 4, True, "below_threshold"),
        (3, 3, True, "below_threshold"),
        (2, 2, False, "quorum_missed"),
        (0, 0, False, "quorum_missed"),
    ],
)
def test_the_flags_ballot_by_table(yes, cast, quorum_met, result):
    """The top scorer alone stands, and may still lose: then the bloc puts nobody forward."""
    tally = vote_on_flag(yes, cast)
    assert (tally.quorum_met, tally.lines[0].result.value) == (quorum_met, result)
    after = record_ballot_tally(build_round(RoundStage.BALLOTING), tally, build_act(SYSTEM_ACTOR, "Đã kiểm")).state
    assert after.stage is (RoundStage.COUNTED if quorum_met else RoundStage.ADOPTED)


def test_nobody_stands_in_for_a_top_scorer_who_lost():
    scored = build_round(
        RoundStage.ADOPTED, (build_score_line(UNIT, final="98"), build_score_line(OTHER_UNIT, final="97"))
    )
    rules = build_rulebook(build_award_rule(FLAG, candidates=CandidateRule.TOP_SCORER))
    assert may_unit_be_candidate(scored, FLAG, UNIT, rules)
    assert not may_unit_be_candidate(scored, FLAG, OTHER_UNIT, rules)


def test_a_bloc_without_its_quorum_votes_again_and_after_a_second_time_may_say_why_it_stops():
    round_ = build_round(RoundStage.ADOPTED)
    for number in (1, 2):
        opening = OpenBallot(LEADER, NOW + DAY, nominations=build_nominations_in_bloc())
        round_ = apply_request(round_, opening).state
        assert round_.ballot_id.endswith(f".b{number}")
        round_ = record_ballot_tally(round_, vote_on_flag(yes=2, cast=2), build_act(SYSTEM_ACTOR, "Không đủ")).state
        assert round_.stage is RoundStage.ADOPTED
    with pytest.raises(ReasonMissing) as refusal:
        apply_request(round_, ReportRound(LEADER))
    assert refusal.value.facts["act"] == RoundAct.REPORT.value
    assert apply_request(round_, ReportRound(LEADER, remark="Hai lần không đủ")).state.is_closed  # twice too few
