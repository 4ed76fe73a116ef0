"""A ballot is counted only if enough have voted and nobody has voted twice."""

from dataclasses import replace

import pytest
from temporalio.exceptions import ApplicationError

from activities.ballot_boxes import BallotActivities, BallotCount
from activities.error_conversion import find_refusal_in_causes
from suyton.adapters.persistence.database import Database
from suyton.domain.ballot.ballot import BallotStage, Choice
from suyton.domain.errors import TooManyVotes, WrongStage
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import NOW, build_officer

BALLOT = samples.unit_ballot()
PAPER = {candidate.nomination_id: Choice.NO for candidate in BALLOT.slate}
WANTED = BallotCount(BALLOT, opinions=(), ranking=(), key="count", at=NOW)


def fill_box(database: Database, *voters: str) -> BallotActivities:
    database.ballot_box.open(BALLOT, "open", NOW)
    for voter in voters:
        database.ballot_box.cast(BALLOT.id, build_officer(voter), PAPER, f"{voter}:k", NOW)
    database.ballot_box.close(BALLOT.id, "close", NOW)
    return BallotActivities(database.ballot_box)


def test_too_few_papers_are_destroyed_unopened(database, ballot_keys):
    activities = fill_box(database, "u0")
    tally = activities.count_box(WANTED)
    assert (tally.cast, tally.quorum_met, tally.facts()) == (1, False, {})
    assert [line.no for line in tally.lines] == [0, 0]
    assert activities.count_box(WANTED) == tally
    view = database.case_queries.get_ballot_view(BALLOT.id)
    assert (view.stage, view.tally) == (BallotStage.VOID, None)
    with pytest.raises(WrongStage):
        database.ballot_box.published(BALLOT.id)
    assert not ballot_keys.get_key_path(BALLOT.id).exists()
    assert list(database.case_queries.find_broken_audit_links()) == []


@pytest.mark.parametrize(
    "authors", [("u0",), tuple(f"x{n}" for n in range(BALLOT.electorate - 2))], ids=["twice", "over"]
)
def test_nobody_is_counted_twice_and_no_count_exceeds_the_electorate(database, authors):
    activities = fill_box(database, "u0", "u1", "u2")
    with pytest.raises(ApplicationError) as failure:
        activities.count_box(replace(WANTED, opinions=(PAPER,) * len(authors), authors=authors))
    assert isinstance(find_refusal_in_causes(failure.value), TooManyVotes)
    assert database.ballot_box.tally(BALLOT.id) is None
