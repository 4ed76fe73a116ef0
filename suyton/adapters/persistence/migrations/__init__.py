"""Alembic migrations, run by ``Database.migrate()``. There is no alembic.ini.

There are no downgrades, since they would drop audit tables that nobody may erase. A mistake is
fixed by a further migration.
"""
