"""The ways a nomination can go at the council and before the signer."""

from datetime import timedelta

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.decision.requests import SendBack
from suyton.domain.errors import NoLiveAssignment, NotForThisBody
from suyton.domain.rules.award_rules import Station
from suyton.domain.sitting.requests import Cancel
from tests.paths import over_time
from tests.support.case_driver import FIRST_UNIT, TWO_DAYS
from tests.support.office import Office


@over_time
async def below_the_threshold(office: Office) -> None:
    """The flag of the facts' counter-case would fail at 11 of 15; a merit at fewer than half."""
    sitting, nomination = await office.create_sitting_with_nominations()
    await office.record_presence(sitting, office.members[:12])
    await office.cast_votes(office.members[:4], [nomination])
    await office.cast_votes(office.members[4:12], [])
    await office.environment.sleep(TWO_DAYS)
    await office.wait_for_stage(nomination, "not_recommended")
    assert "4 phiếu đồng ý" in office.get_nomination(nomination).reason
    await office.wait_for_notice(FIRST_UNIT, "nomination_not_recommended")


async def quorum_missed_at_the_council(office: Office) -> None:
    """Too few come: the sitting is put off, and held on its new date."""
    sitting, nomination = await office.create_sitting_with_nominations()
    before = office.get_sitting(sitting).meets_at
    await office.record_presence(sitting, office.members[:3])
    put_off = office.get_sitting(sitting)
    assert (put_off.stage, put_off.times_postponed) == ("convened", 1)
    assert put_off.meets_at > before
    await office.recommend_in_council(nomination)


@over_time
async def too_few_vote_at_the_council(office: Office) -> None:
    """Thirteen are there, and nobody casts a paper: no result, and the council votes again."""
    sitting, nomination = await office.create_sitting_with_nominations()
    await office.record_presence(sitting, office.members[:13])
    for absent in office.members[13:]:
        await office.give_opinion(sitting, absent, {nomination: Choice.YES})
    await office.environment.sleep(TWO_DAYS)
    await office.wait_for_outcome(nomination, "ballot_without_quorum")
    missed = office.get_sitting(sitting)
    assert (missed.stage, missed.tally and missed.tally.cast) == ("convened", 2)
    await office.recommend_in_council(nomination)


async def sitting_cancelled(office: Office) -> None:
    """The office calls it off; the item waits for another sitting and finds one."""
    sitting, nomination = await office.create_sitting_with_nominations()
    await office.send_update(f"sitting:{sitting}", Cancel(office.secretary, "Trùng lịch"))
    assert [(await office.count_notices(member))["sitting_cancelled"] for member in office.members] == [1] * 15
    await office.wait_for_stage(nomination, "awaiting_council")
    await office.put_on_agenda(nomination)


async def sent_back_by_the_signer(office: Office) -> None:
    """The draft comes back with a reason, is drafted again and signed."""
    nomination = await office.create_nomination_at("awaiting_decision")
    draft = await office.put_in_draft(nomination)
    await office.send_update(f"decision:{draft}", SendBack(office.signer, "Sửa căn cứ"))
    await office.wait_for_stage(nomination, "awaiting_decision")
    case = office.get_nomination(nomination)
    assert (case.reason, case.outcome) == ("Sửa căn cứ", "sent_back_by_signer")
    await office.grant_award(nomination)


async def signer_without_an_assignment(office: Office) -> None:
    """The Chairman has taken the assignment back: nothing is signed and no number spent."""
    nomination = await office.create_nomination_at("awaiting_decision")
    draft = await office.create_draft([nomination])
    office.revoke_assignment(await office.now() - timedelta(seconds=1))
    with pytest.raises(NoLiveAssignment):
        await office.sign_and_issue(draft)
    assert office.get_decision(draft).number == ""
    assert office.get_stage(nomination) == "in_signing"


async def recommended_by_the_committee(office: Office) -> None:
    """The council may not list it; five sit in the committee, and three of five carry it."""
    route = Station.APPRAISAL, Station.STANDING_COMMITTEE, Station.DECISION
    nomination = await office.propose_outside_bloc(*route)
    await office.pass_appraisal(nomination)
    with pytest.raises(NotForThisBody):
        await office.convene([nomination])
    sitting = await office.put_on_agenda(nomination, body=Station.STANDING_COMMITTEE)
    committee = office.members[:5]
    await office.record_presence(sitting, committee)
    await office.cast_votes(committee[:3], [nomination])
    await office.cast_votes(committee[3:], [])
    await office.wait_for_stage(nomination, "awaiting_decision")
    held = office.get_sitting(sitting)
    assert (held.body, held.tally.electorate) == (Station.STANDING_COMMITTEE, 5)
