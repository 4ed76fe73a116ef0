"""A tie for the last place is left to the chair, settled for nobody, or broken by a decision."""

from collections.abc import Sequence
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import LineResult, Tally, TallyLine
from suyton.domain.errors import NotInTheChair, TieBreakWrong
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.round import requests as round_requests
from suyton.domain.round import tasks as round_tasks
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.vote_count import record_ballot_tally
from suyton.domain.rules.award_rules import Ratio, TieRule
from suyton.domain.sitting import requests as sitting_requests
from suyton.domain.sitting import tasks as sitting_tasks
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.sitting.vote_count import record_sitting_tally
from suyton.domain.units.organisation import Seat
from tests.domain.cases import (
    MERIT,
    apply_request,
    build_act,
    build_actor,
    build_award_rule,
    build_ballot,
    build_ballot_rule,
    build_candidate,
    build_round,
    build_rulebook,
    build_sitting,
    tally_of,
)
from tests.domain.tied_cases import ELECTORATE, list_results


def count_votes(votes: Sequence[int], quota: int, rule: TieRule) -> Tally:
    """What this many votes for each of a, b, c ... come to."""
    slate = tuple(build_candidate(f"u{place}", MERIT) for place in range(len(votes)))
    rules = {MERIT: build_ballot_rule(threshold=Ratio(1, 2), quota=quota, tie=rule)}
    box = build_ballot(slate, electorate=ELECTORATE, rules=rules)
    return tally_of(box, ELECTORATE, votes)


def get_candidate_id(place: int) -> str:
    return build_candidate(f"u{place}", MERIT).nomination_id


@pytest.mark.parametrize(
    ("votes", "quota", "rule", "expected"),
    [
        ((8, 9, 8), 2, TieRule.NOBODY, "tie_lost carried tie_lost"),
        ((8, 9, 8), 2, TieRule.CASTING, "tie_open carried tie_open"),
        ((8, 9, 8), 2, TieRule.RANKING, "tie_lost carried tie_lost"),
        ((8, 9, 7), 2, TieRule.CASTING, "carried carried over_quota"),
        ((8, 8, 9), 1, TieRule.CASTING, "over_quota over_quota carried"),
        ((8, 8, 4), 1, TieRule.CASTING, "tie_open tie_open below_threshold"),
        ((8, 8, 4), 1, TieRule.NOBODY, "tie_lost tie_lost below_threshold"),
        ((4, 4, 4), 1, TieRule.CASTING, "below_threshold below_threshold below_threshold"),
        ((9, 8, 8), 3, TieRule.CASTING, "carried carried carried"),
        ((9, 8, 8), 0, TieRule.CASTING, "over_quota over_quota over_quota"),
    ],
)
def test_a_tie_at_the_last_place_ends_by_the_packs_rule(votes, quota, rule, expected):
    assert list_results(count_votes(votes, quota, rule)) == expected.split()


@given(
    st.lists(st.integers(0, ELECTORATE), min_size=1, max_size=7),
    st.integers(0, 7),
    st.sampled_from((TieRule.NOBODY, TieRule.CASTING)),
)
def test_the_count_agrees_with_one_by_one_comparison(votes, quota, rule):
    """Who passed is in where fewer than the quota have as many votes or more, tied where that
    many do only with their equals, and out otherwise."""
    left = "tie_open" if rule is TieRule.CASTING else "tie_lost"
    passed = [yes for yes in votes if yes >= ELECTORATE / 2]

    def wanted(yes: int) -> str:
        if yes < ELECTORATE / 2:
            return "below_threshold"
        better = sum(other > yes for other in passed)
        as_good = sum(other >= yes for other in passed)
        if as_good <= quota:
            return "carried"
        return left if better < quota else "over_quota"

    assert list_results(count_votes(votes, quota, rule)) == [wanted(yes) for yes in votes]


@given(st.lists(st.integers(5, 8), min_size=2, max_size=7), st.integers(1, 6), st.data())
def test_only_a_choice_of_as_many_of_the_tied_as_there_are_places_breaks_the_tie(votes, quota, data):
    tally = count_votes(votes, quota, TieRule.CASTING)
    chosen = data.draw(st.sets(st.sampled_from([line.nomination_id for line in tally.lines])))
    tied = {line.nomination_id for line in ties.list_open_ties(tally)}
    carried = list_results(tally).count("carried")
    right = chosen <= tied and len(chosen) == (quota - carried if tied else 0)
    if not right:
        with pytest.raises(TieBreakWrong):
            ties.break_tie(tally, chosen, {MERIT: quota})
        return
    after = ties.break_tie(tally, chosen, {MERIT: quota})
    assert not ties.list_open_ties(after)
    assert list_results(after).count("carried") == min(quota, len(votes))
    for line in after.lines:
        if line.nomination_id in tied:
            assert (line.result is LineResult.CARRIED) == (line.nomination_id in chosen)


