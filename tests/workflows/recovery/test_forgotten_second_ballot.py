"""A second ballot that its workflow has forgotten is held all the same; one with no point is not."""

import pytest

from suyton.domain.errors import NoSecondBallot, WrongStage
from suyton.domain.round.requests import BreakTie, HoldSecondBallot
from suyton.domain.rules.award_rules import TieRule
from tests.paths.tie import WHY, tie_in_bloc
from tests.support.case_driver import UNITS

pytestmark = pytest.mark.slow


async def test_a_forgotten_second_ballot_still_gets_its_box_and_its_count(office):
    first, second = await tie_in_bloc(office, TieRule.CASTING, second_ballots=1)
    await office.record_without_workflow(
        office.round, HoldSecondBallot(office.leader, await office.time_from_now(days=1))
    )
    with pytest.raises(WrongStage):  # another one, of which the book knows better
        await office.hold_second_ballot(office.round_chain, office.leader)
    yes_votes = {first: 1, second: len(UNITS)}
    await office.cast_second_votes(f"{office.round_id}.b2", office.officers, yes_votes)
    await office.wait_for_stage(second, "acclaimed")
    await office.wait_for_stage(first, "not_acclaimed")
    assert list(office.database.case_queries.find_broken_audit_links()) == []


async def test_none_is_held_where_a_withdrawal_has_made_room(office):
    first, second = await tie_in_bloc(office, TieRule.CASTING, second_ballots=1)
    await office.withdraw(second)
    with pytest.raises(NoSecondBallot):
        await office.hold_second_ballot(office.round_chain, office.leader)
    await office.send_update(office.round_chain, BreakTie(office.leader, (first,), WHY))
    await office.wait_for_stage(first, "acclaimed")
