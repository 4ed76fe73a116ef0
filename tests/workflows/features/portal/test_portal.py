"""A schedule reports progress to the portal, and each run continues where the last one ended."""

import pytest
from temporalio.client import (
    Schedule,
    ScheduleActionExecutionStartWorkflow,
    ScheduleActionStartWorkflow,
    ScheduleOverlapPolicy,
    ScheduleSpec,
)

from tests.adapters.persistence import samples
from tests.support.papers.plain_papers import build_plain_paperwork
from tests.support.servers.small_portal import PlainPortal
from tests.support.waiting import wait_until
from worker import build_worker
from workflows.features.portal_reporting import PortalWorkflow

pytestmark = pytest.mark.slow


async def test_each_run_goes_on_where_the_last_one_ended(dev_server, sqlite_database):
    client = dev_server.client
    portal = PlainPortal(sqlite_database.audit_order)
    reporting = ScheduleActionStartWorkflow(PortalWorkflow.run, id="portal-by-turns", task_queue="portal")
    schedule = await client.create_schedule("portal-by-turns", Schedule(reporting, ScheduleSpec()))

    async def told() -> None:
        """One run from its beginning to its end."""
        before = (await schedule.describe()).info.num_actions
        # The schedule may not have heard yet that the last run ended: this one waits for that.
        await schedule.trigger(overlap=ScheduleOverlapPolicy.BUFFER_ONE)
        begun = await wait_until(schedule.describe, lambda now: now.info.num_actions > before)
        run = begun.info.recent_actions[-1].action
        assert isinstance(run, ScheduleActionExecutionStartWorkflow)
        handle = client.get_workflow_handle(run.workflow_id, run_id=run.first_execution_run_id, result_type=int)
        assert await handle.result() == sqlite_database.audit_order.assign_and_get_last_position()

    paperwork = build_plain_paperwork()
    async with build_worker(client, sqlite_database, paperwork, portal=portal, task_queue="portal"):
        for year in (2023, 2024):
            sqlite_database.cases.record_round(samples.build_open_round_step(year))
            await told()
    await schedule.delete()
    assert portal.heard_from == [0, 1, 1, 2]
