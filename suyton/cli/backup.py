"""``suyton backup`` and ``suyton restore``.

Temporal is copied first, then the database, and the documents last. So the database has every act
that Temporal knows of, every file that it refers to exists, and a workflow that lags behind is
restarted from it. In the opposite order, a decision could keep a number that the database would
then assign again. Ballot keys are never copied: they would decrypt the ballot papers after the
count.
"""

import sys
from collections.abc import Iterable, Mapping
from contextlib import nullcontext
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from shutil import rmtree
from typing import Self

from sqlalchemy.exc import SQLAlchemyError

from suyton.adapters.documents.store import FolderStore
from suyton.adapters.persistence import backup as copying
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.migrating import grant_service_role
from suyton.process import CannotStart, Instance, database_url
from suyton.settings import Settings

DOCUMENTS = "documents"
"""The folder of documents that all backups share, since a file stored by hash never changes."""
REGISTER, ABOUT = "register", "about.txt"
UNFINISHED = ".unfinished"
ABANDONED = timedelta(days=1)
"""An unfinished backup older than this is assumed to have been interrupted."""


@dataclass(frozen=True)
class Stores:
    """The locations of a service's persistent data."""

    databases: Mapping[str, str]
    """Database URLs by their name in a backup, in the order in which they are copied."""
    documents: Path | None
    """None if documents are in a bucket, which has its own means of backup."""
    home: Path | None = None
    """The folder of an embedded service."""
    service: str = ""
    """The database URL for the service's role, if a different role owns the database."""

    @classmethod
    def of(cls, environ: Mapping[str, str], home: Path) -> Self:
        """Find the stores in the settings, else those of the embedded service in ``home``."""
        if "SUYTON_DATABASE_URL" in environ:
            settings = Settings.read(environ)
            temporal = {
                f"engine-{n}": url for n, url in enumerate(settings.engine_database_urls, 1)
            }
            owner, service = settings.owner_database_url, settings.database_url
            database = {REGISTER: owner or service}
            return cls(temporal | database, settings.store_dir, service=service if owner else "")
        temporal = {"engine-1": f"sqlite:///{(home / 'temporal.db').absolute()}"}
        return cls(temporal | {REGISTER: database_url(home)}, home / DOCUMENTS, home)


def backup(stores: Stores, folder: Path, keep_days: int = 0) -> int:
    """Back up the running service into a new subfolder of ``folder``. Raises CannotStart.

    With ``keep_days``, older backups are then removed, as are documents that the service destroyed
    before that time.
    """
    taken, damaged = _copy(stores, folder)
    with Database.connect(stores.databases[REGISTER]) as database:
        if database.records.is_ready():  # a database of another version is backed up too
            database.note_backup(datetime.now(UTC))
    if keep_days:
        _prune_backups(folder, timedelta(days=keep_days))
    return _report_copies(f"In {taken}", stores, damaged)


def _copy(stores: Stores, folder: Path, suffix: str = "") -> tuple[Path, tuple[str, ...]]:
    """Copy the stores; return the new folder and the hashes of damaged documents."""
    taken = folder / f"{datetime.now(UTC):%Y-%m-%dT%H-%M-%S}{suffix}"
    unfinished = taken.with_suffix(UNFINISHED)
    unfinished.mkdir(mode=0o700, parents=True)
    try:
        (unfinished / ABOUT).write_text(copying.describe(stores.databases[REGISTER]), "utf-8")
        for name, url in stores.databases.items():
            copying.copy(url, unfinished / name)
        damaged: tuple[str, ...] = ()
        if stores.documents is not None:
            damaged = FolderStore(stores.documents).copy_to(FolderStore(folder / DOCUMENTS))
    except BaseException:  # a partial backup would keep a full disk full
        rmtree(unfinished, ignore_errors=True)
        raise
    unfinished.rename(taken)
    return taken, damaged


def _prune_backups(folder: Path, age: timedelta) -> None:
    """Remove backups and documents older than ``age``, and interrupted backups."""
    now = datetime.now(UTC).timestamp()

    def is_older(path: Path, age: timedelta) -> bool:
        return now - path.stat().st_mtime > age.total_seconds()

    for taken in folder.glob("????-??-??T*"):
        if is_older(taken, ABANDONED if taken.suffix == UNFINISHED else age):
            rmtree(taken)
    for document in (folder / DOCUMENTS).glob("??/*"):
        if is_older(document, age):
            document.unlink()


