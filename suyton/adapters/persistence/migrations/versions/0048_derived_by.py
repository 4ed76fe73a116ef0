"""Cases record which version derived their list columns, and the nightly check how many are stale."""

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
