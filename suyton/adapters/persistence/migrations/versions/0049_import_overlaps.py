"""Store the facts that an import skipped because an earlier import had added them."""

import sqlalchemy as sa
from alembic import op

revision = "0049"
down_revision = "0048"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("imported_records", sa.Column("overlap", sa.Text(), nullable=False, server_default=""))
