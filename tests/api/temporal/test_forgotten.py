"""The check of the audit log against Temporal: which acts it covers, and what an outage does."""

import asyncio
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any, cast
from uuid import uuid4

import pytest
from temporalio import workflow
from temporalio.client import Client, RPCError, WorkflowUpdateStage
from temporalio.service import RPCStatusCode
from temporalio.worker import Worker

from api.services.temporal.errors import translate_temporal_errors
from api.services.temporal.lost_updates import INITIAL_LOOKBACK, SETTLED_AFTER, LostUpdateRecovery
from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.history.queries import HistoryFilter
from suyton.adapters.persistence.transactions import Page
from suyton.domain.audit import Entry, SealedEntry
from suyton.domain.authority import SYSTEM_ACTOR
from workflows.base.recovery import RecoverableWorkflow
from workflows.messages import UnknownAct

pytestmark = pytest.mark.slow

NOW = datetime(2023, 12, 1, 8, tzinfo=UTC)


def act(chain: str, key: str, by: str = "truong-ban") -> SealedEntry:
    entry = Entry(chain, key, "a:b:c", NOW, by, by, "", "", "", "")
    return SealedEntry(1, "", "", entry)


@dataclass
class FakeAuditLog:
    """A fake audit log that returns one entry per page, newest first."""

    acts: list[SealedEntry]
    asked: list[HistoryFilter] = field(default_factory=list)

    def list_audit_entries(self, filters: HistoryFilter, cursor: str, limit: int) -> Page[SealedEntry]:
        self.asked.append(filters)
        place = int(cursor or "0")
        more = str(place + 1) if place + 1 < len(self.acts) else ""
        return Page(tuple(self.acts[place : place + 1]), more)


@dataclass
class FakeTemporal:
    known: set[str] = field(default_factory=set)
    over: set[str] = field(default_factory=set)
    away: bool = False
    told: list[str] = field(default_factory=list)
    _at: str = ""

    def get_workflow_handle(self, workflow_id: str) -> "FakeTemporal":
        self._at = workflow_id
        return self

    def get_update_handle(self, key: str) -> "FakeTemporal":
        self._at = key
        return self

    async def result(self, **_: Any) -> None:
        if self.away:
            raise RPCError("away", RPCStatusCode.UNAVAILABLE, b"")
        if self._at not in self.known:
            raise RPCError("update not found", RPCStatusCode.NOT_FOUND, b"")

    async def signal(self, signal, unknown: UnknownAct, **_: Any) -> None:
        assert signal is RecoverableWorkflow.catch_up
        if self._at in self.over:
            raise RPCError("workflow over", RPCStatusCode.NOT_FOUND, b"")
        self.told.append(f"{self._at} {unknown.key}")

    async def restart_if_lost(self, chain: str) -> bool:
        return chain not in self.over


def watch(audit_log: FakeAuditLog, temporal: FakeTemporal) -> LostUpdateRecovery:
    return LostUpdateRecovery(cast(CaseQueries, audit_log), cast(Client, temporal), temporal.restart_if_lost)


async def test_only_a_persons_latest_act_that_its_running_case_does_not_know_is_reported():
    audit_log = FakeAuditLog(
        [
            act("decision:known", "k1"),
            act("decision:forgotten", "k2"),
            act("decision:forgotten", "k3"),
            act("round:moved-on", "k4", SYSTEM_ACTOR.account_id),
            act("round:moved-on", "k5"),
            act("nomination:over", "k6"),
            act("unit:so-tai-chinh", "k7"),
        ]
    )
    temporal = FakeTemporal(known={"k1"}, over={"nomination:over"})
    assert await watch(audit_log, temporal).recover_lost_acts(NOW) == 1
    assert temporal.told == ["decision:forgotten k2"]


async def test_what_was_not_checked_while_temporal_was_unavailable_is_checked_later():
    audit_log, temporal = FakeAuditLog([act("sitting:s", "k")]), FakeTemporal(away=True)
    looking = watch(audit_log, temporal)
    with pytest.raises(RPCError):
        await looking.recover_lost_acts(NOW)
    temporal.away = False
    later = NOW + SETTLED_AFTER
    assert await looking.recover_lost_acts(later) == 1
    await looking.recover_lost_acts(later + SETTLED_AFTER)
    assert [one.since for one in audit_log.asked] == [
        NOW - SETTLED_AFTER - INITIAL_LOOKBACK,
        later - SETTLED_AFTER - INITIAL_LOOKBACK,
        later - SETTLED_AFTER,
    ]
    assert [one.before for one in audit_log.asked][-1] == later


@workflow.defn(sandboxed=False)
class NeverAnswers:
    @workflow.run
    async def run(self) -> None:
        await workflow.wait_condition(lambda: False)

    @workflow.update
    async def act(self) -> None:
        await workflow.wait_condition(lambda: False)


async def test_a_service_that_stops_while_it_waits_for_temporal_does_stop(dev_server):
    """Temporal's client calls a cancelled wait a time-out, after which one would go on."""
    client, chain = dev_server.client, f"sitting:{uuid4()}"
    async with Worker(client, task_queue=chain, workflows=[NeverAnswers]):
        case = await client.start_workflow(NeverAnswers.run, id=chain, task_queue=chain)
        sent = await case.start_update("act", id="k", wait_for_stage=WorkflowUpdateStage.ACCEPTED)

        async def await_answer() -> None:
            with translate_temporal_errors():
                await sent.result()

        looking = LostUpdateRecovery(FakeAuditLog([act(chain, "k")]), client, FakeTemporal().restart_if_lost)
        for wait in (looking.run_once, await_answer):
            task = asyncio.create_task(wait())
            await asyncio.sleep(0.5)
            task.cancel()
            with pytest.raises(asyncio.CancelledError):
                await task
        await case.terminate()
