"""``suyton access`` and ``province``, the check of the audit log, and what commands on a database share."""

import sys
import traceback
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

import click

from suyton.adapters.documents.from_settings import build_document_store
from suyton.adapters.documents.letterheads import IssuingOffices, read_office_file, render_sample_papers
from suyton.adapters.documents.rendering import TypstRenderer
from suyton.adapters.operator_errors import describe_operator_error, is_database_damage
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.maintenance.corruption_check import check_pages_readable
from suyton.adapters.persistence.schema_revision import is_schema_current
from suyton.adapters.rules import RulePacks
from suyton.adapters.toml_reader import DataFileFault
from suyton.cli.base import (
    CommandGroup,
    command,
    exit_on_errors,
    get_console_language,
    print_error,
    reason_option,
    var_option,
)
from suyton.cli.database_location import locate_database
from suyton.cli.invariants import report_violations
from suyton.cli.service_settings import find_public_url
from suyton.cli.terminal import clear_progress, format_refusal, show_count
from suyton.demo import province
from suyton.demo.province_file import ProvinceFile, read_province_file
from suyton.domain.accounts import RenewAccess
from suyton.domain.authority import SYSTEM_ACTOR, Role
from suyton.domain.errors import DomainError, StoreUnavailable
from suyton.ports import DocumentStore
from suyton.process import CannotStart
from suyton.settings import DatabaseSettings, SettingsFault, StoreSettings
from suyton.transparency.signed_notes import Checkpoint
from suyton.transparency.tree import ProofFault
from suyton.wording import Wording

province_group = CommandGroup()

HASH_FILE = "book-sum"
"""Where the embedded service's folder keeps the hash of the audit log."""


def verify_service_data(
    environ: Mapping[str, str], home: Path, hash_file: Path | None, checkpoints: Sequence[Path] = ()
) -> int:
    """Verify the whole audit log. Return 1 if it is broken, 2 if it cannot be checked.

    ``checkpoints`` are transparency log checkpoints that were stored elsewhere. Without settings,
    the embedded service's database is used. Violations of invariants are listed on standard error,
    and do not change the status.
    """
    if hash_file is None and "SUYTON_DATABASE_URL" not in environ:
        hash_file = home / HASH_FILE

    def check(database: Database) -> int:
        saved_checkpoints = [Checkpoint.parse_unverified(file.read_text("utf-8")) for file in checkpoints]
        check_pages_readable(database.engine)
        status = verify_audit_log_and_documents(
            database, build_document_store(locate_stores(environ, home)), hash_file, saved_checkpoints
        )
        try:
            report_violations(database.consistency.find_violations(), sys.stderr)
        except Exception as error:
            failure_status = _report_failed_check(error)
            return status or failure_status
        return status

    return check_database(environ, home, check)


def check_database(environ: Mapping[str, str], home: Path, check: Callable[[Database], int]) -> int:
    """Run ``check`` on the service's database. If it raises, return 1 for database damage and 2 otherwise."""
    try:
        return run_on_database(environ, home, check)
    except Exception as error:
        return _report_failed_check(error)


def _report_failed_check(error: Exception) -> int:
    """Print the error's cause or traceback, and return exit status 1 for database damage, else 2."""
    cause = describe_operator_error(error, get_console_language()) or "".join(traceback.format_exception(error))
    return print_error(cause, status=1 if is_database_damage(error) else 2)


def run_on_database(environ: Mapping[str, str], home: Path, action: Callable[[Database], int]) -> int:
    """Run ``action`` on the service's database and return its exit status."""
    try:
        with open_ready_database(locate_stores(environ, home)) as database:
            return action(database)
    except ProofFault as error:
        return print_error(error)
    except StoreUnavailable:
        return print_error("The document store does not answer. Run this check again later.")


def locate_stores(environ: Mapping[str, str], home: Path) -> StoreSettings:
    """Find the database and document store in the settings, else in ``home``; raise CannotStart."""
    if "SUYTON_DATABASE_URL" in environ:
        return StoreSettings.read(environ)
    return StoreSettings(database_url=locate_database(environ, home), store_dir=home / "documents")


@contextmanager
def open_ready_database(settings: StoreSettings) -> Iterator[Database]:
    with Database.connect(settings.database_url) as database:
        if not is_schema_current(database.engine):
            raise CannotStart(cause="schema")
        yield database


@command
@click.argument("login", help="The username. Its password and all its passkeys stop working.")
@reason_option
@var_option
@click.pass_obj
@exit_on_errors(SettingsFault, CannotStart)
@exit_on_errors(DomainError, describe=format_refusal)
def reset_password(environ: Mapping[str, str], login: str, reason: str, home: Path) -> None:
    now = datetime.now(UTC)
    renew = RenewAccess(SYSTEM_ACTOR, reason)
    with open_ready_database(locate_stores(environ, home)) as database:
        person = database.people.get_person(database.credentials.find_id_by_login(login) or login)
        rules = RulePacks.load().packs()[-1]
        database.people.apply_request(person, renew, f"command:{now.isoformat()}", now, rules)
        if link := database.credentials.find_password_link(person.id):
            click.echo(f"{login} chooses a password at {find_public_url(environ, home)}/join/{link.code}")


