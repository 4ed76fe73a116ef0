"""``suyton verify``: check the whole audit log and the documents."""

import sys
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path

import click

from suyton.adapters.documents.from_settings import build_document_store
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.maintenance.corruption_check import check_pages_readable
from suyton.cli.database_access import (
    check_database,
    locate_stores,
    report_failed_check,
)
from suyton.cli.invariants import report_violations
from suyton.cli.terminal import clear_progress, show_count
from suyton.ports import DocumentStore
from suyton.transparency.signed_notes import Checkpoint

HASH_FILE = "book-sum"
"""Where the embedded service's folder keeps the hash of the audit log."""


def verify_service_data(
    environ: Mapping[str, str], data_dir: Path, hash_file: Path | None, checkpoints: Sequence[Path] = ()
) -> int:
    """Verify the whole audit log. Return 1 if it is broken, 2 if it cannot be checked.

    ``checkpoints`` are transparency log checkpoints that were stored elsewhere. Without settings,
    the embedded service's database is used. Violations of invariants are listed on standard error,
    and do not change the status.
    """
    if hash_file is None and "SUYTON_DATABASE_URL" not in environ:
        hash_file = data_dir / HASH_FILE

    def check(database: Database) -> int:
        saved_checkpoints = [Checkpoint.parse_unverified(file.read_text("utf-8")) for file in checkpoints]
        check_pages_readable(database.engine)
        exit_status = verify_audit_log_and_documents(
            database, build_document_store(locate_stores(environ, data_dir)), hash_file, saved_checkpoints
        )
        try:
            report_violations(database.consistency.find_violations(), sys.stderr)
        except Exception as error:
            failure_status = report_failed_check(error)
            return exit_status or failure_status
        return exit_status

    return check_database(environ, data_dir, check)


def verify_audit_log_and_documents(
    database: Database, documents: DocumentStore, hash_file: Path | None = None, checkpoints: Sequence[Checkpoint] = ()
) -> int:
    """Verify the whole audit log and the documents. Return 1 if anything is broken."""
    chain_count = database.case_queries.count_audit_chains()
    saved_hash = read_saved_hash(hash_file)
    error_count = 0
    on_progress = partial(show_count, "audit_log", total=chain_count)
    try:
        for broken_link in database.verifications.verify_log_and_record_heads(
            documents, saved_hash, on_progress, checkpoints
        ):
            error_count += 1
            clear_progress()
            click.echo(f"✗ {broken_link.chain}, entry {broken_link.sequence}: {broken_link.fault}")
    except Exception as error:
        if not error_count:
            raise
        report_failed_check(error)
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
