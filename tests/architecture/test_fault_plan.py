"""``make faults`` relies on a plan that only its seed decides, and a checker that detects errors."""

import ast
import hashlib
from collections.abc import Callable
from dataclasses import asdict
from datetime import UTC, datetime
from itertools import pairwise
from pathlib import Path

import pytest

from suyton.domain.audit import GENESIS_HASH, Entry, compute_entry_hash, with_personal_data_hash
from suyton.domain.documents import DocumentReference
from tests.architecture.source import PRODUCT, list_sources
from tests.faults.checker import QUESTIONS, DatabaseRow, Evidence, examine
from tests.faults.plan import FAULT_KINDS, plan

HOUR = 60


def test_a_seed_gives_the_same_faults_each_time_and_another_seed_others():
    assert plan(seed=7, minutes=HOUR) == plan(seed=7, minutes=HOUR)
    assert plan(seed=7, minutes=HOUR) != plan(seed=8, minutes=HOUR)


def test_within_an_hour_everything_goes_wrong_never_twice_at_once_and_is_well_at_its_end():
    faults = plan(seed=7, minutes=HOUR)
    assert {fault.kind for fault in faults} == {*FAULT_KINDS, "backup", "restore"}
    assert max(fault.at + fault.seconds for fault in faults) <= HOUR * 60
    for target in {fault.target for fault in faults}:
        in_turn = pairwise(fault for fault in faults if fault.target == target)
        assert all(fault.at + fault.seconds < next_fault.at for fault, next_fault in in_turn)


def test_the_examiner_shares_no_code_with_the_service():
    [checker] = list_sources("tests/faults/checker.py")
    imported = {
        str(name).partition(".")[0]
        for node in checker.walk()
        if isinstance(node, ast.Import | ast.ImportFrom)
        for name in (getattr(node, "module", None), *(alias.name for alias in node.names))
    }
    assert imported.isdisjoint({"worker", "bench", "tests", *PRODUCT})


PAPER = b"A paper"
SUM = hashlib.sha256(PAPER).hexdigest()


@pytest.fixture
def evidence(tmp_path: Path) -> Evidence:
    """Return consistent evidence: a nomination with a paper, a one-voter ballot, two decisions, a lost act."""
    stored = tmp_path / "documents" / SUM[:2] / SUM
    stored.parent.mkdir(parents=True)
    stored.write_bytes(PAPER)
    (tmp_path / "ballot-keys").mkdir()
    proposed = _entry("nomination:n")
    cast = _entry("ballot:b")
    receipts = [
        _acknowledged(proposed, "/nominations", {"chain": proposed.chain}),
        _acknowledged(cast, "/ballots/b/papers", {"ballot_id": "b", "paper": "sealed"}),
    ]
    lost = _acknowledged(_entry("round:r"), "/rounds", {"chain": "round:r"})
    copied = {"failover": "copied", "at": proposed.at.isoformat()}
    receipts += [copied, lost, {"failover": "put_back", "numbers": {"1/QĐ-UBND": "n1"}}]
    audit_rows = [_row(entry) for entry in (cast, proposed)]
    line = {"nomination_id": "n", "yes": 1, "no": 0, "abstain": 0}
    ballot = {"id": "b", "tally": {"cast": 1, "lines": [line]}, "published": "sealed"}
    numbered = [{"number": f"{n}/QĐ-UBND", "dated_on": proposed.at.date(), "first": f"n{n}"} for n in (1, 2)]
    heads = [{"chain": row["chain"], "length": 1, "hash": row["hash"]} for row in audit_rows]
    awarded = {"id": "n", "stage": "awarded", "decision_number": "1/QĐ-UBND"} | numbered[0]
    honour = {"decision_number": "1/QĐ-UBND", "decided_on": "2026-12-18"}
    answers: dict[str, list[DatabaseRow]] = {
        "FROM notices": [],
        "FROM lost_acts": [{"hash": lost["told"]["hash"], "at": proposed.at}],
        "JOIN facts": [awarded | {"standing": "decided", "content": honour}],
        "FROM audit_entries": audit_rows,
        "FROM audit_chains": heads,
        "FROM ballots": [ballot],
        "FROM nominations": [],
        "FROM decisions": numbered,
    }
    return Evidence(receipts, lambda sql: next(answers[fragment] for fragment in answers if fragment in sql), tmp_path)


def _entry(chain: str) -> Entry:
    at = datetime(2026, 12, 18, tzinfo=UTC)
    paper = DocumentReference(SUM, len(PAPER), "text/plain")
    entry = Entry(
        chain=chain,
        key="u:1",
        tag="unit:case:done",
        at=at,
        account_id="u",
        account_name="Unit",
        role="unit_officer",
        scope_id="u",
        stage_from="",
        stage_to="",
        attachments=(paper,),
    )
    return with_personal_data_hash(entry, "5a17")


def _row(entry: Entry) -> DatabaseRow:
    """Return the entry as a database row."""
    place = {
        "sequence": 1,
        "previous_hash": GENESIS_HASH,
        "hash": compute_entry_hash(GENESIS_HASH, sequence=1, entry=entry),
    }
    return asdict(entry) | place


def _acknowledged(entry: Entry, path: str, receipt: DatabaseRow) -> DatabaseRow:
    """Return the entry as a journal line."""
    receipt |= {"sequence": 1, "hash": compute_entry_hash(GENESIS_HASH, sequence=1, entry=entry)}
    choices = {"choices": {"n": "yes"}}
    return {"by": "u", "key": path, "path": path, "asked": choices, "status": 200, "told": receipt}


def test_the_examiner_finds_nothing_where_all_is_well(evidence):
    assert examine(evidence) == {question: [] for question in QUESTIONS}


PLANTED: dict[str, Callable[[Evidence], object]] = {
    "stuck": lambda there: there.ask("FROM nominations").append(
        {"noun": "nominations", "id": "n", "stage": "in_appraisal"}
    ),
    "unannounced": lambda there: there.ask("FROM notices").append({"id": "n", "stage": "refused"}),
    "disagreeing": lambda there: there.ask("JOIN facts")[0].update(number="2/QĐ-UBND"),
    "lost": lambda there: there.journal[0]["told"].update(sequence=2),
    "misreported": lambda there: there.ask("FROM lost_acts")[0].update(hash="another"),
    "renumbered": lambda there: there.ask("FROM decisions")[0].update(first="n2"),
    "doubled": lambda there: there.audit_entries.append(there.audit_entries[0] | {"key": "u:2", "sequence": 2}),
    "misnumbered": lambda there: there.ask("FROM decisions").pop(0),
    "miscounted": lambda there: there.ask("FROM ballots")[0]["tally"].update(cast=2),
    "unsealed": lambda there: there.audit_entries[0].update(reason="Changed"),
    "missing papers": lambda there: (there.folder / "documents" / SUM[:2] / SUM).write_text(""),
    "left keys": lambda there: (there.folder / "ballot-keys" / "b").touch(),
    "refused": lambda there: there.journal[0].update(status=500),
}


@pytest.mark.parametrize("question", QUESTIONS)
def test_the_examiner_finds_what_is_amiss(question, evidence, monkeypatch):
    monkeypatch.setattr("tests.faults.checker.PATIENCE_SECONDS", 0)
    PLANTED[question](evidence)
    assert examine(evidence)[question]
