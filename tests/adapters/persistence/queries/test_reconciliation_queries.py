"""The queries that are used to compare the database with Temporal."""

from dataclasses import replace
from itertools import count

from suyton.adapters.persistence.database import Database
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.procedure import Step
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.award_rules import VoteBy
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import ItemVote
from tests.adapters.persistence.samples import (
    NOW,
    add_to_now,
    build_convene_step,
    build_open_round_step,
    store_nomination,
    unit_ballot,
)


def on(database: Database, changed: BlocRound) -> BlocRound:
    """The round moves on to this."""
    after = replace(changed, revision=changed.revision + 1)
    entry = replace(build_open_round_step().entry, key=f"to-{after.revision}")
    database.cases.record_round(Step(after, entry))
    return after


def test_a_round_moves_by_itself_once_its_ballot_is_closed_until_it_is_counted(database):
    opened = build_open_round_step()
    ballot = unit_ballot()
    database.cases.record_round(opened)
    voting = replace(opened.state, stage=RoundStage.BALLOTING, ballot_id=ballot.id)
    voting = on(database, voting)
    database.ballot_box.open(ballot, "open", NOW)
    assert not database.progress.is_count_due(voting.chain)
    database.ballot_box.close(ballot.id, "close", add_to_now(hours=1))
    assert database.progress.is_count_due(voting.chain)
    on(database, replace(voting, stage=RoundStage.COUNTED))
    assert not database.progress.is_count_due(voting.chain)


def test_a_sitting_between_two_items_waits_for_people_and_does_not_move_by_itself(database):
    listed = tuple(store_nomination(database, NominationStage.AWAITING_COUNCIL, unit_id) for unit_id in ("u1", "u2"))
    step = build_convene_step(listed)
    database.cases.record_sitting(step)
    ballot = replace(unit_ballot(ballot_id="s-1.i1"), owner=step.state.chain)
    database.ballot_box.open(ballot, "open", NOW)
    database.ballot_box.close(ballot.id, "close", add_to_now(hours=1))
    revisions = count(2)

    def is_moving(*votes, absent=0):
        seats = step.state.seats
        revision = next(revisions)
        state = replace(
            step.state,
            stage=SittingStage.VOTING,
            vote_by=VoteBy.ITEM_BY_ITEM,
            ballot_id=ballot.id,
            item_votes=votes,
            present=tuple(seat.account_id for seat in seats[absent:]),
            revision=revision,
        )
        database.cases.record_sitting(Step(state, replace(step.entry, key=f"k{revision}")))
        return database.progress.is_count_due(state.chain)

    first, second = (ItemVote(case.id, ballot.id, NOW, is_closed=True) for case in listed)
    assert is_moving(replace(first, is_closed=False)), "the end of its vote is about to be written"
    assert not is_moving(first)
    assert not is_moving(), "the item was set aside during its vote"
    assert not is_moving(first, second, absent=1), "a written opinion is awaited"
    assert is_moving(first, second)
