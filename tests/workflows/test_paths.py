"""Every way a nomination can go, on the real dev server.

Each path is played once, every other one on the other database: that a case is kept alike on both
is what the tests of persistence say.
"""

from collections.abc import Iterator, Mapping
from typing import Any

import pytest

from tests.fixtures.offices import office_on
from tests.support.every_path import PATHS, PATHS_OVER_TIME, Path
from tests.support.invariants import assert_invariants_hold
from tests.support.not_run import needs_postgresql


def played(paths: Mapping[str, Path]) -> Iterator[Any]:
    for number, (name, path) in enumerate(paths.items()):
        if number % 2:
            yield pytest.param(path, "postgresql", id=name, marks=needs_postgresql)
        else:
            yield pytest.param(path, "sqlite", id=name)


@pytest.mark.parametrize(("path", "database_url"), list(played(PATHS)), indirect=["database_url"])
async def test_a_case_can_go_this_way(path, dev_server, database):
    async with office_on(dev_server, database) as office:
        await path(office)
        await assert_invariants_hold(database)
        assert list(database.records.broken_links()) == []


@pytest.mark.parametrize(("path", "database_url"), list(played(PATHS_OVER_TIME)), indirect=["database_url"])
async def test_a_case_can_go_this_way_over_time(path, time_skipping, database):
    async with office_on(time_skipping, database) as office:
        await path(office)
        await assert_invariants_hold(database)
        assert list(database.records.broken_links()) == []
