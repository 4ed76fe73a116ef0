"""Record when each backup was taken, so that an alert can report an overdue one."""

import sqlalchemy as sa
from alembic import op

revision = "0029"
down_revision = "0028"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")


def upgrade() -> None:
    op.create_table("backups", sa.Column("taken_at", MOMENT, primary_key=True))
