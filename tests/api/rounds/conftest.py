import httpx
import pytest

from suyton.adapters.rules.archived_rulebooks import archive_rulebooks
from tests.api.callers import sign_in_client
from tests.api.rounds.bloc import Bloc
from tests.fixtures.province import load_rule_packs
from tests.fixtures.service import run_service
from tests.fixtures.temporal import start_time_skipping_server
from tests.provinces.province import Province


@pytest.fixture
async def own_province(tmp_path):
    """Run a service of the test's own, because a bloc has one round a year and these tests end units and accounts."""
    async with (
        await start_time_skipping_server() as temporal,
        run_service(temporal.client, tmp_path) as running,
        httpx.AsyncClient(base_url=running.base_url, timeout=60) as client,
    ):
        province = Province(client, await sign_in_client(client, "so-noi-vu"), temporal)
        province.database = running.database
        archive_rulebooks(load_rule_packs(), running.database.rulebooks)  # as a start does, for the final check
        yield province


@pytest.fixture
async def bloc(own_province):
    """A bloc of three units whose round is open for scores."""
    return await Bloc.open_round(own_province)
