"""Store the time at which an account closes automatically because its holder leaves."""

import sqlalchemy as sa
from alembic import op

revision = "0033"
down_revision = "0032"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")


def upgrade() -> None:
    op.add_column("accounts", sa.Column("closes_at", MOMENT, nullable=True))
