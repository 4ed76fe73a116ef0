"""Add nominees' occupations and an index on the decision date, both for the yearly statistics."""

import sqlalchemy as sa
from alembic import op

revision = "0009"
down_revision = "0008"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("nominations", sa.Column("occupation", sa.String(40)))
    op.create_index(None, "nominations", ["decided_at"])
    known = sa.text("occupation IS NOT NULL")
    op.create_index("ix_nominations_occupation", "nominations", ["year"], sqlite_where=known, postgresql_where=known)
