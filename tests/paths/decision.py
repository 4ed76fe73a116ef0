"""What a decision may do besides granting: submit, correct, cancel, and the rest."""

from dataclasses import replace
from datetime import timedelta
from decimal import Decimal

import pytest

from suyton.domain.decision.requests import Reassign, StrikeRecipient
from suyton.domain.decision.state import DecisionKind
from suyton.domain.errors import AlreadyCancelled, LastRecipient, NoLiveAssignment, NotTheSigner, RecoveryTooMuch
from suyton.domain.nomination.outcomes.codes import CancellationGround
from suyton.domain.nomination.requests import Complain, RecordHigherDecision, RecordRecovery
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Limit, Prize, Station, SubjectKind
from tests.support.case_driver import FIRST_UNIT, INVENTED
from tests.support.office import Office
from tests.support.people import CHAIRMAN


async def forwarded(office: Office) -> None:
    """The province submits; a higher authority decides. The letter has a series of its own."""
    await create_forwarded_nomination(office)


async def create_forwarded_nomination(office: Office) -> str:
    """Return a nomination that the province has forwarded to a higher authority."""
    nomination = await office.propose_outside_bloc(Station.APPRAISAL, Station.FORWARDING)
    await office.pass_appraisal(nomination)
    letter = await office.put_in_draft(nomination)
    await office.sign_and_issue(letter)
    await office.wait_for_stage(nomination, "forwarded")
    case = office.get_nomination(nomination)
    assert case.decision_number == office.get_decision(letter).number
    assert case.decision_number.endswith("/TTr-UBND")
    assert case.outcome == "forwarded"
    await office.wait_for_notice(FIRST_UNIT, "nomination_forwarded")
    return nomination


async def granted_above(office: Office) -> None:
    """The higher level answers the letter: the closed case is awarded and its unit notified."""
    nomination = await create_forwarded_nomination(office)
    day = (await office.now()).date()
    answer = RecordHigherDecision(office.standing, True, "1234/QĐ-TTg", day)
    case = await office.reopen_nomination(nomination, answer)
    assert (case.stage, case.decision_number) == ("awarded", "1234/QĐ-TTg")
    await office.wait_for_notice(FIRST_UNIT, "nomination_awarded")


async def create_awarded_nomination(office: Office) -> tuple[str, str]:
    """Return an awarded nomination whose workflow has ended, and the decision that grants it."""
    office.change_merit_rules(prizes=(Prize(SubjectKind.COLLECTIVE, Decimal("3.0"), INVENTED),))
    limits = ("complaint_limit_working_days", "correction_limit_working_days")
    office.rulebook = replace(office.rulebook, limits=dict.fromkeys(limits, Limit(10, INVENTED)))
    nomination = await office.create_nomination_at("awaiting_decision")
    decision = await office.grant_award(nomination)
    await office.wait_for_workflow_end(nomination)
    return nomination, decision


async def issue_correction(office: Office, decision: str, nomination: str) -> str:
    """Issue a decision that corrects a name; its unit is notified."""
    terms = {"kind": DecisionKind.CORRECT, "explanation": "In sai tên"}
    draft = await office.create_change_draft(decision, {nomination: "Ban Dân tộc và Tôn giáo"}, **terms)
    await office.sign_and_issue(draft)
    await office.wait_for_notice(FIRST_UNIT, "award_corrected")
    return draft


async def corrected(office: Office) -> None:
    """A slip in a name: a new decision corrects it, the old number stands."""
    nomination, decision = await create_awarded_nomination(office)
    draft = await issue_correction(office, decision, nomination)
    await office.track_run(nomination)
    case = office.get_nomination(nomination)
    assert (case.honoured_name, case.outcome) == ("Ban Dân tộc và Tôn giáo", "corrected")
    assert case.stage == "awarded"
    old, new = (office.get_decision(decision_id) for decision_id in (decision, draft))
    assert case.decision_number == old.number
    assert (old.number, new.number) == ("01/QĐ-UBND", "02/QĐ-UBND")
    assert new.exchange_due_at is not None


