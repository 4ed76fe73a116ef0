"""``suyton verify`` finds a paper stuffed in, lost or changed, and a count that is not the one published."""

import pytest

from activities.ballot_boxes import BallotActivities, BallotCount
from suyton.adapters.ballot_encryption.sealed_box import encrypt_ballot_paper, hash_encrypted_ballot_paper
from suyton.adapters.persistence.database import Database
from suyton.domain.ballot.ballot import Choice, Choices
from tests.adapters.persistence import samples
from tests.adapters.persistence.plain_sql import run_sql
from tests.adapters.persistence.samples import NOW, build_officer

BALLOT = samples.unit_ballot()
YES: Choices = {candidate.nomination_id: Choice.YES for candidate in BALLOT.slate}


@pytest.fixture
def database_with_votes(database: Database) -> Database:
    """Return a database in which the units ``u0`` and ``u1`` have voted yes on the open `BALLOT`."""
    database.ballot_box.open(BALLOT, "open", NOW)
    for voter in ("u0", "u1"):
        database.ballot_box.cast(BALLOT.id, build_officer(voter), YES, f"{voter}:k", NOW)
    return database


@pytest.fixture
def counted(database_with_votes: Database) -> Database:
    database_with_votes.ballot_box.close(BALLOT.id, "close", NOW)
    BallotActivities(database_with_votes.ballot_box).count_box(
        BallotCount(BALLOT, opinions=(), ranking=(), key="count", at=NOW)
    )
    return database_with_votes


def list_verification_errors(database: Database) -> list[str]:
    return [link.fault for link in database.case_queries.find_broken_audit_links()]


def test_an_honest_ballot_holds_while_open_when_closed_and_when_counted(database_with_votes):
    assert list_verification_errors(database_with_votes) == []
    database_with_votes.ballot_box.close(BALLOT.id, "close", NOW)
    assert list_verification_errors(database_with_votes) == []
    BallotActivities(database_with_votes.ballot_box).count_box(
        BallotCount(BALLOT, opinions=(), ranking=(), key="count", at=NOW)
    )
    assert list_verification_errors(database_with_votes) == []


def test_a_paper_taken_out_of_the_box_is_missed(database_with_votes):
    run_sql(database_with_votes, "DELETE FROM ballot_papers WHERE id = (SELECT min(id) FROM ballot_papers)")
    assert list_verification_errors(database_with_votes) == ["the paper cast here is not in the box"]


def test_a_paper_stuffed_into_the_box_is_found(database_with_votes):
    encrypted = encrypt_ballot_paper(database_with_votes.ballot_keys.make(BALLOT.id), b"one more")
    run_sql(
        database_with_votes,
        "INSERT INTO ballot_papers (id, ballot_id, sealed) VALUES (:id, :ballot, :sealed)",
        id=hash_encrypted_ballot_paper(encrypted),
        ballot=BALLOT.id,
        sealed=encrypted,
    )
    assert list_verification_errors(database_with_votes) == ["1 papers in the box were never cast"]


def test_a_paper_exchanged_under_its_hash_is_found(database_with_votes):
    other = encrypt_ballot_paper(database_with_votes.ballot_keys.make(BALLOT.id), b"another")
    first = "(SELECT min(id) FROM ballot_papers)"
    run_sql(database_with_votes, f"UPDATE ballot_papers SET sealed = :sealed WHERE id = {first}", sealed=other)
    (error,) = list_verification_errors(database_with_votes)
    assert error.endswith("was changed in the box")


def test_a_voter_marked_without_a_paper_is_found(database_with_votes):
    yes = {"sqlite": "1", "postgresql": "true"}[database_with_votes.engine.dialect.name]
    run_sql(database_with_votes, f"UPDATE ballot_roll SET has_voted = {yes} WHERE voter_id = 'u2'")
    assert list_verification_errors(database_with_votes) == ["1 marked on the roll cast no paper"]


def test_a_voter_whose_mark_was_taken_away_is_found(database_with_votes):
    no = {"sqlite": "0", "postgresql": "false"}[database_with_votes.engine.dialect.name]
    run_sql(database_with_votes, f"UPDATE ballot_roll SET has_voted = {no} WHERE voter_id = 'u1'")
    assert list_verification_errors(database_with_votes) == ["the voter is not marked on the roll"]


def test_a_published_count_that_was_changed_or_taken_away_is_found(counted):
    run_sql(counted, "UPDATE ballot_counts SET published = replace(published, '\"yes\"', '\"no\"')")
    assert list_verification_errors(counted) == ["the published count was changed"]
    run_sql(counted, "DELETE FROM ballot_counts")
    assert list_verification_errors(counted) == ["the published count is gone"]


def test_a_tally_other_than_the_published_one_is_found(counted):
    run_sql(
        counted,
        "UPDATE ballots SET tally = :tally",
        tally='{"ballot_id": "2023.vhxh.b1", "electorate": 3, "cast": 3, "quorum_needed": 2, '
        '"quorum_met": true, "lines": []}',
    )
    assert list_verification_errors(counted) == ["the tally kept is not the one published"]


def test_a_count_recorded_without_the_papers_that_were_cast_is_found(database_with_votes):
    """As a worker that was taken over might: the record agrees with itself, not with the casts."""
    database_with_votes.ballot_box.close(BALLOT.id, "close", NOW)
    run_sql(database_with_votes, "DELETE FROM ballot_papers WHERE id = (SELECT min(id) FROM ballot_papers)")
    BallotActivities(database_with_votes.ballot_box).count_box(
        BallotCount(BALLOT, opinions=(), ranking=(), key="count", at=NOW)
    )
    assert list_verification_errors(database_with_votes) == ["the paper cast here is not in the published list"]
