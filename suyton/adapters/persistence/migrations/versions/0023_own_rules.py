"""Store provinces' own rules, and a readable description of every edition of the rules."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0023"
down_revision = "0022"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")
VALUE = sa.JSON().with_variant(JSONB(), "postgresql")


def upgrade() -> None:
    op.create_table(
        "own_rules",
        sa.Column("province_id", sa.Text(), primary_key=True),
        sa.Column("edition", sa.Integer(), primary_key=True, autoincrement=False),
        sa.Column("content", VALUE, nullable=False),
    )
    op.create_table(
        "rule_editions",
        sa.Column("id", sa.Text(), primary_key=True),
        sa.Column("sha256", sa.Text(), primary_key=True),
        sa.Column("content", VALUE, nullable=False),
        sa.Column("kept_at", MOMENT, nullable=False),
    )
