"""Store the messages between cases, and leave the upgrade of running cases to the first new worker."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0053"
down_revision = "0052"
branch_labels = None
depends_on = None

COUNTED = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")


def upgrade() -> None:
    op.create_table(
        "messages",
        sa.Column("id", COUNTED, primary_key=True),
        sa.Column("sender", sa.Text(), nullable=False),
        sa.Column("receiver", sa.Text(), nullable=False),
        sa.Column("key", sa.Text(), nullable=False),
        sa.Column("sent_at", MOMENT, nullable=False),
        sa.Column("content", sa.JSON().with_variant(JSONB(), "postgresql")),
        sa.Column("refusal", sa.Text()),
    )
    op.create_index("ix_messages_receiver_key", "messages", ["receiver", "key"])
    pending = sa.text("refusal IS NULL")
    op.create_index("ix_messages_pending", "messages", ["sender"], sqlite_where=pending, postgresql_where=pending)
    upgrades = op.create_table("pending_upgrades", sa.Column("name", sa.Text(), primary_key=True))
    op.bulk_insert(upgrades, [{"name": "store_unsent_messages"}, {"name": "restart_old_runs"}])
