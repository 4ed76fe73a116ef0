"""``suyton verify``: what it says of the book, and what it remembers from one time to the next."""

import shutil
from pathlib import Path
from unittest.mock import Mock

import pytest

from suyton.__main__ import run
from suyton.adapters.persistence.database import Database
from tests.adapters.persistence import samples
from tests.support.tampering import corrupt_page, tamper_with_database

pytestmark = pytest.mark.slow


@pytest.fixture
def home(tmp_path: Path, sqlite_template: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The folder of an embedded service, with one case in its register."""
    monkeypatch.delenv("SUYTON_DATABASE_URL", raising=False)
    shutil.copyfile(sqlite_template, tmp_path / "suyton.db")
    open_round(tmp_path, 2023)
    return tmp_path


def open_round(home: Path, year: int) -> None:
    with Database.connect(f"sqlite:///{home}/suyton.db") as database:
        database.cases.record_round(samples.build_open_round_step(year))


def test_a_whole_book_is_told_with_what_it_comes_to(home, capsys):
    assert run(["verify", "--var", str(home)]) == 0
    log_hash = (home / "book-sum").read_text().strip()
    assert capsys.readouterr().out == f"✓ All 1 chains are intact. Hash of the audit log: {log_hash}\n"


def test_an_old_copy_of_the_register_is_told_until_somebody_looks_into_it(home, capsys):
    shutil.copyfile(home / "suyton.db", home / "old")
    open_round(home, 2024)
    assert run(["verify", "--var", str(home)]) == 0
    shutil.copyfile(home / "old", home / "suyton.db")
    for _ in range(2):
        assert run(["verify", "--var", str(home)]) == 1
    assert "has since been restored or rewritten" in capsys.readouterr().out


def test_verify_names_the_chain_and_the_field_that_were_tampered_with(home, capsys):
    with Database.connect(f"sqlite:///{home}/suyton.db") as database:
        tamper_with_database(database, "UPDATE rounds SET year = 2022")
    assert run(["verify", "--var", str(home)]) == 1
    assert capsys.readouterr().out.splitlines() == [
        "✗ round:2023.vhxh, entry 1: its subject's year is not what the state says",
        "1 errors in 1 chains.",
    ]


def test_documents_must_be_there_to_be_looked_at(home, monkeypatch, capsys):
    monkeypatch.setenv("SUYTON_DATABASE_URL", f"sqlite:///{home}/suyton.db")
    assert run(["verify"]) == 2
    assert "SUYTON_STORE_DIR is missing" in capsys.readouterr().err


@pytest.mark.parametrize("derived_by", ["", "1.7.0:1"])
def test_a_column_that_another_version_derived_is_stale_and_migrating_mends_it(home, capsys, derived_by):
    with Database.connect(f"sqlite:///{home}/suyton.db") as database:
        tamper_with_database(database, "UPDATE rounds SET search_text = 'other', derived_by = :by", by=derived_by)
        assert run(["verify", "--var", str(home)]) == 0
        printed = capsys.readouterr()
        assert "All 1 chains are intact" in printed.out
        assert "round:2023.vhxh: another version left its list column search_text stale" in printed.err
        assert "Run `suyton migrate`" in printed.err
        database.migrate()
    assert run(["verify", "--var", str(home)]) == 0
    assert "stale" not in capsys.readouterr().err


@pytest.mark.parametrize("table", ["audit_entries", "notices"])
def test_a_corrupt_page_is_damage_in_any_table(home, table, capsys):
    corrupt_page(f"sqlite:///{home}/suyton.db", table)
    assert run(["verify", "--var", str(home)]) == 1
    assert capsys.readouterr().err.count("The database is damaged") == 1


def test_a_corrupt_page_is_damage_for_the_check_of_invariants_too(home):
    corrupt_page(f"sqlite:///{home}/suyton.db", "rounds")
    assert run(["verify", "invariants", "--var", str(home)]) == 1


@pytest.mark.parametrize(
    "step",
    [
        "maintenance.consistency.ConsistencyChecks.find_violations",
        "audit.chain_heads.AuditMarks.record_verified_chain_heads",
    ],
)
def test_a_check_that_breaks_off_is_no_damage_and_hides_none(home, step, monkeypatch, capsys):
    monkeypatch.setattr(f"suyton.adapters.persistence.{step}", Mock(side_effect=RuntimeError("a defect")))
    assert run(["verify", "--var", str(home)]) == 2
    assert "RuntimeError: a defect" in capsys.readouterr().err
    with Database.connect(f"sqlite:///{home}/suyton.db") as database:
        tamper_with_database(database, "UPDATE rounds SET year = 2022")
    assert run(["verify", "--var", str(home)]) == 1
