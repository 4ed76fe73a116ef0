"""Record the audit log positions skipped after a restore, and destroyed files that a verification still found."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0030"
down_revision = "0029"
branch_labels = None
depends_on = None

COUNTED = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
VALUE = sa.JSON().with_variant(JSONB(), "postgresql")


def upgrade() -> None:
    op.create_table(
        "audit_restores",
        sa.Column("place", COUNTED, primary_key=True, autoincrement=False),
        sa.Column("skipped", COUNTED, nullable=False),
    )
    op.add_column("verifications", sa.Column("undestroyed", VALUE, nullable=False, server_default="[]"))
