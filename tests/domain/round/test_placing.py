"""Which nominations have yet to follow their round."""

from types import SimpleNamespace

import pytest

from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.placing import awaits_round
from suyton.domain.round.procedure import RoundStage

FRESH = SimpleNamespace(is_fresh=True)
CASES = {
    "a candidate of a fresh ballot": ("balloting", FRESH, "awaiting_fresh_ballot", True, False, True),
    "one that awaits another fresh ballot": ("balloting", FRESH, "awaiting_fresh_ballot", False, False, False),
    "one that may not stand": ("balloting", None, "in_bloc", False, False, True),
    "one that was resubmitted during the vote": ("balloting", None, "in_bloc", False, True, False),
    "the same after the count": ("counted", None, "in_bloc", False, False, False),
    "a candidate of a vote on paper": ("counted", None, "in_bloc", True, False, True),
    "the same in a fresh ballot": ("counted", FRESH, "awaiting_fresh_ballot", True, False, True),
    "a candidate of a void fresh ballot": ("counted", FRESH, "awaiting_fresh_ballot", True, True, False),
    "a candidate of a ballot without quorum": ("adopted", None, "in_bloc", True, False, False),
    "a tied candidate": ("tied", None, "in_ballot", True, False, False),
}


@pytest.mark.parametrize("case", CASES)
def test_a_nomination_is_pending_only_while_a_signal_is_due(case):
    round_stage, second, stage, is_candidate, has_changed, expected = CASES[case]
    round_ = SimpleNamespace(stage=RoundStage(round_stage), second=second)
    assert awaits_round(round_, NominationStage(stage), is_candidate, has_changed) is expected
