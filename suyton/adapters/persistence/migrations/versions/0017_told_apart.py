"""Hash an audit entry's personal data separately, so that it can be erased without breaking the chain."""

import sqlalchemy as sa
from alembic import op

revision = "0017"
down_revision = "0016"
branch_labels = None
depends_on = None

APPEND_ONLY = "audit entries are append-only"
TOLD = {"salt": "''", "account_name": "''", "reason": "''", "facts": "'{}'", "attachments": "'[]'"}
"""What is left of them where they are destroyed."""


def upgrade() -> None:
    # Entries of before were sealed as a whole, and so are those that the version before writes.
    for name in ("salt", "told_sum"):
        op.add_column("audit_entries", sa.Column(name, sa.Text(), nullable=False, server_default=""))
    if op.get_bind().dialect.name == "sqlite":
        kept = (
            column["name"]
            for column in sa.inspect(op.get_bind()).get_columns("audit_entries")
            if column["name"] not in TOLD
        )
        destroys = " AND ".join(
            (
                "OLD.told_sum <> ''",
                *(f"NEW.{name} = {nothing}" for name, nothing in TOLD.items()),
                *(f"NEW.{name} IS OLD.{name}" for name in kept),
            )
        )
        op.execute("DROP TRIGGER audit_entries_no_update")
        op.execute(
            "CREATE TRIGGER audit_entries_no_update BEFORE UPDATE ON audit_entries "
            f"WHEN NOT ({destroys}) BEGIN SELECT RAISE(ABORT, '{APPEND_ONLY}'); END"
        )
        return
    emptied = " ".join(f"OLD.{name} := {nothing};" for name, nothing in TOLD.items())
    op.execute(
        "CREATE FUNCTION audit_entries_only_destroyed() RETURNS trigger LANGUAGE plpgsql AS "
        f"$$ BEGIN IF OLD.told_sum <> '' THEN {emptied} "
        "IF to_jsonb(NEW) = to_jsonb(OLD) THEN RETURN NEW; END IF; END IF; "
        f"RAISE EXCEPTION '{APPEND_ONLY}'; END $$"
    )
    op.execute("DROP TRIGGER audit_entries_no_change ON audit_entries")
    for name, act, does in (
        ("change", "UPDATE", "audit_entries_only_destroyed"),
        ("delete", "DELETE", "audit_entries_append_only"),
    ):
        op.execute(
            f"CREATE TRIGGER audit_entries_no_{name} BEFORE {act} ON audit_entries "
            f"FOR EACH ROW EXECUTE FUNCTION {does}()"
        )
