"""Find corrupt pages, by reading every table of a database."""

from sqlalchemy import Engine, text

from suyton.process import CannotStart

_READABLE_TABLES = text(
    "SELECT oid::regclass::text FROM pg_class WHERE relkind = 'r'"
    " AND relnamespace = current_schema()::regnamespace AND has_table_privilege(oid, 'SELECT')"
)


class DatabaseDamaged(CannotStart):
    def __init__(self, fault: str) -> None:
        super().__init__(cause="database_damaged", fault=fault)
        self.fault = fault


def check_pages_readable(engine: Engine) -> None:
    """Raise DatabaseDamaged or the driver's error if a page is corrupt."""
    with engine.execution_options(suyton_writes=False).connect() as connection:
        if engine.dialect.name == "sqlite":
            result = connection.exec_driver_sql("PRAGMA quick_check(1)").scalar_one()
            if result != "ok":
                raise DatabaseDamaged(result.splitlines()[-1])
            return
        for table in connection.scalars(_READABLE_TABLES).all():
            # The cast also reads the large values, which PostgreSQL stores outside the table.
            connection.execute(text(f"SELECT count(whole_row::text) FROM {table} AS whole_row"))  # noqa: S608
