"""Add a column for whether a nomination is for a school year. No existing one is, so nothing is backfilled."""

import sqlalchemy as sa
from alembic import op

revision = "0044"
down_revision = "0043"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("nominations", sa.Column("is_school_year", sa.Boolean(), nullable=False, server_default=sa.false()))
