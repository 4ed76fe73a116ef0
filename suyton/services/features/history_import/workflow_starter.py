"""Starts the workflows of imports of earlier awards."""

from temporalio.client import Client
from temporalio.common import WorkflowIDConflictPolicy

from activities.features.history_import import HistoryBatch
from suyton.adapters.features.history_import.store import SqlHistoryImports
from suyton.adapters.temporal import TASK_QUEUE
from suyton.adapters.temporal.connection import RPC_LIMIT
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.features.history_import.model import ImportStage
from suyton.services.background.periodic_task import PeriodicTask
from workflows.base.history_version import MEMO
from workflows.features.history_import import HistoryImportWorkflow, HistoryUndoWorkflow


class HistoryImportStarter(PeriodicTask):
    """Starts the workflow of each running import or undo, also after a Temporal outage or restore."""

    name = "history_imports"
    pause_seconds = 120.0
    retry_seconds = 8.0

    def __init__(self, imports: SqlHistoryImports, client: Client) -> None:
        super().__init__()
        self._imports = imports
        self._client = client

    async def run_once(self) -> None:
        for case in await run_in_threadpool(self._imports.list_running_imports):
            is_undo = case.stage is ImportStage.UNDOING
            await self._client.start_workflow(
                HistoryUndoWorkflow.run if is_undo else HistoryImportWorkflow.run,
                HistoryBatch(case.id),
                id=f"{case.chain}:undo" if is_undo else case.chain,
                task_queue=TASK_QUEUE,
                memo=MEMO,
                id_conflict_policy=WorkflowIDConflictPolicy.USE_EXISTING,
                rpc_timeout=RPC_LIMIT,
            )
