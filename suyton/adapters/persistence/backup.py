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


def database_exists(address: str) -> bool:
    """Return whether the database exists. One on a PostgreSQL server is assumed to."""
    url = make_url(address)
    return url.get_backend_name() != "sqlite" or Path(url.database or "").exists()


def copy(address: str, file: Path) -> None:
    """Copy the database at a SQLAlchemy URL into ``file``; raises CannotStart."""
    url = make_url(address)
    if url.get_backend_name() == "sqlite":
        _copy_sqlite(Path(url.database or ""), file)
    else:
        _run(url, "pg_dump", "--format=custom", f"--file={file}")


def check(file: Path, address: str) -> None:
    """Check that a backup is intact and, on PostgreSQL, that nobody uses the database.

    Raises:
        CannotStart: it cannot be restored; the message says why, and what to do.
    """
    url = make_url(address)
    if url.get_backend_name() == "sqlite":
        with closing(sqlite3.connect(f"file:{file}?mode=ro", uri=True)) as copied:
            _check_sqlite(copied, file)
        return
    _run(url, "psql", "--no-psqlrc", "--command=SELECT 1")
    # Read the whole dump: its table of contents is intact even if the file is truncated.
    _run(None, "pg_restore", f"--file={os.devnull}", str(file))
    _check_no_connections(address)


def restore_database(file: Path, address: str) -> None:
    """Restore the database at this URL from a backup file, all or nothing.

    Raises:
        CannotStart: the restore failed, and the database is unchanged.
    """
    url = make_url(address)
    if url.get_backend_name() == "sqlite":
        _copy_sqlite(file, Path(url.database or ""))
        return
    _check_no_connections(address)
    with TemporaryFile() as stderr:
        psql = subprocess.Popen(  # noqa: S603 (our own words; the address is the operator's)
            [
                _find_program("psql"),
                *_connection(url),
                "--no-psqlrc",
                "--quiet",
                "--set=ON_ERROR_STOP=1",
            ],
            env=_environ(url),
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            stderr=stderr,
        )
        with cast(BinaryIO, psql.stdin) as script:
            script.write(DROP_SCHEMA_SCRIPT)
            script.flush()
            read = subprocess.run(  # noqa: S603
                [_find_program("pg_restore"), *RESTORE_WITHOUT_ROLES, "--file=-", str(file)],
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
def open_copy(file: Path, beside: str) -> Iterator[str]:
    """Restore a backup into a temporary database, and yield its URL.

    On PostgreSQL it is created on the server of the given URL. Raises CannotStart.
    """
    url = make_url(beside)
    if url.get_backend_name() == "sqlite":
        with TemporaryDirectory() as folder:
            _copy_sqlite(file, Path(folder) / file.name)
            yield f"sqlite:///{folder}/{file.name}"
        return
    temporary = url.set(database=f"{url.database}_check_{os.getpid()}")
    _run(url, "psql", "--no-psqlrc", f'--command=CREATE DATABASE "{temporary.database}"')
    try:
        address = temporary.render_as_string(hide_password=False)
        restore_database(file, address)
        yield address
    finally:
        _run(url, "psql", "--no-psqlrc", f'--command=DROP DATABASE "{temporary.database}"')


def describe(address: str) -> str:
    """Describe how many acts a database holds, and when the latest was.

    Database errors are not raised, so that a corrupt database can be replaced too.
    """
    engine = make_engine(address)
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
    with closing(sqlite3.connect(source)) as whole, closing(sqlite3.connect(target)) as copied:
        whole.backup(copied)


def _check_sqlite(copied: sqlite3.Connection, file: Path) -> None:
    try:
        [(result,)] = copied.execute("PRAGMA quick_check(1)")
    except sqlite3.DatabaseError as error:
        result = str(error)
    if result != "ok":
        raise CannotStart(f"{file} is damaged: {result}. Take another backup.")


OTHERS = text(
    # Only a superuser sees the backend type of other roles; background processes have no user.
    "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
    " AND usename IS NOT NULL AND pid <> pg_backend_pid()"
)


def _check_no_connections(address: str) -> None:
    engine = make_engine(address)
    try:
        with engine.connect() as connection:
            at_work = connection.scalar(OTHERS)
    finally:
        engine.dispose()
    if at_work:
        raise CannotStart(
            f"{at_work} connections still use the database {engine.url.database}. Stop "
            "what works on it (the API, workers, Temporal), then restore."
        )


def _connection(url: URL) -> tuple[str, ...]:
    """Build the ``--dbname`` argument without the password, which a process list would show."""
    bare = URL.create("postgresql", url.username, None, url.host, url.port, url.database, url.query)
    return (f"--dbname={bare.render_as_string()}",)


def _environ(url: URL | None) -> dict[str, str]:
    return os.environ | ({"PGPASSWORD": str(url.password)} if url and url.password else {})


def _find_program(program: str) -> str:
    found = which(program)
    if found is None:
        raise CannotStart(
            f"The program {program} is missing. Install PostgreSQL's client programs, of the "
            "server's version or newer."
        )
    return found


def _run(url: URL | None, program: str, *arguments: str) -> None:
    """Run a PostgreSQL client program, on the database at ``url`` if one is given."""
    try:
        subprocess.run(  # noqa: S603 (our own words; the address is the operator's)
            [_find_program(program), *(_connection(url) if url else ()), *arguments],
            env=_environ(url),
            check=True,
            capture_output=True,
            text=True,
        )
    except subprocess.CalledProcessError as error:
        raise CannotStart(f"{program} could not do it: {error.stderr.strip()}") from error
