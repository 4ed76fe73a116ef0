"""Store which version derived each case's index columns, and how many stale ones the nightly check found."""

import sqlalchemy as sa
from alembic import op

revision = "0048"
down_revision = "0047"
branch_labels = None
depends_on = None


def upgrade() -> None:
    for table in ("nominations", "rounds", "sittings", "decisions"):
        op.add_column(table, sa.Column("derived_by", sa.Text(), nullable=False, server_default=""))
    op.add_column("verifications", sa.Column("stale", sa.Integer(), nullable=False, server_default="0"))
