"""The path of an import of earlier awards."""

from io import BytesIO
from unittest.mock import patch
from uuid import uuid4

from activities.features.history_import import HistoryBatch
from suyton.adapters.features.history_import.store import encode_batches
from suyton.demo.invented_award_history import invent_history
from suyton.domain.features.history_import import plan as history_plan
from suyton.domain.procedure import Act
from tests.environments.province import actor, province_file
from tests.support.office import Office
from workflows.features.history_import import HistoryImportWorkflow, HistoryUndoWorkflow


async def earlier_awards_imported_and_undone(office: Office) -> None:
    """An import is written in several batches, then undone."""
    demo = province_file()
    imports = office.database.history_imports
    store = office.paperwork.store
    import_id = f"h-{uuid4().hex[:10]}"
    officer = actor("so-noi-vu")
    now = await office.now()
    rows = invent_history(demo.units[:1], 2022, 1)
    plan = imports.plan_import(rows, demo.province.standing_body_id, range(2020, 2023))
    file = store.put(BytesIO(b"list"), "text/csv", "list.csv", "history_list")
    with patch.object(history_plan, "ROWS_PER_BATCH", 1):
        imports.start_import(
            import_id, demo.province, file, encode_batches(plan.changes), store, Act(import_id, officer, now)
        )

    handle = await office.start_workflow(
        HistoryImportWorkflow.run, f"history_import:{import_id}", HistoryBatch(import_id)
    )
    await handle.result()
    progress = imports.get_progress(import_id)
    assert (progress.history_import.stage, progress.facts_added) == (
        "history_imported",
        sum(len(row.facts) for row in rows),
    )

    imports.start_undo(import_id, "Gửi nhầm", officer, "undo", now)
    handle = await office.start_workflow(HistoryUndoWorkflow.run, f"history_undo:{import_id}", HistoryBatch(import_id))
    await handle.result()
    assert not imports.list_running_imports()
