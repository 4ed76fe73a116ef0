"""Store whom a substitute's appointment replaces, and accounts' single sign-on identities."""

import sqlalchemy as sa
from alembic import op

revision = "0013"
down_revision = "0012"
branch_labels = None
depends_on = None


def upgrade() -> None:
    absent = sa.Column("in_place_of", sa.Text(), nullable=False, server_default="")
    op.add_column("appointments", absent)
    op.create_table(
        "provider_ties",
        sa.Column("provider", sa.Text(), primary_key=True),
        sa.Column("subject", sa.Text(), primary_key=True),
        sa.Column("account_id", sa.Text(), sa.ForeignKey("accounts.id", ondelete="CASCADE"), nullable=False),
    )
