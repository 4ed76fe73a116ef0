"""Ways on which somebody takes back what they have just done."""

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.decision.requests import TakeBackDraft
from suyton.domain.errors import ActedOnSince
from suyton.domain.nomination.outcomes.codes import RefusalGround
from suyton.domain.nomination.requests import PassAppraisal, Refuse, Resubmit, ReturnForSupplement, TakeBack
from suyton.domain.round.requests import TakeBackRoundAct
from suyton.domain.sitting.requests import AddItems, CorrectPresence, RecordOpinion, TakeBackSittingAct
from tests.support.case_driver import DOSSIER, FIRST_UNIT
from tests.support.office import Office


async def passed_by_mistake(office: Office) -> None:
    nomination = await office.create_nomination_at("in_appraisal")
    before = office.get_nomination(nomination)
    chain = f"nomination:{nomination}"
    await office.send_update(chain, PassAppraisal(office.standing, "Đủ điều kiện"))
    assert office.get_stage(nomination) == "awaiting_council"
    receipt = await office.send_update(chain, TakeBack(office.standing, "Nhầm hồ sơ"), key="once")
    assert await office.send_update(chain, TakeBack(office.standing, "Nhầm hồ sơ"), key="once") == receipt
    after = office.get_nomination(nomination)
    assert (after.stage, after.outcome) == (before.stage, before.outcome)
    assert after.due_at == before.due_at
    await office.pass_to_council(nomination)


async def returned_by_mistake(office: Office) -> None:
    """The unit is notified of the return and of its undo; once it has answered, no undo works."""
    nomination = await office.create_nomination_at("in_appraisal")
    chain = f"nomination:{nomination}"
    back = ReturnForSupplement(office.standing, "Thiếu báo cáo")
    await office.send_update(chain, back)
    await office.send_update(chain, TakeBack(office.standing))
    assert office.get_stage(nomination) == "in_appraisal"
    await office.wait_for_notice(FIRST_UNIT, "act_taken_back")
    await office.send_update(chain, back)
    await office.send_update(chain, Resubmit(office.officer(FIRST_UNIT), dossier=DOSSIER, remark="Đã bổ sung"))
    with pytest.raises(ActedOnSince):
        await office.act_on_nomination(nomination, TakeBack(office.standing))


async def refused_by_mistake(office: Office) -> None:
    """The case was over, and goes on as if nothing had been."""
    nomination = await office.create_nomination_at("in_appraisal")
    await office.act_on_nomination(nomination, Refuse(office.standing, "Không đúng đối tượng", RefusalGround.STANDARDS))
    await office.wait_for_notice(FIRST_UNIT, "nomination_refused")
    await office.reopen_nomination(nomination, TakeBack(office.standing, "Nhầm hồ sơ"))
    assert office.get_stage(nomination) == "in_appraisal"
    await office.wait_for_notice(FIRST_UNIT, "act_taken_back")
    await office.pass_to_council(nomination)


async def drafted_by_mistake(office: Office) -> None:
    """The draft is withdrawn from its signer, and its nominations await another."""
    nomination = await office.create_nomination_at("awaiting_decision")
    wrong = await office.put_in_draft(nomination)
    await office.send_update(f"decision:{wrong}", TakeBackDraft(office.standing, "Nhầm danh sách"))
    await office.wait_for_stage(nomination, "awaiting_decision")
    assert office.get_nomination(nomination).outcome == "draft_taken_back"
    await office.grant_award(nomination)


async def put_right_in_the_bloc(office: Office) -> None:
    """The leader adopts scores and opens the ballot too early; from the first paper on it goes on."""
    nomination = await office.create_nomination_at("in_bloc")
    chain = f"round:{office.round_id}"
    undoing = TakeBackRoundAct(office.leader, "Nhầm")
    await office.put_to_vote(nomination)
    await office.send_update(chain, undoing)
    await office.wait_for_stage(nomination, "in_bloc")
    assert office.get_nomination(nomination).outcome == "ballot_called_off"
    await office.put_to_vote(nomination)
    await office.cast_votes(office.officers[:1], [nomination])
    with pytest.raises(ActedOnSince):
        await office.send_update(chain, undoing)
    await office.cast_votes(office.officers[1:], [nomination])
    await office.wait_for_stage(nomination, "acclaimed")


async def put_right_at_a_sitting(office: Office) -> None:
    """Its call, its list, its opening and who is there are put right; after a paper it stays open."""
    first, second = await office.create_nominations_at(2, "awaiting_council")
    undoing = TakeBackSittingAct(office.secretary, "Nhầm")
    wrong = await office.put_on_agenda(first)
    await office.send_update(f"sitting:{wrong}", undoing)
    await office.wait_for_stage(first, "awaiting_council")
    assert office.get_sitting(wrong).stage == "cancelled"

    sitting = await office.convene([first])
    chain = f"sitting:{sitting}"
    adding = AddItems(office.secretary, (second,))
    await office.send_update(chain, adding)
    await office.wait_for_stage(second, "in_council")
    await office.send_update(chain, undoing)
    await office.wait_for_stage(second, "awaiting_council")
    await office.send_update(chain, adding)
    await office.wait_for_stage(second, "in_council")
    assert office.get_sitting(sitting).numbers == {first: 1, second: 2}

    members = office.members
    await office.record_presence(sitting, members[:12])
    await office.send_update(chain, undoing)
    assert (office.get_sitting(sitting).stage, office.get_sitting(sitting).present) == ("convened", ())
    await office.record_presence(sitting, members[:12])
    await office.cast_votes(members[1:2], [first, second])
    with pytest.raises(ActedOnSince):
        await office.send_update(chain, undoing)
    there = tuple(member.account_id for member in members)
    await office.send_update(chain, CorrectPresence(office.secretary, (*there[1:13], there[14])))
    assert [seat.account_id for seat in office.get_sitting(sitting).absent] == [there[0], there[13]]
    await office.give_opinion(sitting, members[0], {first: Choice.YES, second: Choice.YES})
    scan = office.store_file(b"%PDF-1.7 signed")
    on_paper = RecordOpinion(office.secretary, there[13], {}, scan, rest=Choice.YES)
    await office.send_update(chain, on_paper)
    await office.send_update(chain, undoing)
    await office.send_update(chain, on_paper)
    await office.cast_votes([*members[2:13], members[14]], [first, second])
    tally = (await office.wait_for_conclusion(sitting)).tally
    assert [line.yes for line in tally.lines] == [15, 15]
    assert office.database.case_queries.list_chain_entries(chain)[-1].entry.attachments == (scan,)
