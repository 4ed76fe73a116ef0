"""Letters and cancellations that were signed on paper, and the number by which they are known."""

import pytest

from suyton.domain.decision.state import DecisionKind
from suyton.domain.nomination.outcomes.codes import CancellationGround
from suyton.domain.rules.award_rules import Station
from tests.paths.decision import create_awarded_nomination
from tests.paths.paper import correct_paper_entry
from tests.support.case_driver import FIRST_UNIT

pytestmark = pytest.mark.slow


async def test_a_letter_is_never_published_and_its_number_can_be_put_right(office):
    nomination = await office.propose_outside_bloc(Station.APPRAISAL, Station.FORWARDING)
    await office.pass_appraisal(nomination)
    letter = await office.put_in_draft(nomination)
    await office.issue_on_paper(letter, 27, publish=True)
    await office.wait_for_stage(nomination, "forwarded")
    await office.wait_for_workflow_end(nomination)
    assert office.get_decision(letter).published_at is None
    await correct_paper_entry(office, letter, number=28)
    await office.wait_for_notice(FIRST_UNIT, "decision_renumbered")
    assert office.get_nomination(nomination).decision_number == "28/TTr-UBND"
    await office.track_run(nomination)


async def test_a_recovery_names_the_cancellation_by_its_corrected_number(office):
    nomination, decision = await create_awarded_nomination(office)
    why = {"explanation": "Kết luận thanh tra", "ground": CancellationGround.LATER_FINDING}
    draft = await office.create_change_draft(decision, kind=DecisionKind.CANCEL, **why)
    await office.issue_on_paper(draft, 50)
    await office.wait_for_stage(nomination, "in_recovery")
    await office.track_run(nomination)
    await correct_paper_entry(office, draft, number=51)
    await office.wait_for_notice(FIRST_UNIT, "decision_renumbered")
    recovery = office.get_nomination(nomination).recovery
    assert recovery is not None
    assert recovery.cancelled_by == "51/QĐ-UBND"
