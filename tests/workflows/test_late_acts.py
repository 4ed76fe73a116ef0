"""Acts that reach a workflow too late: an outdated undo, and a reopening as its wait ends."""

from datetime import timedelta

import pytest

from suyton.domain.decision.requests import TakeBackDraft, WordMerit
from suyton.domain.errors import CaseChanged
from suyton.domain.nomination.outcomes.codes import RefusalGround
from suyton.domain.nomination.requests import Refuse, TakeBack
from suyton.domain.round.requests import TakeBackRoundAct
from suyton.domain.sitting.requests import TakeBackSittingAct
from workflows.base import timeouts_and_retries

pytestmark = pytest.mark.slow


async def check_undo(office, chain, undo, actor, seen):
    """The undo is refused at the revision ``seen``, and done at the current one."""
    now = len(office.database.case_queries.list_chain_entries(chain))
    assert now > seen
    with pytest.raises(CaseChanged):
        await office.send_update(chain, undo(actor, "Nhầm", expected_revision=seen))
    receipt = await office.send_update(chain, undo(actor, "Nhầm", expected_revision=now))
    assert receipt.sequence == now + 1


async def test_an_outdated_undo_on_a_round_is_refused(office):
    await office.open_round()
    seen = office.round.revision
    await office.score_units()
    await check_undo(office, office.round.chain, TakeBackRoundAct, office.leader, seen)


async def test_an_outdated_undo_on_a_sitting_is_refused(office):
    sitting, _ = await office.create_sitting_with_nominations()
    seen = office.get_sitting(sitting).revision
    await office.record_presence(sitting, office.members[:14])
    await check_undo(office, f"sitting:{sitting}", TakeBackSittingAct, office.secretary, seen)


async def test_an_outdated_withdrawal_of_a_draft_is_refused(office):
    nomination = await office.create_nomination_at("awaiting_decision")
    draft = office.get_decision(await office.put_in_draft(nomination))
    await office.send_update(draft.chain, WordMerit(office.standing, "Đã cứu người", (nomination,)))
    await check_undo(office, draft.chain, TakeBackDraft, office.standing, draft.revision)


async def test_a_case_goes_on_if_it_is_reopened_as_the_wait_for_that_ends(office, monkeypatch):
    nomination = await office.create_nomination_at("in_appraisal")
    await office.act_on_nomination(nomination, Refuse(office.standing, "Không đúng đối tượng", RefusalGround.STANDARDS))
    await office.wait_for_workflow_end(nomination)
    # The wait ends at once, while the act that came with the start is still being written.
    monkeypatch.setattr(timeouts_and_retries, "START_WITHIN", timedelta())
    reopened = await office.reopen_nomination(nomination, TakeBack(office.standing))
    assert reopened.stage == "in_appraisal"
    await office.pass_to_council(nomination)
