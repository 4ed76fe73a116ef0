"""Opens the database for a command, and turns a failure into an exit status."""

import traceback
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from suyton.adapters.operator_errors import describe_operator_error, is_database_damage
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.schema_revision import is_schema_current
from suyton.cli.base import (
    get_console_language,
    print_error,
)
from suyton.cli.database_location import locate_database
from suyton.domain.errors import StoreUnavailable
from suyton.process import CannotStart
from suyton.settings import StoreSettings
from suyton.transparency.merkle_tree import ProofFault


def check_database(environ: Mapping[str, str], data_dir: Path, check: Callable[[Database], int]) -> int:
    """Run ``check`` on the service's database. If it raises, return 1 for database damage and 2 otherwise."""
    try:
        return run_on_database(environ, data_dir, check)
    except Exception as error:
        return report_failed_check(error)


def report_failed_check(error: Exception) -> int:
    """Print the error's cause or traceback, and return exit status 1 for database damage, else 2."""
    cause = describe_operator_error(error, get_console_language()) or "".join(traceback.format_exception(error))
    return print_error(cause, status=1 if is_database_damage(error) else 2)


def run_on_database(environ: Mapping[str, str], data_dir: Path, action: Callable[[Database], int]) -> int:
    """Run ``action`` on the service's database and return its exit status."""
    try:
        with open_ready_database(locate_stores(environ, data_dir)) as database:
            return action(database)
    except ProofFault as error:
        return print_error(error)
    except StoreUnavailable:
        return print_error("The document store does not answer. Run this check again later.")


def locate_stores(environ: Mapping[str, str], data_dir: Path) -> StoreSettings:
    """Find the database and document store in the settings, else in ``data_dir``; raise CannotStart."""
    if "SUYTON_DATABASE_URL" in environ:
        return StoreSettings.read(environ)
    return StoreSettings(database_url=locate_database(environ, data_dir), store_dir=data_dir / "documents")


@contextmanager
def open_ready_database(settings: StoreSettings) -> Iterator[Database]:
    with Database.connect(settings.database_url) as database:
        if not is_schema_current(database.engine):
            raise CannotStart(cause="schema")
        yield database
