"""Reads Excel 2007+ workbooks, including Strict OOXML and those with macros (never run)."""

import re
import zipfile
from collections.abc import Iterator
from io import BytesIO
from typing import Any, cast

from openpyxl import load_workbook
from openpyxl.utils import range_boundaries
from openpyxl.utils.escape import unescape
from openpyxl.worksheet._read_only import ReadOnlyWorksheet
from openpyxl.worksheet.worksheet import Worksheet

from suyton.adapters.spreadsheets.cells import COLUMNS_READ, FileUnusable, FoundSheet, Merged, SeenCell
from suyton.adapters.spreadsheets.old_letters import decode_legacy_font
from suyton.adapters.spreadsheets.seen_values import read_value

UNPACKED_AT_MOST = 32 * 1024 * 1024
"""Limit on the uncompressed size without images. zipfile enforces each part's declared size."""
PARTS_AT_MOST = 400
LAST_ROW = 1_048_576

_STRICT = b"http://purl.oclc.org/ooxml/"
_USUAL = (
    (_STRICT + b"spreadsheetml/main", b"http://schemas.openxmlformats.org/spreadsheetml/2006/main"),
    (_STRICT + b"officeDocument/", b"http://schemas.openxmlformats.org/officeDocument/2006/"),
)
_MERGED = re.compile(rb"<(?:\w+:)?mergeCell\s+ref=\"([A-Z]+[0-9]+:[A-Z]+[0-9]+)\"")


def read_xlsx(data: bytes) -> Iterator[FoundSheet]:
    """Yield each worksheet. Raises FileUnusable if the uncompressed content is too large."""
    data = _lighten(data)
    workbook = load_workbook(BytesIO(data), read_only=True, keep_links=False)
    computed = load_workbook(BytesIO(data), read_only=True, keep_links=False, data_only=True)
    for sheet, values in zip(workbook.worksheets, computed.worksheets, strict=True):
        page = cast(ReadOnlyWorksheet, sheet)
        yield FoundSheet(sheet.title, _list_cells(page, cast(ReadOnlyWorksheet, values)), _find_merged(page))


def _lighten(data: bytes) -> bytes:
    """Repack the workbook without images, converting Strict OOXML namespaces to the usual."""
    with zipfile.ZipFile(BytesIO(data)) as packed:
        parts = [one for one in packed.infolist() if "/media/" not in one.filename]
        if len(parts) > PARTS_AT_MOST or sum(one.file_size for one in parts) > UNPACKED_AT_MOST:
            raise FileUnusable("unpacks_too_large", most=f"{UNPACKED_AT_MOST // 1024**2} MB")
        out = BytesIO()
        with zipfile.ZipFile(out, "w") as light:
            for one in parts:
                part = packed.read(one)
                if _STRICT in part:
                    for strict, usual in _USUAL:
                        part = part.replace(strict, usual)
                light.writestr(one.filename, part)
    return out.getvalue()


def _list_cells(page: ReadOnlyWorksheet, computed: ReadOnlyWorksheet) -> Iterator[tuple[int, int, SeenCell]]:
    """Yield the non-empty cells, using each formula's cached result."""
    values = _list_rows(computed)
    for number, row in enumerate(_list_rows(page), start=1):
        results = next(values)
        for column, cell in enumerate(row, start=1):
            if cell.value is not None:
                yield number, column, _read_cell(cell, results[column - 1])


def _list_rows(page: ReadOnlyWorksheet) -> Iterator[tuple[Any, ...]]:
    # The declared dimensions may be missing or wrong.
    page.reset_dimensions()
    return cast(Worksheet, page).iter_rows(min_row=1, max_row=LAST_ROW, max_col=COLUMNS_READ)


def _read_cell(cell: Any, result: Any) -> SeenCell:
    if result.value is None:
        return SeenCell(str(cell.value), fault="formula")
    if result.data_type == "e":
        return SeenCell(str(result.value), fault="error")
    if isinstance(result.value, str):
        return SeenCell(decode_legacy_font(unescape(result.value), result.font.name or ""))
    return read_value(result.value, result.number_format)


def _find_merged(page: ReadOnlyWorksheet) -> Iterator[Merged]:
    with cast(Any, page)._get_source() as part:  # read-only openpyxl does not expose merged cells
        for found in _MERGED.finditer(part.read()):
            left, top, right, bottom = cast(Merged, range_boundaries(found[1].decode()))
            yield top, left, bottom, right
