"""Store which external system reported a fact, and the purpose to which a token is restricted."""

import sqlalchemy as sa
from alembic import op

revision = "0020"
down_revision = "0019"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("facts", sa.Column("source", sa.Text(), nullable=False, server_default=""))
    op.add_column("tokens", sa.Column("only", sa.Text(), nullable=False, server_default=""))
