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

import click
from sqlalchemy.exc import SQLAlchemyError

from suyton.adapters.documents.store import FolderStore
from suyton.adapters.persistence import backup as copying
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.migrating import grant_service_role
from suyton.cli.base import command, exit_on_errors, var_option
from suyton.process import CannotStart, StateFolder, build_sqlite_url
from suyton.settings import Settings, SettingsFault

DOCUMENTS = "documents"
"""The folder of documents that all backups share, since a file stored by hash never changes."""
MAIN_DATABASE, ABOUT = "register", "about.txt"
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
    def locate(cls, environ: Mapping[str, str], home: Path) -> Self:
        """Find the stores in the settings, else those of the embedded service in ``home``."""
        if "SUYTON_DATABASE_URL" in environ:
            settings = Settings.read(environ)
            temporal = {f"engine-{n}": url for n, url in enumerate(settings.engine_database_urls, 1)}
            owner, service = settings.owner_database_url, settings.database_url
            database = {MAIN_DATABASE: owner or service}
            return cls(temporal | database, settings.store_dir, service=service if owner else "")
        temporal = {"engine-1": f"sqlite:///{(home / 'temporal.db').absolute()}"}
        return cls(temporal | {MAIN_DATABASE: build_sqlite_url(home)}, home / DOCUMENTS, home)


@command
@click.argument("folder", type=Path, help="Gets a subfolder named after the time (UTC).")
@click.option(
    "--keep-days", type=click.IntRange(0), default=0, help="Then remove backups older than this; 0 keeps all."
)
@click.option("--check", is_flag=True, help="Instead, verify the newest in an empty database.")
@var_option
@click.pass_obj
@exit_on_errors(SettingsFault, CannotStart)
def backup(environ: Mapping[str, str], folder: Path, keep_days: int, check: bool, home: Path) -> int:
    stores = Stores.locate(environ, home)
    if check:
        return verify_newest_backup(stores, folder)
    return create_backup(stores, folder, keep_days)


@command
@click.argument("folder", type=Path, help="A backup, or a folder of backups for its newest.")
@click.option("--yes", "is_confirmed", is_flag=True, help="Do not ask for confirmation.")
@click.option("--without-engine", "without_temporal", is_flag=True, help="Skip Temporal's data.")
@var_option
@click.pass_obj
@exit_on_errors(SettingsFault, CannotStart)
def restore(environ: Mapping[str, str], /, folder: Path, home: Path, **flags: bool) -> int:
    return restore_backup(Stores.locate(environ, home), folder, **flags)


def create_backup(stores: Stores, folder: Path, keep_days: int = 0) -> int:
    """Back up the running service into a new subfolder of ``folder``. Raises CannotStart.

    With ``keep_days``, older backups are then removed, as are documents that the service destroyed
    before that time.
    """
    backup_dir, damaged = _write_backup_folder(stores, folder)
    with Database.connect(stores.databases[MAIN_DATABASE]) as database:
        if database.records.is_database_ready():  # a database of another version is backed up too
            database.note_backup(datetime.now(UTC))
    if keep_days:
        _prune_backups(folder, timedelta(days=keep_days))
    return _print_copied_stores(f"In {backup_dir}", stores, damaged)


def _write_backup_folder(stores: Stores, folder: Path, suffix: str = "") -> tuple[Path, tuple[str, ...]]:
    """Copy the databases and documents; return the new folder and the hashes of damaged documents."""
    backup_dir = folder / f"{datetime.now(UTC):%Y-%m-%dT%H-%M-%S}{suffix}"
    unfinished = backup_dir.with_suffix(UNFINISHED)
    unfinished.mkdir(mode=0o700, parents=True)
    try:
        (unfinished / ABOUT).write_text(
            copying.describe_act_count_and_last_time(stores.databases[MAIN_DATABASE]), "utf-8"
        )
        for name, url in stores.databases.items():
            copying.back_up_database(url, unfinished / name)
        damaged: tuple[str, ...] = ()
        if stores.documents is not None:
            damaged = FolderStore(stores.documents).copy_documents_to(FolderStore(folder / DOCUMENTS))
    except BaseException:  # a partial backup would keep a full disk full
        rmtree(unfinished, ignore_errors=True)
        raise
    unfinished.rename(backup_dir)
    return backup_dir, damaged


def _prune_backups(folder: Path, age: timedelta) -> None:
    """Remove backups and documents older than ``age``, and interrupted backups."""
    now = datetime.now(UTC).timestamp()

    def is_older(path: Path, age: timedelta) -> bool:
        return now - path.stat().st_mtime > age.total_seconds()

    for backup_dir in folder.glob("????-??-??T*"):
        if is_older(backup_dir, ABANDONED if backup_dir.suffix == UNFINISHED else age):
            rmtree(backup_dir)
    for document in (folder / DOCUMENTS).glob("??/*"):
        if is_older(document, age):
            document.unlink()


def verify_newest_backup(stores: Stores, folder: Path) -> int:
    from suyton.cli.production import verify_audit_log_and_documents

    backup_dir = _find_newest_backup(folder)
    sys.stdout.write(f"Checking {backup_dir}: {_read_backup_description(backup_dir)}.\n")
    with (
        copying.restore_to_temp_database(backup_dir / MAIN_DATABASE, stores.databases[MAIN_DATABASE]) as url,
        Database.connect(url) as database,
    ):
        return verify_audit_log_and_documents(database, FolderStore(folder / DOCUMENTS))