def check(stores: Stores, folder: Path) -> int:
    """Restore the newest backup in ``folder`` into an empty database, and verify it."""
    from suyton.cli.production import verify_audit_log_and_documents

    taken = _find_newest(folder)
    sys.stdout.write(f"Checks {taken}: {_about(taken)}.\n")
    with (
        copying.open_copy(taken / REGISTER, stores.databases[REGISTER]) as url,
        Database.connect(url) as database,
    ):
        return verify_audit_log_and_documents(database, FolderStore(folder / DOCUMENTS))


def _find_newest(folder: Path) -> Path:
    taken = max(folder.glob("????-??-??T??-??-??"), default=None)
    if taken is None:
        raise CannotStart(f"There is no backup in {folder}.")
    return taken


def restore(
    stores: Stores, taken: Path, *, is_agreed: bool = False, without_engine: bool = False
) -> int:
    """Restore a backup into a stopped service, completely or not at all.

    The existing data is backed up first. If ``taken`` is a folder of backups, its newest is used.
    Raises CannotStart.
    """
    if not (taken / REGISTER).exists() and any(taken.glob("????-??-??T*")):
        taken = _find_newest(taken)
    if without_engine:
        stores = replace(stores, databases={REGISTER: stores.databases[REGISTER]})
    _check_backup_databases(stores, taken, without_engine=without_engine)
    with nullcontext() if stores.home is None else Instance.claim(stores.home):
        for name, address in stores.databases.items():
            copying.check(taken / name, address)
        sys.stdout.write(
            f"Replaces {copying.describe(stores.databases[REGISTER])},\nby {_about(taken)}.\n"
        )
        if not (is_agreed or not sys.stdin.isatty() or input("Go on? [y/N] ").lower() == "y"):
            raise CannotStart("Nothing was changed.")
        existing = {
            name: url for name, url in stores.databases.items() if copying.database_exists(url)
        }
        before, last_event = taken, None
        if REGISTER in existing:
            last_event = _last_sent_event(existing[REGISTER])
            before, _ = _copy(replace(stores, databases=existing), taken.parent, "-before-restore")
            sys.stdout.write(f"What was there is kept in {before}.\n")
        damaged: tuple[str, ...] = ()
        if stores.documents is not None:
            backed_up = FolderStore(taken.parent / DOCUMENTS)
            damaged = backed_up.copy_to(FolderStore(stores.documents), anew=True)
        _replace_databases(stores, taken, before, last_event)
    return _report_copies("Put back", stores, damaged)


def _check_backup_databases(stores: Stores, taken: Path, *, without_engine: bool) -> None:
    """Raise CannotStart unless the backup and the settings name the same databases."""
    parts = {one.name for one in taken.glob("*") if one.name != ABOUT}
    if lacking := [name for name in stores.databases if name not in parts]:
        raise CannotStart(f"{taken} is no whole backup: it lacks {', '.join(lacking)}.")
    unconfigured = sorted(parts - set(stores.databases))
    if unconfigured and not without_engine:
        raise CannotStart(
            f"{taken} also holds {', '.join(unconfigured)}, and no setting says where that belongs. Set "
            "SUYTON_ENGINE_DATABASE_URLS as for the backup; or add --without-engine, empty Temporal's "
            "database, and run `suyton repair` afterwards."
        )


def _last_sent_event(url: str) -> int | None:
    """Return the position of the last event sent to other systems, or None if unreadable."""
    with Database.connect(url) as database:
        try:
            return database.order.last_public_position()
        except SQLAlchemyError:
            return None


def _replace_databases(stores: Stores, taken: Path, before: Path, last_event: int | None) -> None:
    replaced = []
    try:
        for name, url in stores.databases.items():
            copying.restore_database(taken / name, url)
            replaced.append(name)
        with Database.connect(stores.databases[REGISTER]) as database:
            database.migrate()
            database.order.skip_positions_after_restore(last_event)
    except CannotStart:
        for name in replaced:
            copying.restore_database(before / name, stores.databases[name])
        raise
    finally:
        if stores.service:
            with Database.connect(stores.databases[REGISTER]) as database:
                grant_service_role(database.engine, stores.service)


def _about(taken: Path) -> str:
    about = taken / ABOUT
    return about.read_text("utf-8") if about.exists() else f"the backup {taken.name}"


def _report_copies(done: str, stores: Stores, damaged: Iterable[str]) -> int:
    """Print what was copied. Return 1 if a damaged document was skipped, else 0."""
    names = [*stores.databases, *([DOCUMENTS] if stores.documents else [])]
    sys.stdout.write(f"{done}: {', '.join(names)}.\n")
    if len(stores.databases) == 1:
        sys.stdout.write("Temporal's database is not among them: SUYTON_ENGINE_DATABASE_URLS.\n")
    for sha256 in damaged:
        sys.stdout.write(f"✗ document {sha256} is damaged and was left out.\n")
    return int(bool(damaged))
