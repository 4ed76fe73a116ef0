"""Store when each session or token was last used, and which tokens are read-only."""

import sqlalchemy as sa
from alembic import op

revision = "0011"
down_revision = "0010"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")
LONG_AGO = "1970-01-01 00:00:00+00:00"


def upgrade() -> None:
    # Nobody knows since when those that are there lie idle: their holders sign in again.
    op.execute("DELETE FROM sessions")
    op.add_column("sessions", sa.Column("used_at", MOMENT, nullable=False, server_default=LONG_AGO))
    op.add_column("tokens", sa.Column("used_at", MOMENT))
    op.add_column("tokens", sa.Column("reads_only", sa.Boolean(), nullable=False, server_default=sa.false()))
