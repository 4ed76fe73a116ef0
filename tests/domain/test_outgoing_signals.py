"""What a round and a sitting signal to a nomination for each way that a vote can end."""

from collections.abc import Iterable
from dataclasses import replace

import pytest

from suyton.domain.ballot.ballot import LineResult
from suyton.domain.decision import outgoing_signals as decision_signals
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.nomination.acts_from_other_cases import AddressedAct
from suyton.domain.nomination.incidents.holds import Hold, HoldCause
from suyton.domain.nomination.outcomes.codes import Outcome
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.signalled_acts import record_act_from_other_case
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Step
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.round import outgoing_signals as round_signals
from suyton.domain.round.procedure import RoundStage
from suyton.domain.sitting import outgoing_signals as sitting_signals
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Aside, SetAside
from suyton.wording import Wording
from tests.domain.ballot.counted_cases import (
    AGENDA_ITEM,
    CONCLUDED_SITTING,
    COUNTED_ROUND,
    LISTED,
    RULES,
    S,
    build_one_line_tally,
)
from tests.domain.cases import (
    NOW,
    build_act,
    build_decision,
    build_nomination,
    build_sitting,
)

WORDING = Wording.load()


def apply_only_signal(case: Nomination, signals: Iterable[AddressedAct]) -> Step[Nomination]:
    """Apply the single signal to the case, and return the result."""
    ((_, done),) = signals
    return record_act_from_other_case(case, done, build_act(SYSTEM_ACTOR, done.reason), RULES)


def check_named(step: Step[Nomination], outcome: Outcome, stage: NominationStage) -> None:
    """The code stands with the case, has its two names, and the history has a line with a reason."""
    assert (step.state.outcome, step.state.stage) == (outcome, stage)
    assert step.entry.reason
    for sentences in WORDING.sentences.values():
        assert f"tag.{step.entry.tag}" in sentences
        assert sentences[f"outcome.unit.{outcome}"]
        assert sentences[f"outcome.office.{outcome}"]


@pytest.mark.parametrize(
    ("result", "outcome", "stage"),
    [
        (LineResult.BELOW_THRESHOLD, Outcome.BLOC_BELOW_THRESHOLD, S.NOT_ACCLAIMED),
        (LineResult.OVER_QUOTA, Outcome.BLOC_OVER_QUOTA, S.NOT_ACCLAIMED),
        (LineResult.TIE_LOST, Outcome.BLOC_TIE_LOST, S.NOT_ACCLAIMED),
        (LineResult.TIE_OPEN, Outcome.TIE_OPEN, S.IN_BALLOT),
        (LineResult.QUORUM_MISSED, Outcome.BALLOT_WITHOUT_QUORUM, S.IN_BLOC),
    ],
)
def test_a_blocs_count_says_by_code_what_it_came_to(result, outcome, stage):
    words = round_signals.list_acts_on_count(COUNTED_ROUND, build_one_line_tally(result))
    check_named(apply_only_signal(build_nomination(S.IN_BALLOT), words), outcome, stage)


@pytest.mark.parametrize(
    ("result", "outcome", "stage"),
    [
        (LineResult.BELOW_THRESHOLD, Outcome.COUNCIL_BELOW_THRESHOLD, S.NOT_RECOMMENDED),
        (LineResult.OVER_QUOTA, Outcome.COUNCIL_OVER_QUOTA, S.NOT_RECOMMENDED),
        (LineResult.TIE_LOST, Outcome.COUNCIL_TIE_LOST, S.NOT_RECOMMENDED),
        (LineResult.TIE_OPEN, Outcome.TIE_OPEN, S.IN_COUNCIL),
    ],
)
def test_a_councils_count_says_by_code_what_it_came_to(result, outcome, stage):
    words = sitting_signals.list_acts_on_count(CONCLUDED_SITTING, build_one_line_tally(result))
    check_named(apply_only_signal(LISTED, words), outcome, stage)


def test_a_nomination_that_wins_after_a_tie_loses_the_outcome_tied():
    carried = build_one_line_tally(LineResult.CARRIED)
    tied = replace(build_nomination(S.IN_BALLOT), outcome=Outcome.TIE_OPEN.value)
    assert apply_only_signal(tied, round_signals.list_acts_on_count(COUNTED_ROUND, carried)).state.outcome == ""
    tied = replace(LISTED, outcome=Outcome.TIE_OPEN.value)
    assert apply_only_signal(tied, sitting_signals.list_acts_on_count(CONCLUDED_SITTING, carried)).state.outcome == ""


def test_a_unit_that_may_not_stand_is_notified_that_it_does_not_lead_the_bloc():
    words = round_signals.list_acts_on_ballot_opening(
        replace(COUNTED_ROUND, slate=(), excluded=(build_nomination().id,)), [build_nomination(S.IN_BLOC)]
    )
    check_named(apply_only_signal(build_nomination(S.IN_BLOC), words), Outcome.NOT_TOP_SCORER, S.NOT_ACCLAIMED)


