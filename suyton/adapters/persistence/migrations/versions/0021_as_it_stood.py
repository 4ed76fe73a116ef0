"""Store each nomination's index columns at the end of each day, so that index pages can show past days.

The days before this migration are read from the book afterwards, see ``suyton/adapters/persistence/queries/as_of.py``.
"""

from typing import Any

import sqlalchemy as sa
from alembic import op

from suyton.adapters.persistence.migrations.list_columns import create_history_trigger

revision = "0021"
down_revision = "0020"
branch_labels = None
depends_on = None

TEXT, WORD, FLAG = sa.Text(), sa.String(40), sa.Boolean()
MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")
COPIED: dict[str, Any] = {
    **dict.fromkeys(("round_id", "bloc_id", "unit_id", "award_id"), TEXT),
    **dict.fromkeys(("kind", "subject_kind", "occupation", "stage"), WORD),
    "year": sa.Integer(),
    **dict.fromkeys(("stage_since", "due_at", "proposed_at", "decided_at"), MOMENT),
    **dict.fromkeys(("is_closed", "is_held"), FLAG),
    **dict.fromkeys(("sitting_id", "decision_id", "decision_number", "outcome"), TEXT),
}
MAY_BE_EMPTY = {"occupation", "decided_at"}
TABLE = "nominations_stood"
COUNTED = [
    *("year", "bloc_id", "unit_id", "award_id", "kind", "subject_kind", "occupation", "stage"),
    *("since", "until", "proposed_at", "nomination_id"),
]


def upgrade() -> None:
    op.create_table(
        TABLE,
        sa.Column("nomination_id", TEXT, primary_key=True),
        sa.Column("since", sa.Date(), primary_key=True),
        sa.Column("until", sa.Date(), nullable=False),
        *(sa.Column(name, kind, nullable=name in MAY_BE_EMPTY) for name, kind in COPIED.items()),
    )
    op.create_index(None, TABLE, ["proposed_at", "nomination_id"])
    op.create_index(None, TABLE, ["year", "proposed_at"])
    op.create_index(None, TABLE, ["unit_id", "proposed_at"])
    # What is over is counted from an index alone.
    over: dict[str, Any] = dict.fromkeys(("sqlite_where", "postgresql_where"), sa.text("is_closed"))
    op.create_index(f"ix_{TABLE}_closed", TABLE, COUNTED, **over)
    if op.get_bind().dialect.name != "sqlite":
        # What was under way on a day is little, and found by its span.
        op.execute(
            f"CREATE INDEX ix_{TABLE}_under_way ON {TABLE} USING spgist (daterange(since, until)) WHERE NOT is_closed"
        )
        # Else the planner takes what was over on a day for little too.
        op.execute(f"CREATE STATISTICS {TABLE}_over (mcv) ON stage, is_closed, until FROM {TABLE}")
    create_history_trigger()
