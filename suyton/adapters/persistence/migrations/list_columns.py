"""Migration helpers that add nomination list columns, whose type and history the row classes define."""

import sqlalchemy as sa
from alembic import op

from suyton.adapters.persistence.tables.cases import NominationHistoryRow, NominationIndexColumns, NominationRow

NOW, STOOD = NominationRow.__tablename__, NominationHistoryRow.__tablename__


def add_nomination_list_column(name: str, default: str | sa.ColumnElement[bool] | None = None) -> None:
    """Add a column of :class:`NominationRow`, and mark existing cases for backfilling.

    ``default`` applies to past days. A nullable column needs none.
    """
    described = NominationRow.__table__.columns[name]
    has_history = name in NominationIndexColumns.__annotations__
    for table in (NOW, STOOD) if has_history else (NOW,):
        column = sa.Column(name, described.type, nullable=described.nullable, server_default=default)
        op.add_column(table, column)
    op.execute(f"UPDATE {NOW} SET drawn_revision = -1")
    if has_history:
        create_history_trigger()


def create_history_trigger() -> None:
    """Create the trigger that copies :class:`NominationIndexColumns` into the daily history.

    It copies the columns that the schema has so far. It runs with each audit entry, in the act's
    transaction. An entry dated before its predecessor
    counts from the predecessor's day. A case whose history was not backfilled yet is skipped.
    """
    existing = {column["name"] for column in sa.inspect(op.get_bind()).get_columns(STOOD)}
    copied = [name for name in NominationIndexColumns.__annotations__ if name in existing]
    standing = ("NEW.stage_to" if name == "stage" else name for name in copied)
    is_sqlite = op.get_bind().dialect.name == "sqlite"
    subject = "substr(NEW.chain, 12)"
    last = f"(SELECT max(since) FROM {STOOD} WHERE nomination_id = {subject})"
    today = f"max(date(NEW.at, '+7 hours'), coalesce({last}, ''))" if is_sqlite else "today"
    write = f"""
        UPDATE {STOOD} SET until = {today}
            WHERE nomination_id = {subject} AND since < {today} AND until > {today};
        INSERT INTO {STOOD} (nomination_id, since, until, {", ".join(copied)})
            SELECT id, {today}, '9999-01-01', {", ".join(standing)} FROM {NOW}
            WHERE id = {subject} AND (NEW.sequence = 1 OR {last} IS NOT NULL)
            ON CONFLICT (nomination_id, since)
            DO UPDATE SET {", ".join(f"{name} = excluded.{name}" for name in copied)};
    """
    trigger = "CREATE TRIGGER nominations_stand AFTER INSERT ON audit_entries FOR EACH ROW"
    when = "WHEN (NEW.noun = 'nomination')"
    if is_sqlite:
        op.execute("DROP TRIGGER IF EXISTS nominations_stand")
        op.execute(f"{trigger} {when} BEGIN {write} END")
        return
    op.execute("DROP FUNCTION IF EXISTS nomination_stands CASCADE")
    op.execute(
        "CREATE FUNCTION nomination_stands() RETURNS trigger LANGUAGE plpgsql AS $$ DECLARE today "
        f"date := greatest((NEW.at AT TIME ZONE INTERVAL '+07:00') :: date, {last}); "
        f"BEGIN {write} RETURN NULL; END $$"
    )
    op.execute(f"{trigger} {when} EXECUTE FUNCTION nomination_stands()")
