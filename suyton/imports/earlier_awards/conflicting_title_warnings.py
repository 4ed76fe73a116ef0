"""Warns of columns that each give an emulation title for one year, since one of them may be only an aim."""

from collections import defaultdict
from collections.abc import Iterator

from suyton.adapters.spreadsheets.sandboxed_reading import format_cell_reference
from suyton.adapters.spreadsheets.spreadsheet_format import ParsedSpreadsheet
from suyton.adapters.spreadsheets.tables import Table
from suyton.adapters.spreadsheets.workbook_builder import format_column_letters
from suyton.domain.rules.award_rules import AwardCategory
from suyton.imports.earlier_awards.heading_parsing import AWARD, NAME, YEAR
from suyton.imports.earlier_awards.import_context import HistoryImportContext


def warn_of_rival_titles(ctx: HistoryImportContext, spreadsheet: ParsedSpreadsheet) -> Iterator[str]:
    """Warn if a row gives its recipient emulation titles for one year in several columns.

    Each set of columns gets one warning, which names the first recipient concerned.
    """
    title_ids = {award.id for award in ctx.awards if award.category is AwardCategory.TITLE}
    cell_refs_by_row_name_and_year: defaultdict[tuple[tuple[int, int], str, str], set[str]] = defaultdict(set)
    for entry in spreadsheet.rows:
        if entry.values[AWARD] in title_ids and entry.values[YEAR]:
            cell_refs_by_row_name_and_year[entry.origin, entry.values[NAME], entry.values[YEAR]].add(
                entry.cell_refs[AWARD]
            )

    reported_columns = set()
    for ((table_number, row_number), name, year), cell_refs in cell_refs_by_row_name_and_year.items():
        if len(cell_refs) < 2:
            continue
        column_names = "; ".join(_name_columns(spreadsheet.tables[table_number - 1], row_number, cell_refs))
        if column_names not in reported_columns:
            reported_columns.add(column_names)
            yield ctx.say("list.titles_in_two_columns", columns=column_names, name=name, year=year)


def _name_columns(table: Table, row_number: int, cell_refs: set[str]) -> Iterator[str]:
    for column in sorted({*table.fields_by_column, *table.header.headings_by_column}):
        if format_cell_reference(table.sheet, column, row_number) in cell_refs:
            letter = format_column_letters(column)
            heading = " / ".join(table.header.headings_by_column.get(column, ()))
            yield f"{letter} “{heading}”" if heading else letter
