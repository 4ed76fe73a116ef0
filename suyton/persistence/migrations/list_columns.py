"""Columns for lists of nominations, as migrations add them. The class of the row says what a column
is, and whether it is kept for each day."""

import sqlalchemy as sa
from alembic import op

from suyton.persistence.tables.cases import NominationRow, StandingOfNomination, StoodRow

NOW, STOOD = NominationRow.__tablename__, StoodRow.__tablename__


def add_list_column(name: str, default: str | sa.ColumnElement[bool] | None = None) -> None:
    """Add a column of :class:`NominationRow`, and have it drawn for the cases that there are.

    ``default`` stands in the rows that the version before goes on writing, and in days that are past;
    a column that may be empty needs none.
    """
    described = NominationRow.__table__.columns[name]
    is_kept_daily = name in StandingOfNomination.__annotations__
    for table in (NOW, STOOD) if is_kept_daily else (NOW,):
        column = sa.Column(
            name, described.type, nullable=described.nullable, server_default=default
        )
        op.add_column(table, column)
    op.execute(f"UPDATE {NOW} SET drawn_revision = -1")
    if is_kept_daily:
        write_standing_trigger()


def write_standing_trigger() -> None:
    """Have the database copy :class:`StandingOfNomination` with each line of the book, as far as the
    schema has its columns by now.

    It does so in the transaction of the act itself, whichever version of the service writes. A line
    dated before the one that it follows counts from that one's day on. A case whose earlier days were
    not read from the book yet waits until they are.
    """
    there = {column["name"] for column in sa.inspect(op.get_bind()).get_columns(STOOD)}
    copied = [name for name in StandingOfNomination.__annotations__ if name in there]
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
