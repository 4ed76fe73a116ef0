"""Add the province of units, sittings and decisions, and the table of each bloc's members by year."""

import sqlalchemy as sa
from alembic import op

revision = "0004"
down_revision = "0003"
branch_labels = None
depends_on = None


def upgrade() -> None:
    for table in ("units", "sittings", "decisions"):
        # A service of the version before may leave it out when it writes.
        column = sa.Column("province_id", sa.Text(), nullable=False, server_default="")
        op.add_column(table, column)
    for table in ("sittings", "decisions"):
        # Their state knows it: ``migrate`` draws the column from there.
        op.execute(f"UPDATE {table} SET drawn_revision = -1")
    members = op.create_table(
        "bloc_members",
        sa.Column("unit_id", sa.Text(), primary_key=True),
        sa.Column("bloc_id", sa.Text(), primary_key=True),
        sa.Column("year", sa.Integer(), primary_key=True),
    )
    op.create_index(None, "bloc_members", ["bloc_id", "year"])
    backfill_unit_provinces(op.get_bind(), members)


def backfill_unit_provinces(connection: sa.Connection, members: sa.Table) -> None:
    """Set each unit's province to that of its blocs, or to the first province if it has no bloc."""
    units, blocs, years, provinces = (
        sa.table("units", sa.column("id"), sa.column("province_id")),
        sa.table("blocs", sa.column("id"), sa.column("province_id")),
        sa.table("bloc_years", sa.column("bloc_id"), sa.column("year"), sa.column("member_unit_ids", sa.JSON())),
        sa.table("provinces", sa.column("id")),
    )
    first = sa.select(sa.func.min(provinces.c.id)).scalar_subquery()
    connection.execute(sa.update(units).values(province_id=sa.func.coalesce(first, "")))
    known = sa.select(years, blocs.c.province_id).join(blocs, blocs.c.id == years.c.bloc_id)
    for bloc_id, year, unit_ids, province_id in connection.execute(known).all():
        belonging = sa.update(units).where(units.c.id.in_(unit_ids))
        connection.execute(belonging.values(province_id=province_id))
        for unit_id in {*unit_ids}:
            connection.execute(sa.insert(members).values((unit_id, bloc_id, year)))
