"""Starts the workflows of imports of earlier awards."""

from temporalio.client import Client
from temporalio.common import WorkflowIDConflictPolicy

from activities.features.history_import import HistoryBatch
from suyton.adapters.features.history_import.store import SqlHistoryImports
from suyton.adapters.temporal import TASK_QUEUE
from suyton.adapters.temporal.connection import RPC_LIMIT
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.features.history_import.model import ImportStage
from workflows.base.history_version import MEMO
from workflows.features.history_import import HistoryImportWorkflow, HistoryUndoWorkflow


async def start_import_workflows(imports: SqlHistoryImports, client: Client) -> None:
    for case in await run_in_threadpool(imports.list_running_imports):
        is_undo = case.stage is ImportStage.UNDOING
        await client.start_workflow(
            HistoryUndoWorkflow.run if is_undo else HistoryImportWorkflow.run,
            HistoryBatch(case.id),
            id=f"{case.chain}:undo" if is_undo else case.chain,
            task_queue=TASK_QUEUE,
            memo=MEMO,
            id_conflict_policy=WorkflowIDConflictPolicy.USE_EXISTING,
            rpc_timeout=RPC_LIMIT,
        )
