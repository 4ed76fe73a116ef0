"""A council's count from paper follows its minutes. `A` to `D` compete for two places before fifteen members."""

from dataclasses import replace

import pytest

from suyton.domain import errors
from suyton.domain.ballot.paper_count import PaperVotes
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.rules.award_rules import AwardCategory
from suyton.domain.sitting import requests, vote_count
from suyton.domain.sitting.tasks import list_open_tasks
from suyton.domain.sitting.withdrawals import record_withdrawal
from tests.domain.ballot.paper_counts import ENTRY, STANDING_OFFICER
from tests.domain.cases import MERIT, apply_request, build_act, build_award_rule, build_rulebook
from tests.domain.sitting_cases import CONVENED, list_member_ids
from tests.domain.tied_cases import SLATE, A, B, C, D, build_tie_rule, list_results

AWARD = build_award_rule(MERIT, council=build_tie_rule(times=1))
RULES = build_rulebook(AWARD)
SEATS = (replace(CONVENED.seats[0], post="chair"), *CONVENED.seats[1:])
SITTING = replace(CONVENED, agenda=SLATE, numbered=(A, B, C, D), seats=SEATS)
VOTES = {A: 15, B: 14, C: 13, D: 2}


def enter(sitting, yes_votes, rules=RULES, **fields):
    votes = tuple(PaperVotes(id_, yes=yes, no=15 - yes) for id_, yes in yes_votes.items())
    request = replace(ENTRY, votes=votes, ballot_papers=15, written_opinions=0, present=list_member_ids(count=15))
    return apply_request(sitting, replace(request, **fields), rules).state


def withdraw(sitting, nomination_id):
    act = build_act(SYSTEM_ACTOR, "Withdrawn")
    return record_withdrawal(sitting, nomination_id, act, is_counting=False, rulebook=RULES).state


def confirm(sitting):
    request = requests.ConfirmPaperCount(STANDING_OFFICER, sitting.paper_counts[-1].ballot_id)
    voting = apply_request(sitting, request, RULES).state
    return vote_count.record_result(voting, vote_count.tally_paper_votes(voting, RULES), build_act(SYSTEM_ACTOR)).state


def test_a_winner_that_withdraws_before_the_confirmation_leaves_its_place_empty():
    sitting = confirm(withdraw(enter(SITTING, VOTES), A))
    assert list_results(sitting.tally) == ["carried", "carried", "over_quota", "below_threshold"]
    assert sitting.withdrawn_late == (A,)


def test_a_count_of_an_earlier_release_still_leaves_out_a_withdrawn_winner():
    stored = replace(enter(SITTING, VOTES), items_at_paper_vote=())  # as states before 1.6.0
    sitting = confirm(withdraw(stored, A))
    assert sitting.tally.line(C).result == "carried"


def test_the_row_of_an_item_that_was_withdrawn_before_the_vote_is_refused():
    with pytest.raises(errors.BallotPaperHasUnknownNames):
        enter(withdraw(SITTING, A), VOTES)


@pytest.mark.parametrize("item", SLATE[:2], ids=["winner of the first ballot", "winner of the second"])
def test_a_second_ballot_stands_after_a_withdrawal(item):
    tied = confirm(enter(SITTING, VOTES | {C: 14}))
    entered = enter(withdraw(tied, item.nomination_id), {B: 12, C: 9}, withdrawn_items=(item,))
    assert [task.act for task in list_open_tasks(entered)] == ["confirm_paper_count"]
    assert confirm(entered).tally.line(C).result == "over_quota"


def test_written_opinions_alone_do_not_decide_a_title():
    rules = build_rulebook(replace(AWARD, category=AwardCategory.TITLE)).to_vote_on()
    with pytest.raises(errors.QuorumLost) as refusal:
        enter(SITTING, VOTES, rules, present=(), ballot_papers=0, written_opinions=15)
    assert refusal.value.facts["variant"] == "title_needs_meeting"


def test_written_opinions_alone_need_the_quorum():
    with pytest.raises(errors.TooFewPapers):
        enter(SITTING, VOTES, present=(), ballot_papers=0, written_opinions=7)


def test_written_opinions_do_not_make_up_the_quorum_of_a_meeting():
    with pytest.raises(errors.QuorumLost):
        enter(SITTING, VOTES, present=list_member_ids(count=1), ballot_papers=1, written_opinions=14)
