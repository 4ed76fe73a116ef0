"""Store the size of each upload."""

import sqlalchemy as sa
from alembic import op

revision = "0005"
down_revision = "0004"
branch_labels = None
depends_on = None


def upgrade() -> None:
    size = sa.Column("size", sa.BigInteger(), nullable=False, server_default="0")
    op.add_column("documents_handed_in", size)
    op.create_index(None, "documents_handed_in", ["account_id", "at"])