def verify_audit_log_and_documents(
    database: Database, documents: DocumentStore, hash_file: Path | None = None, checkpoints: Sequence[Checkpoint] = ()
) -> int:
    """Verify the whole audit log and the documents. Return 1 if anything is broken."""
    chain_count = database.case_queries.count_audit_chains()
    saved_hash = read_saved_hash(hash_file)
    error_count = 0
    on_progress = partial(show_count, "audit_log", total=chain_count)
    try:
        for link in database.verifications.verify_log_and_record_heads(documents, saved_hash, on_progress, checkpoints):
            error_count += 1
            clear_progress()
            click.echo(f"✗ {link.chain}, entry {link.sequence}: {link.fault}")
    except Exception as error:
        if not error_count:
            raise
        _report_failed_check(error)
        return 1
    finally:
        clear_progress()

    for chain, column in database.verifications.list_stale_columns():
        click.echo(f"! {chain}: another version left its list column {column} stale. Run `suyton migrate`.", err=True)

    log_hash = database.audit_marks.get_new_hash_unless_old_broken(saved_hash)
    if hash_file:
        hash_file.write_text(f"{log_hash}\n")

    if error_count:
        click.echo(f"{error_count} errors in {chain_count} chains.")
        return 1
    click.echo(f"✓ All {chain_count} chains are intact. Hash of the audit log: {log_hash}")
    return 0


def read_saved_hash(hash_file: Path | None) -> str:
    return hash_file.read_text().strip() if hash_file and hash_file.exists() else ""


@province_group.command("load")
@click.argument("file", type=Path)
@click.pass_obj
@exit_on_errors(SettingsFault, DataFileFault)
def load_province(environ: Mapping[str, str], file: Path) -> None:
    """Validate and load a province file. Safe to repeat."""
    settings = DatabaseSettings.read(environ)
    province_file = read_province_file(file)
    _check_names_printable(settings, province_file, file)
    _test_render_office_papers(settings, province_file.province.id)

    with Database.connect(settings.database_url) as database:
        loaded_file = province.load_province_file(database, path=file)
        own_rules = database.rulebooks.get_province_rules(loaded_file.province.id)
        administrator_ids = dict.fromkeys(
            account.id for account, _ in loaded_file.list_role_holders(Role.ADMINISTRATOR)
        )
        links = [database.credentials.find_password_link(account_id) for account_id in administrator_ids]

    click.echo(f"{loaded_file.province.name}: {len(loaded_file.units)} units, {len(loaded_file.officers)} accounts.")
    if own_rules.rules or own_rules.days:
        click.echo(f"Its own {len(own_rules.rules)} rules and {len(own_rules.days)} days stay as they were set.")
    for link in filter(None, links):
        click.echo(f"{link.account.login} chooses a password at {find_public_url(environ)}/join/{link.code}")


def _check_names_printable(settings: DatabaseSettings, province_file: ProvinceFile, file: Path) -> None:
    names = [province_file.province.name, province_file.province.standing_body_name, province_file.council.name]
    for unit in province_file.units:
        names += [unit.name, unit.short_name]
    for rename in province_file.later_names:
        names += [rename.name.name, rename.name.short_name]
    names += [bloc.name for bloc in province_file.blocs]
    names += [officer.account.name for officer in province_file.officers]

    renderer = TypstRenderer(settings.templates_dir)
    for name in names:
        try:
            renderer.check_name_printable(name)
        except DomainError as refusal:
            problem = f"{name!r} cannot be printed"
            requirement = "one line of printable characters"
            raise DataFileFault(str(file), "name", problem, requirement) from refusal


def _test_render_office_papers(settings: DatabaseSettings, province_id: str) -> None:
    """Render sample papers with the province's office file, if any. Raises DataFileFault."""
    folder = settings.templates_dir
    if not IssuingOffices(folder).has_office_file(province_id):
        return

    office = read_office_file(province_id, folder)
    wording = Wording.load()
    rulebook = RulePacks.load(overlay=settings.province_overlay).packs()[-1]
    get_label = partial(wording.get_label, "vi")
    try:
        render_sample_papers(office, TypstRenderer(folder), rulebook, datetime.now(UTC), get_label)
    except DomainError as refusal:
        file = f"offices/{province_id}.toml"
        raise DataFileFault(file, "(file)", format_refusal(refusal), "printable text") from refusal
