"""A whole database into one file, as it stood at one moment while people worked on it; and back."""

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

from suyton.persistence.tables.book import EntryRow
from suyton.persistence.transactions import make_engine
from suyton.process import CannotStart

AS_WHOEVER_RESTORES = ("--no-owner", "--no-privileges")
"""Who may do what there is not copied: another server need not know the same roles."""


def is_there(address: str) -> bool:
    """Whether there is a database; one on a server is, or nothing can be put back there."""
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
    """Check that ``file`` can be put back whole, and that nobody works on the database.

    Raises:
        CannotStart: it cannot be done; says why, and what to do.
    """
    url = make_url(address)
    if url.get_backend_name() == "sqlite":
        with closing(sqlite3.connect(f"file:{file}?mode=ro", uri=True)) as copied:
            _check_sqlite(copied, file)
        return
    _run(url, "psql", "--no-psqlrc", "--command=SELECT 1")
    # Reads all of it: the table of contents is whole even where the end is cut off.
    _run(None, "pg_restore", f"--file={os.devnull}", str(file))
    _check_nobody_works(address)


def put_back(file: Path, address: str) -> None:
    """Make the database at ``address`` what it was when ``file`` was copied from it, or leave it.

    Raises:
        CannotStart: it cannot be done; the database is as it was.
    """
    url = make_url(address)
    if url.get_backend_name() == "sqlite":
        _copy_sqlite(file, Path(url.database or ""))
        return
    _check_nobody_works(address)
    with TemporaryFile() as said:
        filling = subprocess.Popen(  # noqa: S603 (our own words; the address is the operator's)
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
            stderr=said,
        )
        with cast(BinaryIO, filling.stdin) as script:
            script.write(EMPTIED)
            script.flush()
            read = subprocess.run(  # noqa: S603
                [_find_program("pg_restore"), *AS_WHOEVER_RESTORES, "--file=-", str(file)],
                stdout=script,
                stderr=said,
                check=False,
            )
            if read.returncode == 0:  # else all that was done is undone
                script.write(b"COMMIT;\n")
        if filling.wait() or read.returncode:
            said.seek(0)
            why = said.read().decode(errors="replace").strip()
            raise CannotStart(f"The database {url.database} stays as it was: {why}")


EMPTIED = b"""\
SET client_min_messages = warning;
BEGIN;
DROP SCHEMA public CASCADE;
CREATE SCHEMA public;
"""
"""Everything is taken out, also what a newer version has added since."""


@contextmanager
def open_copy(file: Path, beside: str) -> Iterator[str]:
    """The address of a passing database that has all that ``file`` has, for as long as it is looked at.

    On PostgreSQL it is made on the server of ``beside``. Raises CannotStart.
    """
    url = make_url(beside)
    if url.get_backend_name() == "sqlite":
        with TemporaryDirectory() as folder:
            _copy_sqlite(file, Path(folder) / file.name)
            yield f"sqlite:///{folder}/{file.name}"
        return
    passing = url.set(database=f"{url.database}_check_{os.getpid()}")
    _run(url, "psql", "--no-psqlrc", f'--command=CREATE DATABASE "{passing.database}"')
    try:
        address = passing.render_as_string(hide_password=False)
        put_back(file, address)
        yield address
    finally:
        _run(url, "psql", "--no-psqlrc", f'--command=DROP DATABASE "{passing.database}"')


def describe(address: str) -> str:
    """Say how much a register holds, and until when; raises nothing, so that a ruined one can be
    replaced too."""
    engine = make_engine(address)
    try:
        with engine.connect() as connection:
            [(acts, latest)] = connection.execute(select(func.count(), func.max(EntryRow.at)))
    except SQLAlchemyError:
        return "no register that can be read"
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
        [(told,)] = copied.execute("PRAGMA quick_check(1)")
    except sqlite3.DatabaseError as fault:
        told = str(fault)
    if told != "ok":
        raise CannotStart(f"{file} is damaged: {told}. Take another backup.")


OTHERS = text(
    # Only a superuser is told what kind of process another role's is; background ones have no user.
    "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
    " AND usename IS NOT NULL AND pid <> pg_backend_pid()"
)


def _check_nobody_works(address: str) -> None:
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
    """The address, without the password, which a list of processes would show."""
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
    """Run one of PostgreSQL's programs, on the database at ``url`` if there is one."""
    try:
        subprocess.run(  # noqa: S603 (our own words; the address is the operator's)
            [_find_program(program), *(_connection(url) if url else ()), *arguments],
            env=_environ(url),
            check=True,
            capture_output=True,
            text=True,
        )
    except subprocess.CalledProcessError as fault:
        raise CannotStart(f"{program} could not do it: {fault.stderr.strip()}") from fault
