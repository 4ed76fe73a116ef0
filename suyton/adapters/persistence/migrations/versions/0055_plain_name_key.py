"""Records get a key without diacritics, so that a name typed without them finds its namesakes."""

import sqlalchemy as sa
from alembic import op

from suyton.domain.record.identity import build_plain_name_key

revision = "0055"
down_revision = "0054"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("subjects", sa.Column("plain_name_key", sa.Text(), nullable=False, server_default=""))
    connection = op.get_bind()
    named = connection.execute(sa.text("SELECT id, name FROM subjects"))
    if rows := [{"id": id_, "key": build_plain_name_key(name)} for id_, name in named]:
        connection.execute(sa.text("UPDATE subjects SET plain_name_key = :key WHERE id = :id"), rows)
    op.create_index("ix_subjects_plain_name_key", "subjects", ["plain_name_key"])
