"""Creates and empties PostgreSQL databases."""

import uuid
from collections.abc import Iterator
from contextlib import contextmanager

import psycopg
from psycopg import sql

from suyton.adapters.persistence.schema_revision import get_latest_migration_revision
from suyton.adapters.persistence.tables import Base

EMPTY_TABLES_SQL = ";".join(
    (
        *(f"ALTER TABLE {table} DISABLE TRIGGER USER" for table in ("audit_entries", "audit_marks", "audit_places")),
        *(f"DELETE FROM {table.name}" for table in reversed(Base.metadata.sorted_tables)),
        *(f"ALTER TABLE {table} ENABLE TRIGGER USER" for table in ("audit_entries", "audit_marks", "audit_places")),
        f"UPDATE schema_revision SET version_num = '{get_latest_migration_revision()}'",
    )
).encode()
"""Empties every table, as only their owner can, and enables the triggers that a test has disabled."""


@contextmanager
def new_postgres_database(server: str) -> Iterator[str]:
    """The URL of a new database on a server, empty even of tables, and dropped at the end."""
    name = f"suyton_{uuid.uuid4().hex}"
    with psycopg.connect(f"{server}/postgres", autocommit=True) as connection:
        connection.execute(sql.SQL("CREATE DATABASE {}").format(sql.Identifier(name)))
        try:
            yield f"{server}/{name}"
        finally:
            drop = sql.SQL("DROP DATABASE {} WITH (FORCE)")
            connection.execute(drop.format(sql.Identifier(name)))
