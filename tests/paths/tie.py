"""Ties for the last place under a quota, which the chair breaks."""

import pytest

from suyton.domain.errors import NotInTheChair, TieBreakWrong
from suyton.domain.round import requests as round_requests
from suyton.domain.rules.award_rules import TieRule
from suyton.domain.sitting import requests as sitting_requests
from tests.support.office import Office

WHY = "Phong trào nổi trội hơn"


async def tie_in_bloc(office: Office, tie: TieRule, second_ballots: int = 0) -> list[str]:
    """Two nominations for one place, and every unit has voted for both."""
    office.change_ballot_rules("bloc_ballot", quota=1, tie=tie, second_ballots=second_ballots)
    pair = await office.create_nominations_at(2, "in_ballot")
    await office.cast_votes(office.officers, pair)
    await office.wait_for_outcome(pair, "tie_open")
    return pair


async def tie_broken_in_the_bloc(office: Office) -> None:
    """Equal votes, one place: the leader chooses the second, who goes up; the first has lost."""
    first, second = await tie_in_bloc(office, TieRule.CASTING)
    assert office.get_stage(first) == office.get_stage(second) == "in_ballot"
    assert office.round.stage == "tied"
    (task,) = office.database.case_queries.list_case_tasks(office.round_chain)
    assert (task.act, task.role) == ("break_tie", "bloc_leader")
    both = round_requests.BreakTie(office.leader, (first, second), WHY)
    with pytest.raises(TieBreakWrong):
        await office.send_update(office.round_chain, both)
    await office.send_update(office.round_chain, round_requests.BreakTie(office.leader, (second,), WHY))
    await office.wait_for_stage(second, "acclaimed")
    await office.wait_for_stage(first, "not_acclaimed")
    assert office.get_nomination(first).outcome == "bloc_tie_lost"
    await office.send_to_appraisal(second)


async def tie_broken_at_the_council(office: Office) -> None:
    """Equal votes, one place: only the chair may choose, and the sitting then concludes."""
    office.change_ballot_rules("council_ballot", quota=1, tie=TieRule.CASTING)
    sitting, first, second = await office.create_sitting_with_nominations(2)
    await office.record_presence(sitting, office.members)
    await office.cast_votes(office.members, [first, second])
    await office.wait_for_outcome((first, second), "tie_open")
    by_another = sitting_requests.BreakTie(office.members[1], (first,), WHY)
    with pytest.raises(NotInTheChair):
        await office.send_update(f"sitting:{sitting}", by_another)
    chair = office.members[0]
    await office.send_update(f"sitting:{sitting}", sitting_requests.BreakTie(chair, (first,), WHY))
    await office.wait_for_stage(first, "awaiting_decision")
    await office.wait_for_stage(second, "not_recommended")
    assert office.get_nomination(second).outcome == "council_tie_lost"
    held = office.get_sitting(sitting)
    assert held.stage == "concluded"
    line = office.database.case_queries.list_chain_entries(held.chain)[-1]
    assert (line.entry.reason, line.entry.account_id) == (WHY, chair.account_id)
