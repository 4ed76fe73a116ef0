"""A worker that starts restarts the runs of another history version from the database.

The office starts its runs without a memo, as the releases before 2.0.0 did.
"""

import asyncio
from contextlib import suppress
from copy import copy
from dataclasses import replace
from datetime import timedelta
from unittest.mock import AsyncMock
from uuid import uuid4

import pytest
from temporalio.api.taskqueue.v1 import TaskQueue
from temporalio.api.workflowservice.v1 import PollWorkflowTaskQueueRequest
from temporalio.client import RPCError, ScheduleActionStartWorkflow, WorkflowExecutionStatus, WorkflowHandle

from api.routes.workflow_status import describe_case_workflow
from suyton.adapters.persistence.maintenance.pending_upgrades import DELETE_PORTAL_SCHEDULE
from suyton.adapters.temporal import TASK_QUEUE, connection
from suyton.domain.nomination.outcomes.codes import RefusalGround
from suyton.domain.nomination.requests import Complain, Withdraw
from suyton.services.temporal import workflow_upgrade
from suyton.services.temporal.full_repair import repair_all
from suyton.services.temporal.workflow_repair import Gap, WorkflowRepairer
from suyton.services.temporal.workflow_start_options import StartOptionsBuilder
from suyton.services.temporal.workflow_upgrade import RUNNING, WorkflowUpgrade, is_outdated
from tests.adapters.persistence.plain_sql import run_sql
from tests.environments.offices import build_office, running_worker
from tests.environments.province import load_rule_packs
from tests.environments.temporal import running_dev_server
from tests.support.case_driver import FIRST_UNIT
from tests.support.waiting import wait_until
from workflows.base.case_workflow import CaseWorkflow
from workflows.base.history_version import HISTORY_VERSION
from workflows.base.ids import MORNING_EMAILS
from workflows.namespace_setup import MORNING_EMAIL_SCHEDULE, register_attributes_and_schedules

pytestmark = pytest.mark.slow


@pytest.fixture
async def office(sqlite_database):
    """Run an office on the real task queue of its own server, because the upgrade lists every run."""
    async with running_dev_server() as environment:
        office = replace(build_office(environment, sqlite_database), task_queue=TASK_QUEUE)
        await register_attributes_and_schedules(office.client)
        async with running_worker(office):
            yield office


async def upgrade(office):
    await WorkflowUpgrade(office.client, office.database, load_rule_packs).run()


async def describe(office, workflow_id):
    return await office.client.get_workflow_handle(workflow_id).describe()


async def map_open_run_ids(office):
    chains = office.database.progress.list_open_case_chains()
    return {chain: (await describe(office, chain)).run_id for chain in chains}


async def query_status(office, chain):
    return await office.client.get_workflow_handle(chain).query(CaseWorkflow.status)


async def test_every_open_case_is_restarted_once_with_its_status(office):
    await office.create_nominations_at(count=2, stage="in_ballot")
    old_run_ids = await map_open_run_ids(office)
    old_statuses = [await query_status(office, chain) for chain in old_run_ids]

    await upgrade(office)
    new_run_ids = await map_open_run_ids(office)
    assert len(new_run_ids) == 3
    assert set(new_run_ids.values()).isdisjoint(old_run_ids.values())
    assert [await query_status(office, chain) for chain in old_run_ids] == old_statuses

    await upgrade(office)
    assert await map_open_run_ids(office) == new_run_ids


async def test_raising_the_history_version_restarts_the_runs_again(office, monkeypatch):
    await office.create_nomination_at("in_bloc")
    await upgrade(office)
    run_ids = await map_open_run_ids(office)

    monkeypatch.setattr(workflow_upgrade, "HISTORY_VERSION", HISTORY_VERSION + 1)
    await upgrade(office)
    assert set((await map_open_run_ids(office)).values()).isdisjoint(run_ids.values())


async def test_a_closed_case_shows_its_complaints_deadline_at_once(office):
    nomination = await office.create_nomination_at("in_appraisal")
    await office.refuse(nomination, "Chưa đủ tiêu chuẩn", RefusalGround.STANDARDS)
    case = await office.reopen_nomination(nomination, Complain(office.officer(FIRST_UNIT), "Hồ sơ đủ tiêu chuẩn"))
    await office.client.get_workflow_handle(case.chain).terminate("by an upgrade that was killed")

    await upgrade(office)
    assert (await describe(office, case.chain)).status is WorkflowExecutionStatus.RUNNING
    assert (await query_status(office, case.chain)).due_at == case.complaint_due_at is not None


async def test_a_run_that_continued_as_new_has_the_history_version(office):
    office.history_limit_events = 5
    chain = f"nomination:{await office.create_nomination_at('in_appraisal')}"
    assert await office.count_runs(chain) > 1
    assert not await is_outdated(await describe(office, chain))


