"""Add derived columns for index pages, which ``migrate`` backfills, and tables for per-user data."""

import logging
from typing import Any

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB
from sqlalchemy.exc import DBAPIError

revision = "0002"
down_revision = "0001"
branch_labels = None
depends_on = None

EPOCH = "1970-01-01T00:00:00.000000+00:00"
NEVER = "9999-01-01T00:00:00.000000+00:00"
MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")
VALUE = sa.JSON().with_variant(JSONB(), "postgresql")
COUNTED = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def add(table: str, kind: Any, *names: str, default: Any = "") -> None:
    """Add columns that are nullable or have a default, so that the previous version can still insert rows."""
    for name in names:
        needed = {} if default is None else {"nullable": False, "server_default": default}
        op.add_column(table, sa.Column(name, kind, **needed))


def index(table: str, *columns: str, name: str | None = None, only: str = "") -> None:
    """Create an index; a partial one if ``only`` gives a condition."""
    where: dict[str, Any] = {}
    if only:
        where = dict.fromkeys(("sqlite_where", "postgresql_where"), sa.text(only))
    op.create_index(name, table, list(columns), **where)


def table(name: str, keys: str, /, *constraints: Any, **columns: Any) -> None:
    """Create a table of per-account data, with all columns NOT NULL."""
    columns = {"account_id": sa.Text(), **columns}
    items = (
        sa.Column(column, kind, primary_key=column in keys.split(), nullable=False) for column, kind in columns.items()
    )
    op.create_table(name, *items, *constraints)


def upgrade() -> None:
    for table in ("nominations", "rounds", "sittings", "decisions"):
        add(table, sa.Integer(), "drawn_revision", default="0")
        add(table, sa.Boolean(), "is_closed", default=sa.false())
    for table in ("rounds", "sittings", "decisions"):
        add(table, sa.Text(), "search_text")

    add("nominations", sa.Text(), "unit_name", "honoured_name", "title", "sort_name")
    add("nominations", sa.Text(), "sitting_id", "decision_id", "decision_number")
    add("nominations", sa.Text(), "reason", "outcome")
    add("nominations", sa.String(40), "kind", default="merit")
    add("nominations", sa.String(40), "subject_kind", default="collective")
    add("nominations", sa.Boolean(), "is_held", default=sa.false())
    add("nominations", MOMENT, "stage_since", "proposed_at", default=EPOCH)
    add("nominations", MOMENT, "due_at", default=NEVER)
    add("nominations", MOMENT, "decided_at", default=None)
    for column in ("proposed_at", "due_at", "stage_since", "sort_name"):
        index("nominations", column, "id")
    for column in ("unit_id", "bloc_id", "stage"):
        op.drop_index(f"ix_nominations_{column}", "nominations")
    for column in ("year", "unit_id", "bloc_id", "stage"):
        index("nominations", column, "proposed_at")
    index("nominations", "stage", "due_at", name="ix_nominations_open", only="NOT is_closed")

    add("rounds", sa.Text(), "bloc_name")
    add("sittings", sa.Text(), "council_name")
    add("sittings", MOMENT, "meets_at", default=EPOCH)
    add("decisions", sa.Text(), "title", "number", "award_id", "honoured_name", "signer_name")
    add("decisions", sa.String(40), "kind", default="grant")
    add("decisions", sa.Integer(), "names", default="0")
    add("decisions", sa.BigInteger(), "total_vnd", default="0")
    add("decisions", MOMENT, "stage_since", default=EPOCH)
    add("decisions", MOMENT, "due_at", default=None)
    add("decisions", sa.Date(), "dated_on", default=None)
    for column in ("award_id", "stage"):
        index("decisions", column, "drafted_at", "id")

    for column in ("award_id", "noun", "role", "stage_to", "tag"):
        index("audit_entries", column, "at")
    for_another = "on_behalf_of NOT IN ('', scope_id, account_id)"
    index("audit_entries", "at", name="ix_audit_entries_for_another", only=for_another)
    index_words()
    create_nomination_counts()
    create_user_data_tables()


