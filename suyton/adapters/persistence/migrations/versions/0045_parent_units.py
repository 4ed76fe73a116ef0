"""Store each unit's parent, and the home unit of a nominee whom another unit proposes."""

import sqlalchemy as sa
from alembic import op

revision = "0045"
down_revision = "0044"
branch_labels = None
depends_on = None


def upgrade() -> None:
    for table, column in (("units", "parent_id"), ("nominations", "home_unit_id")):
        op.add_column(table, sa.Column(column, sa.Text(), nullable=False, server_default=""))
        op.create_index(f"ix_{table}_{column}", table, [column])
