"""`suyton restore` and `backup --check` when the database, the disk or the backup is not as it should be."""

import errno
import io
import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from suyton.__main__ import run
from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.maintenance.schema_migration import migrate_schema
from tests.cli.backups import back_up, note, read_stored_words
from tests.environments.database import new_postgres_database
from tests.support.not_run import needs_postgresql
from tests.support.tampering import corrupt_page

pytestmark = pytest.mark.exhaustive


@pytest.fixture
def home(tmp_path, sqlite_template, monkeypatch):
    """Return an embedded service's folder, whose two databases each hold the note "before"."""
    monkeypatch.delenv("SUYTON_DATABASE_URL", raising=False)
    (home := tmp_path / "var").mkdir()
    shutil.copyfile(sqlite_template, home / "suyton.db")
    note(home / "suyton.db", "before")
    note(home / "temporal.db", "before")
    return home


@pytest.fixture
def taken(home, tmp_path):
    """Return a backup of `home`; the note "after" is written to the live database afterwards."""
    taken = back_up(home, tmp_path / "backups")
    note(home / "suyton.db", "after")
    return taken


def restore(home, taken, *flags):
    return run(["restore", str(taken), "--var", str(home), *flags], {})


def check(home, folder):
    return run(["backup", "--check", str(folder), "--var", str(home)], {})


def type_answers(monkeypatch, *answers):
    terminal = io.StringIO("".join(f"{answer}\n" for answer in answers))
    terminal.isatty = lambda: True
    monkeypatch.setattr("sys.stdin", terminal)


def read_files(folder):
    return {file.name: file.read_bytes() for file in folder.iterdir()}


def read_revision(home):
    with closing(sqlite3.connect(home / "suyton.db")) as connection:
        return connection.execute("SELECT version_num FROM schema_revision").fetchone()[0]


def test_neither_a_refused_restore_nor_a_check_changes_the_backup(home, taken, monkeypatch):
    before = read_files(taken)
    type_answers(monkeypatch, "n", "y")
    assert restore(home, taken) == 2
    assert read_files(taken) == before
    assert check(home, taken.parent) == 0
    assert restore(home, taken) == 0
    assert read_files(taken) == before


@pytest.mark.parametrize(("piped", "status"), [("no\n", 2), ("\n", 2), ("yes\n", 0), ("", 0)])
def test_a_piped_answer_counts_and_empty_input_goes_on(home, taken, monkeypatch, piped, status):
    monkeypatch.setattr("sys.stdin", io.StringIO(piped))
    assert restore(home, taken) == status
    assert read_stored_words(home / "suyton.db") == (["before", "after"] if status else ["before"])


def test_empty_input_is_no_consent_to_a_restore_without_a_safety_copy(home, taken, monkeypatch, capsys):
    monkeypatch.setattr("sys.stdin", io.StringIO(""))
    assert restore(home, taken, "--no-save") == 2
    assert "--yes" in capsys.readouterr().err
    assert read_stored_words(home / "suyton.db") == ["before", "after"]
    shutil.rmtree(home)  # now nothing can be lost
    assert restore(home, taken, "--no-save") == 0


@pytest.mark.parametrize("file", ["suyton.db", "temporal.db"])
def test_another_folder_is_not_suggested_for_what_is_too_damaged_to_save(home, taken, file, capsys):
    (home / file).write_bytes(b"damaged" * 1000)
    assert restore(home, taken, "--yes") == 2
    printed = "".join(capsys.readouterr())
    assert (printed.count("file is not a database"), "--save-to" in printed, "--no-save" in printed) == (1, False, True)


@needs_postgresql
def test_a_corrupt_page_in_postgresql_is_damage_and_is_named_once(postgres_server, home, tmp_path, capsys):
    with new_postgres_database(postgres_server) as url:
        environ = {
            "SUYTON_DATABASE_URL": url,
            "SUYTON_STORE_DIR": str(home / "documents"),
            "SUYTON_TEMPORAL_ADDRESS": "unused:1",
            "SUYTON_ENGINE_DATABASE_URLS": f"sqlite:///{home}/temporal.db",
        }
        with Database.connect(url) as database:
            database.migrate()
        assert run(["backup", folder := str(tmp_path / "backups")], environ) == 0
        corrupt_page(url, "audit_entries")
        assert run(["restore", folder, "--yes"], environ) == 2
        printed = "".join(capsys.readouterr())
        assert (printed.count("invalid page"), "--save-to" in printed) == (1, False)
        assert run(["verify"], environ) == 1


