"""Store users' corrections to how a unit's spreadsheets are parsed, for reuse in its next import."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0041"
down_revision = "0040"
branch_labels = None
depends_on = None

VALUE = sa.JSON().with_variant(JSONB(), "postgresql")


def upgrade() -> None:
    op.create_table(
        "list_mappings",
        sa.Column("kind", sa.Text(), primary_key=True),
        sa.Column("owner_id", sa.Text(), primary_key=True),
        sa.Column("columns", VALUE, nullable=False),
        sa.Column("answers", VALUE, nullable=False),
    )
