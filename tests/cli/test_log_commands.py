"""``suyton log-key``, ``witness``, ``verify --checkpoint`` and ``verify paper``, as auditors use them."""

import shutil

import pytest

from suyton.__main__ import run
from suyton.adapters.persistence.database import Database
from suyton.transparency.from_settings import read_log_signing_key
from suyton.transparency.witness_client import LogKeys
from tests.adapters.documents.signing.kit import DATE_LINE, FIELDS, NUMBER_GIVEN, SEAL_HOLDER, SigningKit
from tests.adapters.persistence import samples
from tests.adapters.persistence.history.audited_data import EDITED
from tests.factories.databases import LOG_KEYS
from tests.support.tampering import rehash_audit_log, tamper_with_database

pytestmark = pytest.mark.slow

LOG = str(LOG_KEYS.own.public_key)


def test_a_key_is_made_once_and_says_what_others_need(tmp_path, capsys):
    file = tmp_path / "log.key"
    assert run(["log-key", str(file), "thidua.example.vn/log"]) == 0
    key = read_log_signing_key(file)
    assert str(key.public_key) in capsys.readouterr().out
    assert file.stat().st_mode & 0o077 == 0
    assert run(["log-key", str(file), "thidua.example.vn/log"]) == 2
    assert read_log_signing_key(file) == key
    assert run(["log-key", str(tmp_path / "other"), "two words"]) == 2


def test_a_witness_is_begun_with_a_name_and_goes_on_without(tmp_path, capsys):
    file = str(tmp_path / "seen.json")
    assert run(["witness", file]) == 2
    assert run(["witness", file, "--name", "noivu.example.vn", "--follow", LOG]) == 0
    output = capsys.readouterr().out
    assert run(["witness", file]) == 0
    assert capsys.readouterr().out == output
    assert run(["witness", file, "--look", "http://127.0.0.1:1/log"]) == 2


def test_a_kept_checkpoint_tells_a_book_that_was_sealed_anew(tmp_path, sqlite_template, monkeypatch, capsys):
    monkeypatch.delenv("SUYTON_DATABASE_URL", raising=False)
    shutil.copyfile(sqlite_template, tmp_path / "suyton.db")
    checkpoint_file = tmp_path / "kept"
    command = ["verify", "--var", str(tmp_path), "--checkpoint"]
    url = f"sqlite:///{tmp_path}/suyton.db"
    with Database.connect(url, log_keys=LogKeys(LOG_KEYS.own)) as database:
        for year in (2023, 2024):
            database.cases.record_round(samples.build_open_round_step(year))
        checkpoint_file.write_text(str(database.transparency_log.sign_checkpoint_if_log_grew()), "utf-8")
        assert run([*command, str(checkpoint_file)]) == 0
        tamper_with_database(database, EDITED)
        rehash_audit_log(database)
    (tmp_path / "book-sum").unlink()
    assert run(["verify", "--var", str(tmp_path)]) == 0
    assert run([*command, str(checkpoint_file)]) == 1
    assert "✗ log, entry 2: the audit log differs from the checkpoint at 2 entries" in capsys.readouterr().out
    checkpoint_file.write_text("something else", "utf-8")
    assert run([*command, str(checkpoint_file)]) == 2


def test_a_paper_without_its_own_proof_proves_nothing(tmp_path, capsys):
    desk = SigningKit(tmp_path)
    file = tmp_path / "paper.pdf"
    command = ["verify", "paper", str(file), "--log", LOG, "--lang", "en"]
    file.write_bytes(desk.sealed)
    assert run(command) == 1
    foreign = "c2sp.org/tlog-proof@v1\nindex 0\n\nx\n1\n\n— x x\n"
    file.write_bytes(
        desk.sign_as(SEAL_HOLDER, FIELDS.fill_number_and_date(desk.signed, NUMBER_GIVEN, DATE_LINE, foreign))
    )
    assert run(command) == 1
    assert "is not valid" in capsys.readouterr().out
    file.write_bytes(b"no PDF")
    assert run(command) == 2
    assert run([*command[:4], "no key"]) == 2