async def cancelled(office: Office) -> None:
    """The award is cancelled: the case wakes, and no more is taken back than was given."""
    nomination, decision = await create_awarded_nomination(office)
    again = {"kind": DecisionKind.CANCEL, "explanation": "Kết luận thanh tra"}
    ground = CancellationGround.FALSE_DECLARATION
    await office.sign_and_issue(await office.create_change_draft(decision, ground=ground, **again))
    await office.wait_for_stage(nomination, "in_recovery")
    await office.track_run(nomination)
    recovery = office.get_nomination(nomination).recovery
    assert recovery is not None
    assert recovery.money_due_vnd == office.get_decision(decision).total_vnd
    assert recovery.money_due_vnd
    with pytest.raises(AlreadyCancelled):
        await office.sign_and_issue(await office.create_change_draft(decision, ground=ground, **again))
    too_much = RecordRecovery(office.standing, True, recovery.money_due_vnd + 1, "Đã thu")
    with pytest.raises(RecoveryTooMuch):
        await office.act_on_nomination(nomination, too_much)
    whole = RecordRecovery(office.standing, True, recovery.money_due_vnd, "Đã thu")
    case = await office.act_on_nomination(nomination, whole)
    assert (case.stage, case.outcome) == ("award_cancelled", "cancelled_false_declaration")
    assert office.get_decision(decision).number == "01/QĐ-UBND"
    await office.wait_for_notice(FIRST_UNIT, "award_cancelled")


async def corrected_while_awake(office: Office) -> None:
    """A case just reopened by a complaint gets the correction, whichever run receives it."""
    nomination, decision = await create_awarded_nomination(office)
    await office.reopen_nomination(nomination, Complain(office.officer(FIRST_UNIT), "In sai tên"))
    await issue_correction(office, decision, nomination)
    assert office.get_nomination(nomination).honoured_name == "Ban Dân tộc và Tôn giáo"


async def struck_by_the_signer(office: Office) -> None:
    """Part of a list is signed; whoever is left out awaits another decision, the last one never."""
    first, second, draft = await office.create_nominations_with_draft()
    striking = StrikeRecipient(office.signer, first, "Chờ xác minh thêm")
    await office.send_update(f"decision:{draft}", striking)
    await office.wait_for_stage(first, "awaiting_decision")
    case = office.get_nomination(first)
    assert (case.outcome, case.reason) == ("struck_by_signer", "Chờ xác minh thêm")
    await office.wait_for_notice(FIRST_UNIT, "recipient_struck")
    last = StrikeRecipient(office.signer, second, "Cũng vậy")
    with pytest.raises(LastRecipient):
        await office.send_update(f"decision:{draft}", last)
    await office.sign_and_issue(draft)
    await office.wait_for_stage(second, "awarded")
    await office.grant_award(first)


async def reassigned(office: Office) -> None:
    """The vice-chairman's assignment has run out: the draft goes to the Chairman, who signs."""
    nomination = await office.create_nomination_at("awaiting_decision")
    draft = await office.put_in_draft(nomination)
    office.revoke_assignment(await office.now() - timedelta(seconds=1))
    with pytest.raises(NoLiveAssignment):
        await office.sign_and_issue(draft)
    to_him = Reassign(
        actor=office.standing,
        signer_id=CHAIRMAN.account_id,
        reason="Hết phân công",
        signer_name=CHAIRMAN.name,
        signer_role=Role.CHAIRMAN,
    )
    await office.send_update(f"decision:{draft}", to_him)
    (task,) = office.database.case_queries.list_case_tasks(f"decision:{draft}")
    assert (task.account_id, task.role) == (CHAIRMAN.account_id, Role.CHAIRMAN)
    with pytest.raises(NotTheSigner):
        await office.sign_and_issue(draft)
    await office.sign_and_issue(draft, CHAIRMAN)
    await office.wait_for_stage(nomination, "awarded")
    assert office.get_decision(draft).capacity == "chairman"
