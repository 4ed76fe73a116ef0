"""A reminder is sent if its time came during the wait, and only then."""

from datetime import timedelta

import pytest

from suyton.domain.sitting.requests import Postpone
from tests.environments.offices import run_office, terminate_workflows
from tests.support.case_driver import FIRST_UNIT
from tests.support.waiting import wait_until
from workflows.messages import RoundCase

pytestmark = pytest.mark.slow


async def test_a_ballot_or_sitting_at_short_notice_brings_no_reminder(time_skipping, sqlite_database):
    async with run_office(time_skipping, sqlite_database) as office:
        sitting, _ = await office.create_sitting_with_nominations()
        await office.record_presence(sitting, office.members[:-1], closes_in=timedelta(days=1))
        await time_skipping.sleep(timedelta(hours=1))
        assert await office.count_notices(office.members[0]) == {"sitting_convened": 1}
        absent = await office.count_notices(office.members[-1])
        assert absent == {"sitting_convened": 1, "opinion_asked": 1}
        assert (await office.count_notices(office.officer(FIRST_UNIT)))["ballot_reminder"] == 0


async def test_a_moved_deadline_begins_a_new_wait(time_skipping, sqlite_database):
    async with run_office(time_skipping, sqlite_database) as office:
        sitting, _ = await office.create_sitting_with_nominations()

        async def postpone_and_wait(by: int, wait: int) -> int:
            request = Postpone(office.secretary, await office.time_from_now(days=by), "Trùng lịch")
            await office.send_update(f"sitting:{sitting}", request)
            await time_skipping.sleep(timedelta(days=wait))
            return (await office.count_notices(office.members[0]))["sitting_convened"] - 1

        assert await postpone_and_wait(by=30, wait=31) == 1
        assert await postpone_and_wait(by=1, wait=2) == 1, "too near for a second reminder"
        assert await postpone_and_wait(by=30, wait=31) == 2


async def test_a_reminder_that_fell_due_while_the_case_was_lost_is_sent(time_skipping, sqlite_database):
    async with run_office(time_skipping, sqlite_database) as office:
        await office.open_round(timedelta(days=30))
        await terminate_workflows(office)
        await time_skipping.sleep(timedelta(days=29, hours=12))
        unit = office.officer(FIRST_UNIT)
        assert await office.count_notices(unit) == {}
        case = RoundCase(office.round, office.rulebook)
        await office.start_workflow("BlocRoundWorkflow", office.round_chain, case)
        await wait_until(lambda: office.count_notices(unit), lambda told: told == {"scores_reminder": 1})
