"""Store the rules that Temporal payloads refer to by hash."""

import sqlalchemy as sa
from alembic import op

revision = "0036"
down_revision = "0035"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "carried_rules",
        sa.Column("sha256", sa.Text(), primary_key=True),
        sa.Column("content", sa.Text(), nullable=False),
    )
