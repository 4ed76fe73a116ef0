"""Add the table of passkeys, and each session's passkey challenge and status."""

import sqlalchemy as sa
from alembic import op

revision = "0014"
down_revision = "0013"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")


def upgrade() -> None:
    op.create_table(
        "passkeys",
        sa.Column("id", sa.Text(), primary_key=True),
        sa.Column("account_id", sa.Text(), sa.ForeignKey("accounts.id", ondelete="CASCADE"), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("public_key", sa.LargeBinary(), nullable=False),
        sa.Column("sign_count", sa.BigInteger(), nullable=False),
        sa.Column("created_at", MOMENT, nullable=False),
        sa.Column("used_at", MOMENT),
    )
    op.create_index(None, "passkeys", ["account_id"])
    for column in (
        sa.Column("proved_at", MOMENT),
        sa.Column("awaits_key", sa.Boolean(), nullable=False, server_default=sa.false()),
        sa.Column("challenge", sa.Text(), nullable=False, server_default=""),
    ):
        op.add_column("sessions", column)
