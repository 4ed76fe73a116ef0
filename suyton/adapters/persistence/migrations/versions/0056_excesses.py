"""Store the cases that are over an allowance, and index what the auditor's pages search."""

import sqlalchemy as sa
from alembic import op

revision = "0056"
down_revision = "0055"
branch_labels = None
depends_on = None

COUNTED = sa.BigInteger().with_variant(sa.Integer(), "sqlite")
MOMENT = sa.DateTime(timezone=True).with_variant(sa.String(32), "sqlite")

FACTS = ("unmet_conditions", "in_place_of", "inherited_from", "open_dossiers")
DEPARTURES = {f"facts ->> '{one}'": "IS NOT NULL" for one in FACTS} | {"facts ->> 'verdict'": "<> 'eligible'"}
RARE_VALUES = {
    "audit_entries_departures": ("audit_entries", "at", DEPARTURES),
    "nominations_late": ("nominations", "proposed_at", {"state #>> '{lateness,received_at}'": "IS NOT NULL"}),
}
"""The JSON values that few rows have, with the column to index. SQLite holds too little to need these indexes."""
CASE_YEAR = "CASE WHEN noun IN ('nomination', 'casework', 'round') THEN substr(chain, length(noun) + 2, 4) ELSE '' END"


def upgrade() -> None:
    op.create_table(
        "excesses",
        sa.Column("nomination_id", sa.Text(), primary_key=True),
        sa.Column("province_id", sa.Text(), nullable=False),
        sa.Column("unit_id", sa.Text(), nullable=False),
        sa.Column("year", sa.Integer(), nullable=False),
        sa.Column("at", MOMENT, nullable=False),
        sa.Column("size", sa.Integer(), nullable=False),
        sa.Column("used", sa.Integer(), nullable=False),
        sa.Column("per", sa.Text(), nullable=False),
    )
    op.create_index("ix_excesses_year_at", "excesses", ["year", "at"])
    op.create_table(
        "excess_years",
        sa.Column("year", sa.Integer(), primary_key=True, autoincrement=False),
        sa.Column("position", COUNTED, nullable=False),
        sa.Column("basis", sa.Text(), nullable=False),
    )
    for column in ("sitting_id", "decision_id"):
        op.create_index(f"ix_nominations_{column}_year", "nominations", [column, "year"])
    if op.get_bind().dialect.name != "postgresql":
        return
    op.create_index("ix_audit_entries_case_year", "audit_entries", [sa.text(f"({CASE_YEAR})"), "at"])
    overdue = sa.text("until >= date(timezone('UTC', due_at))")
    op.create_index("ix_nominations_stood_overdue", "nominations_stood", ["due_at"], postgresql_where=overdue)
    gone_wrong = sa.text("is_held OR outcome = 'refused_violation'")
    op.create_index("ix_nominations_gone_wrong", "nominations", ["unit_id"], postgresql_where=gone_wrong)
    for name, (table, column, values) in RARE_VALUES.items():
        has_one = sa.text(" OR ".join(f"{one} {test}" for one, test in values.items()))
        op.create_index(f"ix_{name}", table, [column], postgresql_where=has_one)
        # Without statistics, the planner assumes that every row has the value, and ignores the index.
        op.execute(f"CREATE STATISTICS st_{name} ON {', '.join(f'({one})' for one in values)} FROM {table}")
        op.execute(f"ANALYZE {table}")
