"""Members come, go and answer in writing while the council votes; each has one vote on an item."""

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.errors import ScanOfAnotherMember
from suyton.domain.rules.award_rules import VoteBy
from suyton.domain.sitting.minutes import build_sitting_minutes
from suyton.domain.sitting.requests import CloseItem, CorrectPresence, RecordOpinion, RemoveOpinion, TakeBackSittingAct
from tests.support.office import Office


async def members_come_and_go_between_items(office: Office) -> None:
    """Three leave after the first item, one of them without having voted, and one comes late."""
    office.change_ballot_rules("bloc_ballot", quota=None)
    sitting, first, second = await office.create_sitting_with_nominations(2, vote_by=VoteBy.ITEM_BY_ITEM)
    chain = f"sitting:{sitting}"
    members = office.members
    await office.record_presence(sitting, members[:14])
    ballot = await office.open_item(sitting, first)
    await office.cast_votes(members[1:6], [first])
    await office.cast_votes(members[6:14], [])
    await office.send_update(chain, CloseItem(office.secretary, ballot))
    there = tuple(member.account_id for member in members[3:])
    await office.send_update(chain, CorrectPresence(office.secretary, there))
    await office.open_item(sitting, second)
    await office.cast_votes(members[3:], [second])
    await office.wait_for_item_closed(sitting, second)
    for member in (*members[:3], members[14]):
        await office.give_opinion(sitting, member, {first: Choice.YES, second: Choice.YES})
    lines = build_sitting_minutes(await office.wait_for_conclusion(sitting)).lines
    figures = [(line.issued, line.returned, line.opinions, line.yes, line.no) for line in lines]
    assert figures == [(14, 13, 2, 7, 8), (12, 12, 3, 15, 0)]
    await office.wait_for_stage(first, "not_recommended")
    await office.wait_for_stage(second, "awaiting_decision")


async def entered_opinions_are_put_right(office: Office) -> None:
    """One is entered for the wrong member and removed, one undone, one replaced by its member."""
    sitting, nomination = await office.create_sitting_with_nominations()
    chain = f"sitting:{sitting}"
    wronged, right, third = office.members[12:]
    await office.record_presence(sitting, office.members[:12])

    async def enter(member_id: str, signed: bytes) -> None:
        scan = office.store_file(b"%PDF-1.7 " + signed)
        await office.send_update(chain, RecordOpinion(office.secretary, member_id, {}, scan, rest=Choice.YES))

    await enter(wronged.account_id, b"right")
    with pytest.raises(ScanOfAnotherMember):
        await enter(right.account_id, b"right")
    await enter(third.account_id, b"third")
    await office.send_update(chain, RemoveOpinion(office.secretary, wronged.account_id, "Ghi nhầm"))
    await enter(right.account_id, b"right")
    await office.send_update(chain, TakeBackSittingAct(office.secretary))
    received = await office.count_notices(wronged)
    assert (received["opinion_entered"], received["opinion_removed"]) == (1, 1)
    assert "sitting_act_taken_back" not in received
    await enter(right.account_id, b"right")
    for member in (third, wronged):
        await office.give_opinion(sitting, member, {nomination: Choice.NO})
    await office.cast_votes(office.members[:12], [nomination])
    (line,) = (await office.wait_for_conclusion(sitting)).tally.lines
    assert (line.yes, line.no) == (13, 2)
