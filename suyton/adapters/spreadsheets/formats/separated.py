"""Reads CSV and tab-separated text, with the encodings and delimiters that Excel uses."""

import csv
import re
from io import StringIO

from suyton.adapters.spreadsheets.builder import WorkbookBuilder
from suyton.adapters.spreadsheets.cells import FileUnusable, SeenCell

SEPARATORS = ";,\t"
_ENCODINGS = ("utf-8-sig", "cp1258")
"""cp1258 is the Vietnamese Windows code page. UTF-16 is detected by its BOM."""


def read_separated(data: bytes, book: WorkbookBuilder) -> None:
    """Read the file as one untitled worksheet. Raises FileUnusable if it is not text."""
    text = _decode(data)
    if not text or _NO_TEXT.search(text) or text.startswith("%PDF"):
        raise FileUnusable("no_workbook")
    lines = text.splitlines()
    if lines[0].lower().startswith("sep="):  # Excel's delimiter hint
        separator, text = lines[0][4:5], text.partition("\n")[2]
    else:
        separator = max(SEPARATORS, key=lambda delimiter: sum(delimiter in line for line in lines))
    book.start_sheet("")
    for number, row in enumerate(csv.reader(StringIO(text, newline=""), delimiter=separator), 1):
        for column, value in enumerate(row, start=1):
            book.add_cell(number, column, SeenCell(value))


_NO_TEXT = re.compile("[\x00-\x08\x0e-\x1f]")


def _decode(data: bytes) -> str:
    if data.startswith((b"\xff\xfe", b"\xfe\xff")):
        return data.decode("utf-16")
    try:
        return data.decode(_ENCODINGS[0])
    except UnicodeDecodeError:
        return data.decode(_ENCODINGS[1])
