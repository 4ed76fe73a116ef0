"""A count that is killed at any step gives the same result when it is retried."""

from collections.abc import Iterator
from dataclasses import replace

import pytest

from activities.ballot_boxes import BallotActivities, BallotCount, BoxAct
from suyton.adapters.ballot_encryption.sealed_box import encrypt_ballot_paper
from suyton.adapters.persistence.database import Database
from suyton.domain.ballot.ballot import BallotStage, Choice, Choices
from suyton.domain.errors import BallotKeyMissing, PaperUnreadable, WrongStage
from suyton.ports import OpenedBox
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import NOW, build_officer

BALLOT = samples.unit_ballot()
FIRST, SECOND = (candidate.nomination_id for candidate in BALLOT.slate)
PAPER: Choices = {FIRST: Choice.YES, SECOND: Choice.NO}
WANTED = BallotCount(BALLOT, opinions=(), ranking=(), key="count", at=NOW)


class Killed(BaseException):
    """The process ends here; nothing catches it."""


@pytest.fixture
def database_with_closed_ballot(database: Database) -> Iterator[Database]:
    """Yield a database in which three units have voted on `BALLOT`, which is closed but not counted."""
    database.ballot_box.open(BALLOT, "open", NOW)
    for voter in ("u0", "u1", "u2"):
        database.ballot_box.cast(BALLOT.id, build_officer(voter), PAPER, f"{voter}:k", NOW)
    database.ballot_box.close(BALLOT.id, "close", NOW)
    yield database
    assert list(database.case_queries.find_broken_audit_links()) == []


def count_counted_entries(database: Database) -> int:
    entries = database.case_queries.list_chain_entries(f"ballot:{BALLOT.id}")
    return sum(hashed.entry.tag == "process:ballot:counted" for hashed in entries)


@pytest.mark.parametrize("step", ["papers", "record_count", "drop_key"])
@pytest.mark.parametrize("done", [False, True], ids=["before", "after"])
def test_a_count_cut_off_is_taken_up(database_with_closed_ballot, ballot_keys, monkeypatch, step, done):
    true = getattr(database_with_closed_ballot.ballot_box, step)

    def killed(*given: object) -> None:
        if done:
            true(*given)
        raise Killed

    with monkeypatch.context() as patch:
        patch.setattr(database_with_closed_ballot.ballot_box, step, killed)
        with pytest.raises(Killed):
            BallotActivities(database_with_closed_ballot.ballot_box).count_box(WANTED)
    tally = BallotActivities(database_with_closed_ballot.ballot_box).count_box(WANTED)
    assert (tally.cast, tally.line(FIRST).yes, tally.line(SECOND).yes) == (3, 3, 0)
    assert database_with_closed_ballot.ballot_box.published(BALLOT.id).tally == tally
    assert count_counted_entries(database_with_closed_ballot) == 1
    assert not ballot_keys.get_key_path(BALLOT.id).exists()


def test_a_second_delivery_that_finds_key_and_papers_gone_returns_what_the_first_counted(
    database_with_closed_ballot, monkeypatch
):
    """A slow worker finishes the count between two steps of the retry."""
    first = BallotActivities(database_with_closed_ballot.ballot_box)
    tally = database_with_closed_ballot.ballot_box.tally(BALLOT.id)
    true = database_with_closed_ballot.ballot_box.papers

    def overtaken(ballot_id: str) -> OpenedBox:
        monkeypatch.setattr(database_with_closed_ballot.ballot_box, "papers", true)
        first.count_box(WANTED)
        return true(ballot_id)

    monkeypatch.setattr(database_with_closed_ballot.ballot_box, "papers", overtaken)
    assert tally is None
    assert BallotActivities(database_with_closed_ballot.ballot_box).count_box(WANTED).cast == 3
    assert count_counted_entries(database_with_closed_ballot) == 1


def test_without_its_key_nothing_is_counted(database_with_closed_ballot, ballot_keys):
    ballot_keys.get_key_path(BALLOT.id).unlink()
    with pytest.raises(BallotKeyMissing):
        database_with_closed_ballot.ballot_box.papers(BALLOT.id)
    assert database_with_closed_ballot.case_queries.get_ballot_view(BALLOT.id).stage is BallotStage.CLOSED


def test_with_another_key_nothing_is_counted(database_with_closed_ballot, ballot_keys):
    ballot_keys.destroy(BALLOT.id)
    ballot_keys.make(BALLOT.id)
    with pytest.raises(PaperUnreadable) as error:
        database_with_closed_ballot.ballot_box.papers(BALLOT.id)
    assert error.value.facts["papers"] == "3"


def test_a_ciphertext_that_is_not_a_paper_stops_the_count(database_with_closed_ballot, ballot_keys, monkeypatch):
    public = ballot_keys.make(BALLOT.id)
    monkeypatch.setattr(
        "suyton.adapters.persistence.cases.ballot_box.read_encrypted_papers",
        lambda *_: {"ab" * 32: encrypt_ballot_paper(public, b"no paper")},
    )
    with pytest.raises(PaperUnreadable):
        database_with_closed_ballot.ballot_box.papers(BALLOT.id)


def test_the_key_of_a_ballot_that_is_not_counted_is_kept(database_with_closed_ballot, ballot_keys):
    with pytest.raises(WrongStage):
        database_with_closed_ballot.ballot_box.drop_key(BALLOT.id)
    assert ballot_keys.get_key_path(BALLOT.id).exists()


def test_a_void_ballot_leaves_neither_papers_nor_key_and_is_not_counted(database_with_closed_ballot, ballot_keys):
    for _ in range(2):
        assert database_with_closed_ballot.ballot_box.void(BALLOT.id, "void", NOW) is None
    assert database_with_closed_ballot.case_queries.get_ballot_view(BALLOT.id).stage is BallotStage.VOID
    assert not ballot_keys.get_key_path(BALLOT.id).exists()
    for ask in (database_with_closed_ballot.ballot_box.papers, database_with_closed_ballot.ballot_box.published):
        with pytest.raises(WrongStage):
            ask(BALLOT.id)


def test_a_ballot_that_was_counted_after_all_keeps_its_count(database_with_closed_ballot):
    """An attempt that the workflow gave up on may finish just before the box is discarded."""
    acts = BallotActivities(database_with_closed_ballot.ballot_box)
    tally = acts.count_box(WANTED)
    assert acts.void_box(BoxAct(BALLOT.id, "void", NOW)) == tally
    assert database_with_closed_ballot.ballot_box.published(BALLOT.id).tally == tally


def test_votes_on_a_withdrawn_nomination_are_not_published(database_with_closed_ballot):
    left = replace(BALLOT, slate=BALLOT.slate[:1])
    BallotActivities(database_with_closed_ballot.ballot_box).count_box(replace(WANTED, ballot=left))
    published = database_with_closed_ballot.ballot_box.published(BALLOT.id)
    assert [dict(paper.choices) for paper in published.papers] == [{FIRST: Choice.YES}] * 3
