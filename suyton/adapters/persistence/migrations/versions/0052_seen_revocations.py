"""Store every certificate revocation that was seen, so that it is still known after its revocation list drops it."""

import sqlalchemy as sa
from alembic import op

revision = "0052"
down_revision = "0051"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")


def upgrade() -> None:
    op.create_table(
        "seen_revocations",
        sa.Column("id", sa.Text(), primary_key=True),
        sa.Column("signer", sa.Text(), nullable=False),
        sa.Column("issued_at", MOMENT, nullable=False),
        sa.Column("entries", sa.LargeBinary(), nullable=False),
    )
