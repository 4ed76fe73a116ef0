"""Add a workplace, date of birth and staff number to nominees' records, and a key for finding namesakes."""

import sqlalchemy as sa
from alembic import op

from suyton.domain.record.identity import build_name_key

revision = "0042"
down_revision = "0041"
branch_labels = None
depends_on = None


def upgrade() -> None:
    for column in ("workplace", "birth", "staff_number", "name_key"):
        op.add_column("subjects", sa.Column(column, sa.Text(), nullable=False, server_default=""))
    for column in ("name_key", "staff_number", "earlier_id"):
        op.create_index(f"ix_subjects_{column}", "subjects", [column])
    connection = op.get_bind()
    nominations = sa.table("nominations", sa.column("state", sa.JSON()), sa.column("proposed_at"))
    state = nominations.c.state
    addresses = sa.select(state["subject_id"].as_string(), state["particulars", "address"].as_string())
    latest: dict[str, str] = dict(connection.execute(addresses.order_by(nominations.c.proposed_at)).all())
    rows = [
        {"id": id_, "name_key": build_name_key(name), "workplace": latest.get(id_) or ""}
        for id_, name in connection.execute(sa.text("SELECT id, name FROM subjects"))
    ]
    if rows:
        fill = sa.text("UPDATE subjects SET name_key = :name_key, workplace = :workplace WHERE id = :id")
        connection.execute(fill, rows)
