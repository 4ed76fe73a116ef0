"""Reads an untrusted spreadsheet, with size limits and without evaluating formulas.

In every format, a cell is read as the text that a user sees in it.
"""

from collections.abc import Iterator
from io import BytesIO
from typing import BinaryIO
from zipfile import ZipFile

from openpyxl.utils import get_column_letter

from suyton.adapters.spreadsheets.cells import (
    COLUMNS_READ,
    ROWS_READ,
    SHEETS_READ,
    Cell,
    FileUnusable,
    FoundSheet,
    Row,
    WorksheetPage,
)

TABLE_ENDINGS = ".xlsx,.xlsm,.xls,.ods,.csv"
BYTES_AT_MOST = 5 * 1024 * 1024
"""The size limit of the uploaded file."""


def read_worksheets(content: BinaryIO) -> tuple[WorksheetPage, ...]:
    """Read the file's non-empty worksheets.

    Raises:
        FileUnusable: the file exceeds a limit, is encrypted, or is not a spreadsheet.
    """
    content.seek(0)
    data = content.read(BYTES_AT_MOST + 1)
    if len(data) > BYTES_AT_MOST:
        raise FileUnusable("too_large", most=f"{BYTES_AT_MOST // 1024**2} MB")
    try:
        return tuple(_build_pages(_open_sheets(data)))
    except FileUnusable:
        raise
    except Exception:
        # The parsers can raise almost any exception on a corrupt file.
        raise FileUnusable("no_workbook") from None


_OLE, _ZIP = b"\xd0\xcf\x11\xe0", b"PK\x03\x04"


def _open_sheets(data: bytes) -> Iterator[FoundSheet]:
    # Imported late: each format has its own library, and most files use the same format.
    if data.startswith(_OLE):
        from suyton.adapters.spreadsheets.formats.xls import read_xls

        return read_xls(data)
    if not data.startswith(_ZIP):
        from suyton.adapters.spreadsheets.formats.separated import read_separated

        return read_separated(data)
    with ZipFile(BytesIO(data)) as packed:
        is_opendocument = "content.xml" in packed.namelist()
    if is_opendocument:
        from suyton.adapters.spreadsheets.formats.ods import read_ods

        return read_ods(data)
    from suyton.adapters.spreadsheets.formats.xlsx import read_xlsx

    return read_xlsx(data)


def _build_pages(sheets: Iterator[FoundSheet]) -> Iterator[WorksheetPage]:
    """Collect non-empty cells, ignoring extra columns and rejecting too many sheets or rows."""
    read = 0
    for count, sheet in enumerate(sheets, start=1):
        if count > SHEETS_READ:
            raise FileUnusable("too_many_sheets", most=str(SHEETS_READ))
        rows: dict[int, Row] = {}
        for number, column, found in sheet.cells:
            if column > COLUMNS_READ or not (found.text.strip() or found.fault):
                continue
            if number not in rows:
                rows[number] = {}
                read += 1
                if read > ROWS_READ:
                    raise FileUnusable("too_many_rows", most=str(ROWS_READ))
            where = place(sheet.title, column, number)
            rows[number][column] = Cell(where, found.text, found.number, found.fault)
        if rows:
            yield WorksheetPage(sheet.title, rows, tuple(sheet.merged))


def place(title: str, column: int, row: int) -> str:
    """Format a cell reference, such as ``Sheet!C5``."""
    cell = f"{get_column_letter(column)}{row}"
    return f"{title}!{cell}" if title else cell
