"""A pack in use never changes: cases keep their rulebook, and a changed file is refused."""

from dataclasses import replace
from datetime import date
from pathlib import Path
from shutil import copytree

import pytest

import suyton.adapters.rules
from suyton.__main__ import run
from suyton.adapters.documents.store import FolderStore
from suyton.adapters.persistence.database import Database
from suyton.adapters.rules import RulePacks
from suyton.adapters.rules.keeping import KeptRulebooks, archive_rulebooks
from suyton.cli import serve
from suyton.domain.errors import RulesMissing
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import CommendationKind, Ratio
from suyton.process import CannotStart
from tests.adapters.persistence.samples import FLAG, NOW, opened_round, store
from tests.factories.blanks import pack_of
from tests.fixtures.province import rule_packs

HEAD = "packs/2024-01/pack.toml"


@pytest.fixture
def home(tmp_path: Path) -> Path:
    return copytree(Path(suyton.adapters.rules.__file__).parent, tmp_path / "rules")


def _write(home: Path, file: str, old: str, new: str) -> None:
    text = (home / file).read_text("utf-8")
    assert old in text
    (home / file).write_text(text.replace(old, new, 1), "utf-8")


def _start(database: Database, home: Path) -> KeptRulebooks:
    """The rules of a process that starts with the packs as they are in this folder now."""
    return archive_rulebooks(RulePacks.load(home), database.rulebooks)


def _opened_under(database: Database, book: Rulebook) -> Nomination:
    """A stored case that this rulebook judges."""
    return store(database, NominationStage.IN_BLOC, **pack_of(book))


def test_a_rulebook_comes_back_as_it_was_kept(database):
    books = RulePacks.load(overlay="son-ha").packs()
    for _ in range(2):
        database.rulebooks.keep(books, NOW)
    for book in books:
        assert database.rulebooks.kept(book.pack_id, book.pack_sha256) == book
    assert database.rulebooks.kept(books[0].pack_id, "00" * 32) is None


def test_what_was_kept_first_stays(database):
    book = rule_packs().packs()[0]
    database.rulebooks.keep([book], NOW)
    database.rulebooks.keep([replace(book, fund="another")], NOW)
    assert database.rulebooks.kept(book.pack_id, book.pack_sha256) == book


def test_the_rulebooks_in_use_are_those_of_cases_and_of_rounds(database):
    assert database.rulebooks.in_use() == frozenset()
    book = rule_packs().for_year(2023)
    _opened_under(database, book)
    assert database.rulebooks.in_use() == {(book.pack_id, book.pack_sha256)}
    held = opened_round()
    database.register.record_round(held)
    assert (held.state.pack_id, held.state.pack_sha256) in database.rulebooks.in_use()


def test_a_pack_that_changed_under_a_case_is_refused_with_what_to_do(database, home):
    before = _start(database, home).in_force("").for_year(2023)
    _opened_under(database, before)
    _write(home, HEAD, 'value = "4/5"', 'value = "9/10"')
    changed = RulePacks.load(home)
    with pytest.raises(CannotStart) as refusal:
        archive_rulebooks(changed, database.rulebooks)
    told = str(refusal.value)
    assert told.startswith("Rule pack 2024-01.5 was changed")
    assert before.pack_sha256 in told
    assert changed.for_year(2023).pack_sha256 in told
    assert "raise `version`" in told
    assert database.rulebooks.kept("2024-01.5", changed.for_year(2023).pack_sha256) is None


def test_a_raised_version_starts_and_each_case_keeps_its_own_rules(database, home):
    before = _start(database, home).in_force("").for_year(2023)
    old_case = _opened_under(database, before)
    _write(home, HEAD, 'value = "4/5"', 'value = "9/10"')
    _write(home, HEAD, "version =", "version = 9 #")
    books = _start(database, home)
    after = books.in_force("").for_year(2023)
    assert after.pack_id == "2024-01.9"
    assert books.of(old_case) == before
    assert books.of(old_case).award(FLAG).council_ballot.threshold == Ratio(4, 5)
    new_case = replace(old_case, pack_id=after.pack_id, pack_sha256=after.pack_sha256)
    assert books.of(new_case).award(FLAG).council_ballot.threshold == Ratio(9, 10)


