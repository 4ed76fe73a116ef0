"""Each entry stands in a log that only grows, and whoever rewrites the past is found out."""

from pathlib import Path

import pytest

from suyton.adapters.persistence.database import Database
from suyton.domain.nomination.procedure import NominationStage
from suyton.transparency.notes import LOG, Checkpoint, SigningKey, hash_lines
from suyton.transparency.proofs import Proof
from suyton.transparency.tree import TILE, ProofFault, check_consistency
from suyton.transparency.witnessing import WitnessState
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import ASSIGNMENT, CHAIRMAN, NOW, PAPER
from tests.adapters.persistence.signing_walk import to_be_signed
from tests.factories.registers import LOG_KEYS
from tests.support.tampering import copy_of, put_back, seal_anew, tamper

KEY = LOG_KEYS.own
DECISION = "decision:d-1"


@pytest.fixture
def logged(database: Database) -> Database:
    """A register with a signed decision in it."""
    database.accounts.assign(ASSIGNMENT, CHAIRMAN, "assign", NOW)
    named = samples.store(database, NominationStage.AWAITING_DECISION)
    database.register.record_decision(to_be_signed(database, samples.drafted((named,))))
    return database


def signed(database: Database) -> Checkpoint:
    found = database.log.checkpoint()
    assert found is not None
    return found


def propose(database: Database, *units: str) -> None:
    for unit in units:
        database.register.record_nomination(samples.proposed(unit))


def test_an_entry_is_proved_by_the_logs_public_key_alone(logged):
    proof = logged.log.proof(DECISION, PAPER.sha256)
    assert proof is not None
    propose(logged, "x", "y")
    signed(logged)
    assert logged.log.proof(DECISION, PAPER.sha256) == proof  # whenever one asks
    read = Proof.read(str(proof))
    found = read.check([KEY.verifier])
    assert logged.order.after(found.place - 1, 1)[0].sealed.entry.chain == DECISION
    assert (found.log, found.at, found.seen) == (KEY.name, NOW, {})
    assert read.covers({PAPER.sha256})
    assert not read.covers({"ef" * 32})
    for other in (SigningKey.new(KEY.name, LOG), SigningKey.new("other.example", LOG)):
        with pytest.raises(ProofFault):
            read.check([other.verifier])
    assert logged.log.proof(DECISION, "ef" * 32) is None


def test_a_checkpoint_is_made_when_there_is_something_new(logged):
    first = signed(logged)
    assert signed(logged) == first
    propose(logged, "x")
    assert logged.log.newest() == first  # strangers cannot have one made for each request
    later = signed(logged)
    path = logged.log.tree(later.size).consistency(first.size)
    check_consistency(first.size, first.root, later.size, later.root, path)


def test_a_log_without_a_key_signs_nothing(sqlite_url):
    with Database.connect(sqlite_url) as database:
        propose(database, "x")
        assert database.log.newest() is None
        assert database.log.proof(samples.new_nomination("x").chain, "") is None
        assert list(database.log.broken()) == []


def test_full_tiles_are_kept_and_say_the_same_as_the_book(logged):
    signed(logged)
    propose(logged, *(f"u{number}" for number in range(TILE)))
    later = signed(logged)
    assert later.size > TILE
    assert list(logged.log.broken([later])) == []
    # What was computed once is not read again: an entry that is changed now is no part of the root.
    tamper(logged, f"UPDATE audit_entries SET hash = previous_hash WHERE id = {FIRST}")
    assert logged.log.tree(later.size).root() == later.root
    assert [link.chain for link in logged.log.broken()] == ["log"]