async def test_the_restart_waits_while_a_worker_of_another_release_is_listed(office, monkeypatch, caplog):
    await office.create_nomination_at("in_bloc")
    old_run_ids = await map_open_run_ids(office)
    poll = PollWorkflowTaskQueueRequest(
        namespace=office.client.namespace, task_queue=TaskQueue(name=TASK_QUEUE), identity="v1.7.0 [] 1@old"
    )
    with suppress(RPCError):
        await office.client.workflow_service.poll_workflow_task_queue(poll, timeout=timedelta(seconds=3))

    monkeypatch.setattr(workflow_upgrade, "WORKER_CHECK_SECONDS", 0.1)
    upgrading = asyncio.create_task(upgrade(office))
    await wait_until(lambda: caplog.text.count("upgrade.waiting_for_old_workers"), lambda count: count > 1)
    assert await map_open_run_ids(office) == old_run_ids

    monkeypatch.setattr(connection, "WORKER_POLLS_WITHIN", timedelta())
    await upgrading
    assert set((await map_open_run_ids(office)).values()).isdisjoint(old_run_ids.values())


async def test_a_scheduled_run_of_an_earlier_release_is_replaced(office):
    schedule = office.client.get_schedule_handle(MORNING_EMAILS)
    await schedule.delete()
    old_action = ScheduleActionStartWorkflow("LettersWorkflow", id=MORNING_EMAILS, task_queue=TASK_QUEUE)
    old_schedule = replace(MORNING_EMAIL_SCHEDULE, action=old_action)
    await office.client.create_schedule(MORNING_EMAILS, old_schedule, trigger_immediately=True)
    await wait_until(schedule.describe, lambda description: description.info.running_actions)

    await register_attributes_and_schedules(office.client)
    await upgrade(office)
    old_runs = f'{RUNNING} AND WorkflowType = "LettersWorkflow"'
    await wait_until(lambda: office.client.count_workflows(old_runs), lambda runs: runs.count == 0)
    new_runs = f'WorkflowType = "EmailWorkflow" AND TemporalScheduledById = "{MORNING_EMAILS}"'
    await wait_until(lambda: office.client.count_workflows(new_runs), lambda runs: runs.count > 0)


async def test_the_portals_schedule_is_deleted(office):
    schedule = await office.client.create_schedule("portal", MORNING_EMAIL_SCHEDULE)
    run_sql(office.database, f"INSERT INTO pending_upgrades (name) VALUES ('{DELETE_PORTAL_SCHEDULE}')")

    await upgrade(office)
    with pytest.raises(RPCError):
        await schedule.describe()
    assert office.database.upgrades.list_pending() == ()


async def test_the_status_of_an_old_closed_run_comes_from_the_database_without_a_replay(office, monkeypatch):
    nomination = await office.create_nomination_at("in_bloc")
    case = await office.act_on_nomination(nomination, Withdraw(office.officer(FIRST_UNIT), "Đề nghị lại năm sau"))
    await office.wait_for_workflow_end(nomination)

    monkeypatch.setattr(WorkflowHandle, "query", query := AsyncMock())
    workflow = await describe_case_workflow(office.client, office.database.case_queries, case)
    assert (workflow.is_from_database, workflow.status.stage) == (True, "withdrawn")
    query.assert_not_called()


async def test_a_case_that_temporal_refuses_is_named_and_skipped(office, monkeypatch, caplog):
    await office.create_nominations_at(count=2, stage="in_ballot")
    refused_chain, *other_chains = old_run_ids = await map_open_run_ids(office)
    build_options = StartOptionsBuilder.build_options

    async def add_oversized_memo(builder, chain, case):
        options = await build_options(builder, chain, case)
        return options | {"memo": {"padding": "x" * 3_000_000}} if chain == refused_chain else options

    monkeypatch.setattr(StartOptionsBuilder, "build_options", add_oversized_memo)
    await upgrade(office)

    run_ids = await map_open_run_ids(office)
    assert [chain for chain in old_run_ids if run_ids[chain] != old_run_ids[chain]] == other_chains
    assert [record.chain for record in caplog.records if record.msg == "case.skipped"] == [refused_chain]

    repairs = WorkflowRepairer(office.client, office.database, load_rule_packs())
    report = await repair_all(office.database, repairs)
    assert [(case_gap.chain, case_gap.gap) for case_gap in report.gaps_after] == [(refused_chain, Gap.GONE)]


async def test_a_listed_run_that_does_not_exist_hides_no_real_one(office, monkeypatch):
    await office.create_nomination_at("in_bloc")
    old_run_ids = await map_open_run_ids(office)
    await wait_until(lambda: office.client.count_workflows(RUNNING), lambda runs: runs.count == len(old_run_ids))
    list_workflows = office.client.list_workflows

    async def list_with_lost_runs(*query, **options):
        async for run in list_workflows(*query, **options):
            yield run
            lost_run = copy(run)
            lost_run.run_id = str(uuid4())
            yield lost_run

    monkeypatch.setattr(office.client, "list_workflows", list_with_lost_runs)
    await upgrade(office)
    assert set((await map_open_run_ids(office)).values()).isdisjoint(old_run_ids.values())
