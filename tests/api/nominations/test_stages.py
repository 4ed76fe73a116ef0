"""The helper for API tests brings a nomination to each stage of the ordinary route."""

import pytest

from tests.api.nominations.stages import advance_nomination, create_nomination_at
from tests.environments.service import run_service
from tests.environments.temporal import running_dev_server

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
async def service(tmp_path_factory):
    """Run a service of this file's own, since a bloc has only one round a year."""
    async with running_dev_server() as server, run_service(server.client, tmp_path_factory.mktemp("stages")) as own:
        yield own


async def test_a_nomination_stops_at_each_stage_from_its_bloc_to_its_award(anonymous_client, service):
    case_id = (await create_nomination_at(anonymous_client, "in_bloc"))["id"]
    bloc = ("in_bloc", "in_ballot", "acclaimed")
    council = ("awaiting_council", "in_council")
    for stage in (*bloc, "in_appraisal", *council, "awaiting_decision", "in_signing", "awarded"):
        await advance_nomination(anonymous_client, case_id, stage)
        assert service.database.case_queries.get_nomination(case_id).stage == stage


async def test_a_nomination_reaches_the_council_without_a_bloc(anonymous_client):
    case = await create_nomination_at(anonymous_client, "in_council", "so-y-te")
    assert (case["stage"], case["kind"]) == ("in_council", "movement")
