"""Ties that lead to a second ballot among those tied."""

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.errors import NotInTheChair, SecondBallotDue, WrongStage
from suyton.domain.round import requests as round_requests
from suyton.domain.rules.award_rules import TieRule
from tests.paths import over_time
from tests.paths.tie import WHY, tie_in_bloc
from tests.support.case_driver import TWO_DAYS, UNITS
from tests.support.office import Office


async def voted_on_again_in_the_bloc(office: Office) -> None:
    """Equal votes, one place: before the leader may choose, a second ballot settles it."""
    first, second = await tie_in_bloc(office, TieRule.CASTING, second_ballots=1)
    (task,) = office.database.case_queries.list_case_tasks(office.round_chain)
    assert (task.act, task.role) == ("hold_second_ballot", "bloc_leader")
    chosen = round_requests.BreakTie(office.leader, (second,), WHY)
    with pytest.raises(SecondBallotDue):
        await office.send_update(office.round_chain, chosen)
    await office.hold_second_ballot(office.round_chain, office.leader)
    ballot_id = f"{office.round_id}.b2"
    held = office.database.case_queries.get_ballot_view(ballot_id)
    assert [candidate.nomination_id for candidate in held.ballot.slate] == [first, second]
    await office.cast_second_votes(ballot_id, office.officers, {first: len(UNITS), second: 1})
    await office.wait_for_stage(first, "acclaimed")
    await office.wait_for_stage(second, "not_acclaimed")
    counted = [(line.yes, line.ballot_id) for line in office.round.tally.lines]
    assert counted == [(len(UNITS), ballot_id), (1, ballot_id)]
    with pytest.raises(WrongStage):
        await office.hold_second_ballot(office.round_chain, office.leader)
    await office.send_to_appraisal(first)


async def tied_again_in_the_bloc(office: Office) -> None:
    """The second ballot ends in a tie too: none is left, and by the rules nobody goes in."""
    first, second = await tie_in_bloc(office, TieRule.NOBODY, second_ballots=1)
    await office.hold_second_ballot(office.round_chain, office.leader)
    yes_votes = {first: len(UNITS), second: len(UNITS)}
    await office.cast_second_votes(f"{office.round_id}.b2", office.officers, yes_votes)
    for nomination in (first, second):
        await office.wait_for_stage(nomination, "not_acclaimed")
        assert office.get_nomination(nomination).outcome == "bloc_tie_lost"
    await office.report_round()


async def voted_on_again_at_the_council(office: Office) -> None:
    """Equal votes, one place: the chair has both voted on again, and the absent are asked again."""
    office.change_ballot_rules("council_ballot", quota=1, tie=TieRule.CASTING, second_ballots=1)
    sitting, first, second = await office.create_sitting_with_nominations(2)
    *there, absent = office.members
    await office.record_presence(sitting, there)
    await office.give_opinion(sitting, absent, {first: Choice.YES, second: Choice.YES})
    await office.cast_votes(there, [first, second])
    await office.wait_for_outcome((first, second), "tie_open")
    with pytest.raises(NotInTheChair):
        await office.hold_second_ballot(f"sitting:{sitting}", office.members[1])
    await office.hold_second_ballot(f"sitting:{sitting}", office.members[0])
    yes_votes = {first: 1, second: len(there)}
    await office.cast_second_votes(f"{sitting}.again1", there, yes_votes)
    await office.give_opinion(sitting, absent, {first: Choice.NO, second: Choice.YES})
    await office.wait_for_stage(second, "awaiting_decision")
    await office.wait_for_stage(first, "not_recommended")
    held = office.get_sitting(sitting)
    assert (held.stage, len(held.first_opinions), len(held.opinions)) == ("concluded", 1, 1)


@over_time
async def too_few_vote_again_in_the_bloc(office: Office) -> None:
    """Two of five vote in the second ballot: it decides nothing, and the bloc holds it again."""
    first, second = await tie_in_bloc(office, TieRule.NOBODY, second_ballots=1)
    await office.hold_second_ballot(office.round_chain, office.leader)
    await office.cast_second_votes(f"{office.round_id}.b2", office.officers[:2], {first: 2, second: 0})
    await office.environment.sleep(TWO_DAYS)
    for nomination in (first, second):
        await office.wait_for_outcome(nomination, "ballot_without_quorum")
        assert office.get_stage(nomination) == "in_ballot"
    (task,) = office.database.case_queries.list_case_tasks(office.round_chain)
    assert (task.act, task.role) == ("hold_second_ballot", "bloc_leader")
    await office.hold_second_ballot(office.round_chain, office.leader)
    yes_votes = {first: 1, second: len(office.officers)}
    await office.cast_second_votes(f"{office.round_id}.b3", office.officers, yes_votes)
    await office.wait_for_stage(second, "acclaimed")
    await office.wait_for_stage(first, "not_acclaimed")


@over_time
async def reported_while_tied(office: Office) -> None:
    """Nobody comes to the second ballot: the leader reports without another, and both have lost."""
    pair = await tie_in_bloc(office, TieRule.CASTING, second_ballots=1)
    with pytest.raises(WrongStage):
        await office.report_round()
    await office.hold_second_ballot(office.round_chain, office.leader)
    await office.environment.sleep(TWO_DAYS)
    await office.wait_for_outcome(pair[0], "ballot_without_quorum")
    await office.report_round()
    for nomination in pair:
        await office.wait_for_stage(nomination, "not_acclaimed")
        assert office.get_nomination(nomination).outcome == "bloc_tie_lost"


@over_time
async def too_few_vote_again_at_the_council(office: Office) -> None:
    """Two of fifteen vote in the second ballot: it decides nothing, and the council holds it again."""
    office.change_ballot_rules("council_ballot", quota=1, tie=TieRule.NOBODY, second_ballots=1)
    sitting, first, second = await office.create_sitting_with_nominations(2)
    await office.record_presence(sitting, office.members)
    await office.cast_votes(office.members, [first, second])
    await office.wait_for_outcome(first, "tie_open")
    chain = f"sitting:{sitting}"
    chair = office.members[0]
    await office.hold_second_ballot(chain, chair)
    await office.cast_second_votes(f"{sitting}.again1", office.members[:2], {first: 2, second: 0})
    await office.environment.sleep(TWO_DAYS)
    for nomination in (first, second):
        await office.wait_for_outcome(nomination, "ballot_without_quorum")
        assert office.get_stage(nomination) == "in_council"
    await office.hold_second_ballot(chain, chair)
    yes_votes = {first: 1, second: len(office.members)}
    await office.cast_second_votes(f"{sitting}.again2", office.members, yes_votes)
    await office.wait_for_stage(second, "awaiting_decision")
    await office.wait_for_stage(first, "not_recommended")
