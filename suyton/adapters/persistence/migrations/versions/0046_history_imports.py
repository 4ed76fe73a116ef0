"""Imports of earlier awards, and the records that each has changed."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0046"
down_revision = "0045"
branch_labels = None
depends_on = None

VALUE = sa.JSON().with_variant(JSONB(), "postgresql")
MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")


def upgrade() -> None:
    counters = ("next_batch", "facts_added", "records_created", "records_removed")
    op.create_table(
        "history_imports",
        sa.Column("id", sa.Text(), primary_key=True),
        sa.Column("province_id", sa.Text(), nullable=False),
        sa.Column("stage", sa.String(40), nullable=False),
        sa.Column("started_at", MOMENT, nullable=False),
        sa.Column("state", VALUE, nullable=False),
        *(sa.Column(name, sa.Integer(), nullable=False) for name in counters),
    )
    op.create_table(
        "imported_records",
        sa.Column("import_id", sa.Text(), primary_key=True),
        sa.Column("batch", sa.Integer(), primary_key=True, autoincrement=False),
        sa.Column("subject_id", sa.Text(), primary_key=True),
        sa.Column("is_new", sa.Boolean(), nullable=False),
        sa.Column("namesake_id", sa.Text(), nullable=False),
    )
    op.create_index("ix_imported_records_subject_id", "imported_records", ["subject_id"])
