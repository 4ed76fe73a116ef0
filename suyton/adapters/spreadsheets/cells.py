"""Cells, rows and sheets as every file format's reader returns them."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from decimal import Decimal

SHEETS_READ = 40
ROWS_READ = 5_000
"""The limit on non-empty rows, across all worksheets."""
COLUMNS_READ = 40


class FileUnusable(Exception):
    """The whole file is unusable. ``code`` is a wording key under ``cell_fault``."""

    def __init__(self, code: str, **facts: str) -> None:
        self.code = code
        self.facts: Mapping[str, str] = facts
        super().__init__(code)


@dataclass(frozen=True)
class Cell:
    """A non-empty cell."""

    place: str
    """Such as ``Phiếu chấm!C5``."""
    text: str
    """The displayed text."""
    number: Decimal | None = None
    fault: str = ""
    """A wording key under ``cell_fault`` if the cell has an error or an uncomputed formula."""


Row = dict[int, Cell]
"""The filled cells of one row, by column from 1."""

Merged = tuple[int, int, int, int]
"""A merged range: first row, first column, last row, last column."""


@dataclass(frozen=True)
class WorksheetPage:
    """One worksheet: its title, and its rows that are not empty, by number from 1."""

    title: str
    rows: dict[int, Row]
    merged: tuple[Merged, ...] = ()


@dataclass(frozen=True)
class FoundSheet:
    """A format reader's output: a worksheet's cells by row and column, and its merged ranges."""

    title: str
    cells: Iterable[tuple[int, int, "SeenCell"]]
    merged: Iterable[Merged] = ()


@dataclass(frozen=True)
class SeenCell:
    """A cell's displayed text, numeric value and error."""

    text: str
    number: Decimal | None = None
    fault: str = ""
