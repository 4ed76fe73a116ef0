"""What a decision may do besides granting: submit, correct, cancel, and the rest."""

from dataclasses import replace
from datetime import timedelta
from decimal import Decimal

import pytest

from suyton.domain.authority import Role
from suyton.domain.decision.decision import DecisionKind
from suyton.domain.decision.requests import Reassign, StrikeRecipient
from suyton.domain.errors import AlreadyCancelled, LastRecipient, NoLiveAssignment, NotTheSigner, RecoveryTooMuch
from suyton.domain.nomination.incidents import CancellationGround
from suyton.domain.nomination.requests import Complain, RecordHigherDecision, RecordRecovery
from suyton.domain.rules.terms import Limit, Prize, Station, SubjectKind
from tests.support.case_driver import FIRST, INVENTED
from tests.support.office import Office
from tests.support.people import CHAIRMAN


async def forwarded(office: Office) -> None:
    """The province submits; a higher authority decides. The letter has a series of its own."""
    await asked_above(office)


async def asked_above(office: Office) -> str:
    """A nomination for which the province has written to a higher authority."""
    nomination = await office.propose_outside_bloc(Station.APPRAISAL, Station.FORWARDING)
    await office.appraise(nomination)
    letter = await office.lay(nomination)
    await office.sign(letter)
    await office.reaches(nomination, "forwarded")
    case = office.case(nomination)
    assert case.decision_number == office.decision(letter).number
    assert case.decision_number.endswith("/TTr-UBND")
    assert case.outcome == "forwarded"
    await office.wait_for_notice(FIRST, "nomination_forwarded")
    return nomination


async def granted_above(office: Office) -> None:
    """The higher level answers the letter: the closed case is awarded and its unit notified."""
    nomination = await asked_above(office)
    day = (await office.now()).date()
    answer = RecordHigherDecision(office.standing, True, "1234/QĐ-TTg", day)
    case = await office.wake(nomination, answer)
    assert (case.stage, case.decision_number) == ("awarded", "1234/QĐ-TTg")
    await office.wait_for_notice(FIRST, "nomination_awarded")


async def granted(office: Office) -> tuple[str, str]:
    """An awarded nomination whose case is over, and the decision that grants it."""
    office.change_merit(prizes=(Prize(SubjectKind.COLLECTIVE, Decimal("3.0"), INVENTED),))
    limits = ("complaint_limit_working_days", "correction_limit_working_days")
    office.rulebook = replace(office.rulebook, limits=dict.fromkeys(limits, Limit(10, INVENTED)))
    nomination = await office.bring_one("awaiting_decision")
    decision = await office.award(nomination)
    await office.ends(nomination)
    return nomination, decision


async def correct(office: Office, decision: str, nomination: str) -> str:
    """Issue a decision that corrects a name; its unit is notified."""
    terms = {"kind": DecisionKind.CORRECT, "explanation": "In sai tên"}
    draft = await office.draft_change(decision, {nomination: "Ban Dân tộc và Tôn giáo"}, **terms)
    await office.sign(draft)
    await office.wait_for_notice(FIRST, "award_corrected")
    return draft


async def corrected(office: Office) -> None:
    """A slip in a name: a new decision corrects it, the old number stands."""
    nomination, decision = await granted(office)
    draft = await correct(office, decision, nomination)
    await office.note_run(nomination)
    case = office.case(nomination)
    assert (case.honoured_name, case.outcome) == ("Ban Dân tộc và Tôn giáo", "corrected")
    assert case.stage == "awarded"
    old, new = (office.decision(one) for one in (decision, draft))
    assert case.decision_number == old.number
    assert (old.number, new.number) == ("01/QĐ-UBND", "02/QĐ-UBND")
    assert new.exchange_due_at is not None


async def cancelled(office: Office) -> None:
    """The award is cancelled: the case wakes, and no more is taken back than was given."""
    nomination, decision = await granted(office)
    again = {"kind": DecisionKind.CANCEL, "explanation": "Kết luận thanh tra"}
    ground = CancellationGround.FALSE_DECLARATION
    await office.sign(await office.draft_change(decision, ground=ground, **again))
    await office.reaches(nomination, "in_recovery")
    await office.note_run(nomination)
    recovery = office.case(nomination).recovery
    assert recovery is not None
    assert recovery.money_due_vnd == office.decision(decision).total_vnd
    assert recovery.money_due_vnd
    with pytest.raises(AlreadyCancelled):
        await office.sign(await office.draft_change(decision, ground=ground, **again))
    too_much = RecordRecovery(office.standing, True, recovery.money_due_vnd + 1, "Đã thu")
    with pytest.raises(RecoveryTooMuch):
        await office.on(nomination, too_much)
    whole = RecordRecovery(office.standing, True, recovery.money_due_vnd, "Đã thu")
    case = await office.on(nomination, whole)
    assert (case.stage, case.outcome) == ("award_cancelled", "cancelled_false_declaration")
    assert office.decision(decision).number == "01/QĐ-UBND"
    await office.wait_for_notice(FIRST, "award_cancelled")


async def corrected_while_awake(office: Office) -> None:
    """A case just reopened by a complaint gets the correction, whichever run receives it."""
    nomination, decision = await granted(office)
    await office.wake(nomination, Complain(office.officer(FIRST), "In sai tên"))
    await correct(office, decision, nomination)
    assert office.case(nomination).honoured_name == "Ban Dân tộc và Tôn giáo"


async def struck_by_the_signer(office: Office) -> None:
    """Part of a list is signed; whoever is left out awaits another decision, the last one never."""
    first, second, draft = await office.bring_to_signer()
    striking = StrikeRecipient(office.signer, first, "Chờ xác minh thêm")
    await office.act(f"decision:{draft}", striking)
    await office.reaches(first, "awaiting_decision")
    case = office.case(first)
    assert (case.outcome, case.reason) == ("struck_by_signer", "Chờ xác minh thêm")
    await office.wait_for_notice(FIRST, "recipient_struck")
    last = StrikeRecipient(office.signer, second, "Cũng vậy")
    with pytest.raises(LastRecipient):
        await office.act(f"decision:{draft}", last)
    await office.sign(draft)
    await office.reaches(second, "awarded")
    await office.award(first)


async def reassigned(office: Office) -> None:
    """The vice-chairman's assignment has run out: the draft goes to the Chairman, who signs."""
    nomination = await office.bring_one("awaiting_decision")
    draft = await office.lay(nomination)
    office.revoke_assignment(await office.now() - timedelta(seconds=1))
    with pytest.raises(NoLiveAssignment):
        await office.sign(draft)
    to_him = Reassign(office.standing, CHAIRMAN.account_id, "Hết phân công", CHAIRMAN.name, Role.CHAIRMAN)
    await office.act(f"decision:{draft}", to_him)
    (task,) = office.database.records.list_case_tasks(f"decision:{draft}")
    assert (task.account_id, task.role) == (CHAIRMAN.account_id, Role.CHAIRMAN)
    with pytest.raises(NotTheSigner):
        await office.sign(draft)
    await office.sign(draft, CHAIRMAN)
    await office.reaches(nomination, "awarded")
    assert office.decision(draft).capacity == "chairman"
