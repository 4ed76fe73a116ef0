"""A signal whose name an old worker does not know is not lost for good."""

from contextlib import asynccontextmanager, contextmanager

import pytest
from temporalio import workflow

from suyton.domain.case_messages import LIST_SIGNALS
from tests.environments.offices import build_office, running_worker, terminate_workflows
from workflows.bloc_round import BlocRoundWorkflow
from workflows.decision import DecisionWorkflow
from workflows.nomination import NominationWorkflow
from workflows.sitting import SittingWorkflow

pytestmark = pytest.mark.slow


@asynccontextmanager
async def old_worker(office):
    """Run lists as today, but nominations as a worker that knows only the signal `hear`."""
    handlers = workflow._Definition.must_from_class(NominationWorkflow).signals
    with pytest.MonkeyPatch.context() as patch:
        for name in LIST_SIGNALS.values():
            patch.delitem(handlers, name)
        async with running_worker(office):
            yield


@contextmanager
def old_lists():
    with pytest.MonkeyPatch.context() as patch:
        for act in LIST_SIGNALS:
            patch.setitem(LIST_SIGNALS, act, "hear")
        for cls in (BlocRoundWorkflow, SittingWorkflow, DecisionWorkflow):
            patch.setattr(cls, "_route_signals", {})
        yield


async def assert_signal_ignored(office, nomination, stage):
    await office.client.get_workflow_handle(f"nomination:{nomination}").query("known")
    assert office.get_stage(nomination) == stage


@pytest.fixture
def office(dev_server, sqlite_database):
    return build_office(dev_server, sqlite_database)


async def test_a_new_worker_applies_an_ignored_signal_with_the_next_one(office):
    async with old_worker(office):
        with old_lists():
            nomination = await office.create_nomination_at("awaiting_council")
        sitting = await office.convene([nomination])
        await assert_signal_ignored(office, nomination, "awaiting_council")
    async with running_worker(office):
        await office.record_presence(sitting, office.members)
        await office.cast_votes(office.members, [nomination])
        await office.wait_for_stage(nomination, "awaiting_decision")
        await terminate_workflows(office)


async def test_the_relay_delivers_an_ignored_last_signal(office):
    async with old_worker(office):
        with old_lists():
            nomination, _, decision = await office.create_nominations_with_draft()
        await office.sign_and_issue(decision)
        await office.client.get_workflow_handle(f"decision:{decision}").result()
        await assert_signal_ignored(office, nomination, "in_signing")
    async with running_worker(office):
        await office.relay_messages()
        await office.wait_for_stage(nomination, "awarded")
        await terminate_workflows(office)
