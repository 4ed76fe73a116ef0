"""Finds signs of discipline in a list. An import stores none, so it must not close their years as free of it."""

import re
from collections.abc import Collection, Iterable, Iterator

from suyton.adapters.spreadsheets.column_guesses import NO_TICK
from suyton.adapters.spreadsheets.row_kinds import HEADING_REASONS
from suyton.adapters.spreadsheets.sandboxed_reading import format_cell_reference
from suyton.adapters.spreadsheets.scores.score_sheet_reading import CellError
from suyton.adapters.spreadsheets.tables import SheetRow, Table
from suyton.domain.features.history_import.phrase_parsing import names_disciplinary_measure, says_disciplined
from suyton.domain.text.phrase_matching import find_all, match_start, normalize_phrase
from suyton.imports.earlier_awards.heading_parsing import AWARD, NAME, RATING, YEAR

_NEGATION = "không|chưa|ko|k"
"""“No” or “not yet”, also abbreviated."""
_DISCIPLINE_HEADING = "^vi phạm|(tình trạng|tình hình|mức|năm) kỷ luật"
"""“Violation”, or the status, level or year of discipline."""
_COMMENDATION = "khen"
"""A heading with this word is about awards too."""


def find_discipline_errors(tables: Iterable[Table], complete_years: Collection[int]) -> Iterator[CellError]:
    """Yield an error for each cell that shows discipline in a year to be closed, also in skipped rows and tables."""
    for table in tables:
        if not complete_years or NAME not in table.fields_by_column.values():
            continue

        discipline_columns = {
            column
            for column, headings in table.header.headings_by_column.items()
            if any(map(_is_discipline_heading, headings))
        }
        for row in table.rows:
            is_heading_or_note = row.skip_reason in {*HEADING_REASONS, "note"}
            if is_heading_or_note:
                continue
            for column, cell in row.cells.items():
                text = cell.text.strip()
                if column in discipline_columns:
                    shows_discipline = not (NO_TICK.fullmatch(text) or match_start(_NEGATION, normalize_phrase(text)))
                else:
                    shows_discipline = table.fields_by_column.get(column) in {None, AWARD, RATING} and says_disciplined(
                        text
                    )
                if shows_discipline and _may_be_in_years(table, row, column, complete_years):
                    cell_ref = format_cell_reference(table.sheet, column, row.number)
                    yield CellError("", "cell_fault.discipline_in_closed_year", {"cell": cell_ref, "given": text})


def _is_discipline_heading(text: str) -> bool:
    phrase = normalize_phrase(text)
    is_named = names_disciplinary_measure(text) or find_all(_DISCIPLINE_HEADING, phrase)
    return bool(is_named) and not find_all(_COMMENDATION, phrase)


def _may_be_in_years(table: Table, row: SheetRow, column: int, years: Collection[int]) -> bool:
    """Return whether a cell may refer to one of ``years``.

    The cell's own years come from the first of these that has any: its text, its column's heading, its row's year
    column, a title above. If none has a year, any year may be meant.
    """
    row_year_text = " ".join(
        cell.text for cell_column, cell in row.cells.items() if table.fields_by_column.get(cell_column) == YEAR
    )
    texts = (
        row.cells[column].text,
        " ".join(table.header.headings_by_column.get(column, ())),
        row_year_text,
        row.inherited_texts.get(YEAR, ""),
    )
    written_years = next(filter(None, (re.findall(r"\b(?:19|20)\d\d\b", text) for text in texts)), None)
    return not written_years or any(min(written_years) <= str(year) <= max(written_years) for year in years)
