"""Store who chairs a sitting, so that its count is found among their acts. `suyton migrate` derives the column."""

import sqlalchemy as sa
from alembic import op

revision = "0067"
down_revision = "0066"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("sittings", sa.Column("chair_id", sa.Text(), nullable=True))
