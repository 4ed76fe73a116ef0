"""Opens a table that someone sent, with nothing trusted: sizes bounded, formulas never run.

Whatever wrote it, a cell is the text that a person sees there.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from decimal import Decimal
from io import BytesIO
from typing import BinaryIO
from zipfile import ZipFile

from openpyxl.utils import get_column_letter

TABLE_ENDINGS = ".xlsx,.xlsm,.xls,.ods,.csv"
"""Of the files that are read."""
BYTES_AT_MOST = 5 * 1024 * 1024
"""Of the file as it was sent."""
SHEETS_READ = 40
ROWS_READ = 5_000
"""With something in them, of all sheets together."""
COLUMNS_READ = 40


class FileUnusable(Exception):
    """The file as a whole; ``code`` names a sentence under ``cell_fault`` in the wording."""

    def __init__(self, code: str, **facts: str) -> None:
        self.code = code
        self.facts: Mapping[str, str] = facts
        super().__init__(code)


@dataclass(frozen=True)
class Cell:
    """One cell with something in it."""

    place: str
    """Such as ``Phiếu chấm!C5``."""
    text: str
    """As a person sees it."""
    number: Decimal | None = None
    """What it holds, if that is a number."""
    fault: str = ""
    """Why it says nothing, under ``cell_fault``: an error, or a formula that was never worked out."""


Row = dict[int, Cell]
"""The filled cells of one row, by column from 1."""

Merged = tuple[int, int, int, int]
"""First row, first column, last row, last column of cells that are drawn as one."""


@dataclass(frozen=True)
class WorksheetPage:
    """One worksheet: its title, and its rows that are not empty, by number from 1."""

    title: str
    rows: dict[int, Row]
    merged: tuple[Merged, ...] = ()


@dataclass(frozen=True)
class FoundSheet:
    """A sheet as a reader of one format finds it: cells by row and column, those that are merged."""

    title: str
    cells: Iterable[tuple[int, int, "SeenCell"]]
    merged: Iterable[Merged] = ()


@dataclass(frozen=True)
class SeenCell:
    """What a cell shows."""

    text: str
    number: Decimal | None = None
    fault: str = ""


def pages_of(content: BinaryIO) -> tuple[WorksheetPage, ...]:
    """The worksheets of the file that have something in them.

    Raises:
        FileUnusable: it is too large, unpacks to too much, or is no table.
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
        # A part may be broken in as many ways as there are exceptions; all of them mean this.
        raise FileUnusable("no_workbook") from None


_OLE, _ZIP = b"\xd0\xcf\x11\xe0", b"PK\x03\x04"


def _open_sheets(data: bytes) -> Iterator[FoundSheet]:
    # Only now: each format has a library of its own, and most files are of one.
    if data.startswith(_OLE):
        from suyton.spreadsheets.formats.xls import read_xls

        return read_xls(data)
    if not data.startswith(_ZIP):
        from suyton.spreadsheets.formats.separated import read_separated

        return read_separated(data)
    with ZipFile(BytesIO(data)) as packed:
        is_opendocument = "content.xml" in packed.namelist()
    if is_opendocument:
        from suyton.spreadsheets.formats.ods import read_ods

        return read_ods(data)
    from suyton.spreadsheets.formats.xlsx import read_xlsx

    return read_xlsx(data)


def _build_pages(sheets: Iterator[FoundSheet]) -> Iterator[WorksheetPage]:
    """Columns past the bound are not looked at; a file with more sheets or rows is refused."""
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
    """How a cell is named to people."""
    cell = f"{get_column_letter(column)}{row}"
    return f"{title}!{cell}" if title else cell
