"""Letters and cancellations that were signed on paper, and the number by which they are known."""

from suyton.domain.decision.decision import DecisionKind
from suyton.domain.nomination.incidents import CancellationGround
from suyton.domain.rules.terms import Station
from tests.paths.decision import granted
from tests.paths.paper import put_entry_right
from tests.support.case_driver import FIRST


async def test_a_letter_is_never_published_and_its_number_can_be_put_right(office):
    nomination = await office.propose_outside_bloc(Station.APPRAISAL, Station.FORWARDING)
    await office.appraise(nomination)
    letter = await office.lay(nomination)
    await office.issue_on_paper(letter, 27, publish=True)
    await office.reaches(nomination, "forwarded")
    await office.ends(nomination)
    assert office.decision(letter).published_at is None
    await put_entry_right(office, letter, 28)
    await office.wait_for_notice(FIRST, "decision_renumbered")
    assert office.case(nomination).decision_number == "28/TTr-UBND"
    await office.note_run(nomination)


async def test_what_is_taken_back_names_the_cancellation_by_its_right_number(office):
    nomination, decision = await granted(office)
    why = {"explanation": "Kết luận thanh tra", "ground": CancellationGround.LATER_FINDING}
    draft = await office.draft_change(decision, kind=DecisionKind.CANCEL, **why)
    await office.issue_on_paper(draft, 50)
    await office.reaches(nomination, "in_recovery")
    await office.note_run(nomination)
    await put_entry_right(office, draft, 51)
    await office.wait_for_notice(FIRST, "decision_renumbered")
    recovery = office.case(nomination).recovery
    assert recovery is not None
    assert recovery.cancelled_by == "51/QĐ-UBND"
