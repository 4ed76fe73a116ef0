"""The audit log cannot be rewritten, and a forced rewrite is detected."""

import pytest
from sqlalchemy.exc import DatabaseError

from suyton.adapters.persistence.database import Database
from suyton.domain.audit import GENESIS_HASH
from suyton.domain.nomination.procedure import NominationAct
from tests.adapters.persistence import samples
from tests.adapters.persistence.plain_sql import run_sql
from tests.adapters.persistence.samples import build_keyed_act
from tests.support.tampering import tamper_with_database

CHAIN = samples.new_nomination().chain


@pytest.fixture
def with_three_entries(database: Database) -> Database:
    """A nomination that was proposed, returned and sent in again."""
    back = samples.send_back(database, samples.propose(database))
    samples.move(database, back, NominationAct.RESUBMIT, build_keyed_act("k3", samples.build_officer("ban-dan-toc")))
    database.cases.record_nomination(samples.build_proposal_step("so-y-te"))
    return database


def test_entries_form_a_chain(with_three_entries):
    chain = with_three_entries.case_queries.list_chain_entries(CHAIN)
    assert [hashed.sequence for hashed in chain] == [1, 2, 3]
    assert [hashed.previous_hash for hashed in chain] == [GENESIS_HASH, chain[0].hash, chain[1].hash]
    assert list(with_three_entries.case_queries.find_broken_audit_links()) == []


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE audit_entries SET reason = 'khác' WHERE sequence = 2",
        "UPDATE audit_entries SET unit_id = NULL",
        "DELETE FROM audit_entries WHERE sequence = 3",
        "DELETE FROM audit_entries",
    ],
)
def test_the_database_refuses_to_change_an_entry(with_three_entries, statement):
    with pytest.raises(DatabaseError, match="append-only"):
        run_sql(with_three_entries, statement)
    assert len(with_three_entries.case_queries.list_chain_entries(CHAIN)) == 3


def test_the_database_refuses_the_ways_around_its_triggers(with_three_entries):
    ways = {
        "sqlite": "INSERT OR REPLACE INTO audit_entries SELECT * FROM audit_entries WHERE id = 1",
        "postgresql": "TRUNCATE audit_entries",
    }
    with pytest.raises(DatabaseError, match="append-only"):
        run_sql(with_three_entries, ways[with_three_entries.engine.dialect.name])


BROKEN = {
    "a changed reason": ("UPDATE audit_entries SET reason = 'khác' WHERE chain = :chain AND sequence = 2", 2),
    "a changed time": (
        "UPDATE audit_entries SET at = (SELECT at FROM audit_entries WHERE chain <> :chain)"
        ", account_id = account_id || '.' WHERE chain = :chain AND sequence = 3",
        3,
    ),
    "a removed entry": ("DELETE FROM audit_entries WHERE chain = :chain AND sequence = 1", 1),
    "a removed end": ("DELETE FROM audit_entries WHERE chain = :chain AND sequence = 3", 3),
    "a removed chain": ("DELETE FROM audit_entries WHERE chain = :chain", 1),
    "a removed head": ("DELETE FROM audit_chains WHERE chain = :chain", 1),
    "another head": ("UPDATE audit_chains SET hash = 'x' WHERE chain = :chain", 3),
    "a shortened head": ("UPDATE audit_chains SET length = 2 WHERE chain = :chain", 3),
    "a change without an entry": ("UPDATE nominations SET revision = 4 WHERE unit_id <> 'so-y-te'", 3),
}


@pytest.mark.parametrize(("statement", "place"), BROKEN.values(), ids=BROKEN)
def test_tampering_is_found_at_its_place(with_three_entries, statement, place):
    tamper_with_database(with_three_entries, statement, chain=CHAIN)
    broken_links = list(with_three_entries.case_queries.find_broken_audit_links())
    assert [(link.chain, link.sequence) for link in broken_links] == [(CHAIN, place)]
