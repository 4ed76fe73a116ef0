"""Compare the database's schema with this version's. Alembic is not imported: it is large, and workers ask too."""

from functools import cache
from pathlib import Path

from sqlalchemy import Engine, inspect, text

MIGRATIONS = Path(__file__).parent / "migrations"


@cache
def get_latest_migration_revision() -> str:
    return max(file.name[:4] for file in (MIGRATIONS / "versions").glob("[0-9]*.py"))


def read_schema_revision(engine: Engine) -> str:
    """Return the number of the database's last migration; empty if it has none."""
    with engine.execution_options(suyton_writes=False).connect() as connection:
        if not inspect(connection).has_table("alembic_version"):
            return ""
        return connection.scalar(text("SELECT version_num FROM alembic_version")) or ""


def is_schema_current(engine: Engine) -> bool:
    return read_schema_revision(engine) == get_latest_migration_revision()


def is_schema_usable(engine: Engine) -> bool:
    """Return whether this version can serve: migrations only add, so a later version's schema will do."""
    return read_schema_revision(engine) >= get_latest_migration_revision()
