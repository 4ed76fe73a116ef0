"""Whom many tests of the API need."""

import pytest

from tests.api.callers import program


@pytest.fixture
async def keeper(without_engine):
    """The administrator's program."""
    return await program(without_engine, "quan-tri")
