"""Create the schema of the first release, with the triggers that make the audit log append-only."""

from functools import partial
from typing import Any

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB
from sqlalchemy.schema import SchemaItem

revision = "0001"
down_revision = None
branch_labels = None
depends_on = None


def columns(kind: Any, *names: str, of: str = "", key: bool = False, **more: Any) -> list[SchemaItem]:
    """Build columns of one type, NOT NULL unless ``nullable``; ``of`` names the table that they reference."""
    parent = [sa.ForeignKey(f"{of}.id", ondelete="CASCADE")] if of else []
    more = {"nullable": False, "primary_key": key} | more
    return [sa.Column(name, kind, *parent, **more) for name in names]


text = partial(columns, sa.Text())
code = partial(columns, sa.String(40))
number = partial(columns, sa.Integer())
flag = partial(columns, sa.Boolean())
day = partial(columns, sa.Date())
moment = partial(columns, sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite"))
raw = partial(columns, sa.LargeBinary())
json = partial(columns, sa.JSON())
value = partial(columns, sa.JSON().with_variant(JSONB(), "postgresql"))
counted = partial(columns, sa.BigInteger().with_variant(sa.Integer(), "sqlite"), key=True)


def unique(*names: str) -> list[SchemaItem]:
    """Build a unique constraint over these columns."""
    return [sa.UniqueConstraint(*names)]


def index(*names: str, name: str | None = None, **more: Any) -> list[SchemaItem]:
    """Build an index, named by the naming convention unless ``name`` is given."""
    return [sa.Index(name, *names, **more)]


def where(condition: str) -> dict[str, Any]:
    """Build the keyword arguments for a partial index with this condition."""
    return dict.fromkeys(("sqlite_where", "postgresql_where"), sa.text(condition))


def table(name: str, *items: list[SchemaItem], **more: Any) -> None:
    op.create_table(name, *(one for several in items for one in several), **more)


def upgrade() -> None:
    # fmt: off
    # Bodies and people.
    table("provinces",
        text("id", key=True), text("name", "standing_body_id", "standing_body_name", "council_id"))
    table("units", text("id", key=True), text("name", "short_name"))
    table("blocs", text("id", key=True), text("name", "province_id"))
    table("bloc_years",
        text("bloc_id", key=True), number("year", key=True),
        text("leader_unit_id", "deputy_unit_id"), value("member_unit_ids"))
    table("councils",
        text("id", key=True), text("name", "province_id", "founding_decision"), value("seats"))
    table("accounts",
        text("id", key=True), text("login", unique=True), text("name"), flag("active"),
        text("password_hash"))
    table("appointments",
        text("account_id", of="accounts", key=True), code("role", key=True),
        text("scope_id", key=True), moment("valid_from", key=True),
        moment("valid_to", nullable=True), index("role", "scope_id"))
    table("sessions",
        text("secret_sha256", key=True), text("account_id", of="accounts"), text("csrf"),
        moment("opened_at", "expires_at"), index("account_id"), index("expires_at"))
    table("tokens",
        text("id", key=True), text("secret_sha256", unique=True), text("account_id", of="accounts"),
        text("name"), moment("created_at"), moment("expires_at", nullable=True),
        index("account_id"))
    table("assignments",
        text("id", key=True), text("province_id", "chairman_id", "signer_id"), moment("valid_from"),
        moment("valid_to", nullable=True), index("province_id", "signer_id"))
    table("unit_names",
        text("unit_id", of="units", key=True), day("valid_from", key=True),
        text("name", "short_name", "decision_number"))
    table("unit_endings",
        text("unit_id", of="units", key=True), day("ended_on"),
        text("decision_number", "successor_id"), index("successor_id"))

    # The book, what waits for whom, and who handed in which file.
    table("audit_chains", text("chain", key=True), number("length"), text("hash"))
    table("audit_entries",
        counted("id"), text("chain"), number("sequence"), text("key", "tag"), moment("at"),
        text("account_id", "account_name", "role", "scope_id", "stage_from", "stage_to", "reason", "on_behalf_of"),
        value("attachments"), json("facts"), text("previous_hash", "hash", "noun"),
        text("unit_id", "bloc_id", "award_id", nullable=True), unique("chain", "key"),
        unique("chain", "sequence"), index("account_id", "at"), index("at", "id"),
        index("bloc_id", "at"), index("unit_id", "at"))
    table("tasks",
        counted("id"), text("subject", "act"), code("role"), text("scope_id"), moment("since"),
        moment("until", nullable=True), text("account_id", "title"), index("account_id"),
        index("role", "scope_id"), index("subject"))
    table("notices",
        counted("id"), text("key", unique=True), code("role"), text("scope_id", "subject", "code"),
        moment("at"), text("account_id"), json("facts"), index("account_id"),
        index("role", "scope_id"))
    table("documents_handed_in", text("sha256", "account_id", key=True), text("name"), moment("at"))
    table("document_uses", text("sha256", "chain", key=True))

    # Cases: each state is one value, beside it what is asked by SQL.
    table("nominations",
        text("id", key=True), text("round_id", "bloc_id", "unit_id", "award_id"), number("year"),
        text("pack_id", "pack_sha256"), code("stage"), number("revision"), text("search_text"),
        value("state"), index("bloc_id"), index("round_id"), index("stage"), index("unit_id"),
        index("year", "id"))
    table("rounds",
        text("id", key=True), text("bloc_id"), number("year"), text("pack_id", "pack_sha256"),
        number("revision"), value("state"), index("bloc_id"), index("year", "id"))
    table("sittings",
        text("id", key=True), number("revision"), moment("convened_at"), value("state"),
        index("convened_at", "id"))
    table("decisions",
        text("id", key=True), code("stage"), number("revision"), text("refers_to", "code"),
        moment("published_at", nullable=True), moment("drafted_at"), value("state"),
        index("code", name="ix_decisions_code", unique=True, **where("code <> ''")),
        index("drafted_at", "id"), index("published_at", "id"), index("refers_to"))
    table("claims", text("nomination_id", "noun", key=True), text("holder"), index("holder"))
    table("decision_numbers",
        text("province_id", key=True), number("year", key=True), text("symbol", key=True),
        number("last"))
    table("numbers_given",
        text("province_id", key=True), number("year", key=True), text("symbol", key=True),
        number("number", key=True), text("decision_id", unique=True))
    table("decision_files",
        text("sha256", key=True), text("decision_id", of="decisions", key=True), code("stage"))
    table("round_score_tables",
        text("round_id", of="rounds", key=True), number("version", key=True), text("sha256"),
        value("content"))
    table("round_score_sheets",
        text("round_id", of="rounds", key=True), text("sha256", key=True), code("kind"),
        text("unit_id", "by_unit_id"), number("table_version"), value("lines"))

    # Ballots: the roll leads to no paper, and no paper to a voter.
    table("ballots",
        text("id", key=True), text("owner"), moment("opens_at", "closes_at"), code("stage"),
        value("tally", nullable=True), text("public_key"), number("paper_bytes"), value("state"),
        index("owner"))
    table("ballot_roll",
        text("ballot_id", of="ballots", key=True), text("voter_id", key=True), number("position"),
        text("name"), flag("has_voted"))
    table("ballot_papers",
        text("id", key=True), text("ballot_id", of="ballots"), raw("sealed"), index("ballot_id"),
        sqlite_with_rowid=False)
    table("ballot_counts", text("ballot_id", of="ballots", key=True), text("published"))
    table("turnout_outbox", counted("id"), text("workflow_id", "ballot_id"), number("cast", "roll"))

    # What is on record of each subject, rulebooks in use, certificates, batches of signatures.
    table("subjects",
        text("id", key=True), code("kind"), text("name", "unit_id", "standing_body_id"),
        index("unit_id"))
    table("facts",
        text("id", key=True), text("subject_id"), code("kind"), number("year"), json("content"),
        code("standing"), text("declared_by"), moment("declared_at"),
        text("confirmed_by", "evidence"), index("subject_id", "year"))
    table("closed_years", text("subject_id", key=True), number("year", key=True), text("closed_by"))
    table("uses", text("what", "key", key=True), text("nomination_id"), index("nomination_id"))
    table("rulebooks", text("edition", "sha256", key=True), value("content"), moment("kept_at"))
    table("certificates",
        text("fingerprint", key=True), text("holder", "province_id", "subject", "issuer", "serial"),
        moment("valid_from", "valid_to", "bound_at"), moment("unbound_at", nullable=True),
        index("holder"), index("province_id"))
    table("signing_batches",
        text("id", key=True), text("account_id"), code("act"), flag("publish"),
        moment("begun_at", "beat_at"), flag("stop_asked"), moment("ended_at", nullable=True),
        index("account_id", "begun_at"))
    table("signing_batch_items",
        text("batch_id", of="signing_batches", key=True), number("position", key=True),
        text("decision_id"), code("standing"), text("error"), json("facts"))
    # fmt: on
    make_audit_log_append_only()


APPEND_ONLY = "audit entries are append-only"


def make_audit_log_append_only() -> None:
    """Create triggers that reject UPDATE, DELETE and (on PostgreSQL) TRUNCATE of audit entries."""
    if op.get_bind().dialect.name == "sqlite":
        for act in ("UPDATE", "DELETE"):
            op.execute(
                f"CREATE TRIGGER audit_entries_no_{act.lower()} BEFORE {act} ON audit_entries "
                f"BEGIN SELECT RAISE(ABORT, '{APPEND_ONLY}'); END"
            )
        # INSERT OR REPLACE deletes the old row without asking the DELETE trigger.
        op.execute(
            "CREATE TRIGGER audit_entries_no_replace BEFORE INSERT ON audit_entries "
            "WHEN EXISTS (SELECT 1 FROM audit_entries AS e WHERE e.id = NEW.id OR (e.chain = "
            "NEW.chain AND (e.sequence = NEW.sequence OR e.key = NEW.key))) "
            "BEGIN SELECT RAISE(ABORT, 'audit entries are append-only'); END"
        )
        return
    op.execute(
        "CREATE FUNCTION audit_entries_append_only() RETURNS trigger LANGUAGE plpgsql AS "
        f"$$ BEGIN RAISE EXCEPTION '{APPEND_ONLY}'; END $$"
    )
    op.execute(
        "CREATE TRIGGER audit_entries_no_change BEFORE UPDATE OR DELETE ON audit_entries "
        "FOR EACH ROW EXECUTE FUNCTION audit_entries_append_only()"
    )
    op.execute(
        "CREATE TRIGGER audit_entries_no_truncate BEFORE TRUNCATE ON audit_entries "
        "FOR EACH STATEMENT EXECUTE FUNCTION audit_entries_append_only()"
    )
