"""Reads workbooks of Excel 97 to 2003."""

from collections.abc import Iterator
from typing import Any

import xlrd
from xlrd.biffh import XLRDError, error_text_from_code
from xlrd.book import Book
from xlrd.sheet import Cell

from suyton.adapters.spreadsheets.cells import FileUnusable, FoundSheet, SeenCell
from suyton.adapters.spreadsheets.old_letters import decode_legacy_font
from suyton.adapters.spreadsheets.seen_values import read_value


def read_xls(data: bytes) -> Iterator[FoundSheet]:
    """Yield each worksheet. Raises FileUnusable if the file is encrypted or invalid."""
    try:
        book = xlrd.open_workbook(file_contents=data, formatting_info=True, logfile=_Silent())
    except XLRDError as error:
        is_encrypted = "encrypted" in str(error) or "EncryptedPackage".encode("utf-16-le") in data
        raise FileUnusable("encrypted" if is_encrypted else "no_workbook") from error
    for sheet in book.sheets():
        merged = ((top + 1, left + 1, low, right) for top, low, left, right in sheet.merged_cells)
        cells = (
            (row + 1, column + 1, _read_cell(book, sheet.cell(row, column)))
            for row in range(sheet.nrows)
            for column in range(sheet.row_len(row))
        )
        yield FoundSheet(sheet.name, cells, merged)


def _read_cell(book: Book, cell: Cell) -> SeenCell:
    shape = book.xf_list[cell.xf_index or 0]
    value: Any = cell.value
    match cell.ctype:
        case xlrd.XL_CELL_ERROR:
            return SeenCell(error_text_from_code.get(value, "#N/A"), fault="error")
        case xlrd.XL_CELL_BOOLEAN:
            return read_value(bool(value))
        case xlrd.XL_CELL_DATE:
            value = xlrd.xldate_as_datetime(value, book.datemode)
        case xlrd.XL_CELL_NUMBER:
            pass
        case _:
            return SeenCell(decode_legacy_font(str(value), book.font_list[shape.font_index].name))
    return read_value(value, book.format_map[shape.format_key].format_str)


class _Silent:
    """A log file that discards xlrd's warnings."""

    def write(self, text: str) -> None: ...
