"""Bring the schema to the one this code expects, say whether it is there, and who may work in it.

A column that is new beside the state of a case is empty in the rows of before, and a service of
the version before goes on leaving it behind until it is stopped. So columns are not filled by one
migration but drawn again wherever they lag behind, whenever the schema is looked after.
"""

from functools import cache
from pathlib import Path

import psycopg
from alembic import command
from alembic.config import Config
from alembic.runtime.migration import MigrationContext
from alembic.script import ScriptDirectory
from alembic.util import CommandError
from psycopg import sql
from sqlalchemy import Connection, Engine, inspect, make_url, select
from sqlalchemy.orm import undefer

from suyton.persistence.tables.cases import (
    CaseRow,
    DecisionRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.persistence.transactions import Transactions, take_turns
from suyton.process import CannotStart

MIGRATIONS = Path(__file__).parent / "migrations"

_LOCK = 0x5375596F746F6E
"""Two services that start together must not migrate together; any fixed number will do."""


OF_BEFORE = "council_seats"
"""A table that there was before version 1.0 alone, whose revisions have the same numbers as ours."""

AT_ONCE = 500
"""How many cases are drawn in one transaction."""


def migrate(engine: Engine, revision: str = "head") -> None:
    """Run every migration that is missing, in one transaction; at the head this does nothing.

    Raises:
        CannotStart: the database is at a revision that this version does not know, or that has the
            number of one of ours.
    """
    with engine.begin() as connection:
        take_turns(connection, _LOCK)
        if inspect(connection).has_table(OF_BEFORE):
            raise CannotStart(
                "The database is from before version 1.0, and stays as it is: this version cannot "
                "open it. Begin with an empty database or another folder (--var)."
            )
        config = _config()
        config.attributes["connection"] = connection
        try:
            command.upgrade(config, revision)
        except CommandError as fault:
            raise CannotStart(
                f"The database was made by another version of Suy Tôn ({fault}). "
                "Use that version or a newer one, or begin with an empty database."
            ) from fault


_GRANTS = """
GRANT USAGE ON SCHEMA public TO {role};
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO {role};
GRANT USAGE, SELECT ON ALL SEQUENCES IN SCHEMA public TO {role};
REVOKE UPDATE, DELETE ON audit_entries, audit_marks, log_tiles, log_checkpoints FROM {role};
REVOKE UPDATE, DELETE ON handovers, own_rules, rulebooks, rule_editions, carried_rules FROM {role};
GRANT UPDATE (salt, account_name, reason, facts, attachments) ON audit_entries TO {role};
REVOKE DELETE ON audit_chains, audit_places FROM {role};
REVOKE INSERT, UPDATE, DELETE ON alembic_version FROM {role};
"""


def let_serve(engine: Engine, address: str) -> None:
    """Let the role of this address do the service's work on PostgreSQL; it is made if it is missing.

    It owns no table, so it can neither switch off the triggers that guard the book nor remove them.
    """
    url = make_url(address)
    name, password = url.username or "", str(url.password or "")
    with engine.begin() as connection:
        take_turns(connection, _LOCK)
        driver = connection.connection.driver_connection
        assert isinstance(driver, psycopg.Connection)  # noqa: S101 (only PostgreSQL has roles)
        if not driver.execute("SELECT FROM pg_roles WHERE rolname = %s", [name]).fetchall():
            # Hashed here, so that the password stands in no log of the server.
            hashed = driver.pgconn.encrypt_password(
                password.encode(), name.encode(), b"scram-sha-256"
            )
            making = sql.SQL("CREATE ROLE {} LOGIN PASSWORD {}")
            driver.execute(making.format(sql.Identifier(name), hashed.decode()))
        driver.execute(sql.SQL(_GRANTS).format(role=sql.Identifier(name)))


def draw_what_lags(transactions: Transactions) -> None:
    """Draw the columns anew of cases written by a version that did not know them all.

    In small steps, so that people can go on working meanwhile.
    """
    for kind in (NominationRow, RoundRow, SittingRow, DecisionRow):
        while _drew_some(transactions, kind):
            pass


def _drew_some(transactions: Transactions, kind: type[CaseRow]) -> bool:
    lagging = (
        select(kind)
        .where(kind.drawn_revision != kind.revision)
        .options(undefer(kind.state))
        .limit(AT_ONCE)
        .with_for_update()
    )
    with transactions.write() as session:
        rows = session.scalars(lagging).all()
        for row in rows:
            row.draw("state", row.state)
        return bool(rows)


def is_at_head(connection: Connection) -> bool:
    """Whether the database carries exactly the revision that this code was written for."""
    return MigrationContext.configure(connection).get_current_revision() == head_revision()


@cache
def head_revision() -> str | None:
    """The newest revision in the code."""
    return ScriptDirectory.from_config(_config()).get_current_head()


def _config() -> Config:
    config = Config()
    # Alembic reads the option through ConfigParser, to which a single % means interpolation.
    config.set_main_option("script_location", str(MIGRATIONS).replace("%", "%%"))
    return config