def test_the_end_of_a_terminals_input_is_no_consent(home, taken, monkeypatch):
    type_answers(monkeypatch)
    assert restore(home, taken) == 2


def test_a_restore_without_temporal_says_what_to_do_about_it(home, taken, capsys):
    assert restore(home, taken, "--without-engine") == 0
    assert "run `suyton repair`" in capsys.readouterr().out


def test_files_that_an_earlier_version_left_in_a_backup_are_no_parts(home, taken):
    (taken / "register-wal").touch()
    assert restore(home, taken) == 0


def test_a_damaged_database_is_replaced_after_a_second_question(home, taken, monkeypatch, capsys):
    (home / "suyton.db").write_bytes(b"damaged" * 1000)
    assert run(["verify", "--var", str(home)], {}) == 1
    assert "run `suyton restore FOLDER`" in capsys.readouterr().err
    assert restore(home, taken, "--yes") == 2
    assert "--no-save" in capsys.readouterr().err
    type_answers(monkeypatch, "y", "n", "y", "y")
    assert restore(home, taken) == 2
    assert "No safety copy" in capsys.readouterr().out
    assert (home / "suyton.db").read_bytes() == b"damaged" * 1000
    assert restore(home, taken) == 0
    assert read_stored_words(home / "suyton.db") == ["before"]


def test_the_database_is_still_saved_if_only_temporal_is_damaged(home, taken, monkeypatch):
    (home / "temporal.db").write_bytes(b"damaged" * 1000)
    type_answers(monkeypatch, "y", "y")
    assert restore(home, taken) == 0
    [saved] = taken.parent.glob("*-before-restore")
    assert (read_stored_words(saved / "register"), read_stored_words(home / "temporal.db")) == (
        ["before", "after"],
        ["before"],
    )


def test_a_backup_on_a_read_only_disk_is_restored(home, taken, tmp_path, monkeypatch, capsys):
    mkdir = Path.mkdir

    def refuse_on_backup_disk(path, *arguments, **options):
        if path.is_relative_to(taken.parent):
            raise OSError(errno.EROFS, "Read-only file system", str(path))
        mkdir(path, *arguments, **options)

    monkeypatch.setattr(Path, "mkdir", refuse_on_backup_disk)
    assert restore(home, taken) == 2
    assert "--save-to" in capsys.readouterr().err
    assert restore(home, taken, "--save-to", str(tmp_path / "elsewhere")) == 0
    [saved] = (tmp_path / "elsewhere").glob("*-before-restore")
    assert (read_stored_words(saved / "register"), read_stored_words(home / "suyton.db")) == (
        ["before", "after"],
        ["before"],
    )


def test_a_lost_folder_is_named_as_missing_and_needs_no_safety_copy(home, taken, capsys):
    shutil.rmtree(home)
    assert restore(home, taken) == 0
    assert "Replaces a missing database," in capsys.readouterr().out
    assert not [*taken.parent.glob("*-before-restore")]


@pytest.mark.parametrize(
    "damage",
    [Path.unlink, lambda file: file.write_bytes(b""), lambda file: note(file, "changed")],
    ids=["deleted", "emptied", "changed"],
)
def test_damage_to_temporals_part_fails_the_check_and_the_restore(home, taken, damage, capsys):
    damage(taken / "engine-1")
    assert check(home, taken.parent) == 1
    assert "engine-1 is damaged" in capsys.readouterr().out
    assert restore(home, taken) == 2
    assert read_stored_words(home / "suyton.db") == ["before", "after"]


def test_the_next_backup_replaces_a_damaged_copy_of_a_document(home, tmp_path):
    sha256 = FolderStore(home / "documents").put(io.BytesIO(b"paper"), "", "paper", "").sha256
    copy = back_up(home, tmp_path / "backups").parent / "documents" / sha256[:2] / sha256
    copy.write_bytes(b"damaged")
    assert run(["backup", str(tmp_path / "backups"), "--var", str(home)], {}) == 0
    assert copy.read_bytes() == b"paper"


def test_a_backup_of_an_older_schema_is_checked_and_restored_as_it_is(home, tmp_path, capsys):
    (home / "suyton.db").unlink()
    with Database.connect(f"sqlite:///{home / 'suyton.db'}") as database:
        migrate_schema(database.engine, "0020")
    taken = back_up(home, tmp_path / "backups")
    assert check(home, taken.parent) == 0
    assert restore(home, taken) == 0
    assert read_revision(home) > "0020"
    assert restore(home, taken, "--no-migrate") == 0
    assert read_revision(home) == "0020"
    assert "migrate --restored" in capsys.readouterr().out
