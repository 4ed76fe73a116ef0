"""The sandboxed process that reads a spreadsheet from standard input, and its output's format.

The output is compressed JSON: the worksheets, or the reason why the file is unusable.
"""

import gc
import json
import sys
import zlib
from dataclasses import replace
from decimal import Decimal
from typing import Any

from suyton.adapters.sandbox import apply_resource_limits
from suyton.adapters.spreadsheets.builder import format_cell_reference
from suyton.adapters.spreadsheets.cells import Cell, FileUnusable, Row, WorksheetPage
from suyton.adapters.spreadsheets.legacy_encodings import decode_legacy_rows

GUESS_ENCODING = "--guess-encoding"


def main() -> None:
    options = apply_resource_limits()
    gc.disable()  # the process is short-lived, and its memory is limited
    sys.stdout.buffer.write(read_worksheets_to_compressed_json(sys.stdin.buffer.read(), GUESS_ENCODING in options))


def read_worksheets_to_compressed_json(data: bytes, guess_encoding: bool) -> bytes:
    # Imported here, so that the service, which only decodes, loads no parser.
    from suyton.adapters.spreadsheets.formats.detection import read_worksheets_of_any_format

    result: dict[str, object]
    try:
        pages = read_worksheets_of_any_format(data)
        if guess_encoding:
            pages = tuple(replace(page, rows=decode_legacy_rows(page.rows)) for page in pages)
        result = {"pages": list(map(_worksheet_to_json, pages))}
    except FileUnusable as error:
        result = {"error": error.code, "facts": error.facts}
    text = json.dumps(result, ensure_ascii=False, default=str)
    return zlib.compress(text.encode(errors="replace"), level=1)


def parse_worksheets_from_output(output: bytes) -> tuple[WorksheetPage, ...]:
    """Return the worksheets in the process's output, or raise the FileUnusable that it reports."""
    result = json.loads(zlib.decompress(output))
    if "error" in result:
        raise FileUnusable(result["error"], **result["facts"])
    return tuple(map(_worksheet_from_json, result["pages"]))


def _worksheet_to_json(page: WorksheetPage) -> dict[str, object]:
    cells = [
        (row, column, cell.text, cell.number, cell.fault, cell.is_struck)
        for row, filled in page.rows.items()
        for column, cell in filled.items()
    ]
    return vars(page) | {"rows": cells, "hidden_rows": sorted(page.hidden_rows)}


def _worksheet_from_json(page: dict[str, Any]) -> WorksheetPage:
    rows: dict[int, Row] = {}
    for row, column, text, digits, fault, is_struck in page["rows"]:
        number = None if digits is None else Decimal(digits)
        cell = Cell(format_cell_reference(page["title"], column, row), text, number, fault, is_struck)
        rows.setdefault(row, {})[column] = cell
    merged, hidden_rows = tuple(map(tuple, page["merged"])), frozenset(page["hidden_rows"])
    return WorksheetPage(**page | {"rows": rows, "merged": merged, "hidden_rows": hidden_rows})


if __name__ == "__main__":
    main()
