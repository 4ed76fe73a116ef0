"""Single items of a sitting's list: set aside, or voted on one after the other.

The council has fifteen members, ``uy-vien-01`` to ``uy-vien-15``, and two nominations on its agenda. `CONVENED` is its
sitting before the vote; in `VOTING`, the first twelve members are present.
"""

from dataclasses import replace

import pytest

from suyton.domain import errors
from suyton.domain.ballot.ballot import AwardBallotRule, LineResult, Tally, TallyLine
from suyton.domain.nomination.incidents.holds import HoldCause
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.rules.award_rules import VoteBy
from suyton.domain.rules.policies import VotingForms
from suyton.domain.sitting import agenda_items
from suyton.domain.sitting.agenda_items import merge_item_tallies
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.requests import CloseItem, OpenItem, RecordPresence, SetAsideItem
from suyton.domain.sitting.state import Aside, Sitting
from suyton.wording import Wording
from tests.domain.cases import DAY, MERIT, NOW, apply_request, build_act, build_ballot_rule, build_rulebook
from tests.domain.sitting_cases import SECRETARY, VOTING

BY_ITEM = replace(VOTING, vote_by=VoteBy.ITEM_BY_ITEM)
FIRST, SECOND = (item.nomination_id for item in VOTING.agenda)


def set_item_aside(case: Sitting, nomination: str, way: Aside = Aside.PUT_OFF) -> Sitting:
    return apply_request(case, SetAsideItem(SECRETARY, nomination, way, "unclear")).state


def open_item(case: Sitting, nomination: str) -> Sitting:
    return apply_request(case, OpenItem(SECRETARY, nomination)).state


def close_item(case: Sitting) -> Sitting:
    return agenda_items.close_item_vote(case, case.ballot_id, build_act(SYSTEM_ACTOR)).state


@pytest.mark.parametrize("stage", [SittingStage.CONVENED, SittingStage.VOTING])
def test_one_item_leaves_the_list_with_a_reason_and_the_others_stay(stage):
    after = set_item_aside(replace(VOTING, stage=stage), FIRST)
    assert [item.nomination_id for item in after.agenda] == [SECOND]
    (gone,) = after.set_aside
    assert (gone.item.nomination_id, gone.way, gone.reason) == (FIRST, Aside.PUT_OFF, "unclear")
    with pytest.raises(errors.ItemUnknown):
        set_item_aside(after, FIRST)


def test_an_item_that_is_held_names_the_matter():
    held = SetAsideItem(
        actor=SECRETARY, nomination_id=FIRST, way=Aside.HELD, reason="letters", cause=HoldCause.COMPLAINT
    )
    step = apply_request(VOTING, held)
    assert step.state.set_aside[0].cause is HoldCause.COMPLAINT
    assert step.entry.facts == {"nomination": FIRST, "way": "held"}
    assert set_item_aside(VOTING, FIRST, Aside.HELD).set_aside[0].cause is HoldCause.INSPECTION
    assert set_item_aside(VOTING, FIRST).set_aside[0].cause is None


def test_an_item_that_is_being_counted_cannot_be_set_aside():
    with pytest.raises(errors.ItemCounted):
        apply_request(VOTING, SetAsideItem(SECRETARY, FIRST, Aside.PUT_OFF, "late", counting=True))
    with pytest.raises(errors.ItemCounted):
        set_item_aside(close_item(open_item(BY_ITEM, FIRST)), FIRST)


def test_a_sitting_whose_items_were_all_set_aside_before_its_vote_concludes_without_one():
    case = replace(VOTING, stage=SittingStage.CONVENED)
    assert not agenda_items.is_whole_agenda_set_aside(case)
    empty = set_item_aside(set_item_aside(case, FIRST), SECOND)
    assert agenda_items.is_whole_agenda_set_aside(empty)
    with pytest.raises(errors.NoCandidates):
        apply_request(empty, RecordPresence(SECRETARY, VOTING.present, NOW + DAY, NOW + DAY))
    step = agenda_items.conclude_empty_sitting(empty, build_act(SYSTEM_ACTOR))
    assert (step.state.stage, step.entry.facts) == (SittingStage.CONCLUDED, {"set_aside": "2"})


def test_a_list_all_of_which_was_withdrawn_is_not_taken_for_one_put_off():
    assert not agenda_items.is_whole_agenda_set_aside(replace(VOTING, agenda=()))


