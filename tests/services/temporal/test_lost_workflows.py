"""An act on a case whose workflow is lost restores the workflow.

``anonymous_client`` and ``service`` belong to one shared service with Temporal. The logins are those of
tests/seed-data.md.
"""

import asyncio
from datetime import UTC, datetime

import pytest
from temporalio.api.common.v1 import WorkflowExecution
from temporalio.api.enums.v1 import EventType, ResetReapplyType
from temporalio.api.workflowservice.v1 import ResetWorkflowExecutionRequest
from temporalio.client import Client

from suyton.domain.errors import ScoreMissing, Unsettled, WrongStage
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.round.requests import ExtendScoring
from suyton.domain.round.state import build_round_id
from suyton.domain.units.organisation import BlocYear
from suyton.services.temporal.act_sender import ActSender, SentAct
from tests.api.callers import FLAG, ApiClient, format_days_ahead, make_unique_key, read_problem, sign_in_client
from tests.environments.service import Service

pytestmark = pytest.mark.slow

UNITS = ("so-tai-chinh", "so-cong-thuong", "so-xay-dung")
MORE_TIME = {"until": format_days_ahead(6), "reason": "Chờ hai đơn vị"}


async def open_own_round(service: Service, leader: ApiClient, year: int) -> str:
    """A bloc's year of this test's own."""
    service.database.organisation.save_bloc_year(
        BlocYear(bloc_id="kinh-te", year=year, leader_unit_id=UNITS[0], deputy_unit_id=UNITS[1], member_unit_ids=UNITS)
    )
    opening = {"bloc_id": "kinh-te", "year": year, "scores_due_at": format_days_ahead(5)}
    await leader.post_act_ok("/rounds", opening, 201)
    return build_round_id("kinh-te", year)


async def test_an_act_on_a_case_whose_workflow_was_ended_by_mistake_is_done(service, anonymous_client):
    leader = await sign_in_client(anonymous_client, UNITS[0])
    name = await open_own_round(service, leader, 2019)
    await service.client.get_workflow_handle(f"round:{name}").terminate("by mistake")
    await leader.post_act_ok(f"/rounds/{name}/scoring-extension", MORE_TIME)
    assert service.database.case_queries.get_round(name).scores_due_at == datetime.fromisoformat(MORE_TIME["until"])


async def test_concurrent_acts_on_a_lost_case_start_one_workflow(service, anonymous_client):
    leader = await sign_in_client(anonymous_client, UNITS[0])
    name = await open_own_round(service, leader, 2018)
    await service.client.get_workflow_handle(f"round:{name}").terminate("by mistake")
    path = f"/rounds/{name}/scoring-extension"
    key = make_unique_key()
    answers = await asyncio.gather(*(leader.post_act(path, MORE_TIME, key=key) for _ in range(5)))
    assert {answer.status_code for answer in answers} == {200}, [answer.text for answer in answers]
    runs = [run async for run in service.client.list_workflows(f"WorkflowId = 'round:{name}'")]
    assert len(runs) == 2  # the one that was ended, and the one that goes on
    assert len(service.database.case_queries.list_chain_entries(f"round:{name}")) == 2


async def test_a_refused_act_succeeds_under_the_same_key_once_another_case_has_removed_the_cause(
    service, anonymous_client
):
    leader, unit = [await sign_in_client(anonymous_client, login) for login in (UNITS[0], UNITS[2])]
    name = await open_own_round(service, leader, 2021)
    finals = [{"unit_id": unit_id, "score": 90 + place} for place, unit_id in enumerate(UNITS)]
    for score in finals:
        await (await sign_in_client(anonymous_client, score["unit_id"])).post_act_ok(
            f"/rounds/{name}/self-scores", score
        )
    await leader.post_act_ok(f"/rounds/{name}/adoption", {"finals": finals})
    opening = f"/rounds/{name}/ballot", {"closes_at": format_days_ahead(1)}
    assert read_problem(await leader.post_act(*opening, key="open")) == (409, "step_missing")
    body = {
        "round_id": name,
        "unit_id": UNITS[2],
        "award_id": FLAG,
        "summary": "x",
        "dossier": await unit.upload_dossier(),
    }
    await unit.post_act_ok("/nominations", body, 201)
    await leader.post_act_ok(*opening, key="open")


