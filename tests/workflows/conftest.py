"""The office that most tests of workflows need."""

import pytest

from tests.fixtures.offices import office_on


@pytest.fixture
async def office(dev_server, sqlite_database):
    """At work on the real server, over SQLite."""
    async with office_on(dev_server, sqlite_database) as at_work:
        yield at_work
