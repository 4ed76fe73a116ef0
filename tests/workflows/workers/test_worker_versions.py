"""Workers are upgraded version by version, and a running case moves on with them."""

import asyncio
from collections.abc import Mapping
from dataclasses import replace

import pytest
from temporalio.api.workflowservice.v1 import SetWorkerDeploymentCurrentVersionRequest
from temporalio.client import Client, RPCError
from temporalio.testing import WorkflowEnvironment
from temporalio.worker import Worker

from suyton.adapters.persistence.database import Database
from suyton.adapters.temporal import DEPLOYMENT, TASK_QUEUE
from suyton.adapters.temporal.connection import RPC_LIMIT, list_pollers
from suyton.version import VERSION
from tests.environments.offices import build_office
from tests.environments.temporal import running_dev_server
from tests.support.papers.plain_papers import build_plain_paperwork
from tests.support.waiting import wait_until
from worker import build_worker

pytestmark = pytest.mark.slow


async def worker_of(server: WorkflowEnvironment, database: Database, version: str) -> Worker:
    """A worker of its own process, as far as Temporal can see."""
    client = await Client.connect(
        server.client.service_client.config.target_host, data_converter=server.client.data_converter, identity=version
    )
    return build_worker(client, database, build_plain_paperwork(), version=version)


async def make_current(client: Client, version: str) -> None:
    """Make the version current as an operator does, once Temporal knows of it."""
    request = SetWorkerDeploymentCurrentVersionRequest(
        namespace=client.namespace, deployment_name=DEPLOYMENT, build_id=version
    )
    while True:
        try:
            await client.workflow_service.set_worker_deployment_current_version(request)
        except RPCError:
            await asyncio.sleep(0.1)
        else:
            return


async def list_temporal_workers(client: Client) -> Mapping[str, bool]:
    """Map each worker's `process@machine`, which ends its identity, to whether it gets tasks."""
    pollers = await list_pollers(client, TASK_QUEUE, RPC_LIMIT)
    return {poller.identity.rpartition("] ")[2]: poller.gets_tasks for poller in pollers}


async def are(client: Client, expected: Mapping[str, bool]) -> None:
    await wait_until(lambda: list_temporal_workers(client), lambda found: found == expected)


@pytest.mark.timeout(60)
async def test_a_running_case_goes_on_with_the_version_that_is_current(sqlite_database):
    async with running_dev_server() as server:
        client = server.client
        office = replace(build_office(server, sqlite_database), task_queue=TASK_QUEUE)
        async with await worker_of(server, sqlite_database, "1"):
            await are(client, {"1": False})
            await make_current(client, "1")
            await are(client, {"1": True})
            await office.open_round()
            async with await worker_of(server, sqlite_database, "2"):
                await are(client, {"1": True, "2": False})
                await make_current(client, "2")
                await are(client, {"1": False, "2": True})
                await office.score_units()
        case = client.get_workflow_handle(f"round:{office.round_id}")
        versioning = (await case.describe()).raw_description.workflow_execution_info.versioning_info
        assert versioning.deployment_version.build_id == "2"


async def test_a_history_names_the_release_that_ran_it(office):
    nomination = await office.create_nomination_at("in_appraisal")
    history = await office.client.get_workflow_handle(f"nomination:{nomination}").fetch_history()
    tasks = [event.workflow_task_completed_event_attributes for event in history.events]
    assert {task.worker_version.build_id or task.binary_checksum for task in tasks if task.identity} == {VERSION}
