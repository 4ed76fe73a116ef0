"""Warns of columns that each give an emulation title for one year, since one of them may be only an aim."""

from collections import defaultdict
from collections.abc import Iterator

from api.features.history_import.province_data import HistoryImportContext
from api.features.history_import.title_facts import AWARD, NAME, YEAR
from suyton.adapters.spreadsheets.spreadsheet_format import ParsedSpreadsheet
from suyton.adapters.spreadsheets.table_finding import Table
from suyton.adapters.spreadsheets.workbook import format_cell_reference
from suyton.adapters.spreadsheets.workbook_builder import format_column_letters
from suyton.domain.rules.award_rules import AwardCategory


def warn_of_rival_titles(ctx: HistoryImportContext, spreadsheet: ParsedSpreadsheet) -> Iterator[str]:
    """Warn if a row gives its recipient emulation titles for one year in several columns.

    Each set of columns gets one warning, which names the first recipient concerned.
    """
    title_ids = {award.id for award in ctx.awards if award.category is AwardCategory.TITLE}
    cells_by_year: defaultdict[tuple[tuple[int, int], str, str], set[str]] = defaultdict(set)
    for entry in spreadsheet.rows:
        if entry.values[AWARD] in title_ids and entry.values[YEAR]:
            cells_by_year[entry.origin, entry.values[NAME], entry.values[YEAR]].add(entry.places[AWARD])

    reported_columns = set()
    for ((table_number, row_number), name, year), cells in cells_by_year.items():
        if len(cells) < 2:
            continue
        columns = "; ".join(_name_columns(spreadsheet.tables[table_number - 1], row_number, cells))
        if columns not in reported_columns:
            reported_columns.add(columns)
            yield ctx.say("list.titles_in_two_columns", columns=columns, name=name, year=year)


def _name_columns(table: Table, row_number: int, cells: set[str]) -> Iterator[str]:
    for column in sorted({*table.columns, *table.header.texts}):
        if format_cell_reference(table.sheet, column, row_number) in cells:
            letter = format_column_letters(column)
            heading = " / ".join(table.header.texts.get(column, ()))
            yield f"{letter} “{heading}”" if heading else letter
