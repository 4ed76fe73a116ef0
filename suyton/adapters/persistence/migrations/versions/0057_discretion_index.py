"""Index the audit entries with the facts that newly make an exception, so that the auditor's page scans no year."""

import sqlalchemy as sa
from alembic import op

revision = "0057"
down_revision = "0056"
branch_labels = None
depends_on = None

VALUES = [f"(facts ->> '{fact}')" for fact in ("above_check", "unranked", "signer_left")]


def upgrade() -> None:
    if op.get_bind().dialect.name != "postgresql":
        return
    has_one = sa.text(" OR ".join(f"{one} IS NOT NULL" for one in VALUES))
    op.create_index("ix_audit_entries_more_departures", "audit_entries", ["at"], postgresql_where=has_one)
    # Without statistics, the planner assumes that every row has the value, and ignores the index.
    op.execute(f"CREATE STATISTICS st_audit_entries_more_departures ON {', '.join(VALUES)} FROM audit_entries")
    op.execute("ANALYZE audit_entries")