def test_one_who_withdrew_since_the_count_takes_no_place_and_cannot_be_chosen():
    tally = count_votes(votes=(9, 8, 8, 8), quota=3, rule=TieRule.CASTING)
    quotas: ties.Quotas = {MERIT: 3}
    assert ties.count_places_left(tally, quotas) == {MERIT: 2}
    assert ties.count_places_left(tally, quotas, {get_candidate_id(0)}) == {MERIT: 3}, "a place has become free"
    assert ties.count_places_left(tally, quotas, {get_candidate_id(1), get_candidate_id(2)}) == {MERIT: 1}
    with pytest.raises(TieBreakWrong):
        ties.break_tie(tally, {get_candidate_id(1), get_candidate_id(2)}, quotas, withdrawn_ids={get_candidate_id(1)})
    after = ties.break_tie(
        tally, {get_candidate_id(2), get_candidate_id(3)}, quotas, withdrawn_ids={get_candidate_id(1)}
    )
    assert list_results(after) == ["carried", "tie_lost", "carried", "carried"]


# --- in a bloc and at the council ------------------------------------------------------------------

TIED = count_votes(votes=(8, 8), quota=1, rule=TieRule.CASTING)
ONE = build_ballot_rule(threshold=Ratio(1, 2), quota=1, tie=TieRule.CASTING)
RULES = build_rulebook(build_award_rule(MERIT, bloc=ONE, council=ONE))
LEADER = build_actor(Role.BLOC_LEADER)


def test_a_bloc_waits_for_its_leader_to_break_the_tie_and_may_report_afterwards():
    open_tie = record_ballot_tally(build_round(RoundStage.BALLOTING), TIED, build_act(SYSTEM_ACTOR)).state
    assert open_tie.stage is RoundStage.TIED
    (task,) = round_tasks.list_open_tasks(open_tie)
    assert (task.act, task.role) == ("break_tie", Role.BLOC_LEADER)
    step = apply_request(open_tie, round_requests.BreakTie(LEADER, (get_candidate_id(1),), "Nổi trội hơn"), RULES)
    assert step.state.stage is RoundStage.COUNTED
    assert step.state.tally is not None
    assert list_results(step.state.tally) == ["tie_lost", "carried"]
    assert (step.entry.tag, step.entry.reason) == ("bloc:ballot:tie_broken", "Nổi trội hơn")  # more outstanding
    assert step.entry.facts[get_candidate_id(1)].endswith("carried")


def build_tied_sitting(present: Sequence[int]) -> Sitting:
    """A sitting with a tie open; seats 1 to 3 are chair, vice-chair and member."""
    posts = ("chair", "vice_chair", "member")
    seats = tuple(Seat(f"uy-vien-{place:02}", f"Member {place}", post) for place, post in enumerate(posts, start=1))
    there = tuple(f"uy-vien-{place:02}" for place in present)
    voting = replace(build_sitting(SittingStage.VOTING), seats=seats, present=there)
    return record_sitting_tally(voting, TIED, build_act(SYSTEM_ACTOR)).state


@pytest.mark.parametrize(("present", "chairing"), [((1, 2, 3), (1,)), ((2, 3), (2,)), ((3,), (1,)), ((1, 3), (1,))])
def test_the_chair_breaks_a_councils_tie_and_the_vice_chair_where_the_chair_is_absent(present, chairing):
    open_tie = build_tied_sitting(present)
    assert open_tie.stage is SittingStage.TIED
    awaited = [task.account_id for task in sitting_tasks.list_open_tasks(open_tie)]
    assert awaited == [f"uy-vien-{place:02}" for place in chairing]
    for place in (1, 2, 3):
        member = build_actor(Role.COUNCIL_MEMBER, account_id=f"uy-vien-{place:02}")
        word = sitting_requests.BreakTie(member, (get_candidate_id(0),), "Nổi trội hơn")
        if place in chairing:
            after = apply_request(open_tie, word, RULES).state
            assert after.stage is SittingStage.CONCLUDED
            assert after.tally is not None
            assert list_results(after.tally) == ["carried", "tie_lost"]
        else:
            with pytest.raises(NotInTheChair):
                apply_request(open_tie, word, RULES)


def test_a_tally_without_an_open_tie_concludes_at_once():
    line = TallyLine("n", "A", MERIT, yes=3, no=0, abstain=0, needed=2, result=LineResult.CARRIED)
    tally = Tally("b", electorate=3, cast=3, quorum_needed=2, quorum_met=True, lines=(line,))
    after = record_sitting_tally(build_sitting(SittingStage.VOTING), tally, build_act(SYSTEM_ACTOR)).state
    assert after.stage is SittingStage.CONCLUDED
