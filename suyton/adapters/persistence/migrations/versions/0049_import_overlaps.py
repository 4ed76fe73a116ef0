"""An import remembers what it skipped because an earlier import had added it."""

import sqlalchemy as sa
from alembic import op

revision = "0049"
down_revision = "0048"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("imported_records", sa.Column("overlap", sa.Text(), nullable=False, server_default=""))