def test_a_unit_whose_nomination_is_held_when_the_bloc_reports_is_notified():
    hold = Hold("h1", HoldCause.INSPECTION, NOW, "Đang thanh tra")
    held = replace(build_nomination(S.IN_BLOC), holds=(hold,))
    words = round_signals.list_acts_on_report(COUNTED_ROUND, [held])
    check_named(apply_only_signal(held, words), Outcome.HELD_AT_REPORT, S.NOT_ACCLAIMED)
    words = round_signals.list_acts_on_report(COUNTED_ROUND, [build_nomination(S.IN_BLOC)])
    check_named(apply_only_signal(build_nomination(S.IN_BLOC), words), Outcome.NOT_ACCLAIMED, S.NOT_ACCLAIMED)


@pytest.mark.parametrize(
    "winner", [build_nomination(S.IN_BLOC), replace(build_nomination(S.RETURNED), returned_from=S.IN_APPRAISAL)]
)
def test_a_report_never_ends_a_nomination_that_won_the_ballot(winner):
    """It may have missed the count's signals, or be in appraisal while the bloc reports a fresh ballot."""
    ((_, sent),) = round_signals.list_acts_on_report(
        replace(COUNTED_ROUND, tally=build_one_line_tally(LineResult.CARRIED)), [winner]
    )
    assert sent.act == "report"


def test_a_loser_that_missed_the_count_ends_with_its_result():
    counted = replace(COUNTED_ROUND, tally=build_one_line_tally(LineResult.OVER_QUOTA))
    loser = build_nomination(S.IN_BLOC)
    signals = round_signals.list_acts_on_report(counted, [loser])
    check_named(apply_only_signal(loser, signals), Outcome.BLOC_OVER_QUOTA, S.NOT_ACCLAIMED)


@pytest.mark.parametrize("reason", ["", "Trùng lịch"])  # a clash of dates
def test_a_sitting_put_off_is_signalled_each_time(reason):
    once = replace(build_sitting(SittingStage.CONVENED), agenda=(AGENDA_ITEM,), times_postponed=1)
    ((name, first),) = sitting_signals.list_acts_on_postponement(once, reason)
    ((_, second),) = sitting_signals.list_acts_on_postponement(replace(once, times_postponed=2), reason)
    assert first.key != second.key
    check_named(apply_only_signal(LISTED, [(name, first)]), Outcome.SITTING_PUT_OFF, S.IN_COUNCIL)


@pytest.mark.parametrize(
    ("way", "outcome", "stage"),
    [
        (Aside.PUT_OFF, Outcome.ITEM_PUT_OFF, S.AWAITING_COUNCIL),
        (Aside.SENT_BACK, Outcome.ITEM_SENT_BACK, S.IN_APPRAISAL),
        (Aside.HELD, Outcome.ITEM_HELD, S.AWAITING_COUNCIL),
    ],
)
def test_an_item_set_aside_is_notified_how_and_leaves_the_sitting(way, outcome, stage):
    cause = HoldCause.PRESS if way is Aside.HELD else None
    aside = [SetAside(item=AGENDA_ITEM, way=way, reason="Chưa rõ", at=NOW, cause=cause)]
    step = apply_only_signal(LISTED, sitting_signals.list_acts_on_set_aside(build_sitting(SittingStage.VOTING), aside))
    check_named(step, outcome, stage)
    after = step.state
    assert (after.sitting_id, after.reason, after.is_held) == ("", "Chưa rõ", way is Aside.HELD)  # not known
    assert (after.due_at is None) is (way is not Aside.SENT_BACK), "only the appraisal has a limit"


@pytest.mark.parametrize("remark", ["", "  ", "Trình nhầm"])  # submitted by mistake
def test_a_draft_taken_back_releases_its_nominations_with_or_without_a_remark(remark):
    draft = build_decision(DecisionStage.IN_SIGNING)
    case = replace(build_nomination(S.IN_SIGNING), decision_id=draft.id)
    named = replace(draft.recipients[0], nomination_id=case.id)
    back = replace(draft, recipients=(named,), reason=remark, is_taken_back=True)
    step = apply_only_signal(case, decision_signals.list_acts_on_send_back(back))
    assert (step.state.stage, step.state.outcome) == (S.AWAITING_DECISION, Outcome.DRAFT_TAKEN_BACK)


@pytest.mark.parametrize(("excluded", "expected"), [((build_nomination().id,), ["not_acclaim"]), ((), [])])
def test_an_opening_ends_only_those_whom_it_has_excluded(excluded, expected):
    voting = replace(COUNTED_ROUND, stage=RoundStage.BALLOTING, slate=(), excluded=excluded)
    acts = round_signals.list_acts_on_ballot_opening(voting, [build_nomination(S.IN_BLOC)])
    assert [sent.act for _, sent in acts] == expected


def test_a_report_ends_a_nomination_that_has_yet_to_hear_that_its_ballot_was_undone():
    ((_, sent),) = round_signals.list_acts_on_report(
        replace(COUNTED_ROUND, tally=None), [build_nomination(S.IN_BALLOT)]
    )
    assert sent.act == "not_acclaim"
