"""Ways on which somebody takes back what they have just done."""

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.decision.requests import TakeBackDraft
from suyton.domain.errors import ActedOnSince
from suyton.domain.nomination.requests import PassAppraisal, Refuse, Resubmit, ReturnForSupplement, TakeBack
from suyton.domain.round.requests import TakeBackRoundAct
from suyton.domain.sitting.requests import AddItems, CorrectPresence, RecordOpinion, TakeBackSittingAct
from tests.support.case_driver import DOSSIER, FIRST
from tests.support.office import Office


async def passed_by_mistake(office: Office) -> None:
    nomination = await office.bring_one("in_appraisal")
    before = office.case(nomination)
    chain = f"nomination:{nomination}"
    await office.act(chain, PassAppraisal(office.standing, "Đủ điều kiện"))
    assert office.stage(nomination) == "awaiting_council"
    receipt = await office.act(chain, TakeBack(office.standing, "Nhầm hồ sơ"), key="once")
    assert await office.act(chain, TakeBack(office.standing, "Nhầm hồ sơ"), key="once") == receipt
    after = office.case(nomination)
    assert (after.stage, after.outcome) == (before.stage, before.outcome)
    assert after.due_at == before.due_at
    await office.pass_to_council(nomination)


async def returned_by_mistake(office: Office) -> None:
    """The unit is notified of the return and of its undo; once it has answered, no undo works."""
    nomination = await office.bring_one("in_appraisal")
    chain = f"nomination:{nomination}"
    back = ReturnForSupplement(office.standing, "Thiếu báo cáo")
    await office.act(chain, back)
    await office.act(chain, TakeBack(office.standing))
    assert office.stage(nomination) == "in_appraisal"
    await office.wait_for_notice(FIRST, "act_taken_back")
    await office.act(chain, back)
    await office.act(chain, Resubmit(office.officer(FIRST), dossier=DOSSIER, remark="Đã bổ sung"))
    with pytest.raises(ActedOnSince):
        await office.on(nomination, TakeBack(office.standing))


async def refused_by_mistake(office: Office) -> None:
    """The case was over, and goes on as if nothing had been."""
    nomination = await office.bring_one("in_appraisal")
    await office.on(nomination, Refuse(office.standing, "Không đúng đối tượng"))
    await office.wait_for_notice(FIRST, "nomination_refused")
    await office.wake(nomination, TakeBack(office.standing, "Nhầm hồ sơ"))
    assert office.stage(nomination) == "in_appraisal"
    await office.wait_for_notice(FIRST, "act_taken_back")
    await office.pass_to_council(nomination)


async def drafted_by_mistake(office: Office) -> None:
    """The draft is withdrawn from its signer, and its nominations await another."""
    nomination = await office.bring_one("awaiting_decision")
    wrong = await office.lay(nomination)
    await office.act(f"decision:{wrong}", TakeBackDraft(office.standing, "Nhầm danh sách"))
    await office.reaches(nomination, "awaiting_decision")
    assert office.case(nomination).outcome == "draft_taken_back"
    await office.award(nomination)


async def put_right_in_the_bloc(office: Office) -> None:
    """The leader adopts scores and opens the ballot too early; from the first paper on it goes on."""
    nomination = await office.bring_one("in_bloc")
    chain, undoing = f"round:{office.round_id}", TakeBackRoundAct(office.leader, "Nhầm")
    await office.put_to_vote(nomination)
    await office.act(chain, undoing)
    await office.reaches(nomination, "in_bloc")
    assert office.case(nomination).outcome == "ballot_called_off"
    await office.put_to_vote(nomination)
    await office.vote(office.officers[:1], [nomination])
    with pytest.raises(ActedOnSince):
        await office.act(chain, undoing)
    await office.vote(office.officers[1:], [nomination])
    await office.reaches(nomination, "acclaimed")


async def put_right_at_a_sitting(office: Office) -> None:
    """Its call, its list, its opening and who is there are put right; after a paper it stays open."""
    first, second = await office.bring(2, "awaiting_council")
    undoing = TakeBackSittingAct(office.secretary, "Nhầm")
    wrong = await office.put_on_agenda(first)
    await office.act(f"sitting:{wrong}", undoing)
    await office.reaches(first, "awaiting_council")
    assert office.sitting(wrong).stage == "cancelled"

    sitting = await office.convene([first])
    chain, adding = f"sitting:{sitting}", AddItems(office.secretary, (second,))
    await office.act(chain, adding)
    await office.reaches(second, "in_council")
    await office.act(chain, undoing)
    await office.reaches(second, "awaiting_council")
    await office.act(chain, adding)
    await office.reaches(second, "in_council")
    assert office.sitting(sitting).numbers == {first: 1, second: 2}

    members = office.members
    await office.attend(sitting, members[:12])
    await office.act(chain, undoing)
    assert (office.sitting(sitting).stage, office.sitting(sitting).present) == ("convened", ())
    await office.attend(sitting, members[:12])
    await office.vote(members[1:2], [first, second])
    with pytest.raises(ActedOnSince):
        await office.act(chain, undoing)
    there = tuple(one.account_id for one in members)
    await office.act(chain, CorrectPresence(office.secretary, (*there[1:13], there[14])))
    assert [one.account_id for one in office.sitting(sitting).absent] == [there[0], there[13]]
    await office.opine(sitting, members[0], {first: Choice.YES, second: Choice.YES})
    scan = office.keep(b"%PDF-1.7 signed")
    on_paper = RecordOpinion(office.secretary, there[13], {}, scan, rest=Choice.YES)
    await office.act(chain, on_paper)
    await office.act(chain, undoing)
    await office.act(chain, on_paper)
    await office.vote([*members[2:13], members[14]], [first, second])
    tally = (await office.concludes(sitting)).tally
    assert [line.yes for line in tally.lines] == [15, 15]
    assert office.database.records.list_chain_entries(chain)[-1].entry.attachments == (scan,)
