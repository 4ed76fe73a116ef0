"""Back up a running database to one file as a consistent snapshot, and restore it."""

import os
import sqlite3
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from shutil import which
from tempfile import TemporaryDirectory, TemporaryFile
from typing import BinaryIO, cast

from sqlalchemy import URL, func, make_url, select, text
from sqlalchemy.exc import SQLAlchemyError

from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.transactions import make_engine
from suyton.process import CannotStart

RESTORE_WITHOUT_ROLES = ("--no-owner", "--no-privileges")
"""Owners and privileges are not restored, since another server may have other roles."""


def database_exists(database_url: str) -> bool:
    """Return whether the database exists. One on a PostgreSQL server is assumed to."""
    url = make_url(database_url)
    return url.get_backend_name() != "sqlite" or Path(url.database or "").exists()


def back_up_database(database_url: str, file: Path) -> None:
    url = make_url(database_url)
    if url.get_backend_name() == "sqlite":
        _copy_sqlite(Path(url.database or ""), file)
    else:
        _run_postgres_client(url, "pg_dump", "--format=custom", f"--file={file}")


def check_backup_restorable(file: Path, database_url: str) -> None:
    """Raise CannotStart if the backup is damaged or the PostgreSQL database is in use."""
    url = make_url(database_url)
    if url.get_backend_name() == "sqlite":
        with closing(sqlite3.connect(f"file:{file}?mode=ro", uri=True)) as backup:
            _check_sqlite_integrity(backup, file)
        return
    _run_postgres_client(url, "psql", "--no-psqlrc", "--command=SELECT 1")
    # Read the whole dump: its table of contents is intact even if the file is truncated.
    _run_postgres_client(None, "pg_restore", f"--file={os.devnull}", str(file))
    _check_no_connections(database_url)


def restore_database(file: Path, database_url: str) -> None:
    """Restore a backup, all or nothing. Raises CannotStart on failure."""
    url = make_url(database_url)
    if url.get_backend_name() == "sqlite":
        _copy_sqlite(file, Path(url.database or ""))
        return
    _check_no_connections(database_url)
    with TemporaryFile() as stderr:
        psql = subprocess.Popen(  # noqa: S603 (our own words; the address is the operator's)
            [
                _require_program_path("psql"),
                *_build_dbname_argument(url),
                "--no-psqlrc",
                "--quiet",
                "--set=ON_ERROR_STOP=1",
            ],
            env=_build_postgres_environment(url),
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            stderr=stderr,
        )
        with cast(BinaryIO, psql.stdin) as script:
            script.write(DROP_SCHEMA_SCRIPT)
            script.flush()
            read = subprocess.run(  # noqa: S603
                [_require_program_path("pg_restore"), *RESTORE_WITHOUT_ROLES, "--file=-", str(file)],
                stdout=script,
                stderr=stderr,
                check=False,
            )
            if read.returncode == 0:  # otherwise the transaction is rolled back
                script.write(b"COMMIT;\n")
        if psql.wait() or read.returncode:
            stderr.seek(0)
            why = stderr.read().decode(errors="replace").strip()
            raise CannotStart(f"The database {url.database} stays as it was: {why}")


DROP_SCHEMA_SCRIPT = b"""\
SET client_min_messages = warning;
BEGIN;
DROP SCHEMA public CASCADE;
CREATE SCHEMA public;
"""
"""Drops the whole schema, including what a newer version has added since the backup."""


@contextmanager
def restore_to_temp_database(file: Path, server_url: str) -> Iterator[str]:
    """Restore a backup into a temporary database (on that server) and yield its URL. Raises CannotStart."""
    url = make_url(server_url)
    if url.get_backend_name() == "sqlite":
        with TemporaryDirectory() as folder:
            _copy_sqlite(file, Path(folder) / file.name)
            yield f"sqlite:///{folder}/{file.name}"
        return
    temporary = url.set(database=f"{url.database}_check_{os.getpid()}")
    _run_postgres_client(url, "psql", "--no-psqlrc", f'--command=CREATE DATABASE "{temporary.database}"')
    try:
        temporary_url = temporary.render_as_string(hide_password=False)
        restore_database(file, temporary_url)
        yield temporary_url
    finally:
        _run_postgres_client(url, "psql", "--no-psqlrc", f'--command=DROP DATABASE "{temporary.database}"')


def describe_act_count_and_last_time(database_url: str) -> str:
    """Describe the number of acts and the latest's time, ignoring errors so a corrupt database can be replaced."""
    engine = make_engine(database_url)
    try:
        with engine.connect() as connection:
            [(acts, latest)] = connection.execute(select(func.count(), func.max(EntryRow.at)))
    except SQLAlchemyError:
        return "no readable database"
    finally:
        engine.dispose()
    return f"{acts} acts, the latest at {latest:%Y-%m-%d %H:%M} UTC" if acts else "no acts"


def _copy_sqlite(source: Path, target: Path) -> None:
    if not source.exists():
        raise CannotStart(f"There is no database {source}.")
    with closing(sqlite3.connect(source)) as source_db, closing(sqlite3.connect(target)) as target_db:
        source_db.backup(target_db)


def _check_sqlite_integrity(connection: sqlite3.Connection, file: Path) -> None:
    try:
        [(result,)] = connection.execute("PRAGMA quick_check(1)")
    except sqlite3.DatabaseError as error:
        result = str(error)
    if result != "ok":
        raise CannotStart(f"{file} is damaged: {result}. Take another backup.")


COUNT_OTHER_CONNECTIONS = text(
    # Only a superuser sees the backend type of other roles; background processes have no user.
    "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
    " AND usename IS NOT NULL AND pid <> pg_backend_pid()"
)


def _check_no_connections(database_url: str) -> None:
    engine = make_engine(database_url)
    try:
        with engine.connect() as connection:
            other_connections = connection.scalar(COUNT_OTHER_CONNECTIONS)
    finally:
        engine.dispose()
    if other_connections:
        raise CannotStart(
            f"{other_connections} connections still use the database {engine.url.database}. Stop "
            "what works on it (the API, workers, Temporal), then restore."
        )


def _build_dbname_argument(url: URL) -> tuple[str, ...]:
    """Build the ``--dbname`` argument without the password, which a process list would show."""
    bare = URL.create("postgresql", url.username, None, url.host, url.port, url.database, url.query)
    return (f"--dbname={bare.render_as_string()}",)


def _build_postgres_environment(url: URL | None) -> dict[str, str]:
    return os.environ | ({"PGPASSWORD": str(url.password)} if url and url.password else {})


def _require_program_path(program: str) -> str:
    found = which(program)
    if found is None:
        raise CannotStart(
            f"The program {program} is missing. Install PostgreSQL's client programs, of the server's version or newer."
        )
    return found


def _run_postgres_client(url: URL | None, program: str, *arguments: str) -> None:
    try:
        subprocess.run(  # noqa: S603 (our own words; the address is the operator's)
            [_require_program_path(program), *(_build_dbname_argument(url) if url else ()), *arguments],
            env=_build_postgres_environment(url),
            check=True,
            capture_output=True,
            text=True,
        )
    except subprocess.CalledProcessError as error:
        raise CannotStart(f"{program} could not do it: {error.stderr.strip()}") from error