def test_each_item_has_a_ballot_of_its_own_and_one_is_open_at_a_time():
    case = open_item(BY_ITEM, FIRST)
    assert case.ballot_id == "s-1.i1"
    with pytest.raises(errors.ItemOpen):
        open_item(case, SECOND)
    case = close_item(case)
    assert agenda_items.find_open_item_vote(case) is None
    with pytest.raises(errors.ItemCounted):
        open_item(case, FIRST)
    case = open_item(case, SECOND)
    assert case.ballot_id == "s-1.i2"
    assert agenda_items.list_items_not_put_to_vote(case) == ()


def test_an_item_put_off_in_its_vote_gives_its_ballots_number_to_no_other():
    case = set_item_aside(open_item(BY_ITEM, FIRST), FIRST)
    assert case.item_votes == ()
    assert open_item(case, SECOND).ballot_id == "s-1.i2"


def test_only_a_sitting_that_votes_by_item_opens_one_and_only_in_time():
    with pytest.raises(errors.NotByItem):
        open_item(VOTING, FIRST)
    with pytest.raises(errors.ItemUnknown):
        open_item(BY_ITEM, "not-listed")
    with pytest.raises(errors.BallotClosed):
        apply_request(BY_ITEM, OpenItem(SECRETARY, FIRST), at=NOW + 2 * DAY)
    with pytest.raises(errors.ItemUnknown):
        apply_request(BY_ITEM, CloseItem(SECRETARY, "s-1.i1"))


def test_ending_a_vote_that_has_ended_says_so():
    case = open_item(BY_ITEM, FIRST)
    ended = replace(case, item_votes=(replace(case.item_votes[0], is_closed=True),))
    for ballot_id, message in (("s-1.i1", "has already ended"), ("s-1.i9", "is not open")):
        with pytest.raises(errors.ItemUnknown) as refusal:
            apply_request(ended, CloseItem(SECRETARY, ballot_id))
        assert message in Wording.load().format_message("en", "error.item_unknown", **refusal.value.facts)


def test_items_that_were_not_reached_are_put_off_together():
    case = close_item(open_item(BY_ITEM, FIRST))
    step = agenda_items.postpone_unreached_items(case, build_act(SYSTEM_ACTOR, "out of time"))
    assert [aside.item.nomination_id for aside in step.state.set_aside] == [SECOND]
    assert [item.nomination_id for item in step.state.agenda] == [FIRST]


def test_by_item_no_box_is_opened_with_the_sitting():
    case = replace(BY_ITEM, stage=SittingStage.CONVENED)
    step = apply_request(case, RecordPresence(SECRETARY, VOTING.present, NOW + DAY, NOW + DAY))
    assert (step.state.stage, step.state.ballot_id) == (SittingStage.VOTING, "")
    assert "ballot" not in step.entry.facts


def test_a_pack_may_fix_how_a_council_votes():
    free = build_rulebook()
    assert agenda_items.choose_voting_form(free, requested_form=None) is VoteBy.ONE_PAPER
    assert agenda_items.choose_voting_form(free, VoteBy.ITEM_BY_ITEM) is VoteBy.ITEM_BY_ITEM
    fixed = replace(free, voting_form=VotingForms.ITEM_BY_ITEM)
    assert agenda_items.choose_voting_form(fixed, requested_form=None) is VoteBy.ITEM_BY_ITEM
    with pytest.raises(errors.VotingFormFixed):
        agenda_items.choose_voting_form(fixed, VoteBy.ONE_PAPER)


def test_a_quota_holds_across_items_voted_on_one_by_one():
    def alone(name: str, yes: int) -> Tally:
        line = TallyLine(name, name, MERIT, yes, no=0, abstain=0, needed=8, result=LineResult.CARRIED)
        return Tally(f"b.{name}", electorate=15, cast=yes, quorum_needed=10, quorum_met=True, lines=(line,))

    rules = [AwardBallotRule(MERIT, build_ballot_rule(quota=2))]
    whole = merge_item_tallies(BY_ITEM, [alone("a", 12), alone("b", 14), alone("c", 13)], rules, electorate=15)
    results = {line.nomination_id: line.result for line in whole.lines}
    assert results == {"a": LineResult.OVER_QUOTA, "b": LineResult.CARRIED, "c": LineResult.CARRIED}
    assert (whole.cast, whole.electorate, whole.quorum_met) == (14, 15, True)
    assert merge_item_tallies(BY_ITEM, [], rules, electorate=15).lines == ()
