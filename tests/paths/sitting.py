"""A hold, a missing quorum or a change of members while a body votes."""

from dataclasses import replace

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.errors import CaseHeld, NotASeat, NotAuthorised
from suyton.domain.roles_and_permissions import Role
from suyton.domain.units.organisation import Seat
from tests.support.case_driver import FIRST_UNIT
from tests.support.office import Office
from tests.support.people import member
from workflows.messages import VotersLeft


async def held_while_the_bloc_votes(office: Office) -> None:
    """The vote is finished and counted; what is acclaimed waits until the hold is closed."""
    nomination = await office.create_nomination_at("in_ballot")
    await office.open_hold(nomination)
    await office.endorse_in_bloc(nomination)
    await office.send_to_appraisal(nomination)
    with pytest.raises(CaseHeld):
        await office.pass_appraisal(nomination)
    await office.close_hold(nomination)
    await office.pass_to_council(nomination)


async def held_while_the_council_votes(office: Office) -> None:
    """Recommended, and still held: no decision may name it until the matter is concluded."""
    nomination = await office.create_nomination_at("in_council")
    await office.open_hold(nomination)
    await office.recommend_in_council(nomination)
    assert office.get_nomination(nomination).is_held
    await office.close_hold(nomination)
    assert not office.get_nomination(nomination).is_held
    await office.put_in_draft(nomination)


async def held_at_the_report(office: Office) -> None:
    """A hold keeps it off the slate, and the bloc's year ends without it."""
    nomination = await office.create_nomination_at("in_bloc")
    await office.open_hold(nomination)
    await office.report_round()
    await office.wait_for_stage(nomination, "not_acclaimed")
    case = office.get_nomination(nomination)
    assert case.outcome == "held_at_report"
    assert "chưa có kết luận" in case.reason
    await office.wait_for_notice(FIRST_UNIT, "nomination_not_acclaimed")


async def put_off_twice(office: Office) -> None:
    """Too few come twice: the item is signalled each time, and is voted on at the third date."""
    sitting, nomination = await office.create_sitting_with_nominations()
    for _ in range(2):
        await office.record_presence(sitting, office.members[:9])
        await office.wait_for_outcome(nomination, "sitting_put_off")
    assert office.get_sitting(sitting).times_postponed == 2
    await office.record_presence(sitting, office.members[:12])
    assert office.get_sitting(sitting).stage == "voting"
    for absent in office.members[12:]:
        await office.give_opinion(sitting, absent, {nomination: Choice.YES})
    await office.cast_votes(office.members[:12], [nomination])
    await office.wait_for_stage(nomination, "awaiting_decision")
    tags = [line.entry.tag for line in office.database.case_queries.list_chain_entries(f"nomination:{nomination}")]
    assert tags.count("council:nomination:put_off") == 2


async def members_leave_while_the_council_votes(office: Office) -> None:
    """One there and one absent are members no more: the vote ends with the last of the others."""
    sitting, nomination = await office.create_sitting_with_nominations()
    await office.record_presence(sitting, office.members[:14])
    await office.cast_votes(office.members[:13], [nomination])
    assert office.get_sitting(sitting).stage == "voting"
    left = VotersLeft(tuple(member.account_id for member in office.members[13:]))
    await office.client.get_workflow_handle(f"sitting:{sitting}").signal("voters_left", left)
    await office.wait_for_stage(nomination, "awaiting_decision")


async def members_change_while_opinions_are_asked(office: Office) -> None:
    """The members on the day of convening answer: one who joins later may not, one who leaves the council's list still
    may, and one whose appointment has ended may not. N stays 15.
    """
    sitting, nomination = await office.create_sitting_with_nominations()
    await office.record_presence(sitting, office.members[:12])
    newcomer = member(16)
    left = office.members[13]
    ended = office.members[14]
    seats = tuple(seat for seat in office.seats if seat.account_id != left.account_id)
    joined = Seat(newcomer.account_id, newcomer.name, "member")
    changed = replace(office.council, id=f"hoi-dong-{office.bloc}", seats=(*seats, joined))
    office.database.organisation.save_council(changed)
    yes = {nomination: Choice.YES}
    with pytest.raises(NotASeat):
        await office.give_opinion(sitting, newcomer, yes)
    over = replace(ended.appointments[0], valid_to=await office.now())
    with pytest.raises(NotAuthorised) as refusal:
        await office.give_opinion(sitting, replace(ended, appointments=(over,)), yes)
    assert refusal.value.facts["roles"] == Role.COUNCIL_MEMBER.value
    for absent in (office.members[12], left):
        await office.give_opinion(sitting, absent, yes)
    await office.cast_votes(office.members[:12], [nomination])
    await office.give_opinion(sitting, ended, yes)
    await office.wait_for_stage(nomination, "awaiting_decision")
    tally = office.get_sitting(sitting).tally
    assert (tally.electorate, tally.cast, tally.lines[0].yes) == (15, 15, 15)
