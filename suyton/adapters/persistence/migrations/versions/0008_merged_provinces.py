"""Store the successor and merger date of a merged province."""

import sqlalchemy as sa
from alembic import op

revision = "0008"
down_revision = "0007"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("provinces", sa.Column("merged_into", sa.Text(), nullable=False, server_default=""))
    op.add_column("provinces", sa.Column("merged_on", sa.Date()))
