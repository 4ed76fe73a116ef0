"""Reads text whose columns are separated by a sign, in the encodings and with the signs of Excel."""

import csv
import re
from collections.abc import Iterator
from io import StringIO

from suyton.spreadsheets.workbook import FileUnusable, FoundSheet, SeenCell

SEPARATORS = ";,\t"
_ENCODINGS = ("utf-8-sig", "cp1258")
"""The second is Vietnamese of Windows; UTF-16 says by its first bytes that it is that."""


def read_separated(data: bytes) -> Iterator[FoundSheet]:
    """The one table; it has no title."""
    text = _decode(data)
    if not text or _NO_TEXT.search(text) or text.startswith("%PDF"):
        raise FileUnusable("no_workbook")
    lines = text.splitlines()
    if lines[0].lower().startswith("sep="):  # Excel's way to say it
        separator, text = lines[0][4:5], text.partition("\n")[2]
    else:
        separator = max(SEPARATORS, key=lambda sign: sum(sign in line for line in lines))
    cells = (
        (number, column, SeenCell(said))
        for number, row in enumerate(csv.reader(StringIO(text, newline=""), delimiter=separator), 1)
        for column, said in enumerate(row, start=1)
    )
    yield FoundSheet("", cells)


_NO_TEXT = re.compile("[\x00-\x08\x0e-\x1f]")


def _decode(data: bytes) -> str:
    if data.startswith((b"\xff\xfe", b"\xfe\xff")):
        return data.decode("utf-16")
    try:
        return data.decode(_ENCODINGS[0])
    except UnicodeDecodeError:
        return data.decode(_ENCODINGS[1])
