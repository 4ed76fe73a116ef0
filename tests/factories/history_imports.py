"""Runs imports of earlier awards without Temporal."""

from suyton.adapters.persistence.database import Database
from suyton.domain.features.history_import.model import ImportStage
from suyton.ports import DocumentStore


def finish_running_imports(database: Database, store: DocumentStore) -> None:
    """Run the remaining batches of each import or undo, as its workflow would."""
    imports = database.history_imports
    for case in imports.list_running_imports():
        batch: int | None = 0
        while batch is not None:
            is_undo = case.stage is ImportStage.UNDOING
            batch = imports.undo_batch(case.id, batch) if is_undo else imports.import_batch(case.id, batch, store)
