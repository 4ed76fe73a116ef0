"""The ways a nomination can go in the yearly route."""

import asyncio

from suyton.domain.audit import Receipt
from suyton.domain.ballot.ballot import Choice
from suyton.domain.errors import AlreadySigned, WrongStage
from suyton.domain.nomination.requests import Refuse, Resubmit, ReturnForSupplement
from tests.factories.blanks import FLAG
from tests.paths import over_time
from tests.support.case_driver import DOSSIER, FIRST, SECOND, TWO_DAYS
from tests.support.office import Office
from tests.support.waiting import until


@over_time
async def awarded(office: Office) -> None:
    """The straight path, with written opinions: 12 present, 3 absent of whom 2 answer in time."""
    sitting, nomination = await office.bring_to_council()
    await office.attend(sitting, office.members[:12])
    await office.vote(office.members[:11], [nomination])
    await office.vote(office.members[11:12], [])
    for member in office.members[12:14]:
        await office.opine(sitting, member, {nomination: Choice.YES})
    await office.environment.sleep(TWO_DAYS)
    await office.reaches(nomination, "awaiting_decision")
    await office.award(nomination)
    tally = office.sitting(sitting).tally
    assert (tally.lines[0].yes, tally.electorate) == (13, 15)
    await office.wait_for_notice(FIRST, "nomination_awarded")


async def returned_by_the_leader(office: Office) -> None:
    nomination = await office.bring_one("in_bloc")
    await office.on(nomination, ReturnForSupplement(office.leader, "Thiếu số liệu"))
    assert office.stage(nomination) == "returned"
    await office.wait_for_notice(FIRST, "nomination_returned")
    again = Resubmit(office.officer(FIRST), dossier=DOSSIER, remark="Đã bổ sung")
    await office.on(nomination, again)
    assert office.stage(nomination) == "in_bloc"
    await office.put_to_vote(nomination)


async def returned_by_the_standing_body(office: Office) -> None:
    nomination = await office.bring_one("in_appraisal")
    due = office.case(nomination).due_at
    held = await office.on(nomination, ReturnForSupplement(office.standing, "Thiếu báo cáo"))
    assert held.due_at is not None
    assert due is not None
    assert held.due_at < due, "the unit's own limit runs, and the appraisal's clock has stopped"
    again = Resubmit(office.officer(FIRST), dossier=DOSSIER, remark="Đã bổ sung")
    resumed = await office.on(nomination, again)
    assert (resumed.stage, resumed.due_at) == ("in_appraisal", due)
    await office.pass_to_council(nomination)


async def withdrawn(office: Office, nomination: str) -> None:
    await office.withdraw(nomination)
    assert office.stage(nomination) == "withdrawn"
    await office.wait_for_notice(FIRST, "nomination_withdrawn")


async def withdrawn_before_the_bloc(office: Office) -> None:
    await withdrawn(office, await office.bring_one("in_bloc"))
    again = await office.propose(FIRST)
    assert office.stage(again) == "in_bloc"


async def withdrawn_in_the_ballot(office: Office) -> None:
    nomination, other = await office.bring(2, "in_ballot")
    voters = office.officers
    await office.vote(voters[:4], [nomination, other])
    await withdrawn(office, nomination)
    await office.vote(voters[4:], [nomination, other])
    await office.reaches(other, "acclaimed")
    held = office.round
    assert [one.candidate.nomination_id for one in held.withdrawn] == [nomination]
    assert [line.nomination_id for line in held.tally.lines] == [other]


async def withdrawn_before_the_council(office: Office) -> None:
    sitting, nomination = await office.bring_to_council()
    await withdrawn(office, nomination)
    await until(lambda: office.sitting(sitting).agenda, lambda agenda: not agenda)


async def withdrawn_in_signing(office: Office) -> None:
    nomination = await office.bring_one("awaiting_decision")
    decision = await office.lay(nomination)
    await withdrawn(office, nomination)
    assert office.decision(decision).stage == "lapsed"


async def withdrawn_as_it_is_signed(office: Office) -> None:
    """Unit and signer act at the same time: one of them is first, and both learn which."""
    nomination = await office.bring_one("awaiting_decision")
    decision = await office.lay(nomination)
    signing, withdrawing = await asyncio.gather(
        office.sign(decision), office.withdraw(nomination), return_exceptions=True
    )
    issued = office.decision(decision).stage == "issued"
    await office.reaches(nomination, "awarded" if issued else "withdrawn")
    if issued:
        assert isinstance(signing, Receipt)
        assert isinstance(withdrawing, (AlreadySigned, WrongStage))
    else:
        assert isinstance(withdrawing, Receipt)
        assert isinstance(signing, WrongStage)


async def not_acclaimed(office: Office) -> None:
    nomination = await office.bring_one("in_ballot")
    await office.vote(office.officers, [])
    await office.reaches(nomination, "not_acclaimed")
    assert "0 phiếu đồng ý" in office.case(nomination).reason
    await office.wait_for_notice(FIRST, "nomination_not_acclaimed")


async def not_the_top_scorer(office: Office) -> None:
    await office.bring_one("in_bloc")
    flag = await office.propose(SECOND, FLAG)
    await office.open_ballot()
    await office.reaches(flag, "not_acclaimed")
    assert "không dẫn đầu" in office.case(flag).reason


@over_time
async def papers_missing_at_the_deadline(office: Office) -> None:
    nomination = await office.bring_one("in_ballot")
    await office.vote(office.officers[:4], [nomination])
    await office.environment.sleep(TWO_DAYS)
    await office.reaches(nomination, "acclaimed")
    tally = office.round.tally
    assert (tally.cast, tally.electorate) == (4, 5)


@over_time
async def quorum_missed_in_the_bloc(office: Office) -> None:
    nomination = await office.bring_one("in_ballot")
    await office.vote([office.officer(FIRST)], [nomination])
    await office.environment.sleep(TWO_DAYS)
    await office.reaches(nomination, "in_bloc")
    await office.open_ballot()
    await office.acclaim(nomination)


async def refused_at_appraisal(office: Office) -> None:
    nomination = await office.bring_one("in_appraisal")
    await office.on(nomination, Refuse(office.standing, "Không đúng đối tượng"))
    assert office.stage(nomination) == "refused"
    await office.wait_for_notice(FIRST, "nomination_refused")