FIRST, SECOND = (f"(SELECT entry_id FROM audit_places WHERE place = {one})" for one in (1, 2))
EDITED = f"UPDATE audit_entries SET account_name = 'Người khác' WHERE id = {SECOND}"
DELETED = (
    f"DELETE FROM audit_entries WHERE id = {FIRST}",
    "DELETE FROM audit_places WHERE place = 1",
)
COLUMNS = (
    "tag, at, account_id, account_name, role, scope_id, stage_from, stage_to, reason, on_behalf_of, "
    "attachments, facts, state_sum, salt, told_sum, previous_hash, hash, noun"
)
INSERTED = (
    f"INSERT INTO audit_entries (id, chain, sequence, key, {COLUMNS}) "
    f"SELECT -1, chain, 99, 'k99', {COLUMNS} FROM audit_entries WHERE id = {FIRST}",
    "DELETE FROM audit_places WHERE entry_id = -1",
    "INSERT INTO audit_places (entry_id, place) VALUES (-1, 0)",
)
REORDERED = (
    "UPDATE audit_places SET place = 0 WHERE place = 2",  # before the first
)
REWRITTEN = {
    "edited": (EDITED,),
    "deleted": DELETED,
    "inserted": INSERTED,
    "reordered": REORDERED,
}


@pytest.fixture
def witness(tmp_path: Path) -> WitnessState:
    return WitnessState.open(tmp_path / "witness", "noivu.example.vn", [str(KEY.verifier)])


def shown(database: Database, witness: WitnessState) -> int:
    """The status with which the witness answers to the newest checkpoint."""
    checkpoint, last = signed(database), witness.last(KEY.name)
    since = last.size if last else 0
    if since > checkpoint.size:
        return witness.add_checkpoint(f"old 0\n\n{checkpoint}").status
    path = hash_lines(database.log.tree(checkpoint.size).consistency(since))
    return witness.add_checkpoint(f"old {since}\n{path}\n{checkpoint}").status


@pytest.mark.parametrize("how", REWRITTEN)
def test_a_book_rewritten_and_sealed_anew_with_the_services_own_keys_is_found(logged, witness, how):
    kept = signed(logged)
    assert shown(logged, witness) == 200
    propose(logged, "x")
    later = signed(logged)
    assert shown(logged, witness) == 200
    assert list(logged.log.broken([kept, later])) == []
    tamper(logged, *REWRITTEN[how])
    seal_anew(logged)
    propose(logged, "y", "z")
    assert list(logged.log.broken()) == []  # whoever owns all of it deceives all of it
    (link,) = logged.log.broken([later, kept])
    assert (link.chain, link.sequence) == ("log", kept.size)
    assert shown(logged, witness) == 422


def test_what_was_rewritten_later_is_found_from_there_on(logged):
    kept = signed(logged)
    propose(logged, "x")
    later = signed(logged)
    last = f"SELECT entry_id FROM audit_places WHERE place = {later.size}"
    tamper(logged, f"UPDATE audit_entries SET reason = 'x' WHERE id = ({last})")
    seal_anew(logged)
    (link,) = logged.log.broken([later, kept])
    assert link.sequence == later.size
    assert f"it matches at {kept.size}" in link.fault


def test_an_old_copy_put_back_is_found(logged, witness):
    signed(logged)
    copy = copy_of(logged)
    propose(logged, "x", "y")
    kept = signed(logged)
    assert shown(logged, witness) == 200
    put_back(logged, copy)
    assert [link.sequence for link in logged.log.broken([kept])] == [kept.size]
    assert shown(logged, witness) == 409  # it has seen more than there is
    propose(logged, "a", "b", "c")
    assert [link.sequence for link in logged.log.broken([kept])] == [kept.size]
    assert shown(logged, witness) == 422


def test_a_log_signs_nothing_that_does_not_follow_from_what_it_signed(logged):
    last = signed(logged)
    tamper(logged, f"UPDATE audit_entries SET hash = previous_hash WHERE id = {SECOND}")
    propose(logged, "x")
    assert signed(logged) == last


def test_an_entry_taken_out_of_the_order_is_found(logged):
    propose(logged, "x")
    logged.order.last()
    tamper(logged, "DELETE FROM audit_places WHERE place = (SELECT max(place) FROM audit_places)")
    assert [link.chain for link in logged.log.broken()] == ["log"]
