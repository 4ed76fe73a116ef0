"""Copy the SQLite database of a release's folder to PostgreSQL."""

import sqlite3
from contextlib import closing

import psycopg
from psycopg import sql

COLUMNS_BY_TABLE = """
    SELECT table_name, array_agg(column_name::text), array_agg(data_type = 'boolean'),
        array_agg(is_identity = 'YES' OR column_default LIKE 'nextval%')
    FROM information_schema.columns
    WHERE table_schema = 'public' AND is_generated = 'NEVER'
        AND table_name NOT IN ('schema_revision', 'alembic_version')
    GROUP BY table_name
"""


def copy_to_postgresql(file, url):
    """Replace the rows of a PostgreSQL database, which must have the schema of the same release."""
    with closing(sqlite3.connect(file)) as source, psycopg.connect(url) as server:
        server.execute("SET session_replication_role = replica")  # the triggers have seen these rows before
        for table, names, are_boolean, are_counted in server.execute(COLUMNS_BY_TABLE).fetchall():
            _replace_rows(server, table, names, _read_rows(source, table, names, are_boolean))
            for name, is_counted in zip(names, are_counted, strict=True):
                if is_counted:
                    _continue_sequence(server, table, name)


def _read_rows(source, table, names, are_boolean):
    columns = ", ".join(f'"{name}"' for name in names)
    for row in source.execute(f'SELECT {columns} FROM "{table}"'):
        cells = zip(row, are_boolean, strict=True)
        yield [bool(value) if is_boolean and value is not None else value for value, is_boolean in cells]


def _replace_rows(server, table, names, rows):
    server.execute(sql.SQL("DELETE FROM {}").format(sql.Identifier(table)))
    columns = sql.SQL(", ").join(map(sql.Identifier, names))
    with server.cursor().copy(sql.SQL("COPY {} ({}) FROM STDIN").format(sql.Identifier(table), columns)) as copy:
        for row in rows:
            copy.write_row(row)


def _continue_sequence(server, table, column):
    statement = sql.SQL("SELECT setval(pg_get_serial_sequence({}, {}), max({}) + 1, false) FROM {}")
    server.execute(statement.format(table, column, sql.Identifier(column), sql.Identifier(table)))
