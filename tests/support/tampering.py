"""Change the past as the database's owner could, bypassing the audit log's guards."""

import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import psycopg
from sqlalchemy import Connection, delete, select, text
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import chained_entry_from_row
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.tables import Base
from suyton.adapters.persistence.tables.audit_log import (
    AuditPositionRow,
    ChainRow,
    CheckpointRow,
    EntryRow,
    MarkRow,
    TileRow,
)
from suyton.domain.audit import GENESIS_HASH, compute_entry_hash, with_personal_data_hash

GUARDED = ("audit_entries", "audit_marks", "audit_places")
Copy = dict[str, list[dict[str, Any]]]
"""The rows of each table."""


@contextmanager
def open_without_audit_triggers(database: Database) -> Iterator[Connection]:
    """Open a transaction without the audit log's triggers; they stay dropped afterwards."""
    with database.engine.begin() as connection:
        for table in GUARDED:
            if connection.dialect.name == "postgresql":
                connection.execute(text(f"ALTER TABLE {table} DISABLE TRIGGER USER"))
            else:
                for act in ("update", "delete", "replace"):
                    connection.execute(text(f"DROP TRIGGER IF EXISTS {table}_no_{act}"))
        if connection.dialect.name == "postgresql":
            # It guards nothing, and whoever would not be noticed leaves it where it is.
            connection.execute(text("ALTER TABLE audit_entries ENABLE TRIGGER audit_entries_await_place"))
        yield connection


def tamper_with_database(database: Database, *statements: str, **values: object) -> None:
    """Run SQL; ``:json`` stands for the type in which a state can be put back from its text."""
    kind = "JSONB" if database.engine.dialect.name == "postgresql" else "TEXT"
    with open_without_audit_triggers(database) as connection:
        for statement in statements:
            connection.execute(text(statement.replace(":json", kind)), values)


def copy_of(database: Database) -> Copy:
    """Everything that the database holds."""
    with database.engine.connect() as connection:
        return {
            table.name: [
                dict(zip(table.columns.keys(), row, strict=True)) for row in connection.execute(table.select())
            ]
            for table in Base.metadata.sorted_tables
        }


def restore_from_copy(database: Database, copy: Copy, *, but: str = "") -> None:
    """Make the database what it was, ``but`` for one table."""
    # The database itself counts nominations, whoever writes them.
    tables = [table for table in Base.metadata.sorted_tables if table.name not in {but, "nomination_counts"}]
    with open_without_audit_triggers(database) as connection:
        for table in reversed(tables):
            connection.execute(table.delete())
        for table in tables:
            connection.execute(table.delete())  # an entry put back has asked for a place again
            if copy[table.name]:
                connection.execute(table.insert(), copy[table.name])


def rehash_audit_log(database: Database) -> None:
    """Make a rewritten audit log consistent again: gapless positions, every chain rehashed from its first entry, and no
    trace of what was seen or signed before.
    """
    with open_without_audit_triggers(database) as connection, Session(connection) as session:
        places = session.scalars(select(AuditPositionRow).order_by(AuditPositionRow.position)).all()
        for row in places:
            row.position = -1000 - row.entry_id
        session.flush()
        for number, row in enumerate(places, start=1):
            row.position = number
        heads = {row.chain: row for row in session.scalars(select(ChainRow))}
        for head in heads.values():
            head.length = 0
            head.hash = GENESIS_HASH
        for entry_row in session.scalars(select(EntryRow).order_by(EntryRow.chain, EntryRow.sequence)):
            head = heads[entry_row.chain]
            entry_row.previous_hash = head.hash
            entry_row.sequence = head.length + 1
            entry = chained_entry_from_row(entry_row).entry
            entry = with_personal_data_hash(entry, entry.salt) if entry.salt else entry
            entry_row.told_sum = entry.told_sum
            entry_row.hash = compute_entry_hash(head.hash, entry_row.sequence, entry)
            head.length = entry_row.sequence
            head.hash = entry_row.hash
        for kind in (MarkRow, TileRow, CheckpointRow):
            session.execute(delete(kind))
        session.flush()


def corrupt_page(url: str, table: str) -> None:
    """Overwrite a table's first page. On PostgreSQL the table must be empty, so that no page of it is cached."""
    if url.startswith("postgresql"):
        with psycopg.connect(url) as server:
            [(garbage,)] = server.execute("SELECT lo_from_bytea(0, %s)", [b"\xff" * 8192])
            server.execute("SELECT lo_export(%s, pg_relation_filepath(%s))", [garbage, table])
            server.rollback()
        return
    file = Path(url.removeprefix("sqlite:///"))
    with closing(sqlite3.connect(file)) as connection:
        find = "SELECT (rootpage - 1) * page_size FROM sqlite_master, pragma_page_size WHERE name = ?"
        [(offset,)] = connection.execute(find, [table])
    with file.open("r+b") as content:
        content.seek(offset)
        content.write(b"\xff" * 512)
