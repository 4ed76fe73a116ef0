"""Filled provinces, each in a folder of its own."""

from collections.abc import Iterator
from contextlib import contextmanager
from copy import copy
from pathlib import Path
from shutil import copytree

from tests.factories.databases import open_test_database
from tests.factories.populated import populate
from tests.factories.registrar import Registrar


@contextmanager
def create_populated_province(folder: Path, url: str = "") -> Iterator[Registrar]:
    """Populate a province in a database of its own."""
    with open_test_database(folder, url) as database:
        yield populate(database)


@contextmanager
def copy_province(folder: Path, registrar: Registrar, to: Path) -> Iterator[Registrar]:
    """The same province once more, from the folder of one that was filled and closed."""
    copytree(folder, to)
    with open_test_database(to) as database:
        again = copy(registrar)  # it goes on counting its acts where the first one stopped
        again.database = database
        yield again
