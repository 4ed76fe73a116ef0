"""Store the invariant violations that the nightly check finds, and index notices by their case."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0040"
down_revision = "0039"
branch_labels = None
depends_on = None

VALUE = sa.JSON().with_variant(JSONB(), "postgresql")


def upgrade() -> None:
    op.add_column("verifications", sa.Column("violated", sa.Integer(), nullable=False, server_default="0"))
    op.add_column("verifications", sa.Column("violations", VALUE, nullable=False, server_default="[]"))
    op.create_index("ix_notices_subject", "notices", ["subject"])
