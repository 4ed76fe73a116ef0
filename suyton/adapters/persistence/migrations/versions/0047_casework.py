"""Store each dossier's assigned officer, and a hash of its summary for finding copied summaries."""

import sqlalchemy as sa
from alembic import op

from suyton.adapters.persistence.migrations.list_columns import add_nomination_list_column
from suyton.adapters.persistence.tables.base import UtcDateTime

revision = "0047"
down_revision = "0046"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "casework",
        sa.Column("id", sa.Text(), nullable=False),
        sa.Column("officer_id", sa.Text(), nullable=False),
        sa.Column("office_id", sa.Text(), nullable=False),
        sa.Column("since", UtcDateTime(), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_casework"),
    )
    op.create_index("ix_casework_officer_id", "casework", ["officer_id"])
    add_nomination_list_column("summary_hash", "")
    op.create_index("ix_nominations_summary_hash", "nominations", ["summary_hash"])
