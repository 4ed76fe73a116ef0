"""Add the tables of webhook subscriptions and undelivered events."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0019"
down_revision = "0018"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")
COUNTED = sa.BigInteger().with_variant(sa.Integer(), "sqlite")


def upgrade() -> None:
    op.create_table(
        "subscriptions",
        sa.Column("id", sa.Text(), primary_key=True),
        sa.Column("province_id", sa.Text(), nullable=False),
        sa.Column("state", sa.JSON().with_variant(JSONB(), "postgresql"), nullable=False),
        sa.Column("is_closed", sa.Boolean(), nullable=False),
        sa.Column("reached", COUNTED, nullable=False),
    )
    op.create_table(
        "unsent_events",
        sa.Column("subscription_id", sa.Text(), sa.ForeignKey("subscriptions.id"), primary_key=True),
        sa.Column("place", COUNTED, primary_key=True, autoincrement=False),
        sa.Column("tag", sa.Text(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.Column("chain", sa.Text(), nullable=False),
        sa.Column("tries", sa.Integer(), nullable=False),
        sa.Column("due_at", MOMENT),
        sa.Column("answer", sa.Text(), nullable=False),
    )
