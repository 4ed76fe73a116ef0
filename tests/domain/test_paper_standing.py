"""What is said of a paper to whoever holds it."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date

from suyton.domain.decision.decision import Decision, DecisionKind, DecisionStage
from suyton.domain.decision.issue import PaperStanding, build_paper_standing
from tests.domain.cases import decision, paper

ISSUED = replace(
    decision(DecisionStage.ISSUED),
    number="05/QĐ-UBND",
    dated_on=date(2024, 1, 5),
    code="7K3M9QXT24ND",
    issued_paper=paper("issued"),
)
FIRST, SECOND = ISSUED.recipients


def change(kind: DecisionKind, *names: str, stage: DecisionStage = DecisionStage.ISSUED) -> Decision:
    named = tuple(one for one in ISSUED.recipients if one.nomination_id in names)
    return replace(ISSUED, id=f"d-{kind}", kind=kind, recipients=named, number="9/QĐ-UBND", stage=stage)


def told(issued: Decision, changes: Sequence[Decision]) -> PaperStanding:
    standing = build_paper_standing(issued, changes)
    assert standing is not None
    return standing


def test_an_issued_paper_is_told_as_it_shows_itself():
    standing = told(ISSUED, ())
    assert standing.recipients == (FIRST.honoured_name, SECOND.honoured_name)
    assert (standing.number, standing.sha256) == ("05/QĐ-UBND", "a" * 64)
    assert not standing.is_cancelled


def test_nothing_is_said_of_what_is_not_issued():
    for stage in set(DecisionStage) - {DecisionStage.ISSUED}:
        assert build_paper_standing(replace(ISSUED, stage=stage), ()) is None
    assert build_paper_standing(replace(ISSUED, issued_paper=None), ()) is None


def test_whom_a_later_decision_cancels_is_named_and_the_rest_stands():
    standing = told(ISSUED, [change(DecisionKind.CANCEL, "n1")])
    (later,) = standing.changes
    assert (later.number, later.names) == ("9/QĐ-UBND", (FIRST.honoured_name,))
    assert not standing.is_cancelled


def test_a_paper_is_cancelled_once_everyone_on_it_is():
    both = [change(DecisionKind.CANCEL, "n1"), change(DecisionKind.CANCEL, "n2")]
    assert told(ISSUED, both).is_cancelled
    assert not told(ISSUED, [change(DecisionKind.CORRECT, "n1", "n2")]).is_cancelled


def test_a_paper_stands_for_the_namesake_of_somebody_whose_award_was_cancelled():
    namesakes = replace(ISSUED, recipients=(FIRST, replace(FIRST, nomination_id="n2")))
    assert told(namesakes, [change(DecisionKind.CANCEL, "n1")]).verdict == "cancelled_in_part"


def test_whose_post_alone_is_corrected_keeps_their_name_beside_one_that_changes():
    corrects = change(DecisionKind.CORRECT, "n1", "n2")
    assert told(ISSUED, [corrects]).changes[0].corrected_names == ()
    corrects = replace(corrects, recipients=(FIRST, replace(SECOND, corrected_name="Sở Y tế")))
    assert told(ISSUED, [corrects]).changes[0].corrected_names == (FIRST.honoured_name, "Sở Y tế")


def test_a_change_that_is_a_draft_yet_is_nobodys_business():
    draft = change(DecisionKind.CANCEL, "n1", stage=DecisionStage.SIGNED)
    assert told(ISSUED, [draft]).changes == ()


def test_whoever_was_struck_out_is_not_on_the_paper():
    struck = (replace(FIRST, struck="withdrew"), SECOND)
    assert told(replace(ISSUED, recipients=struck), ()).recipients == (SECOND.honoured_name,)
