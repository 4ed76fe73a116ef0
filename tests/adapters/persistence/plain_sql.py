"""Raw SQL that bypasses the ports. The audit log's guards stay in place."""

from typing import Any

from sqlalchemy import text

from suyton.adapters.persistence.database import Database


def run_sql(database: Database, statement: str, **values: object) -> None:
    """Run one statement in a transaction of its own."""
    with database.engine.begin() as connection:
        connection.execute(text(statement), values)


def read_column(database: Database, question: str) -> list[Any]:
    """The first column of what a question selects."""
    with database.engine.connect() as connection:
        return list(connection.scalars(text(question)))
