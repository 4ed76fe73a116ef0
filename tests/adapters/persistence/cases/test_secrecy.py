"""What a voter chose cannot be read while the ballot is open, nor tied to the voter afterwards."""

import json
import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from sqlalchemy import inspect, text
from sqlalchemy.exc import OperationalError

from activities.ballot_boxes import BallotActivities, BallotCount
from suyton.adapters.ballot_encryption.sealed_box import hash_encrypted_ballot_paper
from suyton.adapters.persistence.database import Database
from suyton.domain.ballot.ballot import Ballot, BallotReceipt, Choice, Choices, Voter
from tests.adapters.persistence import samples
from tests.adapters.persistence.plain_sql import read_column
from tests.adapters.persistence.samples import NOW, build_officer

VOTERS = 40
BALLOT = samples.unit_ballot(voters=VOTERS)
FIRST, SECOND = (candidate.nomination_id for candidate in BALLOT.slate)


def _paper(index: int) -> Choices:
    """The first half votes yes and the second no, so that the casting order is detectable."""
    choice = Choice.YES if index < VOTERS // 2 else Choice.NO
    return {FIRST: choice, SECOND: Choice.ABSTAIN}


def _cast_all(database: Database, ballot: Ballot = BALLOT) -> list[BallotReceipt]:
    database.ballot_box.open(ballot, "open", NOW)
    return [
        database.ballot_box.cast(ballot.id, build_officer(voter.id), _paper(place), f"{voter.id}:k", NOW)
        for place, voter in enumerate(ballot.roll)
    ]


def _count(database: Database, ballot: Ballot = BALLOT) -> None:
    database.ballot_box.close(ballot.id, "close", NOW)
    BallotActivities(database.ballot_box).count_box(BallotCount(ballot, opinions=(), ranking=(), key="count", at=NOW))


def _rows(database: Database, without: tuple[str, ...]) -> Iterator[str]:
    with database.engine.connect() as connection:
        for table in inspect(connection).get_table_names():
            if table not in without:
                for row in connection.execute(text(f"SELECT * FROM {table}")):
                    yield json.dumps([_as_text(value) for value in row], default=str)


def _as_text(value: object) -> object:
    return bytes(value).decode("latin-1") if isinstance(value, bytes | memoryview) else value


def _find_rows_with_choices(database: Database, *, without: tuple[str, ...] = ()) -> list[str]:
    """Rows that hold what a paper says; the words as names of a tally's totals are another thing."""
    rows = _rows(database, without)
    return [row for row in rows if re.search(r'"(yes|no|abstain)\\*"(?! *:)', row)]


def test_a_paper_has_no_column_for_voter_time_or_choice(database):
    columns = {column["name"] for column in inspect(database.engine).get_columns("ballot_papers")}
    assert columns == {"id", "ballot_id", "sealed"}


def test_a_dump_of_the_open_ballot_holds_no_choice(database):
    _cast_all(database)
    assert _find_rows_with_choices(database) == []


def test_the_dump_would_show_a_choice_that_was_not_encrypted(database):
    _cast_all(database)
    _count(database)
    assert len(_find_rows_with_choices(database)) == 1  # what is published of the count


def test_the_file_of_an_open_ballot_holds_no_choice(sqlite_database, sqlite_url):
    _cast_all(sqlite_database)
    file = Path(sqlite_url.removeprefix("sqlite:///"))
    stored = b"".join(database_file.read_bytes() for database_file in file.parent.glob(f"{file.name}*"))
    assert b"u7:k" in stored  # the journal is among the files
    assert not re.search(rb'"(yes|no|abstain)"', stored)


def test_every_encrypted_paper_is_as_long_as_the_next(database):
    choices = [dict.fromkeys((FIRST, SECOND), choice) for choice in Choice]
    database.ballot_box.open(BALLOT, "open", NOW)
    for voter, choice in zip(BALLOT.roll, choices, strict=False):
        database.ballot_box.cast(BALLOT.id, build_officer(voter.id), choice, f"{voter.id}:k", NOW)
    assert len({len(encrypted) for encrypted in _read_encrypted_papers(database).values()}) == 1


def _read_encrypted_papers(database: Database) -> dict[str, bytes]:
    with database.engine.connect() as connection:
        rows = connection.execute(text("SELECT id, sealed FROM ballot_papers"))
        return {row[0]: bytes(row[1]) for row in rows}


def test_a_paper_is_stored_under_the_hash_that_its_voters_receipt_names(database):
    receipts = _cast_all(database)
    encrypted = _read_encrypted_papers(database)
    assert {hash_encrypted_ballot_paper(paper): paper for paper in encrypted.values()} == encrypted
    assert {receipt.paper for receipt in receipts} == set(encrypted)


def test_two_equal_papers_have_different_ciphertexts(database):
    _cast_all(database)
    assert len(set(_read_encrypted_papers(database).values())) == VOTERS


def test_papers_stand_in_no_order_of_casting_once_the_box_is_closed(database):
    _cast_all(database)
    database.ballot_box.close(BALLOT.id, "close", NOW)
    stored = read_column(database, "SELECT id FROM ballot_papers")
    assert stored == sorted(stored)


def test_sqlite_does_not_number_the_papers_as_they_come(sqlite_database):
    with pytest.raises(OperationalError, match="no such column: rowid"):
        read_column(sqlite_database, "SELECT rowid FROM ballot_papers")


def test_the_same_papers_are_opened_in_another_order_each_time(database):
    _cast_all(database)
    database.ballot_box.close(BALLOT.id, "close", NOW)
    opened = [database.ballot_box.papers(BALLOT.id) for _ in range(5)]
    assert len({tuple(paper.choices[FIRST] for paper in box.papers) for box in opened}) > 1
    assert len({box.sealed for box in opened}) == 1
    assert list(opened[0].sealed) == sorted(opened[0].sealed)


def test_after_the_count_encrypted_papers_and_key_are_gone(database, tmp_path):
    _cast_all(database)
    assert [file.name for file in (tmp_path / "ballot-keys").iterdir()] == [f"{BALLOT.id}.key"]
    _count(database)
    assert _read_encrypted_papers(database) == {}
    assert list((tmp_path / "ballot-keys").iterdir()) == []


def test_after_the_count_nothing_ties_a_choice_to_a_voter(database):
    receipts = _cast_all(database)
    _count(database)
    published = database.ballot_box.published(BALLOT.id)
    assert {(paper.voter_id, paper.voter_name) for paper in published.papers} == {("", "")}
    assert list(published.sealed) == sorted(receipt.paper for receipt in receipts)
    assert _find_rows_with_choices(database, without=("ballot_counts",)) == []


def test_an_open_ballot_hides_its_votes_until_the_count_and_names_them_then(database):
    roll = tuple(Voter(f"u{n}", f"Đơn vị {'ừ' * n}") for n in range(4))
    by_name = replace(BALLOT, secret=False, roll=roll, electorate=4)
    _cast_all(database, by_name)
    assert _find_rows_with_choices(database) == []
    assert len({len(encrypted) for encrypted in _read_encrypted_papers(database).values()}) == 1
    _count(database, by_name)
    published = database.ballot_box.published(by_name.id)
    votes = {paper.voter_id: (paper.voter_name, paper.choices) for paper in published.papers}
    assert votes == {voter.id: (voter.name, _paper(place)) for place, voter in enumerate(roll)}
