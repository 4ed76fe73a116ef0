"""Let a unit say in which year a nominee left it."""

import sqlalchemy as sa
from alembic import op

revision = "0062"
down_revision = "0061"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("subjects", sa.Column("left_in", sa.Integer(), nullable=True))
