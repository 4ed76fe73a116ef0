"""Store how often users want e-mail on each topic, and which roles require a passkey in a province."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

revision = "0024"
down_revision = "0023"
branch_labels = None
depends_on = None

MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")
RHYTHM = sa.String(40)
VALUE = sa.JSON().with_variant(JSONB(), "postgresql")
LONG_AGO = "2026-01-01T00:00:00.000000+00:00"
"""What people were told in letters of before is not told again: those are kept."""


def upgrade() -> None:
    for kind in ("waiting", "due", "news"):
        op.add_column("mail_wishes", sa.Column(kind, RHYTHM, nullable=False, server_default="morning"))
    op.add_column("mail_wishes", sa.Column("chosen_at", MOMENT, nullable=False, server_default=LONG_AGO))
    # Of a day there may be several now, so a letter is known by its moment.
    op.create_table(
        "letters_by_moment",
        sa.Column("account_id", sa.Text(), primary_key=True),
        sa.Column("sent_at", MOMENT, primary_key=True),
        sa.Column("day", sa.Date(), nullable=False),
        sa.Column("subject", sa.Text(), nullable=False),
        sa.Column("text", sa.Text(), nullable=False),
        sa.Column("refusal", sa.Text(), nullable=False),
        sa.Column("rhythm", RHYTHM, nullable=False, server_default="morning"),
    )
    columns = "account_id, sent_at, day, subject, text, refusal"
    op.execute(f"INSERT INTO letters_by_moment ({columns}) SELECT {columns} FROM letters")
    op.drop_table("letters")
    op.rename_table("letters_by_moment", "letters")
    op.add_column("provinces", sa.Column("keyed_roles", VALUE, nullable=False, server_default="[]"))
