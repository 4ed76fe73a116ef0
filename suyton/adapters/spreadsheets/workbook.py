"""Reads an untrusted spreadsheet, with size limits and without evaluating formulas.

In every format, a cell is read as the text that a user sees in it.
"""

from typing import BinaryIO

from suyton.adapters.spreadsheets.builder import WorkbookBuilder, place
from suyton.adapters.spreadsheets.cells import FileUnusable, WorksheetPage
from suyton.adapters.spreadsheets.formats.archive import Archive

__all__ = ["BYTES_AT_MOST", "TABLE_ENDINGS", "place", "read_worksheets"]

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
        book = WorkbookBuilder()
        _read_format(data, book)
        return book.build()
    except FileUnusable:
        raise
    except Exception:
        # The parsers can raise almost any exception on a corrupt file.
        raise FileUnusable("no_workbook") from None


_OLE, _ZIP = b"\xd0\xcf\x11\xe0", b"PK\x03\x04"


def _read_format(data: bytes, book: WorkbookBuilder) -> None:
    # Imported late: each format has its own library, and most files use the same format.
    if data.startswith(_OLE):
        from suyton.adapters.spreadsheets.formats.xls import read_xls

        read_xls(data, book)
    elif not data.startswith(_ZIP):
        from suyton.adapters.spreadsheets.formats.separated import read_separated

        read_separated(data, book)
    elif "content.xml" in (archive := Archive(data)):
        from suyton.adapters.spreadsheets.formats.ods import read_ods

        read_ods(archive, book)
    else:
        from suyton.adapters.spreadsheets.formats.xlsx import read_xlsx

        read_xlsx(archive, book)
