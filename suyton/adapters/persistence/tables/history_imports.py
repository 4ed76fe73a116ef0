"""Tables for imports of earlier awards, and the records that each has changed."""

from datetime import datetime

from sqlalchemy import Index
from sqlalchemy.orm import Mapped, mapped_column

from suyton.adapters.persistence.tables.base import Base, EnumText, StateRow, deferred_json_column
from suyton.domain.features.history_import.model import HistoryImport, ImportStage


class HistoryImportRow(StateRow):
    """An import. Its counters change with each batch, and enter the audit log when it ends."""

    __tablename__ = "history_imports"

    province_id: Mapped[str]
    stage: Mapped[ImportStage] = mapped_column(EnumText(ImportStage))
    started_at: Mapped[datetime]
    state: Mapped[HistoryImport] = deferred_json_column(HistoryImport)
    next_batch: Mapped[int] = mapped_column(default=0)
    facts_added: Mapped[int] = mapped_column(default=0)
    records_created: Mapped[int] = mapped_column(default=0)
    records_removed: Mapped[int] = mapped_column(default=0)


class ImportedRecordRow(Base):
    """A record that a batch of an import has changed."""

    __tablename__ = "imported_records"
    __table_args__ = (Index(None, "subject_id"),)

    import_id: Mapped[str] = mapped_column(primary_key=True)
    batch: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    subject_id: Mapped[str] = mapped_column(primary_key=True)
    is_new: Mapped[bool]
    namesake_id: Mapped[str]
    overlap: Mapped[str] = mapped_column(server_default="")
    """The JSON of the `Overlap` with earlier imports, or empty."""


IS_IMPORT_IN_FORCE = HistoryImportRow.stage.not_in([ImportStage.UNDOING, ImportStage.UNDONE])
