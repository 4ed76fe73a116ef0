"""Store the hash of the file that a user read on the signing page."""

import sqlalchemy as sa
from alembic import op

revision = "0007"
down_revision = "0006"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("read_papers", sa.Column("sha256", sa.Text(), nullable=False, server_default=""))
