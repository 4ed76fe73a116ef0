"""Previews and imports a list of earlier awards, ratings and initiatives."""

from collections.abc import Callable, Collection

from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.read_process import is_output_longer_than
from suyton.adapters.spreadsheets.sandboxed_reading import read_encoded_worksheets
from suyton.adapters.spreadsheets.user_mapping import SavedMapping, SpreadsheetMapping
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.audit import Receipt, hash_user_input
from suyton.domain.errors import ListChanged, ListFaulty
from suyton.domain.features.history_import.model import HistoryImport
from suyton.domain.features.history_import.plan import list_complete_years
from suyton.imports.context import ImportContext
from suyton.imports.earlier_awards.check_process import check_in_own_process
from suyton.imports.earlier_awards.import_context import load_history_import_context
from suyton.imports.earlier_awards.spreadsheet_check import (
    CheckedHistory,
    CheckStep,
    HistoryCheck,
    check_history_spreadsheet,
    describe_unusable_spreadsheet,
)
from suyton.imports.importer import SpreadsheetSource
from suyton.imports.preview.model import RowFilter

MAX_BYTES_CHECKED_HERE = 500_000
"""About 1,000 rows, which take less time to check than another process takes to start."""


class HistorySpreadsheet:
    """One list of earlier awards that the standing body is about to import. Raises NotAuthorised or FactInvalid."""

    def __init__(
        self,
        ctx: ImportContext,
        source: SpreadsheetSource,
        mapping: SpreadsheetMapping,
        complete_from: int | None = None,
        complete_to: int | None = None,
    ) -> None:
        self._ctx = ctx
        self._source = source
        self._pasted_text_or_file = source.pasted or source.file or ""
        self._mapping = mapping
        self._province = ctx.acts.history_imports.get_importing_province(ctx.actor, ctx.now)
        self._complete_years = list_complete_years(complete_from, complete_to, ctx.today)
        self.input_hash = hash_user_input(source.content_hash, mapping, complete_from, complete_to)

    def check(
        self,
        row_filter: RowFilter | None = None,
        compare_with: HistoryImport | None = None,
        begin_step: Callable[[CheckStep], object] = lambda _: None,
    ) -> CheckedHistory:
        """Read and check the spreadsheet without changing anything. This may block for up to two minutes.

        If the spreadsheet was imported before, compare it with what that import stored. ``compare_with`` selects
        another import to compare with.
        """
        ctx = self._ctx
        database = self._ctx.database
        import_of_same_source = ctx.acts.history_imports.find_import_by_source(
            self._province.id, self._pasted_text_or_file
        )
        earlier_import = compare_with or import_of_same_source
        # A spreadsheet's issuer is the unit that its letterhead names, or else the province.
        corrections_by_issuer_id = database.list_mappings.map_history_corrections(
            self._province.id, compare_with.id if compare_with else ""
        )
        check = HistoryCheck(
            ctx=load_history_import_context(ctx, self._province),
            mapping=self._mapping,
            saved_mappings={
                issuer_id: SavedMapping(*corrections) for issuer_id, corrections in corrections_by_issuer_id.items()
            },
            complete_years=self._complete_years,
            row_filter=row_filter or RowFilter(),
            stored_batches=ctx.acts.history_imports.read_stored_batches(earlier_import) if earlier_import else None,
            is_imported=import_of_same_source is not None and import_of_same_source == earlier_import,
        )

        try:
            with self._source.open(ctx) as content:
                encoded_worksheets = read_encoded_worksheets(content, is_long=True)
        except FileUnusable as error:
            return describe_unusable_spreadsheet(check, error)

        if is_output_longer_than(encoded_worksheets, MAX_BYTES_CHECKED_HERE):
            database_url = database.engine.url.render_as_string(hide_password=False)
            return check_in_own_process(check, encoded_worksheets, database_url, begin_step)
        return check_history_spreadsheet(check, encoded_worksheets, database.history_imports, begin_step)

    async def find_start_receipt(self, key: str) -> Receipt | None:
        """Find the receipt of an import already started under this idempotency key, so that a retry skips parsing."""
        return await self._ctx.acts.history_imports.find_start_receipt(self._ctx.actor, key, self.input_hash)

    async def start_import(
        self, checked_history: CheckedHistory, key: str, previewed_hashes: Collection[str] | None = None
    ) -> Receipt:
        """Start the checked import, even if it adds nothing, and save the user's corrections for later imports.

        The corrections are reused for spreadsheets of the same issuer: the unit in the letterhead, or the province.

        Raises:
            ListFaulty: the spreadsheet has errors or open questions.
            ListChanged: the import would do more or less than the preview with these ``previewed_hashes`` showed.
        """
        ctx = self._ctx
        preview = checked_history.preview
        if preview.errors:
            raise ListFaulty(count=str(checked_history.error_count), first=preview.errors[0])
        if previewed_hashes is not None and set(previewed_hashes) != set(preview.confirms):
            raise ListChanged()

        receipt = await ctx.acts.history_imports.start_import(
            ctx.actor, key, self.input_hash, self._pasted_text_or_file, checked_history.batches
        )

        if (corrections := checked_history.corrections) != SavedMapping():
            save_corrections = ctx.database.list_mappings.save_history_corrections
            import_id = receipt.id
            await run_in_threadpool(
                save_corrections, import_id, checked_history.issuer_id, corrections.columns, corrections.answers
            )
        return receipt
