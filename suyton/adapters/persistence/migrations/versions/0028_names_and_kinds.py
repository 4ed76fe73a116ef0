"""Add units' kinds and links between a person's records, and mark the search and sort columns for backfilling."""

import sqlalchemy as sa
from alembic import op

revision = "0028"
down_revision = "0027"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("units", sa.Column("kind", sa.String(40)))
    op.add_column("subjects", sa.Column("earlier_id", sa.Text(), nullable=False, server_default=""))
    for table in ("nominations", "rounds", "sittings", "decisions"):
        op.execute(f"UPDATE {table} SET drawn_revision = -1")
