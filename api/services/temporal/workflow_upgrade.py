"""Migrates the running workflows of an earlier release, once, before the first new worker polls.

Every step can be repeated, so an upgrade that was killed goes on at the next start.
"""

import logging
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from functools import cached_property

from temporalio.api.enums.v1 import EventType
from temporalio.api.history.v1 import HistoryEvent
from temporalio.client import Client, WorkflowExecutionStatus, WorkflowHistory
from temporalio.runtime import Runtime, TelemetryConfig
from temporalio.worker import Replayer, UnsandboxedWorkflowRunner

from api.services.temporal.errors import NotRunning, send_signal, translate_workflow_not_found
from api.services.temporal.workflow_repair import CaseGap, Gap, WorkflowRepairer
from suyton.adapters.payloads.rules_by_hash import RulesMissingFromDatabase
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.maintenance.data_repairs import BrokenChain
from suyton.adapters.persistence.maintenance.pending_upgrades import RESTART_OLD_RUNS, START_LOST_DEADLINES
from suyton.adapters.temporal.connection import RPC_LIMIT
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.errors import DomainError
from suyton.ports import Rulebooks
from suyton.version import VERSION
from workflows.base.recovery import RecoverableWorkflow
from workflows.messages import UnknownAct

PROGRESS_EVERY_CASES = 500

log = logging.getLogger("suyton.upgrade")


class RunningCaseUpgrade:
    def __init__(self, client: Client, database: Database, load_rulebooks: Callable[[], Rulebooks]) -> None:
        self._client = client
        self._database = database
        self._load_rulebooks = load_rulebooks
        self._run_id = ""
        """The run whose history is being replayed."""
        self._restarted_count = 0

    async def run(self, workflows: Sequence[type], must_stop: Callable[[], bool]) -> None:
        """Store undelivered messages, start lost deadlines, and restart each run that cannot replay."""
        await run_in_threadpool(self._database.upgrades.store_unsent_messages_once)
        await self._start_lost_deadlines()
        if await run_in_threadpool(self._database.progress.list_open_case_chains):
            await self._restart_old_runs(workflows, must_stop)
        if not must_stop():
            await run_in_threadpool(self._database.upgrades.mark_done, RESTART_OLD_RUNS)

    @cached_property
    def _repairs(self) -> WorkflowRepairer:
        return WorkflowRepairer(self._client, self._database, self._load_rulebooks())

    async def _start_lost_deadlines(self) -> None:
        for case_id in await run_in_threadpool(self._database.upgrades.list_ids_without_deadline):
            with suppress(BrokenChain, DomainError):  # `suyton verify` reports such a case
                await run_in_threadpool(self._database.data_repairs.start_lost_deadline, case_id, datetime.now(UTC))
                await send_signal(
                    self._client, f"nomination:{case_id}", RecoverableWorkflow.catch_up, UnknownAct(key="")
                )
        await run_in_threadpool(self._database.upgrades.mark_done, START_LOST_DEADLINES)

    async def _restart_old_runs(self, workflows: Sequence[type], must_stop: Callable[[], bool]) -> None:
        replayer = Replayer(
            workflows=workflows,
            data_converter=self._client.data_converter,
            workflow_runner=UnsandboxedWorkflowRunner(),
            namespace=self._client.namespace,
            build_id=VERSION,
            runtime=Runtime(telemetry=TelemetryConfig(logging=None)),  # or an expected failure looks like a fault
            debug_mode=True,  # on a busy machine, the deadlock detector would fail a sound run
        )

        chains = await self._repairs.list_live_chains()
        async with replayer.workflow_replay_iterator(self._fetch_histories(chains)) as results:
            async for result in results:
                if failure := result.replay_failure:
                    chain = result.history.workflow_id
                    log.info("upgrade.cannot_replay", extra={"chain": chain, "reason": str(failure)})
                    await self._restart(chain, self._run_id)
                if must_stop():
                    return
        log.info("upgrade.finished", extra={"cases": len(chains), "restarted": self._restarted_count})

    async def _fetch_histories(self, chains: Sequence[str]) -> AsyncIterator[WorkflowHistory]:
        """Yield each case's workflow history. Start a missing run, which an interrupted upgrade may have terminated."""
        for checked_count, chain in enumerate(chains):
            if checked_count % PROGRESS_EVERY_CASES == 0:
                log.info("upgrade.checking", extra={"checked": checked_count, "cases": len(chains)})

            self._run_id = await self._find_running_run_id(chain)
            if not self._run_id:
                await self._restart(chain, run_id="")
                continue

            handle = self._client.get_workflow_handle(chain, run_id=self._run_id)
            events = _drop_unfinished_task((await handle.fetch_history(rpc_timeout=RPC_LIMIT)).events)
            if events and await self._is_readable(events[0]):
                yield WorkflowHistory(chain, events)

    async def _find_running_run_id(self, chain: str) -> str:
        with suppress(NotRunning), translate_workflow_not_found():
            run = await self._client.get_workflow_handle(chain).describe(rpc_timeout=RPC_LIMIT)
            return run.run_id if run.status is WorkflowExecutionStatus.RUNNING else ""
        return ""

    async def _is_readable(self, start_event: HistoryEvent) -> bool:
        """Return whether the run's input decodes, which needs its rules. A wrong key raises PayloadUnreadable."""
        with suppress(RulesMissingFromDatabase):  # `suyton repair` reports it
            if codec := self._client.data_converter.payload_codec:
                await codec.decode(start_event.workflow_execution_started_event_attributes.input.payloads)
            return True
        return False

    async def _restart(self, chain: str, run_id: str) -> None:
        stored_progress = await run_in_threadpool(self._database.progress.get_revision_and_closed_flag, chain)
        if stored_progress.revision and (run_id or not stored_progress.is_closed):
            gap = CaseGap(chain, Gap.SILENT if run_id else Gap.GONE, stored_progress.revision, run_id=run_id)
            await self._repairs.restart_workflows([gap])
            self._restarted_count += 1


def _drop_unfinished_task(events: Sequence[HistoryEvent]) -> Sequence[HistoryEvent]:
    """Drop the history events from the first unfinished workflow task on; drop all if no task was completed."""
    last_completed_position = None
    for position, event in enumerate(events):
        if event.event_type == EventType.EVENT_TYPE_WORKFLOW_TASK_COMPLETED:
            last_completed_position = position
    if last_completed_position is None:
        return ()

    for position in range(last_completed_position, len(events)):
        if events[position].event_type == EventType.EVENT_TYPE_WORKFLOW_TASK_SCHEDULED:
            return events[:position]
    return events[:]
