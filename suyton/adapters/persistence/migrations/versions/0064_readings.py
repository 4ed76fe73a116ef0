"""Store what each account has last read of a case. That replaces the hash of the words that a signer first read."""

import sqlalchemy as sa
from alembic import op

revision = "0064"
down_revision = "0063"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "readings",
        sa.Column("account_id", sa.Text(), primary_key=True),
        sa.Column("chain", sa.Text(), primary_key=True),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("content_hash", sa.Text(), nullable=False),
        sa.Column("warnings", sa.Text(), nullable=False),
        sa.Column("is_complete", sa.Boolean(), nullable=False),
    )
    op.execute("DELETE FROM read_papers WHERE sha256 = ''")
    op.drop_column("read_papers", "words")
