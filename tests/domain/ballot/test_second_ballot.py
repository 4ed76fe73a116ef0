"""Ties go to a second ballot as often as the pack allows, then to the chair's decision or to nobody.

`A` to `D` are four nominations for two places, and each needs five of ten votes. Unless a test gives other votes, `A`
has won with 9, `B` and `C` are tied with 7 for the other place, and `D` has lost with 4.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

import pytest

from suyton.domain import errors
from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import Tally
from suyton.domain.ballot.ties import SecondBallot
from suyton.domain.nomination.outcomes.reasons import UNCOUNTED
from suyton.domain.procedure import Step
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.round import outgoing_signals
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.requests import BreakTie, HoldSecondBallot, ReportRound
from suyton.domain.round.state import BlocRound
from suyton.domain.round.tasks import list_open_tasks
from suyton.domain.round.vote_count import record_ballot_tally, void_undecryptable_ballot
from suyton.domain.rules.award_rules import PaperForm, TieRule
from suyton.domain.rules.rulebook import BallotRule
from tests.domain.cases import (
    DAY,
    FLAG,
    MERIT,
    NOW,
    apply_request,
    build_act,
    build_actor,
    build_award_rule,
    build_ballot,
    build_candidate,
    build_round,
    build_rulebook,
    tally_of,
)
from tests.domain.tied_cases import (
    ELECTORATE,
    SLATE,
    A,
    B,
    C,
    D,
    build_second_count,
    build_tie_rule,
    count_first_ballot,
    list_results,
)

LEADER = build_actor(Role.BLOC_LEADER)


def count_second_ballot(second: SecondBallot, votes: Mapping[str, int]) -> Tally:
    """The whole count once the second ballot is in."""
    in_order = [votes[candidate.nomination_id] for candidate in second.slate]
    return ties.merge_second_ballot(second, build_second_count(second, "b2", in_order))


def call_second_ballot(
    tally: Tally, rule: BallotRule, before: SecondBallot | None = None, withdrawn: Sequence[str] = ()
) -> SecondBallot:
    return ties.build_next_second_ballot(tally, SLATE, {MERIT: rule}, before, withdrawn)


def test_a_tie_leads_to_a_second_ballot_first_if_the_pack_allows_one():
    for tie_rule in TieRule:
        tally = count_first_ballot(build_tie_rule(times=1, tie=tie_rule))
        assert list_results(tally) == ["carried", "tie_again", "tie_again", "below_threshold"]
    assert list_results(count_first_ballot(build_tie_rule(times=0)))[1] == "tie_open"


def test_only_those_tied_stand_and_for_the_places_left():
    rule = replace(build_tie_rule(times=2), form=PaperForm.CHOOSE, choose_at_most=2)
    second = call_second_ballot(count_first_ballot(rule), rule)
    assert [candidate.nomination_id for candidate in second.slate] == [B, C]
    (line,) = second.rules
    assert (line.rule.quota, line.rule.choose_at_most, line.rule.second_ballots) == (1, 1, 1)


def test_the_result_of_a_second_ballot_is_merged_into_the_first_count():
    whole = count_second_ballot(
        call_second_ballot(count_first_ballot(build_tie_rule(times=1)), build_tie_rule(times=1)), votes={B: 3, C: 6}
    )
    assert list_results(whole) == ["carried", "below_threshold", "carried", "below_threshold"]
    assert [(line.yes, line.ballot_id) for line in whole.lines] == [(9, ""), (3, "b2"), (6, "b2"), (4, "")]


def test_whoever_gets_fewer_votes_in_the_second_ballot_is_over_the_quota():
    whole = count_second_ballot(
        call_second_ballot(count_first_ballot(build_tie_rule(times=1)), build_tie_rule(times=1)), votes={B: 6, C: 7}
    )
    assert list_results(whole)[1:3] == ["over_quota", "carried"]


@pytest.mark.parametrize(
    ("times", "tie_rule", "left"),
    [
        (1, TieRule.CASTING, "tie_open"),
        (1, TieRule.NOBODY, "tie_lost"),
        (1, TieRule.RANKING, "tie_lost"),
        (2, TieRule.NOBODY, "tie_again"),
    ],
)
def test_a_tie_in_the_last_second_ballot_ends_as_the_pack_says(times, tie_rule, left):
    rule = build_tie_rule(times, tie_rule)
    assert list_results(count_second_ballot(call_second_ballot(count_first_ballot(rule), rule), votes={B: 6, C: 6}))[
        1:3
    ] == [
        left,
        left,
    ]


def test_a_third_ballot_is_held_only_where_two_second_ones_are_allowed():
    rule = build_tie_rule(times=2)
    second = call_second_ballot(count_first_ballot(rule), rule)
    third = call_second_ballot(count_second_ballot(second, votes={B: 6, C: 6}), rule, second)
    assert (third.number, third.rules[0].rule.second_ballots) == (2, 0)
    with pytest.raises(errors.NoSecondBallot):
        call_second_ballot(count_second_ballot(third, votes={B: 6, C: 6}), rule, third)


def test_whoever_withdrew_is_left_off_and_has_lost_the_tie():
    rule = build_tie_rule(times=1)
    tied = count_first_ballot(
        rule, votes={A: 9, B: 7, C: 7, D: 7}
    )  # A takes one of the two places; B, C and D tie for the other
    second = call_second_ballot(tied, rule, withdrawn=[C])
    assert [candidate.nomination_id for candidate in second.slate] == [B, D]
    only_d = replace(second, slate=second.slate[1:])  # B withdraws before the count
    assert list_results(count_second_ballot(only_d, votes={D: 8})) == ["carried", "tie_lost", "tie_lost", "carried"]


def test_there_is_no_second_ballot_where_all_who_are_left_may_go_in():
    with pytest.raises(errors.NoSecondBallot):
        call_second_ballot(count_first_ballot(build_tie_rule(times=1)), build_tie_rule(times=1), withdrawn=[C])
    with pytest.raises(errors.NoSecondBallot):
        call_second_ballot(count_first_ballot(build_tie_rule(times=1)), build_tie_rule(times=1), withdrawn=[A])
    with pytest.raises(errors.NoSecondBallot):
        call_second_ballot(count_first_ballot(build_tie_rule(times=0)), build_tie_rule(times=0))


def test_an_award_without_second_ballots_stays_with_whoever_chairs_meanwhile():
    slate = (build_candidate("x", FLAG), build_candidate("y", FLAG), *SLATE[1:3])
    rules = {FLAG: replace(build_tie_rule(times=0), quota=1), MERIT: replace(build_tie_rule(times=1), quota=1)}
    box = build_ballot(slate, electorate=ELECTORATE, rules=rules)
    tied = tally_of(box, ELECTORATE, votes=(6, 6, 7, 7))
    second = ties.build_next_second_ballot(tied, slate, rules, previous_ballot=None)
    assert [candidate.nomination_id for candidate in second.slate] == [B, C]
    assert list_results(count_second_ballot(second, votes={B: 6, C: 2})) == [
        "tie_open",
        "tie_open",
        "carried",
        "below_threshold",
    ]


# --- in a bloc ---------------------------------------------------------------------------------

RULEBOOK = build_rulebook(build_award_rule(MERIT, bloc=build_tie_rule(times=1)))


def build_tied_round() -> BlocRound:
    opened = replace(build_round(RoundStage.BALLOTING), slate=SLATE, ballot_id="r.b1", ballots_held=1)
    tally = count_first_ballot(RULEBOOK.award(MERIT).bloc_ballot)
    return record_ballot_tally(opened, tally, build_act(SYSTEM_ACTOR)).state


def hold_second_ballot(round_: BlocRound) -> BlocRound:
    return apply_request(round_, HoldSecondBallot(LEADER, NOW + DAY), RULEBOOK).state


def test_the_leader_is_awaited_for_the_second_ballot_and_then_holds_it():
    tied = build_tied_round()
    assert [task.act for task in list_open_tasks(tied)] == ["hold_second_ballot"]
    held = hold_second_ballot(tied)
    assert (held.stage, held.ballots_held) == (RoundStage.BALLOTING, 2)
    assert held.ballot_id.endswith(".b2")
    assert held.slate == SLATE
    assert list_open_tasks(held) == ()


def test_nobody_but_the_leader_holds_it_and_not_into_the_past():
    for role in (Role.BLOC_DEPUTY, Role.UNIT_OFFICER):
        with pytest.raises(errors.NotAuthorised):
            apply_request(build_tied_round(), HoldSecondBallot(build_actor(role), NOW + DAY), RULEBOOK)
    with pytest.raises(errors.DeadlineInPast):
        apply_request(build_tied_round(), HoldSecondBallot(LEADER, NOW), RULEBOOK)


def test_the_leader_chooses_only_once_the_second_ballot_was_held():
    with pytest.raises(errors.SecondBallotDue) as due:
        apply_request(build_tied_round(), BreakTie(LEADER, (B,), "better"), RULEBOOK)
    assert due.value.facts == {"names": "Unit b, Unit c"}
    held = hold_second_ballot(build_tied_round())
    counted = build_second_count(held.second, held.ballot_id, votes=(6, 6))
    still = record_ballot_tally(held, counted, build_act(SYSTEM_ACTOR)).state
    assert still.stage is RoundStage.TIED
    assert [task.act for task in list_open_tasks(still)] == ["break_tie"]
    with pytest.raises(errors.TieBreakWrong):
        apply_request(still, BreakTie(LEADER, (B, C), "better"), RULEBOOK)
    broken = apply_request(still, BreakTie(LEADER, (B,), "better"), RULEBOOK).state
    assert broken.tally
    assert list_results(broken.tally) == ["carried", "carried", "tie_lost", "below_threshold"]


def test_with_room_for_all_who_are_left_the_leader_says_so_without_a_second_ballot():
    broken = apply_request(build_tied_round(), BreakTie(LEADER, (B,), "c withdrew", (C,)), RULEBOOK).state
    assert broken.tally
    assert list_results(broken.tally)[1:3] == ["carried", "tie_lost"]


def record_second_count(round_: BlocRound, cast: int, votes: Sequence[int]) -> Step[BlocRound]:
    """The round once the second ballot under way is counted."""
    tally = build_second_count(round_.second, round_.ballot_id, votes, cast)
    return record_ballot_tally(round_, tally, build_act(SYSTEM_ACTOR, "too few"))


def test_a_second_ballot_without_its_quorum_is_held_again_and_decides_nothing():
    tied = build_tied_round()
    for _ in range(2):
        after = record_second_count(hold_second_ballot(tied), cast=4, votes=(4, 0))
        assert (after.entry.tag, after.entry.facts["cast"]) == ("bloc:ballot:quorum_missed", "4")
        assert (after.state.stage, after.state.tally) == (RoundStage.TIED, build_tied_round().tally)
        assert [task.act for task in list_open_tasks(after.state)] == ["hold_second_ballot"]
        signals = dict(outgoing_signals.list_acts_on_count(after.state, count_first_ballot(build_tie_rule(times=1))))
        assert [*signals] == [B, C]
        assert {(signal.act, signal.outcome, signal.reason) for signal in signals.values()} == {
            ("note_tie", "ballot_without_quorum", "too few")
        }
        tied = after.state
    settled = record_second_count(hold_second_ballot(tied), ELECTORATE, votes=(3, 6)).state
    assert settled.stage is RoundStage.COUNTED
    assert settled.tally
    assert list_results(settled.tally) == ["carried", "below_threshold", "carried", "below_threshold"]


def test_a_second_ballot_that_cannot_be_opened_is_held_again_too():
    void = void_undecryptable_ballot(hold_second_ballot(build_tied_round()), build_act(SYSTEM_ACTOR, UNCOUNTED))
    assert (void.state.stage, void.entry.tag) == (RoundStage.TIED, "bloc:ballot:uncounted")
    (signal, _) = outgoing_signals.list_acts_on_count(void.state, count_first_ballot(build_tie_rule(times=1)))
    assert signal[1].outcome == "ballot_uncounted"
    before = hold_second_ballot(build_tied_round()).second
    after = hold_second_ballot(void.state).second
    assert before
    assert after == replace(before, number=2, void_before=1)


def test_a_tied_round_may_be_reported_only_after_a_void_second_ballot():
    report = ReportRound(LEADER, remark="half of the units are away")
    with pytest.raises(errors.WrongStage):
        apply_request(build_tied_round(), report, RULEBOOK)
    void = record_second_count(hold_second_ballot(build_tied_round()), cast=4, votes=(4, 0)).state
    reported = apply_request(void, report, RULEBOOK).state
    assert reported.stage is RoundStage.REPORTED
    assert reported.tally
    assert list_results(reported.tally) == ["carried", "tie_lost", "tie_lost", "below_threshold"]
    signals = dict(outgoing_signals.list_acts_on_count(reported, reported.tally))
    assert [signals[name].act for name in (A, B, C)] == ["acclaim", "not_acclaim", "not_acclaim"]
