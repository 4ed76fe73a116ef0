"""The upgrade derives only the messages that the stages of a list's nominations show to be missing."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from suyton.domain.ballot.ballot import LineResult, Withdrawal
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.round.procedure import RoundStage
from suyton.domain.rules.rulebook import CandidateRule
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.upgrade_message_recovery import (
    list_unsent_acts_of_decision,
    list_unsent_acts_of_round,
    list_unsent_acts_of_sitting,
    list_unsent_withdrawals,
)
from tests.domain.ballot.counted_cases import AGENDA_ITEM, COUNTED_ROUND, RULES, build_one_line_tally
from tests.domain.cases import NOW, build_award_rule, build_decision, build_nomination, build_rulebook, build_sitting

S = NominationStage
VOTING = replace(COUNTED_ROUND, stage=RoundStage.BALLOTING, slate=(AGENDA_ITEM,), tally=None)
COUNTED = replace(COUNTED_ROUND, slate=(AGENDA_ITEM,), tally=build_one_line_tally(LineResult.CARRIED))
TAKEN_OFF = (Withdrawal(AGENDA_ITEM, NOW),)
FRESH = SimpleNamespace(is_fresh=True, slate=(replace(AGENDA_ITEM, nomination_id="other"),), void="")

ROUNDS = {
    "a candidate that was not placed": (VOTING, S.IN_BLOC, ["place_on_slate"]),
    "a candidate that was placed": (VOTING, S.IN_BALLOT, []),
    "a candidate that was taken off": (replace(VOTING, withdrawn=TAKEN_OFF), S.IN_BLOC, []),
    "one that missed the ballot": (replace(VOTING, slate=()), S.IN_BLOC, []),
    "one on a ballot that was undone": (replace(VOTING, slate=()), S.IN_BALLOT, ["take_off_slate"]),
    "a winner": (COUNTED, S.IN_BALLOT, ["acclaim"]),
    "a winner that was not placed": (COUNTED, S.IN_BLOC, ["place_on_slate", "acclaim"]),
    "the same after a fresh ballot": (replace(COUNTED, second=FRESH), S.IN_BLOC, ["place_on_slate", "acclaim"]),
    "one that complained about the count": (COUNTED, S.AWAITING_FRESH_BALLOT, []),
    "one that the count left out": (replace(COUNTED, tally=replace(COUNTED.tally, lines=())), S.IN_BLOC, []),
    "a reported winner": (replace(COUNTED, stage=RoundStage.REPORTED), S.ACCLAIMED, ["report"]),
    "one that has gone on": (replace(COUNTED, stage=RoundStage.REPORTED), S.IN_APPRAISAL, []),
}


def names(acts):
    return [sent.act for _, sent in acts]


@pytest.mark.parametrize("case", ROUNDS)
def test_a_round_owes_what_its_nomination_lacks(case):
    round_, stage, expected = ROUNDS[case]
    assert (
        names(list_unsent_acts_of_round(round_, [build_nomination(stage)], changed_ids=(), rulebook=RULES)) == expected
    )


def test_a_candidate_that_has_acted_since_and_is_not_on_the_ballot_is_taken_off_it():
    case = build_nomination(S.IN_BLOC)
    assert names(list_unsent_acts_of_round(VOTING, [case], [case.id], RULES)) == []
    assert list(list_unsent_withdrawals(VOTING, [case], [case.id])) == [case]
    assert list(list_unsent_withdrawals(replace(VOTING, withdrawn=TAKEN_OFF), [case], [case.id])) == []


def test_only_an_award_for_the_leading_unit_ends_the_others():
    rules = build_rulebook(replace(build_award_rule(), candidates=CandidateRule.TOP_SCORER))
    case = replace(build_nomination(S.IN_BLOC), id="other", unit_id="not-leading")
    assert names(list_unsent_acts_of_round(VOTING, [case], changed_ids=(), rulebook=rules)) == ["not_acclaim"]
    assert names(list_unsent_acts_of_round(VOTING, [case], changed_ids=(), rulebook=RULES)) == []


def test_an_item_that_was_added_and_undone_is_placed_and_released():
    acts = list_unsent_acts_of_sitting(
        build_sitting(SittingStage.CONVENED), [replace(build_nomination(S.AWAITING_COUNCIL), id="x")]
    )
    assert names(acts) == ["place_on_agenda", "take_off_agenda"]


def test_a_name_that_was_struck_out_for_a_lost_withdrawal_is_released():
    draft = build_decision(DecisionStage.IN_SIGNING)
    case = build_nomination(S.IN_SIGNING)
    struck = replace(draft.recipients[0], nomination_id=case.id, struck="Rút")
    assert names(list_unsent_acts_of_decision(replace(draft, recipients=(struck,)), [case]))[-1] == "send_back"
