"""A form's draft has a revision, so that an older tab cannot overwrite it."""

import sqlalchemy as sa
from alembic import op

revision = "0054"
down_revision = "0053"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("form_drafts", sa.Column("tab_id", sa.Text(), nullable=False, server_default=""))
    op.add_column("form_drafts", sa.Column("save_number", sa.Integer(), nullable=False, server_default="0"))
