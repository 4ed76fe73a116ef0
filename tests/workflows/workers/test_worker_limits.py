"""A worker takes on a bounded number of workflow tasks, and finishes all that wait."""

import asyncio
import threading

import pytest

from suyton.adapters.persistence.cases.repository import SqlCaseRepository
from suyton.domain.rules.award_rules import Station
from tests.environments.offices import run_office
from tests.support.waiting import wait_until
from worker import WORKFLOW_TASKS

pytestmark = pytest.mark.slow


async def test_32_cases_at_once_take_turns_and_are_all_answered(dev_server, sqlite_database, monkeypatch):
    assert sqlite_database.connections > WORKFLOW_TASKS, "else the threads would be the limit"
    units = [f"u{number}" for number in range(32)]
    route = (Station.APPRAISAL, Station.DECISION)
    waiting = set()
    released = threading.Event()
    record = SqlCaseRepository.record_nomination

    def record_late(register, step, *more, **named):
        waiting.add(step.state.id)
        released.wait(30)
        return record(register, step, *more, **named)

    monkeypatch.setattr(SqlCaseRepository, "record_nomination", record_late)
    async with run_office(dev_server, sqlite_database) as office:
        proposing = asyncio.gather(*(office.propose_outside_bloc(*route, unit=u) for u in units))
        try:
            await wait_until(lambda: len(waiting) >= WORKFLOW_TASKS // 2)
            await asyncio.sleep(2)  # time for a worker without a limit to take more
            at_once = len(waiting)
        finally:
            released.set()
        assert {office.get_stage(case_id) for case_id in await proposing} == {"in_appraisal"}
    assert at_once <= WORKFLOW_TASKS
