"""A signal whose name an old worker does not know is not lost for good."""

from contextlib import asynccontextmanager, contextmanager

import pytest
from temporalio import workflow

from suyton.domain.signals import LIST_SIGNALS
from tests.fixtures.offices import at_work, close, office_of
from workflows.nomination import NominationWorkflow


@asynccontextmanager
async def old_worker(office):
    """Run lists as today, but nominations as a worker that knows only the signal `hear`."""
    handlers = workflow._Definition.must_from_class(NominationWorkflow).signals
    with pytest.MonkeyPatch.context() as patch:
        for name in LIST_SIGNALS.values():
            patch.delitem(handlers, name)
        async with at_work(office):
            yield


@contextmanager
def old_lists():
    with pytest.MonkeyPatch.context() as patch:
        for act in LIST_SIGNALS:
            patch.setitem(LIST_SIGNALS, act, "hear")
        yield


async def assert_signal_ignored(office, nomination, stage):
    await office.client.get_workflow_handle(f"nomination:{nomination}").query("known")
    assert office.stage(nomination) == stage


@pytest.fixture
def office(dev_server, sqlite_database):
    return office_of(dev_server, sqlite_database)


async def test_a_new_worker_applies_an_ignored_signal_with_the_next_one(office):
    async with old_worker(office):
        with old_lists():
            nomination = await office.bring_one("awaiting_council")
        sitting = await office.convene([nomination])
        await assert_signal_ignored(office, nomination, "awaiting_council")
    async with at_work(office):
        await office.attend(sitting, office.members)
        await office.vote(office.members, [nomination])
        await office.reaches(nomination, "awaiting_decision")
        await close(office)


async def test_the_relay_delivers_an_ignored_last_signal(office):
    async with old_worker(office):
        with old_lists():
            nomination, _, decision = await office.bring_to_signer()
        await office.sign(decision)
        await office.client.get_workflow_handle(f"decision:{decision}").result()
        await assert_signal_ignored(office, nomination, "in_signing")
    async with at_work(office):
        await office.relay()
        await office.reaches(nomination, "awarded")
        await close(office)
