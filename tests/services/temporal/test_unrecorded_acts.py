"""The check of the audit log against Temporal: which acts it covers."""

import asyncio
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import partial
from typing import Any
from uuid import uuid4

import pytest
from temporalio import workflow
from temporalio.client import RPCError, WorkflowUpdateStage
from temporalio.service import RPCStatusCode
from temporalio.worker import Worker

from suyton.adapters.persistence.history.entry_filters import HistoryFilter
from suyton.adapters.persistence.paging import Page
from suyton.domain.audit import Entry, SealedEntry
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.services.temporal.errors import translate_temporal_errors
from suyton.services.temporal.unrecorded_acts import list_cases_with_unknown_act

pytestmark = pytest.mark.slow

NOW = datetime(2023, 12, 1, 8, tzinfo=UTC)


def act(chain: str, key: str, by: str = "truong-ban") -> SealedEntry:
    entry = Entry(
        chain=chain,
        key=key,
        tag="a:b:c",
        at=NOW,
        account_id=by,
        account_name=by,
        role="",
        scope_id="",
        stage_from="",
        stage_to="",
    )
    return SealedEntry(1, "", "", entry)


@dataclass
class FakeAuditLog:
    """A fake audit log that returns one entry per page, newest first."""

    acts: list[SealedEntry]

    def list_audit_entries(self, filters: HistoryFilter, cursor: str, limit: int) -> Page[SealedEntry]:
        place = int(cursor or "0")
        more = str(place + 1) if place + 1 < len(self.acts) else ""
        return Page(tuple(self.acts[place : place + 1]), more)


@dataclass
class FakeTemporal:
    """Knows only the updates whose keys are in ``known``."""

    known: set[str] = field(default_factory=set)
    _at: str = ""

    def get_workflow_handle(self, workflow_id: str) -> "FakeTemporal":
        self._at = workflow_id
        return self

    def get_update_handle(self, key: str) -> "FakeTemporal":
        self._at = key
        return self

    async def result(self, **_: Any) -> None:
        if self._at not in self.known:
            raise RPCError("update not found", RPCStatusCode.NOT_FOUND, b"")


async def test_only_a_persons_latest_act_that_temporal_does_not_know_is_reported():
    audit_log = FakeAuditLog(
        [
            act("decision:known", "k1"),
            act("decision:forgotten", "k2"),
            act("decision:forgotten", "k3"),
            act("round:moved-on", "k4", SYSTEM_ACTOR.account_id),
            act("round:moved-on", "k5"),
            act("unit:so-tai-chinh", "k7"),
        ]
    )
    assert await list_cases_with_unknown_act(audit_log, FakeTemporal(known={"k1"}), NOW, NOW) == ["decision:forgotten"]


@workflow.defn(sandboxed=False)
class NeverAnswers:
    @workflow.run
    async def run(self) -> None:
        await workflow.wait_condition(lambda: False)

    @workflow.update
    async def act(self) -> None:
        await workflow.wait_condition(lambda: False)


async def test_a_service_can_stop_while_waiting_for_temporal(dev_server):
    """Temporal's client calls a cancelled wait a time-out, after which one would go on."""
    client = dev_server.client
    chain = f"sitting:{uuid4()}"
    async with Worker(client, task_queue=chain, workflows=[NeverAnswers]):
        case = await client.start_workflow(NeverAnswers.run, id=chain, task_queue=chain)
        sent = await case.start_update("act", id="k", wait_for_stage=WorkflowUpdateStage.ACCEPTED)

        async def await_answer() -> None:
            with translate_temporal_errors():
                await sent.result()

        look = partial(list_cases_with_unknown_act, FakeAuditLog([act(chain, "k")]), client, NOW, NOW)
        for wait in (look, await_answer):
            task = asyncio.create_task(wait())
            await asyncio.sleep(0.5)
            task.cancel()
            with pytest.raises(asyncio.CancelledError):
                await task
        await case.terminate()
