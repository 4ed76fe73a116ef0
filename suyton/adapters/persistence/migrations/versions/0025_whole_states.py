"""Store end-of-day snapshots of rounds, sittings, decisions and movements.

Of the days before this migration only the last on which something was done to each is known.
"""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0025"
down_revision = "0024"
branch_labels = None
depends_on = None

VALUE = sa.JSON().with_variant(JSONB(), "postgresql")
TABLE, NOUNS = "cases_stood", ("round", "sitting", "decision", "movement")


def upgrade() -> None:
    op.create_table(
        TABLE,
        sa.Column("chain", sa.Text(), primary_key=True),
        sa.Column("since", sa.Date(), primary_key=True),
        sa.Column("state", VALUE, nullable=False),
    )
    is_sqlite = op.get_bind().dialect.name == "sqlite"

    def day(at: str) -> str:
        if is_sqlite:
            return f"date({at}, '+7 hours')"
        return f"({at} AT TIME ZONE INTERVAL '+07:00') :: date"

    # As for nominations (0021): in the transaction of the act itself, whichever version writes.
    greatest = "max" if is_sqlite else "greatest"
    before = f"(SELECT max(since) FROM {TABLE} WHERE chain = NEW.chain)"
    today = f"{greatest}({day('NEW.at')}, coalesce({before}, {day('NEW.at')}))"
    states = " UNION ALL ".join(
        f"SELECT state FROM {noun}s WHERE NEW.noun = '{noun}' AND id = substr(NEW.chain, {len(noun) + 2})"
        for noun in NOUNS
    )
    write = (
        f"INSERT INTO {TABLE} (chain, since, state) "
        f"SELECT NEW.chain, {today}, state FROM ({states}) AS found WHERE true "
        "ON CONFLICT (chain, since) DO UPDATE SET state = excluded.state;"
    )
    when = f"WHEN (NEW.noun IN {NOUNS})"
    if is_sqlite:
        op.execute(f"CREATE TRIGGER cases_stand AFTER INSERT ON audit_entries {when} BEGIN {write} END")
    else:
        op.execute(
            f"CREATE FUNCTION case_stands() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {write} RETURN NULL; END $$"
        )
        op.execute(
            "CREATE TRIGGER cases_stand AFTER INSERT ON audit_entries FOR EACH ROW "
            f"{when} EXECUTE FUNCTION case_stands()"
        )

    # From here on nobody writes to the book until this is committed, so no act is missed.
    for noun in NOUNS:
        op.execute(
            f"INSERT INTO {TABLE} (chain, since, state) "
            f"SELECT '{noun}:' || one.id, {day('max(line.at)')}, one.state FROM {noun}s AS one "
            f"JOIN audit_entries AS line ON line.chain = '{noun}:' || one.id GROUP BY one.id"
        )
