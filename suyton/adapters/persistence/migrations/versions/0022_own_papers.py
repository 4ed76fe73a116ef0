"""Store each province's settings for its official documents."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0022"
down_revision = "0021"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "own_papers",
        sa.Column("province_id", sa.Text(), primary_key=True),
        sa.Column("said", sa.JSON().with_variant(JSONB(), "postgresql"), nullable=False),
    )
