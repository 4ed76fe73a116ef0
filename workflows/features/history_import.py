"""The workflows that import a province's earlier awards, and that undo such an import.

The database holds the number of the batch that is due, and moves it on in the transaction that writes the batch. So a
retried activity writes nothing twice, and a workflow that is started again, or whose database was restored from a
backup, goes on from the right batch. Pages read the progress there too.
"""

from collections.abc import Callable
from dataclasses import replace

from temporalio import workflow

from activities.features.history_import import HistoryBatch, HistoryImportActivities
from workflows.base import timeouts_and_retries
from workflows.base.history_version import MEMO


@workflow.defn
class HistoryImportWorkflow:
    """Adds an import's batches to the records, until all are written or the import is undone."""

    @workflow.run
    async def run(self, batch: HistoryBatch) -> None:
        await _run_batches(HistoryImportActivities.import_history_batch, batch)


@workflow.defn
class HistoryUndoWorkflow:
    """Takes an import's batches off the records."""

    @workflow.run
    async def run(self, batch: HistoryBatch) -> None:
        await _run_batches(HistoryImportActivities.undo_history_batch, batch)


async def _run_batches(
    run_batch: Callable[[HistoryImportActivities, HistoryBatch], int | None], batch: HistoryBatch
) -> None:
    """Run the batches one at a time, so that other acts can use the database between them."""
    for _ in range(timeouts_and_retries.HISTORY_BATCHES_PER_RUN):
        next_number = await workflow.execute_activity_method(
            run_batch, batch, summary=f"batch {batch.number + 1}", **timeouts_and_retries.RETRY_FOREVER_OPTIONS
        )
        if next_number is None:
            return
        batch = replace(batch, number=next_number)
    workflow.continue_as_new(batch, memo=MEMO)
