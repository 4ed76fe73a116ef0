"""The office that most tests of workflows need."""

import pytest

from tests.fixtures.offices import run_office


@pytest.fixture
async def office(dev_server, sqlite_database):
    """Run an office and its worker on the dev server, over SQLite."""
    async with run_office(dev_server, sqlite_database) as office:
        yield office
