"""The status of a paper, as shown to whoever holds it.

`ISSUED` is a decision of 5 January 2024 that grants the flag to two units, whose nominations are ``n1`` and ``n2``.
"""

from collections.abc import Sequence
from dataclasses import replace

from suyton.domain.decision.issuing.public_status import PaperStanding, build_public_decision_status
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, DecisionKind
from tests.domain.decision.issued_decisions import FIRST, ISSUED, SECOND, build_changing_decision


def compute_paper_status(issued: Decision, changes: Sequence[Decision]) -> PaperStanding:
    standing = build_public_decision_status(issued, changes)
    assert standing is not None
    return standing


def test_an_issued_paper_is_described_as_it_is_printed():
    standing = compute_paper_status(ISSUED, changes=())
    assert standing.recipients == (FIRST.honoured_name, SECOND.honoured_name)
    assert (standing.number, standing.sha256) == ("05/QĐ-UBND", "a" * 64)
    assert standing.validity == "issued"


def test_nothing_is_disclosed_about_what_is_not_issued():
    for stage in set(DecisionStage) - {DecisionStage.ISSUED}:
        assert build_public_decision_status(replace(ISSUED, stage=stage), amendments=()) is None
    assert build_public_decision_status(replace(ISSUED, issued_paper=None), amendments=()) is None


def test_whom_a_later_decision_cancels_is_named_and_the_rest_stands():
    standing = compute_paper_status(ISSUED, [build_changing_decision(DecisionKind.CANCEL, "n1")])
    (later,) = standing.changes
    assert (later.number, later.names) == ("9/QĐ-UBND", (FIRST.honoured_name,))
    assert (standing.validity, standing.cancelled_indexes) == ("cancelled_in_part", (0,))


def test_a_paper_is_cancelled_once_everyone_on_it_is():
    both = [build_changing_decision(DecisionKind.CANCEL, "n1"), build_changing_decision(DecisionKind.CANCEL, "n2")]
    assert compute_paper_status(ISSUED, both).validity == "cancelled"
    correction = build_changing_decision(DecisionKind.CORRECT, "n1", "n2")
    assert compute_paper_status(ISSUED, [correction]).validity == "corrected"


def test_a_paper_stands_for_the_namesake_of_somebody_whose_award_was_cancelled():
    namesakes = replace(ISSUED, recipients=(FIRST, replace(FIRST, nomination_id="n2")))
    assert (
        compute_paper_status(namesakes, [build_changing_decision(DecisionKind.CANCEL, "n1")]).validity
        == "cancelled_in_part"
    )


def test_whose_post_alone_is_corrected_keeps_their_name_beside_one_that_changes():
    corrects = build_changing_decision(DecisionKind.CORRECT, "n1", "n2")
    assert compute_paper_status(ISSUED, [corrects]).changes[0].corrected_names == ()
    corrects = replace(corrects, recipients=(FIRST, replace(SECOND, corrected_name="Sở Y tế")))
    assert compute_paper_status(ISSUED, [corrects]).changes[0].corrected_names == (FIRST.honoured_name, "Sở Y tế")


def test_a_change_that_is_a_draft_yet_is_nobodys_business():
    draft = build_changing_decision(DecisionKind.CANCEL, "n1", stage=DecisionStage.SIGNED)
    assert compute_paper_status(ISSUED, [draft]).changes == ()


def test_whoever_was_struck_out_is_not_on_the_paper():
    struck = (replace(FIRST, struck="withdrew"), SECOND)
    assert compute_paper_status(replace(ISSUED, recipients=struck), changes=()).recipients == (SECOND.honoured_name,)