async def test_a_list_that_names_a_lost_case_must_be_retried_later(service, anonymous_client):
    name = await open_own_round(service, await sign_in_client(anonymous_client, UNITS[0]), 2017)
    unit = await sign_in_client(anonymous_client, UNITS[2])
    body = {"round_id": name, "unit_id": UNITS[2], "award_id": FLAG, "summary": "x"}
    await unit.post_act_ok("/nominations", body | {"dossier": await unit.upload_dossier()}, 201)
    nomination = f"{name}.{UNITS[2]}.{FLAG}"
    await service.client.get_workflow_handle(f"nomination:{nomination}").terminate("by mistake")
    secretary = await sign_in_client(anonymous_client, "thu-ky")
    sitting = {"council_id": "hoi-dong-tdkt", "meets_at": format_days_ahead(1), "nomination_ids": [nomination]}
    lost = await secretary.post_act("/sittings", sitting)
    assert read_problem(lost) == (503, "unsettled")
    assert int(lost.headers["retry-after"]) > 0
    assert read_problem(await secretary.post_act("/sittings", sitting)) == (409, "nomination_not_ready")


async def test_a_case_that_temporal_has_rolled_back_does_not_refuse_acts_from_its_stale_state(
    service, anonymous_client
):
    leader = await sign_in_client(anonymous_client, UNITS[0])
    path = f"/rounds/{await open_own_round(service, leader, 2020)}"
    for unit in UNITS:
        score = {"unit_id": unit, "score": "90"}
        await (await sign_in_client(anonymous_client, unit)).post_act_ok(f"{path}/self-scores", score)
    await put_back(service.client, f"round:{path.rpartition('/')[2]}")
    finals = {"finals": [{"unit_id": unit, "score": "90"} for unit in UNITS]}
    await leader.post_act_ok(f"{path}/adoption", finals)
    round_ = await leader.read(path)
    assert round_["stage"] == "adopted"
    assert [(line["self_score"], line["final_score"]) for line in round_["scores"]] == [("90", "90")] * len(UNITS)


async def test_a_refusal_based_on_a_stale_state_does_not_count(service, anonymous_client):
    """A case that Temporal rolled back refuses on its old state, and has caught up when read."""
    name = await open_own_round(service, await sign_in_client(anonymous_client, UNITS[0]), 2022)
    queries = service.database.case_queries
    request = ExtendScoring(SYSTEM_ACTOR, datetime.now(UTC), "Chờ hai đơn vị")
    sender = ActSender(service.client, service.database, service.app.state.container.repairs)
    for stage, expected in (("launched", Unsettled), (queries.get_round(name).stage.value, WrongStage)):
        with pytest.raises(expected):
            async with sender.mask_temporary_refusal(SentAct(name, request, "key")):
                raise WrongStage(stage=stage, act=request.act.value, allowed="")
    revision = queries.get_round(name).revision
    for judged, expected in ((revision - 1, Unsettled), (revision, ScoreMissing)):
        refusal = ScoreMissing(units=UNITS[1])
        refusal.revision = judged
        with pytest.raises(expected):
            async with sender.mask_temporary_refusal(SentAct(name, request, "key")):
                raise refusal


async def put_back(client: Client, workflow_id: str) -> None:
    """To where it was after its first act."""
    events = (await client.get_workflow_handle(workflow_id).fetch_history()).events
    done = EventType.EVENT_TYPE_WORKFLOW_TASK_COMPLETED
    _, second, *_ = (event.event_id for event in events if event.event_type == done)
    await client.workflow_service.reset_workflow_execution(
        ResetWorkflowExecutionRequest(
            namespace=client.namespace,
            workflow_execution=WorkflowExecution(workflow_id=workflow_id),
            reason="an older backup",
            workflow_task_finish_event_id=second,
            request_id=make_unique_key(),
            reset_reapply_type=ResetReapplyType.RESET_REAPPLY_TYPE_NONE,
        )
    )