def create_user_data_tables() -> None:
    """Create the tables for bookmarks, seen notices, bulk acts, read drafts and form drafts."""
    text = sa.Text()
    one_each = sa.UniqueConstraint("account_id", "address")
    table("kept_links", "id", one_each, id=COUNTED, name=text, address=text)
    table("notices_seen", "account_id", at=MOMENT)
    table("many_acts", "id", id=text, state=VALUE)
    table("read_papers", "account_id decision_id", decision_id=text, words=text, is_left=sa.Boolean())
    typed = {"title": text, "typed": VALUE, "papers": VALUE, "saved_at": MOMENT}
    table("form_drafts", "account_id place act", place=text, act=text, **typed)
    index("many_acts", "account_id")
    index("form_drafts", "saved_at")


SORT = ("year", "bloc_id", "unit_id", "award_id", "kind", "subject_kind", "stage")
"""What nominations are counted by."""


def create_nomination_counts() -> None:
    """Create and fill ``nomination_counts``, with the triggers that keep it up to date."""
    kinds: list[Any] = [sa.Integer(), *[sa.Text()] * 3, *[sa.String(40)] * 3]
    op.create_table(
        "nomination_counts",
        *(sa.Column(*column, primary_key=True) for column in zip(SORT, kinds, strict=True)),
        sa.Column("cases", sa.Integer(), nullable=False),
    )
    by = ", ".join(SORT)
    op.execute(f"INSERT INTO nomination_counts SELECT {by}, count(*) FROM nominations GROUP BY {by}")
    added = f"ON CONFLICT ({by}) DO UPDATE SET cases = nomination_counts.cases + excluded.cases"
    if op.get_bind().dialect.name == "sqlite":
        gone, come = (", ".join(f"{row}.{name}" for name in SORT) for row in ("OLD", "NEW"))
        take = f"INSERT INTO nomination_counts VALUES ({gone}, -1) {added};"
        add = f"INSERT INTO nomination_counts VALUES ({come}, 1) {added};"
        for act, done in {"INSERT": add, "DELETE": take, "UPDATE": take + add}.items():
            op.execute(f"CREATE TRIGGER nominations_counted_{act.lower()} AFTER {act} ON nominations BEGIN {done} END")
        return
    gone, come = f"SELECT {by}, -1 AS n FROM gone", f"SELECT {by}, 1 AS n FROM come"
    for act, rows, tables in (
        ("INSERT", come, "NEW TABLE AS come"),
        ("DELETE", gone, "OLD TABLE AS gone"),
        ("UPDATE", f"{come} UNION ALL {gone}", "NEW TABLE AS come OLD TABLE AS gone"),
    ):
        name = f"nominations_counted_{act.lower()}"
        # In one order, so that two who write at once wait for each other and never in a ring.
        op.execute(
            f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
            f"INSERT INTO nomination_counts SELECT {by}, sum(n) FROM ({rows}) AS changed "
            f"GROUP BY {by} HAVING sum(n) <> 0 ORDER BY {by} {added}; RETURN NULL; END $$"
        )
        op.execute(
            f"CREATE TRIGGER {name} AFTER {act} ON nominations REFERENCING {tables} "
            f"FOR EACH STATEMENT EXECUTE FUNCTION {name}()"
        )


def index_words() -> None:
    """Index the search texts for substring search, if PostgreSQL has the extension for it.

    The extension comes with PostgreSQL, but some installations leave it out.
    """
    connection = op.get_bind()
    if connection.dialect.name != "postgresql":
        return
    try:
        with connection.begin_nested():
            connection.execute(sa.text("CREATE EXTENSION IF NOT EXISTS pg_trgm"))
            connection.execute(
                sa.text("CREATE INDEX ix_nominations_words ON nominations USING gin (search_text gin_trgm_ops)")
            )
    except DBAPIError as fault:
        logging.getLogger(__name__).warning("Searching nominations for words will read every row: %s", fault.orig)
