"""Index the appraisals of an appraiser's own unit, so that the auditor's page does not read every appraisal."""

import sqlalchemy as sa
from alembic import op

revision = "0061"
down_revision = "0060"
branch_labels = None
depends_on = None

VALUE = "(facts ->> 'own_unit')"


def upgrade() -> None:
    if op.get_bind().dialect.name != "postgresql":
        return
    has_value = sa.text(f"{VALUE} IS NOT NULL")
    op.create_index("ix_audit_entries_own_unit_departures", "audit_entries", ["at"], postgresql_where=has_value)
    # Without statistics, the planner assumes that every row has the value, and ignores the index.
    op.execute(f"CREATE STATISTICS st_audit_entries_own_unit_departures ON {VALUE} FROM audit_entries")
    op.execute("ANALYZE audit_entries")
