"""Reads OpenDocument spreadsheets, which store each cell's displayed text with its value."""

import zipfile
from collections.abc import Iterator
from datetime import datetime
from decimal import Decimal
from io import BytesIO
from xml.etree.ElementTree import Element

from defusedxml import ElementTree

from suyton.adapters.spreadsheets.cells import COLUMNS_READ, ROWS_READ, FileUnusable, FoundSheet, Merged, SeenCell
from suyton.adapters.spreadsheets.formats.xlsx import UNPACKED_AT_MOST
from suyton.adapters.spreadsheets.seen_values import read_value

_OFFICE, _TABLE, _TEXT = (f"{{urn:oasis:names:tc:opendocument:xmlns:{one}:1.0}}" for one in ("office", "table", "text"))


def read_ods(data: bytes) -> Iterator[FoundSheet]:
    """Yield each worksheet. Raises FileUnusable if the uncompressed content is too large."""
    with zipfile.ZipFile(BytesIO(data)) as packed:
        if packed.getinfo("content.xml").file_size > UNPACKED_AT_MOST:
            raise FileUnusable("unpacks_too_large", most=f"{UNPACKED_AT_MOST // 1024**2} MB")
        content = ElementTree.fromstring(packed.read("content.xml"))
    for table in content.iter(f"{_TABLE}table"):
        cells = list(_list_cells(table))
        merged = [one for _, _, _, one in cells if one]
        yield FoundSheet(table.get(f"{_TABLE}name", ""), [(row, at, found) for row, at, found, _ in cells], merged)


def _list_cells(table: Element) -> Iterator[tuple[int, int, SeenCell, Merged | None]]:
    number = 1
    for row in table.iter(f"{_TABLE}table-row"):
        repeated = int(row.get(f"{_TABLE}number-rows-repeated", 1))
        filled = list(_list_row(row))
        # The million empty rows below a table are stored as one repeated row.
        for again in range(min(repeated, ROWS_READ + 1) if filled else 0):
            for column, cell in filled:
                yield number + again, column, _read_cell(cell), _find_merged(cell, number, column)
        number += repeated


def _list_row(row: Element) -> Iterator[tuple[int, Element]]:
    column = 1
    for cell in row:
        repeated = int(cell.get(f"{_TABLE}number-columns-repeated", 1))
        if len(cell) and cell.tag == f"{_TABLE}table-cell":
            for again in range(min(repeated, COLUMNS_READ)):
                yield column + again, cell
        column += repeated


def _find_merged(cell: Element, row: int, column: int) -> Merged | None:
    down = int(cell.get(f"{_TABLE}number-rows-spanned", 1))
    right = int(cell.get(f"{_TABLE}number-columns-spanned", 1))
    return (row, column, row + down - 1, column + right - 1) if down * right > 1 else None


def _read_cell(cell: Element) -> SeenCell:
    text = "\n".join(map(_read_text, cell.findall(f"{_TEXT}p")))
    if text.startswith("#") and cell.get(f"{_TABLE}formula"):
        return SeenCell(text, fault="error")
    match cell.get(f"{_OFFICE}value-type"):
        case "float" if not (text.isdecimal() and text.startswith("0")):
            return read_value(float(cell.get(f"{_OFFICE}value", "0")))
        case "date":
            return read_value(datetime.fromisoformat(cell.get(f"{_OFFICE}date-value", "")))
        case "percentage":
            return SeenCell(text, Decimal(cell.get(f"{_OFFICE}value", "0")))
    return SeenCell(text)


def _read_text(part: Element) -> str:
    """Return a paragraph's text, expanding the elements for spaces, tabs and line breaks."""
    whitespace = {f"{_TEXT}s": " ", f"{_TEXT}tab": "\t", f"{_TEXT}line-break": "\n"}
    prefix = whitespace.get(part.tag, "") * int(part.get(f"{_TEXT}c", 1))
    return prefix + (part.text or "") + "".join(_read_text(one) + (one.tail or "") for one in part)
