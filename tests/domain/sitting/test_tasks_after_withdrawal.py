"""A sitting shows only tasks that can be done, also after its agenda has changed.

`A` to `D` are four nominations for two places, and each needs five of ten votes. Unless a test gives other votes, `A`
has won with 9, `B` and `C` are tied with 7 for the other place, and `D` has lost with 4.
"""

from dataclasses import replace

import pytest

from suyton.domain.ballot.paper_count import PaperVotes
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.sitting import requests
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.tasks import list_open_tasks
from suyton.domain.sitting.withdrawals import record_withdrawal
from tests.domain.cases import MERIT, NOW, apply_request, build_act, build_award_rule, build_document, build_rulebook
from tests.domain.sitting_cases import CONVENED, SECRETARY, list_member_ids
from tests.domain.tied_cases import SLATE, A, B, C, D, build_tie_rule, count_first_ballot

TWO_PLACES = build_tie_rule(times=1)
RULES = build_rulebook(build_award_rule(MERIT, council=TWO_PLACES))
CHAIRED = replace(CONVENED, agenda=SLATE, seats=(replace(CONVENED.seats[0], post="chair"), *CONVENED.seats[1:]))


def build_tied_sitting(votes):
    return replace(
        CHAIRED, stage=SittingStage.TIED, tally=count_first_ballot(TWO_PLACES, votes), meets_at=NOW, closes_at=NOW
    )


def withdraw(sitting, *nomination_ids):
    for nomination_id in nomination_ids:
        act = build_act(SYSTEM_ACTOR, "Withdrawn")
        sitting = record_withdrawal(sitting, nomination_id, act, is_counting=False, rulebook=RULES).state
    return sitting


def enter_paper_count(sitting, *nomination_ids):
    votes = tuple(PaperVotes(nomination_id, yes=15) for nomination_id in nomination_ids)
    request = requests.EnterPaperCount(
        SECRETARY,
        NOW,
        ballot_papers=15,
        votes=votes,
        present=list_member_ids(count=15),
        minutes=build_document("minutes"),
    )
    return apply_request(sitting, request, RULES).state


def list_awaited_acts(sitting):
    return [task.act for task in list_open_tasks(sitting)]


@pytest.mark.parametrize(
    ("votes", "withdrawn", "act"),
    [
        ({A: 9, B: 7, C: 7, D: 4}, B, "break_tie"),
        ({A: 9, B: 7, C: 7, D: 4}, A, "break_tie"),
        ({A: 7, B: 7, C: 7, D: 4}, C, "break_tie"),
        ({A: 9, B: 7, C: 7, D: 4}, D, "hold_second_ballot"),
        ({A: 9, B: 7, C: 7, D: 7}, D, "hold_second_ballot"),
    ],
    ids=["one of two tied", "the winner", "one of three for two places", "a loser", "one of three for one place"],
)
def test_the_chair_is_asked_for_a_second_ballot_only_while_more_are_tied_than_fit(votes, withdrawn, act):
    assert list_awaited_acts(withdraw(build_tied_sitting(votes), withdrawn)) == [act]


def test_a_sitting_whose_last_item_was_withdrawn_is_to_be_cancelled():
    assert list_awaited_acts(withdraw(CHAIRED, A, B, C)) == ["record_presence"]
    assert list_awaited_acts(withdraw(CHAIRED, A, B, C, D)) == ["cancel"]


def test_a_paper_count_is_to_be_refused_once_all_its_candidates_have_withdrawn():
    entered = enter_paper_count(CHAIRED, A, B, C, D)
    assert list_awaited_acts(withdraw(entered, A)) == ["confirm_paper_count"]
    assert list_awaited_acts(withdraw(entered, A, B, C, D)) == ["refuse_paper_count"]


def test_a_paper_count_is_to_be_refused_once_the_agenda_has_an_item_that_it_lacks():
    entered = enter_paper_count(replace(CHAIRED, agenda=SLATE[:1]), A)
    assert list_awaited_acts(replace(entered, agenda=SLATE)) == ["refuse_paper_count"]


def test_the_paper_count_of_a_second_ballot_is_to_be_refused_once_a_withdrawal_has_ended_the_tie():
    entered = enter_paper_count(build_tied_sitting(votes={A: 9, B: 7, C: 7, D: 4}), B, C)
    stored = replace(entered, items_at_paper_vote=())  # as states before 1.6.0
    assert list_awaited_acts(withdraw(stored, B)) == ["refuse_paper_count"]
