"""A program that lets a bloc vote without a returned dossier must give a reason."""

from datetime import UTC, datetime

import pytest

from tests.api.callers import MERIT, format_days_ahead, read_problem, sign_in_client
from tests.api.nominations.stages import BLOC_UNITS, DEPUTY, LEADER, STANDING_BODY, create_nomination_at
from tests.environments.service import run_service
from tests.environments.temporal import running_dev_server

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
async def service(tmp_path_factory):
    """Run a service of this file's own, since a bloc has only one round a year."""
    async with running_dev_server() as server, run_service(server.client, tmp_path_factory.mktemp("skipped")) as own:
        yield own


async def test_a_ballot_or_a_count_needs_a_reason_to_skip_a_returned_dossier(anonymous_client):
    ready_case = await create_nomination_at(anonymous_client, "in_bloc")
    round_path = f"/rounds/{ready_case['round_id']}"
    leader = await sign_in_client(anonymous_client, LEADER)
    deputy = await sign_in_client(anonymous_client, DEPUTY)
    returned_id = await deputy.open_case("/nominations", {"award_id": MERIT, "dossier": await deputy.upload_dossier()})
    await leader.post_act_ok(f"/nominations/{returned_id}/return", {"reason": "Thiếu biên bản"})

    scores = [{"unit_id": unit_id, "score": 95} for unit_id in BLOC_UNITS]
    for score in scores:
        unit = await sign_in_client(anonymous_client, score["unit_id"])
        await unit.post_act_ok(f"{round_path}/self-scores", score)
    await leader.post_act_ok(f"{round_path}/adoption", {"finals": scores})

    count = {
        "held_at": datetime.now(UTC).isoformat(),
        "ballot_papers": 3,
        "votes": [{"nomination_id": ready_case["id"], "yes": 3, "no": 0}],
        "minutes": await leader.upload_paper("count_minutes"),
    }
    opening = {"closes_at": format_days_ahead(1)}
    for act, body in (("paper-counts", count), ("ballot", opening), ("ballot", opening | {"reason": " "})):
        refused = await leader.post_act(f"{round_path}/{act}", body, key=act)
        assert read_problem(refused) == (422, "skipped_dossier_unexplained")
        assert (refused.json()["concerns"], refused.json()["lists"]["nomination_ids"]) == (["reason"], [returned_id])
        assert (await deputy.read(f"/nominations/{returned_id}"))["unit_name"] in refused.json()["detail"]
    await leader.post_act_ok(f"{round_path}/paper-counts", count | {"reason": "Đã họp"}, key="paper-counts")

    office = await sign_in_client(anonymous_client, STANDING_BODY)
    count_id = (await office.read(round_path))["paper_counts"][-1]["ballot_id"]
    await office.post_act_ok(f"{round_path}/paper-counts/{count_id}/refusal", {"reason": "Nhập nhầm"})
    ballot = await leader.post_act_ok(f"{round_path}/ballot", opening | {"reason": "Gấp"}, key="ballot")
    assert ballot["warnings"] == []
