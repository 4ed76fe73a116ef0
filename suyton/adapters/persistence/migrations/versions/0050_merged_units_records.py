"""A nomination can use the record that a merged unit has left to its successor."""

import sqlalchemy as sa
from alembic import op

revision = "0050"
down_revision = "0049"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("nominations", sa.Column("merged_unit_id", sa.Text(), nullable=False, server_default=""))
    op.create_index("ix_nominations_merged_unit_id", "nominations", ["merged_unit_id"])
