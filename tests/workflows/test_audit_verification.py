"""The audit log is verified automatically, and the result is stored."""

import asyncio
from unittest.mock import patch

import pytest
from sqlalchemy import text
from temporalio.client import ScheduleHandle
from temporalio.service import RPCError, RPCStatusCode
from temporalio.testing import ActivityEnvironment

from activities.audit_verification import VerificationActivities
from suyton.adapters.persistence.database import Database
from tests.adapters.persistence import samples
from tests.environments.temporal import running_dev_server
from tests.factories.held_files import HeldFiles
from tests.support.papers.plain_papers import build_plain_paperwork
from tests.support.waiting import wait_until
from worker import build_worker
from workflows.base.ids import VERIFICATION
from workflows.namespace_setup import register_attributes_and_schedules

pytestmark = pytest.mark.slow


def truncate_one_of_two_chains(database: Database) -> str:
    """Somebody who owns the database has cut the end off one chain; names it."""
    database.cases.record_round(samples.build_open_round_step(2022))
    database.cases.record_round(samples.build_open_round_step(2023))
    changed = samples.new_round(year=2023).chain
    with database.engine.begin() as connection:
        cut = text("UPDATE audit_chains SET length = 2 WHERE chain = :chain")
        connection.execute(cut, {"chain": changed})
    return changed


@pytest.mark.timeout(30)
async def test_a_new_installation_verifies_its_audit_log_by_itself(sqlite_database):
    changed = truncate_one_of_two_chains(sqlite_database)
    async with running_dev_server() as server:
        client = server.client
        await asyncio.gather(register_attributes_and_schedules(client), register_attributes_and_schedules(client))
        async with build_worker(client, sqlite_database, build_plain_paperwork()):
            result, *_ = await wait_until(sqlite_database.verifications.list_latest_results)
        assert (result.chains, result.broken) == (2, 1)
        assert [link.chain for link in result.links] == [changed]
        schedule = client.get_schedule_handle(VERIFICATION)
        await schedule.pause()
        await register_attributes_and_schedules(client)
        assert (await schedule.describe()).schedule.state.paused


async def test_a_schedule_that_does_not_answer_is_replaced_and_stays_paused():
    async def list_paused():
        return [
            listing.id
            async for listing in await client.list_schedules()
            if listing.schedule and listing.schedule.state.paused
        ]

    async with running_dev_server() as server:
        client = server.client
        await register_attributes_and_schedules(client)
        schedule = client.get_schedule_handle(VERIFICATION)
        await schedule.pause()
        before = await schedule.describe()
        await wait_until(list_paused)
        timeout = RPCError("Timeout expired", RPCStatusCode.CANCELLED, b"")
        with patch.object(ScheduleHandle, "update", side_effect=timeout):
            await register_attributes_and_schedules(client)
        after = await schedule.describe()
        assert after.info.created_at > before.info.created_at
        assert after.schedule.state.paused


async def test_a_walk_that_was_ended_is_not_made_again(database):
    changed = truncate_one_of_two_chains(database)
    activities = VerificationActivities(database.verifications, HeldFiles())
    first = await ActivityEnvironment().run(activities.verify_audit_log, "run-1")
    assert [link.chain for link in first.links] == [changed]
    database.cases.record_round(samples.build_open_round_step(2024))
    assert await ActivityEnvironment().run(activities.verify_audit_log, "run-1") == first
    assert (await ActivityEnvironment().run(activities.verify_audit_log, "run-2")).chains == 3
    assert [result.id for result in database.verifications.list_latest_results(5)] == ["run-2", "run-1"]