def _find_newest_backup(folder: Path) -> Path:
    backup_dir = max(folder.glob("????-??-??T??-??-??"), default=None)
    if backup_dir is None:
        raise CannotStart(f"There is no backup in {folder}.")
    return backup_dir


def restore_backup(
    stores: Stores, backup_dir: Path, *, is_confirmed: bool = False, without_temporal: bool = False
) -> int:
    """Restore a backup into a stopped service, completely or not at all.

    The existing data is backed up first. If ``backup_dir`` is a folder of backups, its newest is used.
    Raises CannotStart.
    """
    if not (backup_dir / MAIN_DATABASE).exists() and any(backup_dir.glob("????-??-??T*")):
        backup_dir = _find_newest_backup(backup_dir)
    if without_temporal:
        stores = replace(stores, databases={MAIN_DATABASE: stores.databases[MAIN_DATABASE]})
    _check_backup_matches_settings(stores, backup_dir, without_temporal=without_temporal)
    with nullcontext() if stores.home is None else StateFolder.create_and_lock(stores.home):
        for name, url in stores.databases.items():
            copying.check_backup_restorable(backup_dir / name, url)
        sys.stdout.write(
            f"Replaces {copying.describe_act_count_and_last_time(stores.databases[MAIN_DATABASE])},\nby {_read_backup_description(backup_dir)}.\n"
        )
        if not (is_confirmed or not sys.stdin.isatty() or input("Go on? [y/N] ").lower() == "y"):
            raise CannotStart("Nothing was changed.")
        existing = {name: url for name, url in stores.databases.items() if copying.database_exists(url)}
        previous_dir, last_event = backup_dir, None
        if MAIN_DATABASE in existing:
            last_event = _read_last_event_position(existing[MAIN_DATABASE])
            previous_dir, _ = _write_backup_folder(
                replace(stores, databases=existing), backup_dir.parent, "-before-restore"
            )
            sys.stdout.write(f"The previous data was saved in {previous_dir}.\n")
        damaged: tuple[str, ...] = ()
        if stores.documents is not None:
            backed_up = FolderStore(backup_dir.parent / DOCUMENTS)
            damaged = backed_up.copy_documents_to(FolderStore(stores.documents), overwrite=True)
        _replace_databases(stores, backup_dir, previous_dir, last_event)
    return _print_copied_stores("Restored", stores, damaged)


def _check_backup_matches_settings(stores: Stores, backup_dir: Path, *, without_temporal: bool) -> None:
    """Raise CannotStart unless the backup and the settings name the same databases."""
    names = {one.name for one in backup_dir.glob("*") if one.name != ABOUT}
    if lacking := [name for name in stores.databases if name not in names]:
        raise CannotStart(f"{backup_dir} is not a complete backup: it lacks {', '.join(lacking)}.")
    unconfigured = sorted(names - set(stores.databases))
    if unconfigured and not without_temporal:
        raise CannotStart(
            f"{backup_dir} also holds {', '.join(unconfigured)}, and no setting says where that belongs. Set "
            "SUYTON_ENGINE_DATABASE_URLS as for the backup; or add --without-engine, empty Temporal's "
            "database, and run `suyton repair` afterwards."
        )


def _read_last_event_position(url: str) -> int | None:
    """Return the position of the last event sent to other systems, or None if unreadable."""
    with Database.connect(url) as database:
        try:
            return database.order.get_last_public_position()
        except SQLAlchemyError:
            return None


def _replace_databases(stores: Stores, backup_dir: Path, previous_dir: Path, last_event: int | None) -> None:
    replaced = []
    try:
        for name, url in stores.databases.items():
            copying.restore_database(backup_dir / name, url)
            replaced.append(name)
        with Database.connect(stores.databases[MAIN_DATABASE]) as database:
            database.migrate()
            database.order.skip_positions_after_restore(last_event)
    except CannotStart:
        for name in replaced:
            copying.restore_database(previous_dir / name, stores.databases[name])
        raise
    finally:
        if stores.service:
            with Database.connect(stores.databases[MAIN_DATABASE]) as database:
                grant_service_role(database.engine, stores.service)


def _read_backup_description(backup_dir: Path) -> str:
    about = backup_dir / ABOUT
    return about.read_text("utf-8") if about.exists() else f"the backup {backup_dir.name}"


def _print_copied_stores(heading: str, stores: Stores, damaged: Iterable[str]) -> int:
    """Print what was copied. Return 1 if a damaged document was skipped, else 0."""
    names = [*stores.databases, *([DOCUMENTS] if stores.documents else [])]
    sys.stdout.write(f"{heading}: {', '.join(names)}.\n")
    if len(stores.databases) == 1:
        sys.stdout.write("Temporal's database is not among them: SUYTON_ENGINE_DATABASE_URLS.\n")
    for sha256 in damaged:
        sys.stdout.write(f"✗ document {sha256} is damaged and was left out.\n")
    return int(bool(damaged))
