"""Add state hashes to audit entries, and a table of the chain heads that each verification saw."""

import sqlalchemy as sa
from alembic import op

revision = "0006"
down_revision = "0005"
branch_labels = None
depends_on = None

COUNTED = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
APPEND_ONLY = "marks in the book are append-only"


def upgrade() -> None:
    # What was written before has no sum.
    for table, name in (("audit_entries", "state_sum"), ("verifications", "book_sum")):
        op.add_column(table, sa.Column(name, sa.Text(), nullable=False, server_default=""))
    op.create_table(
        "audit_marks",
        sa.Column("id", COUNTED, primary_key=True),
        sa.Column("chain", sa.Text(), nullable=False),
        sa.Column("length", sa.Integer(), nullable=False),
        sa.Column("hash", sa.Text(), nullable=False),
        sa.UniqueConstraint("chain", "length"),
    )
    if op.get_bind().dialect.name == "sqlite":
        for act in ("UPDATE", "DELETE"):
            op.execute(
                f"CREATE TRIGGER audit_marks_no_{act.lower()} BEFORE {act} ON audit_marks "
                f"BEGIN SELECT RAISE(ABORT, '{APPEND_ONLY}'); END"
            )
        return
    for name, acts, each in (("change", "UPDATE OR DELETE", "ROW"), ("truncate", "TRUNCATE", "STATEMENT")):
        op.execute(
            f"CREATE TRIGGER audit_marks_no_{name} BEFORE {acts} ON audit_marks "
            f"FOR EACH {each} EXECUTE FUNCTION audit_entries_append_only()"
        )
