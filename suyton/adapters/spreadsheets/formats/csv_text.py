"""Reads CSV and tab-separated text, with the encodings and delimiters that Excel uses."""

import csv
import re
import unicodedata
from io import StringIO
from itertools import compress, count

from suyton.adapters.spreadsheets.cells import DisplayedValue, FileUnusable
from suyton.adapters.spreadsheets.legacy_encodings import (
    decode_text_file,
)
from suyton.adapters.spreadsheets.workbook_builder import WorkbookBuilder, format_cell_reference

SEPARATORS = "\t;,"
"""In the order of preference: the later ones are more likely to be part of a text."""
_SAMPLE_LENGTH = 50_000
"""How much of the text decides its encoding and separator."""
_CONTROL_CHARACTER = re.compile("[\x00-\x08\x0e-\x1f]")
_END = "\0"
"""Appended as a row of its own. It ends up inside a cell if a quotation mark is not closed."""
_QUOTED = re.compile(r'(?<![^\t;,\r\n])"(?:[^"]|"")*+"')
_DITTO = re.compile(r'(?<=\t)"(?=[\t\r\n]|$)')
"""A cell with only a quotation mark, which Excel does not escape in tab-separated text."""
_LOST_LETTER = re.compile(
    r"(?<![\w?])(?=\?*\w)(?:ngh?|[cgknpt]h|tr|[b-dghk-nq-tvxp])?[aiouy]?\?{1,3}[a-z]{0,3}(?![\w?=])", re.IGNORECASE
)
"""A syllable with a question mark in place of a letter: “S?”, “Nguy?n”, “??n”."""
_NEEDS_UNICODE = re.compile("[Ạ-ỹ]")


def read_delimited_text(data: bytes, builder: WorkbookBuilder) -> None:
    """Read the file as one untitled worksheet. Raises FileUnusable if it is not intact text."""
    text = decode_text_file(data)
    if not text or _CONTROL_CHARACTER.search(text) or text.startswith("%PDF"):
        raise FileUnusable("no_workbook")
    _check_accents_not_lost(text)

    if separator_hint := re.match(r'(?i)"?sep=([^"\r\n])"?[^\r\n]*\r?\n?', text):  # Excel's first line
        separator = separator_hint[1]
        text = text[separator_hint.end() :]
    else:
        separator = _guess_separator(text[:_SAMPLE_LENGTH])
    if separator == "\t":
        # A lone ditto mark (") is escaped, or the CSV reader would take it for an opening quote.
        text = _DITTO.sub('""""', text)

    builder.start_sheet("")
    text = f"{text.rstrip()}\n{_END}"  # an unclosed quote swallows this marker
    csv.field_size_limit(max(len(text), csv.field_size_limit()))  # the builder limits a cell
    rows = csv.reader(StringIO(text.removesuffix(_END), newline=""), delimiter=separator)
    builder.check_size_in_advance(sum(map(bool, map(str.strip, row))) for row in rows)

    for row_number, row in enumerate(csv.reader(StringIO(text, newline=""), delimiter=separator), 1):
        if not any(row) or row == [_END]:
            continue
        if row[-1].endswith(_END):
            raise FileUnusable("quote_unclosed", cell=format_cell_reference("", len(row), row_number))
        filled_columns = compress(count(1), row)
        for column in filled_columns:
            builder.add_cell(row_number, column, DisplayedValue(row[column - 1]))


def _check_accents_not_lost(text: str) -> None:
    """Raise FileUnusable if the text was saved in a code page that lacks Vietnamese letters."""
    sample = text[:_SAMPLE_LENGTH]
    lost_letter_matches = [] if _NEEDS_UNICODE.search(sample) else list(_LOST_LETTER.finditer(sample))
    if len(lost_letter_matches) > 1:
        start = lost_letter_matches[0].start()
        example = re.split(r"[\t;,\r\n]", sample[start : start + 30])[0]
        raise FileUnusable("accents_lost", given=unicodedata.normalize("NFC", example))


def _guess_separator(sample: str) -> str:
    """Return the separator that occurs in most records, outside of quoted cells."""
    records = _QUOTED.sub("", _DITTO.sub("", sample)).splitlines()
    return max(SEPARATORS, key=lambda separator: sum(separator in record for record in records))
