"""Migrate the schema, and grant the service's database role."""

import psycopg
from alembic import command
from alembic.config import Config
from alembic.util import CommandError
from psycopg import sql
from sqlalchemy import Engine, inspect

from suyton.adapters.persistence.schema_revision import (
    LEGACY_REVISION_TABLE,
    MIGRATIONS,
    REVISION_TABLE,
    read_revision_table,
)
from suyton.adapters.persistence.transactions import parse_database_url, take_advisory_lock
from suyton.process import CannotStart

_LOCK = 0x5375596F746F6E
"""The advisory lock that keeps two services from migrating at once; any fixed number will do."""


PRE_1_0_TABLE = "council_seats"
"""A table that only versions before 1.0 had. Their revision numbers collide with ours."""


def migrate_schema(engine: Engine, revision: str = "head") -> None:
    """Run pending migrations in one transaction; raise CannotStart for an unknown or pre-1.0 revision."""
    with engine.begin() as connection:
        take_advisory_lock(connection, _LOCK)
        if inspect(connection).has_table(PRE_1_0_TABLE):
            raise CannotStart(
                "The database is from before version 1.0, and stays as it is: this version cannot "
                "open it. Begin with an empty database or another folder (--var)."
            )

        config = _build_alembic_config()
        config.attributes["connection"] = connection
        try:
            legacy_revision = read_revision_table(connection, LEGACY_REVISION_TABLE)
            if legacy_revision and not read_revision_table(connection, REVISION_TABLE):
                command.stamp(config, legacy_revision)
            command.upgrade(config, revision)
        except CommandError as error:
            raise CannotStart(
                f"The database was made by another version of Suy Tôn ({error}). "
                "Use that version or a newer one, or begin with an empty database."
            ) from error


_GRANTS = """
GRANT USAGE ON SCHEMA public TO {role};
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO {role};
GRANT USAGE, SELECT ON ALL SEQUENCES IN SCHEMA public TO {role};
REVOKE UPDATE, DELETE ON audit_entries, audit_marks, log_tiles, log_checkpoints FROM {role};
REVOKE UPDATE, DELETE ON handovers, own_rules, rulebooks, rule_editions, carried_rules FROM {role};
GRANT UPDATE (salt, account_name, reason, facts, attachments) ON audit_entries TO {role};
REVOKE DELETE ON audit_chains, audit_places FROM {role};
REVOKE INSERT, UPDATE, DELETE ON {revision_table} FROM {role};
"""


def grant_service_role(engine: Engine, role_url: str) -> None:
    """Grant the PostgreSQL role in this URL the service's privileges, creating it if needed.

    It owns no table, so it can neither disable nor drop the triggers that guard the audit log.
    """
    url = parse_database_url(role_url)
    role_name = url.username or ""
    password = str(url.password or "")
    with engine.begin() as connection:
        take_advisory_lock(connection, _LOCK)
        driver_connection = connection.connection.driver_connection
        if not isinstance(driver_connection, psycopg.Connection):
            raise CannotStart(cause="owner_without_roles")

        if not driver_connection.execute("SELECT FROM pg_roles WHERE rolname = %s", [role_name]).fetchall():
            # Hashed here, so that the password cannot appear in the server's log.
            password_hash = driver_connection.pgconn.encrypt_password(
                password.encode(), role_name.encode(), b"scram-sha-256"
            )
            create_role = sql.SQL("CREATE ROLE {} LOGIN PASSWORD {}")
            driver_connection.execute(create_role.format(sql.Identifier(role_name), password_hash.decode()))

        grants = sql.SQL(_GRANTS).format(role=sql.Identifier(role_name), revision_table=sql.Identifier(REVISION_TABLE))
        driver_connection.execute(grants)


def _build_alembic_config() -> Config:
    config = Config()
    # Alembic reads the option through ConfigParser, to which a single % means interpolation.
    config.set_main_option("script_location", str(MIGRATIONS).replace("%", "%%"))
    return config
