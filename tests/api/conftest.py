"""Whom many tests of the API need."""

import pytest

from tests.api.callers import program


@pytest.fixture
async def keeper(without_engine):
    """The administrator's program."""
    return await program(without_engine, "quan-tri")


@pytest.fixture
async def unit(without_engine):
    """That of the unit ``ban-dan-toc``."""
    return await program(without_engine, "ban-dan-toc")


@pytest.fixture
async def office(without_engine):
    """The standing body's."""
    return await program(without_engine, "so-noi-vu")


@pytest.fixture
async def auditor(without_engine):
    """The auditor's."""
    return await program(without_engine, "kiem-toan")
