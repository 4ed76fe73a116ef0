"""API clients that many tests need."""

import pytest

from tests.api.callers import sign_in_client


@pytest.fixture
async def admin(client_without_temporal):
    """Return the administrator's API client."""
    return await sign_in_client(client_without_temporal, "quan-tri")


@pytest.fixture
async def unit(client_without_temporal):
    """Return the API client of the unit ``ban-dan-toc``."""
    return await sign_in_client(client_without_temporal, "ban-dan-toc")


@pytest.fixture
async def standing_body(client_without_temporal):
    """Return the standing body's API client."""
    return await sign_in_client(client_without_temporal, "so-noi-vu")


@pytest.fixture
async def auditor(client_without_temporal):
    """Return the auditor's API client."""
    return await sign_in_client(client_without_temporal, "kiem-toan")
