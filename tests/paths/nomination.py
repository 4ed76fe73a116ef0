"""The ways a nomination can go in the yearly route."""

import asyncio

from suyton.domain.audit import Receipt
from suyton.domain.ballot.ballot import Choice
from suyton.domain.errors import AlreadySigned, WrongStage
from suyton.domain.nomination.outcomes.codes import RefusalGround
from suyton.domain.nomination.requests import Refuse, Resubmit, ReturnForSupplement
from tests.factories.blanks import FLAG
from tests.paths import over_time
from tests.support.case_driver import DOSSIER, FIRST_UNIT, SECOND_UNIT, TWO_DAYS
from tests.support.office import Office
from tests.support.waiting import wait_until


@over_time
async def awarded(office: Office) -> None:
    """The straight path, with written opinions: 12 present, 3 absent of whom 2 answer in time."""
    sitting, nomination = await office.create_sitting_with_nominations()
    await office.record_presence(sitting, office.members[:12])
    await office.cast_votes(office.members[:11], [nomination])
    await office.cast_votes(office.members[11:12], [])
    for member in office.members[12:14]:
        await office.give_opinion(sitting, member, {nomination: Choice.YES})
    await office.environment.sleep(TWO_DAYS)
    await office.wait_for_stage(nomination, "awaiting_decision")
    await office.grant_award(nomination)
    tally = office.get_sitting(sitting).tally
    assert (tally.lines[0].yes, tally.electorate) == (13, 15)
    await office.wait_for_notice(FIRST_UNIT, "nomination_awarded")


async def returned_by_the_leader(office: Office) -> None:
    nomination = await office.create_nomination_at("in_bloc")
    await office.act_on_nomination(nomination, ReturnForSupplement(office.leader, "Thiếu số liệu"))
    assert office.get_stage(nomination) == "returned"
    await office.wait_for_notice(FIRST_UNIT, "nomination_returned")
    again = Resubmit(office.officer(FIRST_UNIT), dossier=DOSSIER, remark="Đã bổ sung")
    await office.act_on_nomination(nomination, again)
    assert office.get_stage(nomination) == "in_bloc"
    await office.put_to_vote(nomination)


async def returned_by_the_standing_body(office: Office) -> None:
    nomination = await office.create_nomination_at("in_appraisal")
    due = office.get_nomination(nomination).due_at
    held = await office.act_on_nomination(nomination, ReturnForSupplement(office.standing, "Thiếu báo cáo"))
    assert held.due_at is not None
    assert due is not None
    assert held.due_at < due, "the unit's own limit runs, and the appraisal's clock has stopped"
    again = Resubmit(office.officer(FIRST_UNIT), dossier=DOSSIER, remark="Đã bổ sung")
    resumed = await office.act_on_nomination(nomination, again)
    assert (resumed.stage, resumed.due_at) == ("in_appraisal", due)
    await office.pass_to_council(nomination)


async def withdrawn(office: Office, nomination: str) -> None:
    await office.withdraw(nomination)
    assert office.get_stage(nomination) == "withdrawn"
    await office.wait_for_notice(FIRST_UNIT, "nomination_withdrawn")


async def withdrawn_before_the_bloc(office: Office) -> None:
    await withdrawn(office, await office.create_nomination_at("in_bloc"))
    again = await office.propose(FIRST_UNIT)
    assert office.get_stage(again) == "in_bloc"


async def withdrawn_in_the_ballot(office: Office) -> None:
    nomination, other = await office.create_nominations_at(2, "in_ballot")
    voters = office.officers
    await office.cast_votes(voters[:4], [nomination, other])
    await withdrawn(office, nomination)
    await office.cast_votes(voters[4:], [nomination, other])
    await office.wait_for_stage(other, "acclaimed")
    held = office.round
    assert [withdrawal.candidate.nomination_id for withdrawal in held.withdrawn] == [nomination]
    assert [line.nomination_id for line in held.tally.lines] == [other]


async def withdrawn_before_the_council(office: Office) -> None:
    sitting, nomination = await office.create_sitting_with_nominations()
    await withdrawn(office, nomination)
    await wait_until(lambda: office.get_sitting(sitting).agenda, lambda agenda: not agenda)


async def withdrawn_in_signing(office: Office) -> None:
    nomination = await office.create_nomination_at("awaiting_decision")
    decision = await office.put_in_draft(nomination)
    await withdrawn(office, nomination)
    assert office.get_decision(decision).stage == "lapsed"


async def withdrawn_as_it_is_signed(office: Office) -> None:
    """Unit and signer act at the same time: one of them is first, and both learn which."""
    nomination = await office.create_nomination_at("awaiting_decision")
    decision = await office.put_in_draft(nomination)
    signing, withdrawing = await asyncio.gather(
        office.sign_and_issue(decision), office.withdraw(nomination), return_exceptions=True
    )
    issued = office.get_decision(decision).stage == "issued"
    await office.wait_for_stage(nomination, "awarded" if issued else "withdrawn")
    if issued:
        assert isinstance(signing, Receipt)
        assert isinstance(withdrawing, (AlreadySigned, WrongStage))
    else:
        assert isinstance(withdrawing, Receipt)
        assert isinstance(signing, WrongStage)


async def not_acclaimed(office: Office) -> None:
    nomination = await office.create_nomination_at("in_ballot")
    await office.cast_votes(office.officers, [])
    await office.wait_for_stage(nomination, "not_acclaimed")
    assert "0 phiếu đồng ý" in office.get_nomination(nomination).reason
    await office.wait_for_notice(FIRST_UNIT, "nomination_not_acclaimed")


async def not_the_top_scorer(office: Office) -> None:
    await office.create_nomination_at("in_bloc")
    flag = await office.propose(SECOND_UNIT, FLAG)
    await office.open_ballot()
    await office.wait_for_stage(flag, "not_acclaimed")
    assert "không dẫn đầu" in office.get_nomination(flag).reason


@over_time
async def papers_missing_at_the_deadline(office: Office) -> None:
    nomination = await office.create_nomination_at("in_ballot")
    await office.cast_votes(office.officers[:4], [nomination])
    await office.environment.sleep(TWO_DAYS)
    await office.wait_for_stage(nomination, "acclaimed")
    tally = office.round.tally
    assert (tally.cast, tally.electorate) == (4, 5)


@over_time
async def quorum_missed_in_the_bloc(office: Office) -> None:
    nomination = await office.create_nomination_at("in_ballot")
    await office.cast_votes([office.officer(FIRST_UNIT)], [nomination])
    await office.environment.sleep(TWO_DAYS)
    await office.wait_for_stage(nomination, "in_bloc")
    await office.open_ballot()
    await office.endorse_in_bloc(nomination)


async def refused_at_appraisal(office: Office) -> None:
    nomination = await office.create_nomination_at("in_appraisal")
    await office.act_on_nomination(nomination, Refuse(office.standing, "Không đúng đối tượng", RefusalGround.STANDARDS))
    assert office.get_stage(nomination) == "refused"
    await office.wait_for_notice(FIRST_UNIT, "nomination_refused")
