"""Give every audit entry a position in the global order of the audit log."""

import sqlalchemy as sa
from alembic import op

revision = "0016"
down_revision = "0015"
branch_labels = None
depends_on = None

COUNTED = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
FOR_GOOD = "the place of an audit entry is given once"


def upgrade() -> None:
    op.create_table(
        "audit_places",
        sa.Column("entry_id", COUNTED, primary_key=True, autoincrement=False),
        sa.Column("place", COUNTED, unique=True),
    )
    unplaced = sa.text("place IS NULL")
    op.create_index(
        "ix_audit_places_awaited", "audit_places", ["entry_id"], sqlite_where=unplaced, postgresql_where=unplaced
    )
    op.execute(
        "INSERT INTO audit_places (entry_id, place) SELECT id, row_number() OVER (ORDER BY id) FROM audit_entries"
    )
    # By triggers, so that no entry is left out, whichever version of the service writes it.
    if op.get_bind().dialect.name == "sqlite":
        op.execute(
            "CREATE TRIGGER audit_entries_await_place AFTER INSERT ON audit_entries "
            "BEGIN INSERT INTO audit_places (entry_id) VALUES (NEW.id); END"
        )
        for act, when in (("UPDATE", "WHEN OLD.place IS NOT NULL "), ("DELETE", "")):
            op.execute(
                f"CREATE TRIGGER audit_places_no_{act.lower()} BEFORE {act} ON audit_places "
                f"{when}BEGIN SELECT RAISE(ABORT, '{FOR_GOOD}'); END"
            )
        return
    op.execute(
        "CREATE FUNCTION audit_entry_awaits_place() RETURNS trigger LANGUAGE plpgsql AS "
        "$$ BEGIN INSERT INTO audit_places (entry_id) VALUES (NEW.id); RETURN NULL; END $$"
    )
    op.execute(
        "CREATE TRIGGER audit_entries_await_place AFTER INSERT ON audit_entries "
        "FOR EACH ROW EXECUTE FUNCTION audit_entry_awaits_place()"
    )
    op.execute(
        "CREATE FUNCTION audit_places_for_good() RETURNS trigger LANGUAGE plpgsql AS "
        f"$$ BEGIN RAISE EXCEPTION '{FOR_GOOD}'; END $$"
    )
    for name, acts, each, when in (
        ("update", "UPDATE", "ROW", "WHEN (OLD.place IS NOT NULL) "),
        ("delete", "DELETE", "ROW", ""),
        ("truncate", "TRUNCATE", "STATEMENT", ""),
    ):
        op.execute(
            f"CREATE TRIGGER audit_places_no_{name} BEFORE {acts} ON audit_places "
            f"FOR EACH {each} {when}EXECUTE FUNCTION audit_places_for_good()"
        )
