"""A second ballot of the council among those tied: who calls for it, and whom it asks.

`A` to `D` are four nominations for two places, and each needs five of ten votes. Unless a test gives other votes, `A`
has won with 9, `B` and `C` are tied with 7 for the other place, and `D` has lost with 4.
"""

from contextlib import suppress
from dataclasses import replace
from itertools import product

import pytest

from suyton.domain import errors
from suyton.domain.ballot.ballot import Choice, tally_ballot
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Actor
from suyton.domain.sitting import outgoing_signals
from suyton.domain.sitting import requests as of_sitting
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Aside, Sitting
from suyton.domain.sitting.tasks import list_open_tasks
from suyton.domain.sitting.vote_count import record_missed_vote_quorum, record_sitting_tally, void_undecryptable_vote
from suyton.domain.units.organisation import Council, Seat
from tests.domain.cases import (
    DAY,
    MERIT,
    NOW,
    apply_request,
    build_act,
    build_award_rule,
    build_ballot,
    build_council_member,
    build_rulebook,
)
from tests.domain.sitting_cases import SECRETARY, VOTING
from tests.domain.tied_cases import (
    ELECTORATE,
    SLATE,
    A,
    B,
    C,
    build_second_count,
    build_tie_rule,
    count_first_ballot,
    list_results,
)

COUNCIL_BOOK = build_rulebook(build_award_rule(MERIT, council=build_tie_rule(times=1)))
CHAIR = build_council_member(1)
ABSENT = build_council_member(13)


def build_tied_sitting() -> Sitting:
    """The chair and eleven others are there; one of the absent has answered in writing."""
    first_seat, *others = VOTING.seats
    voting = replace(VOTING, agenda=SLATE, seats=(replace(first_seat, post="chair"), *others))
    whole = {candidate.nomination_id: Choice.YES for candidate in SLATE}
    voting = apply_request(voting, of_sitting.GiveOpinion(ABSENT, whole), COUNCIL_BOOK).state
    return record_sitting_tally(voting, count_first_ballot(build_tie_rule(times=1)), build_act(SYSTEM_ACTOR)).state


def hold_second_ballot(meeting: Sitting, actor: Actor = CHAIR) -> Sitting:
    return apply_request(meeting, of_sitting.HoldSecondBallot(actor, NOW + DAY), COUNCIL_BOOK).state


def test_only_whoever_chairs_has_those_tied_voted_on_again():
    tied = build_tied_sitting()
    assert [(task.act, task.account_id) for task in list_open_tasks(tied)] == [("hold_second_ballot", "uy-vien-01")]
    with pytest.raises(errors.NotInTheChair):
        hold_second_ballot(tied, build_council_member(2))
    with pytest.raises(errors.SecondBallotDue):
        apply_request(tied, of_sitting.BreakTie(CHAIR, (B,), "better"), COUNCIL_BOOK)
    held = hold_second_ballot(tied)
    assert (held.stage, held.ballot_id) == (SittingStage.VOTING, f"{tied.id}.again1")


def test_exactly_those_who_may_settle_a_tie_have_its_task_whatever_becomes_of_the_posts():
    tied = build_tied_sitting()
    seats = (*tied.seats, Seat("uy-vien-16", "Newcomer", "member"))
    people = {
        member.account_id: member for member in map(build_council_member, (1, 2, 13, 16))
    }  # two attended, one was absent, one is new
    for chair, vice_chair, leaver in product(people, repeat=3):
        posts = Council(tied.council_id, name="", province_id="", founding_decision="", seats=seats).with_posts(
            "", chair, [vice_chair], ()
        )
        today = replace(posts, seats=tuple(seat for seat in posts.seats if seat.account_id != leaver))
        allowed = set()
        for actor in people.values():
            with suppress(errors.NotInTheChair):
                apply_request(tied, of_sitting.HoldSecondBallot(actor, NOW + DAY, council=today), COUNCIL_BOOK)
                allowed.add(("hold_second_ballot", actor.account_id))
        assert {(task.act, task.account_id) for task in list_open_tasks(tied, today)} == (allowed or {("cancel", "")})


def test_the_absent_are_asked_again_on_those_tied_alone():
    held = hold_second_ballot(build_tied_sitting())
    assert (len(held.first_opinions), held.opinions) == (1, ())
    assert "uy-vien-13" in [task.account_id for task in list_open_tasks(held)]
    with pytest.raises(errors.BallotPaperHasUnknownNames):
        apply_request(held, of_sitting.GiveOpinion(ABSENT, {A: Choice.YES}), COUNCIL_BOOK)
    answer = {B: Choice.YES, C: Choice.NO}
    answered = apply_request(held, of_sitting.GiveOpinion(ABSENT, answer), COUNCIL_BOOK).state
    assert [opinion.choices for opinion in answered.opinions] == [answer]


def test_no_item_is_set_aside_once_those_tied_are_voted_on_again():
    held = hold_second_ballot(build_tied_sitting())
    with pytest.raises(errors.ItemCounted):
        apply_request(held, of_sitting.SetAsideItem(SECRETARY, A, Aside.PUT_OFF, "later"))


def test_the_second_ballot_concludes_the_sitting_with_the_rest_as_counted_before():
    held = hold_second_ballot(build_tied_sitting())
    tally = build_second_count(held.second, held.ballot_id, votes=(8, 6))
    over = record_sitting_tally(held, tally, build_act(SYSTEM_ACTOR)).state
    assert over.stage is SittingStage.CONCLUDED
    assert over.tally
    assert list_results(over.tally) == ["carried", "carried", "over_quota", "below_threshold"]


@pytest.mark.parametrize("is_opened", [True, False])
def test_a_second_ballot_that_comes_to_nothing_is_held_again(is_opened):
    held = apply_request(
        hold_second_ballot(build_tied_sitting()), of_sitting.GiveOpinion(ABSENT, {B: Choice.YES, C: Choice.NO})
    )
    assert held.state.second
    box = build_ballot(held.state.second.slate, electorate=ELECTORATE)
    missed = tally_ballot(replace(box, id=held.state.ballot_id), ballot_papers=())
    if is_opened:
        void = record_missed_vote_quorum(held.state, missed, build_act(SYSTEM_ACTOR, "too few")).state
    else:
        void = void_undecryptable_vote(held.state, build_act(SYSTEM_ACTOR, "shut")).state
    assert (void.stage, void.tally, void.opinions) == (SittingStage.TIED, build_tied_sitting().tally, ())
    assert [task.act for task in list_open_tasks(void)] == ["hold_second_ballot"]
    signals = outgoing_signals.list_acts_on_count(void, count_first_ballot(build_tie_rule(times=1)))
    assert [(name, signal.act) for name, signal in signals] == [(B, "note_tie"), (C, "note_tie")]
    once_more = hold_second_ballot(void)
    assert once_more.ballot_id == f"{void.id}.again2"
    assert len(once_more.first_opinions) == 1
