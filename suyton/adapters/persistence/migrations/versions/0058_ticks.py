"""Tie the facts that an appraiser ticks to their pass, and let a case find the saved drafts of its forms."""

import sqlalchemy as sa
from alembic import op

revision = "0058"
down_revision = "0057"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "ticks",
        sa.Column("fact_id", sa.Text(), primary_key=True),
        sa.Column("nomination_id", sa.Text(), nullable=False),
        sa.Column("ticked_by", sa.Text(), nullable=False),
        sa.Column("lapses_to", sa.String(40), nullable=False),
        sa.Column("is_lapsed", sa.Boolean(), nullable=False),
    )
    op.create_index("ix_ticks_nomination_id", "ticks", ["nomination_id"])
    op.create_index("ix_form_drafts_place", "form_drafts", ["place"])
