"""Test databases, with cheap password hashing and a fixed key for signing the audit log."""

import sqlite3
from contextlib import closing
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

from argon2 import PasswordHasher
from sqlalchemy import delete

from suyton.adapters.ballot_encryption.key_folder import FolderKeys
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.decisions.number_series import NumberSeries
from suyton.adapters.persistence.tables.messages import MessageRow
from suyton.adapters.persistence.tables.organisation import OwnPapersRow
from suyton.adapters.persistence.transactions import Transactions
from suyton.demo import province_loading
from suyton.domain.units.document_settings import OwnPapers
from suyton.transparency.signed_notes import LOG, SigningKey
from suyton.transparency.witness_client import LogKeys

QUICK_HASHER = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1)
"""Production uses the cost that argon2 recommends."""

LOG_KEYS = LogKeys(SigningKey("thidua.example.vn/log", LOG, bytes(32)))


def open_test_database(home: Path, url: str = "") -> Database:
    """Connect to the database at ``url`` (default: SQLite in ``home``, with the ballot keys)."""
    return Database.connect(
        url or f"sqlite:///{home / 'suyton.db'}",
        hasher=QUICK_HASHER,
        ballot_keys=FolderKeys(home / "ballot-keys"),
        log_keys=LOG_KEYS,
    )


def begin_numbering(database: Database) -> None:
    """Let the province number its decisions from 1, as if its clerk had confirmed that."""
    database.province_settings.begin_series(NumberSeries("bac-kan", 2023, "QĐ-UBND"))


def set_up_province(database: Database, province_file: Path = province_loading.BAC_KAN) -> None:
    """Migrate an empty database and load a province into it; on SQLite, copy one that was prepared once."""
    if database.engine.dialect.name != "sqlite":
        database.migrate()
        province_loading.load_province_file(database, path=province_file)
        return
    with database.engine.connect() as connection:
        there = connection.connection.driver_connection
        assert isinstance(there, sqlite3.Connection)
        _settled(province_file).backup(there)


@cache
def _settled(province_file: Path) -> sqlite3.Connection:
    template_db = sqlite3.connect(":memory:", check_same_thread=False)
    with TemporaryDirectory() as folder:
        file = Path(folder) / "province.sqlite"
        with Database.connect(f"sqlite:///{file}", hasher=QUICK_HASHER) as database:
            database.migrate()
            province_loading.load_province_file(database, path=province_file)
        with closing(sqlite3.connect(file)) as loaded:
            loaded.backup(template_db)
    return template_db


def list_reviewing_bodies(database: Database, *body_ids: str) -> None:
    with Transactions(database.engine).open_write_session() as session:
        session.merge(OwnPapersRow(province_id="bac-kan", settings=OwnPapers(reviewer_body_ids=body_ids)))


def drop_messages(database: Database) -> None:
    """Delete the stored messages, as if a release that stored none had recorded the acts."""
    if database.messages.list_backlogs():
        with database.engine.begin() as connection:
            connection.execute(delete(MessageRow))
