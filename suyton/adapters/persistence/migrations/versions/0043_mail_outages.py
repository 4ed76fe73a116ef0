"""Store the outages of the mail server that workers see, for the API's health check."""

import sqlalchemy as sa
from alembic import op

revision = "0043"
down_revision = "0042"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")


def upgrade() -> None:
    op.create_table(
        "mail_outages",
        sa.Column("since", MOMENT, primary_key=True),
        sa.Column("reason", sa.Text(), nullable=False),
    )