def test_a_case_outlives_the_pack_that_judges_it(database, home):
    in_force = _start(database, home).in_force("")
    before = in_force.for_case(CommendationKind.SUDDEN, 2026, date(2026, 11, 2))
    case = _opened_under(database, before)
    (home / "packs" / "2026-10" / "pack.toml").unlink()
    books = _start(database, home)
    assert "2026-10.5" not in {book.pack_id for book in books.packs()}
    assert books.of(case) == before
    with pytest.raises(RulesMissing):
        books.of(replace(case, pack_sha256="00" * 32))


def test_a_kept_rulebook_counts_working_days_by_the_present_calendar(database, home):
    book = RulePacks.load(home).for_year(2023)
    database.rulebooks.keep([replace(book, pack_sha256="ab" * 32, days_off=())], NOW)
    case = replace(
        _opened_under(database, replace(book, pack_sha256="ab" * 32)), pack_reason="then"
    )
    _write(home, HEAD, "version =", "version = 9 #")
    books = _start(database, home)
    assert books.of(case).days_off == book.days_off
    assert books.of(case).chosen_because == "then"


def test_a_pack_that_no_case_uses_may_change_freely(database, home):
    _start(database, home)
    _write(home, HEAD, 'value = "4/5"', 'value = "9/10"')
    changed = _start(database, home).in_force("").for_year(2023)
    assert changed.award(FLAG).council_ballot.threshold == Ratio(9, 10)


def _settings(url: str, tmp_path: Path) -> dict[str, str]:
    return {
        "SUYTON_DATABASE_URL": url,
        "SUYTON_TEMPORAL_ADDRESS": "127.0.0.1:1",
        "SUYTON_STORE_DIR": str(tmp_path),
    }


@pytest.mark.parametrize("command", ["migrate", "api"])
def test_no_process_starts_on_a_pack_that_changed(
    database, database_url, tmp_path, capsys, command
):
    book = replace(rule_packs().for_year(2023), pack_sha256="ab" * 32)
    _opened_under(database, book)
    assert run([command], _settings(database_url, tmp_path)) == 1
    told = capsys.readouterr().err.splitlines()[-1]  # migrating logs before it
    assert told.startswith("Rule pack 2024-01.5 was changed")


def test_migrating_asks_for_the_database_alone_and_keeps_the_packs_of_this_version(
    database, database_url
):
    asked = {"SUYTON_DATABASE_URL": database_url, "SUYTON_PROVINCE_OVERLAY": "bac-kan"}
    assert run(["migrate"], asked) == 0
    for book in rule_packs().packs():
        assert database.rulebooks.kept(book.pack_id, book.pack_sha256) == book


def test_the_api_says_in_one_sentence_that_the_database_was_not_migrated(tmp_path, capsys):
    url = f"sqlite:///{tmp_path}/blank.sqlite"
    assert run(["api"], _settings(url, tmp_path)) == 1
    told = capsys.readouterr().err
    assert "was `suyton migrate` run?" in told
    assert len(told.splitlines()) == 1


@pytest.mark.parametrize("command", ["migrate", "api"])
def test_a_fault_in_the_packs_is_one_sentence_too(sqlite_url, tmp_path, capsys, command):
    settings = _settings(sqlite_url, tmp_path) | {"SUYTON_PROVINCE_OVERLAY": "ha-noi"}
    assert run([command], settings) == 1
    assert capsys.readouterr().err.splitlines()[-1].startswith("overlays/ha-noi.toml: (file): ")


def test_the_embedded_service_also_offers_a_new_folder(sqlite_database, tmp_path):
    book = replace(rule_packs().for_year(2023), pack_sha256="ab" * 32)
    _opened_under(sqlite_database, book)
    with pytest.raises(CannotStart, match="begin a new demonstration: --var"):
        serve.prepare_database(sqlite_database, FolderStore(tmp_path, limit_mb=1))
