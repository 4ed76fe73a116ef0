"""Fills in the cells that an author left out: merged cells, ditto marks and values written once for a group."""

import re
from bisect import bisect_right
from collections.abc import Iterable
from itertools import groupby, pairwise

from suyton.adapters.spreadsheets.cells import Row, WorksheetPage
from suyton.adapters.spreadsheets.tables import SheetRow

_ENTRY_REASONS = frozenset({"", "hidden", "withdrawn", "struck"})
"""The reasons of the rows that name somebody."""
DITTO = re.compile(r"[-–( ]*(nt|n/t|như trên|[\"“”〃]|''|//)[-–). ]*", re.IGNORECASE)
"""A ditto mark, or “as above”."""


def fill_merged_cells(page: WorksheetPage) -> dict[int, Row]:
    """Copy each vertically merged cell into the non-empty rows that it spans."""
    rows = dict(page.rows)
    row_numbers = list(page.rows)
    for top, left, bottom, _ in page.merged:
        if cell := page.rows.get(top, {}).get(left):
            for number in row_numbers[bisect_right(row_numbers, top) : bisect_right(row_numbers, bottom)]:
                rows[number] = dict(sorted({left: cell, **rows[number]}.items()))
    return rows


def fill_dittos_from_above(row: Row, cells_above: Row) -> Row:
    copied_cells = {
        column: cells_above[column] for column in row.keys() & cells_above.keys() if DITTO.fullmatch(row[column].text)
    }
    return dict(sorted((row | copied_cells).items())) if copied_cells else row


def carry_values_down(rows: Iterable[SheetRow], column: int) -> None:
    """Fill a column's empty cells from the cell above, within each group of rows.

    Do nothing if a value already repeats within a group, since the author then left the empty cells empty on
    purpose.
    """
    # A group's title row has the reason "part", and separates two sections.
    parts = groupby(
        (row for row in rows if row.skip_reason in {"part", *_ENTRY_REASONS}), lambda row: row.skip_reason == "part"
    )
    sections = [list(section) for is_group_row, section in parts if not is_group_row]
    texts_by_section = (
        [row.cells[column].text.strip() for row in section if column in row.cells] for section in sections
    )
    if any(len(set(texts)) < len(texts) for texts in texts_by_section):
        return

    for section in sections:
        for row_above, row in pairwise(section):
            if column in row_above.cells and column not in row.cells:
                row.cells = dict(sorted({**row.cells, column: row_above.cells[column]}.items()))
                row.carried_columns = (*row.carried_columns, column)
