"""Every route that a pack may give ends, and a hold stops it wherever it stands."""

from dataclasses import replace

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from suyton.domain.errors import CaseHeld
from suyton.domain.nomination.incidents.holds import Hold, HoldCause, HoldConclusion
from suyton.domain.nomination.procedure import CLOSED_STAGES, NominationAct, NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.nomination.transitions import ACTS_BLOCKED_BY_HOLD, apply_nomination_act
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.rules.award_rules import Station
from tests.domain.cases import NOW, build_actor, build_nomination
from tests.domain.nomination.strategies import routes

UNIT = build_actor(Role.UNIT_OFFICER)
OFFICE = build_actor(Role.STANDING_OFFICER)
A = NominationAct
S = NominationStage

NEXT = {
    S.NEW: (A.PROPOSE, UNIT),
    S.IN_BLOC: (A.PLACE_ON_SLATE, SYSTEM_ACTOR),
    S.AWAITING_FRESH_BALLOT: (A.PLACE_ON_FRESH_BALLOT, SYSTEM_ACTOR),
    S.IN_BALLOT: (A.ACCLAIM, SYSTEM_ACTOR),
    S.ACCLAIMED: (A.REPORT, SYSTEM_ACTOR),
    S.AWAITING_UNIT_DECISION: (A.RECORD_UNIT_DECISION, UNIT),
    S.IN_APPRAISAL: (A.PASS_APPRAISAL, OFFICE),
    S.AWAITING_COUNCIL: (A.PLACE_ON_AGENDA, SYSTEM_ACTOR),
    S.IN_COUNCIL: (A.RECOMMEND, SYSTEM_ACTOR),
    S.AWAITING_DECISION: (A.PLACE_ON_DECISION, SYSTEM_ACTOR),
}
"""What moves a case forward at each stage, and who does it."""


def apply_next_act(case: Nomination) -> Nomination:
    """The next act of a case to which nothing happens."""
    if case.stage is S.IN_SIGNING:
        upward = case.route[-1] is Station.FORWARDING
        act = A.FORWARD if upward else A.AWARD
        actor = SYSTEM_ACTOR
    else:
        act, actor = NEXT[case.stage]
    return apply_nomination_act(case, act, Act(f"k{case.revision}", actor, NOW, "a reason")).state


@given(route=routes())
def test_a_route_always_ends_with_what_its_last_station_gives(route):
    case = replace(build_nomination(), route=route)
    for _ in range(20):
        if case.stage in CLOSED_STAGES:
            break
        case = apply_next_act(case)
    expected = S.FORWARDED if route[-1] is Station.FORWARDING else S.AWARDED
    assert case.stage is expected


@pytest.mark.slow
@pytest.mark.parametrize("cause", HoldCause)
@settings(max_examples=25)
@given(route=routes(), at=st.integers(0, 9))
@example(route=(Station.APPRAISAL, Station.DECISION), at=2)
def test_a_hold_blocks_what_would_award_or_propose_further(route, at, cause):
    case = apply_next_act(replace(build_nomination(), route=route))
    for _ in range(at):
        case = case if case.stage in CLOSED_STAGES else apply_next_act(case)
    if case.stage in CLOSED_STAGES:
        return
    held = replace(case, holds=(Hold("h1", cause, NOW, "a matter"),))
    if cause is HoldCause.LEAD_LOST and case.stage is S.IN_SIGNING:
        # The decision's award check stops such a case. A paper that is already signed must still be recorded.
        assert apply_next_act(held).stage in {S.AWARDED, S.FORWARDED}
        return
    for _ in range(10):
        try:
            held = apply_next_act(held)
        except CaseHeld:
            break
        assert held.stage not in {S.AWARDED, S.FORWARDED}
    else:
        raise AssertionError("the hold stopped nothing")
    faulty = replace(held.holds[0], closed_at=NOW, conclusion=HoldConclusion.FAULT)
    with pytest.raises(CaseHeld):
        apply_next_act(replace(held, holds=(faulty,)))
    clean = replace(faulty, conclusion=HoldConclusion.NO_FAULT)
    assert apply_next_act(replace(held, holds=(clean,))).stage is not held.stage


@pytest.mark.parametrize("act", sorted(ACTS_BLOCKED_BY_HOLD))
def test_every_act_that_a_hold_stops_is_refused_by_name(act):
    stage = next((before for before, (what, _) in NEXT.items() if what is act), S.IN_SIGNING)
    actor = dict(NEXT.values()).get(act, SYSTEM_ACTOR)
    if act is NominationAct.CONCLUDE_OPINIONS:  # a station that only some rules add
        stage = S.AWAITING_OPINIONS
        actor = NEXT[S.IN_APPRAISAL][1]
    held = replace(build_nomination(stage), holds=(Hold("h1", HoldCause.PRESS, NOW, "a matter"),))
    with pytest.raises(CaseHeld) as refusal:
        apply_nomination_act(held, act, Act("k", actor, NOW, "a reason"))
    is_by_unit = act is NominationAct.RECORD_UNIT_DECISION
    assert refusal.value.facts["cause"] == ("unsaid" if is_by_unit else "press")
