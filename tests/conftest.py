"""Fixtures live in ``tests/fixtures``, one file for each kind of test environment."""

import asyncio
import gc
import os
from collections.abc import Callable

import pytest
import uvloop
import xdist
from hypothesis import settings

gc.set_threshold(50_000)  # as the command ``suyton`` has it
os.environ.setdefault("GOGC", "400")  # likewise for Temporal's servers, which are written in Go

# A time limit for one example would measure the machine.
settings.register_profile("suyton", deadline=None)
settings.load_profile("suyton")

pytest_plugins = ["tests.support.not_run", "tests.fixtures.way_out", "tests.fixtures.side_by_side"]

FIXTURES = (
    "tests.fixtures.database",
    "tests.fixtures.temporal",
    "tests.fixtures.province",
    "tests.fixtures.rule_files",
    "tests.fixtures.browser",
    "tests.fixtures.service",
    "tests.fixtures.tokens",
    "tests.fixtures.itext",
    "tests.fixtures.logs",
    "tests.fixtures.made_once",
)
pytest.register_assert_rewrite(*FIXTURES)


def pytest_sessionstart(session: pytest.Session) -> None:
    """Load the fixtures only where tests run. They import the whole product, and xdist would start
    no worker until its controller had done so too."""
    if not xdist.is_xdist_controller(session):
        for name in FIXTURES:
            session.config.pluginmanager.import_plugin(name)


def pytest_asyncio_loop_factories() -> dict[str, Callable[[], asyncio.AbstractEventLoop]]:
    """The event loop is the one that the service runs on."""
    return {"uvloop": uvloop.new_event_loop}
