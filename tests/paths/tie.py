"""Ties for the last place under a quota, which the chair breaks."""

import pytest

from suyton.domain.errors import NotInTheChair, TieBreakWrong
from suyton.domain.round import requests as round_requests
from suyton.domain.rules.terms import TieRule
from suyton.domain.sitting import requests as sitting_requests
from tests.support.office import Office

WHY = "Phong trào nổi trội hơn"


async def tie_in_bloc(office: Office, tie: TieRule, second_ballots: int = 0) -> list[str]:
    """Two nominations for one place, and every unit has voted for both."""
    office.change_ballot("bloc_ballot", quota=1, tie=tie, second_ballots=second_ballots)
    pair = await office.bring(2, "in_ballot")
    await office.vote(office.officers, pair)
    await office.becomes(pair, "tie_open")
    return pair


async def tie_broken_in_the_bloc(office: Office) -> None:
    """Equal votes, one place: the leader chooses the second, who goes up; the first has lost."""
    first, second = await tie_in_bloc(office, TieRule.CASTING)
    assert office.stage(first) == office.stage(second) == "in_ballot"
    assert office.round.stage == "tied"
    (task,) = office.database.records.list_case_tasks(office.round_chain)
    assert (task.act, task.role) == ("break_tie", "bloc_leader")
    both = round_requests.BreakTie(office.leader, (first, second), WHY)
    with pytest.raises(TieBreakWrong):
        await office.act(office.round_chain, both)
    await office.act(office.round_chain, round_requests.BreakTie(office.leader, (second,), WHY))
    await office.reaches(second, "acclaimed")
    await office.reaches(first, "not_acclaimed")
    assert office.case(first).outcome == "bloc_tie_lost"
    await office.send_up(second)


async def tie_broken_at_the_council(office: Office) -> None:
    """Equal votes, one place: only the chair may choose, and the sitting then concludes."""
    office.change_ballot("council_ballot", quota=1, tie=TieRule.CASTING)
    sitting, first, second = await office.bring_to_council(2)
    await office.attend(sitting, office.members)
    await office.vote(office.members, [first, second])
    await office.becomes((first, second), "tie_open")
    by_another = sitting_requests.BreakTie(office.members[1], (first,), WHY)
    with pytest.raises(NotInTheChair):
        await office.act(f"sitting:{sitting}", by_another)
    chair = office.members[0]
    await office.act(f"sitting:{sitting}", sitting_requests.BreakTie(chair, (first,), WHY))
    await office.reaches(first, "awaiting_decision")
    await office.reaches(second, "not_recommended")
    assert office.case(second).outcome == "council_tie_lost"
    held = office.sitting(sitting)
    assert held.stage == "concluded"
    line = office.database.records.list_chain_entries(held.chain)[-1]
    assert (line.entry.reason, line.entry.account_id) == (WHY, chair.account_id)
