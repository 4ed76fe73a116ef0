"""Store webhook signing keys in their own column, and add the backlog of updates that the portal rejected."""

import sqlalchemy as sa
from alembic import op

revision = "0027"
down_revision = "0026"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")


def upgrade() -> None:
    op.add_column("subscriptions", sa.Column("signing_keys", sa.JSON(), nullable=False, server_default="{}"))
    op.add_column("subscriptions", sa.Column("rests_until", MOMENT))
    op.create_table(
        "portal_untold",
        sa.Column("chain", sa.Text(), primary_key=True),
        sa.Column("place", sa.BigInteger().with_variant(sa.Integer(), "sqlite"), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("due_at", MOMENT, nullable=False),
    )
