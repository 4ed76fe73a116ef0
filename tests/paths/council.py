"""The ways a nomination can go at the council and before the signer."""

from datetime import timedelta

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.decision.requests import SendBack
from suyton.domain.errors import NoLiveAssignment, NotForThisBody
from suyton.domain.rules.terms import Station
from suyton.domain.sitting.requests import Cancel
from tests.paths import over_time
from tests.support.case_driver import FIRST, TWO_DAYS
from tests.support.office import Office


@over_time
async def below_the_threshold(office: Office) -> None:
    """The flag of the facts' counter-case would fail at 11 of 15; a merit at fewer than half."""
    sitting, nomination = await office.bring_to_council()
    await office.attend(sitting, office.members[:12])
    await office.vote(office.members[:4], [nomination])
    await office.vote(office.members[4:12], [])
    await office.environment.sleep(TWO_DAYS)
    await office.reaches(nomination, "not_recommended")
    assert "4 phiếu đồng ý" in office.case(nomination).reason
    await office.wait_for_notice(FIRST, "nomination_not_recommended")


async def quorum_missed_at_the_council(office: Office) -> None:
    """Too few come: the sitting is put off, and held on its new date."""
    sitting, nomination = await office.bring_to_council()
    before = office.sitting(sitting).meets_at
    await office.attend(sitting, office.members[:3])
    put_off = office.sitting(sitting)
    assert (put_off.stage, put_off.times_postponed) == ("convened", 1)
    assert put_off.meets_at > before
    await office.recommend(nomination)


@over_time
async def too_few_vote_at_the_council(office: Office) -> None:
    """Thirteen are there, and nobody casts a paper: no result, and the council votes again."""
    sitting, nomination = await office.bring_to_council()
    await office.attend(sitting, office.members[:13])
    for absent in office.members[13:]:
        await office.opine(sitting, absent, {nomination: Choice.YES})
    await office.environment.sleep(TWO_DAYS)
    await office.becomes(nomination, "ballot_without_quorum")
    missed = office.sitting(sitting)
    assert (missed.stage, missed.tally and missed.tally.cast) == ("convened", 2)
    await office.recommend(nomination)


async def sitting_cancelled(office: Office) -> None:
    """The office calls it off; the item waits for another sitting and finds one."""
    sitting, nomination = await office.bring_to_council()
    await office.act(f"sitting:{sitting}", Cancel(office.secretary, "Trùng lịch"))
    assert [(await office.notices(one))["sitting_cancelled"] for one in office.members] == [1] * 15
    await office.reaches(nomination, "awaiting_council")
    await office.put_on_agenda(nomination)


async def sent_back_by_the_signer(office: Office) -> None:
    """The draft comes back with a reason, is drafted again and signed."""
    nomination = await office.bring_one("awaiting_decision")
    draft = await office.lay(nomination)
    await office.act(f"decision:{draft}", SendBack(office.signer, "Sửa căn cứ"))
    await office.reaches(nomination, "awaiting_decision")
    case = office.case(nomination)
    assert (case.reason, case.outcome) == ("Sửa căn cứ", "sent_back_by_signer")
    await office.award(nomination)


async def signer_without_an_assignment(office: Office) -> None:
    """The Chairman has taken the assignment back: nothing is signed and no number spent."""
    nomination = await office.bring_one("awaiting_decision")
    draft = await office.draft([nomination])
    office.revoke_assignment(await office.now() - timedelta(seconds=1))
    with pytest.raises(NoLiveAssignment):
        await office.sign(draft)
    assert office.decision(draft).number == ""
    assert office.stage(nomination) == "in_signing"


async def recommended_by_the_committee(office: Office) -> None:
    """The council may not list it; five sit in the committee, and three of five carry it."""
    route = Station.APPRAISAL, Station.STANDING_COMMITTEE, Station.DECISION
    nomination = await office.propose_outside_bloc(*route)
    await office.appraise(nomination)
    with pytest.raises(NotForThisBody):
        await office.convene([nomination])
    sitting = await office.put_on_agenda(nomination, body=Station.STANDING_COMMITTEE)
    committee = office.members[:5]
    await office.attend(sitting, committee)
    await office.vote(committee[:3], [nomination])
    await office.vote(committee[3:], [])
    await office.reaches(nomination, "awaiting_decision")
    held = office.sitting(sitting)
    assert (held.body, held.tally.electorate) == (Station.STANDING_COMMITTEE, 5)
