import pytest

from tests.api.callers import sign_in_client
from tests.support.in_process import build_app, open_http_client
from tests.support.timed_office import TimedOffice


@pytest.fixture
def office(sqlite_database):
    office = TimedOffice.begin(sqlite_database)
    office.move_to(1, 5)
    return office


@pytest.fixture
async def client(office, tmp_path):
    async with open_http_client(await build_app(office.database, tmp_path)) as client:
        yield client


@pytest.fixture
async def auditor(client):
    return await sign_in_client(client, "kiem-toan")
