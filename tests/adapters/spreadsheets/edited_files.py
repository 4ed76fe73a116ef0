"""Spreadsheet and Word files, saved or edited at a low level."""

import struct
from io import BytesIO
from pathlib import Path

from tests.adapters.spreadsheets.file_builders import build_xlsx, unzip_parts, zip_parts

XLS = (Path(__file__).parent / "files" / "excel-97.xls").read_bytes()


def set_xls_flags(flags):
    """Set bits in the XLS file. ``flags`` maps a record type to a byte's offset and its bits."""
    data = bytearray(XLS)
    at = data.index(b"\x09\x08\x10\x00")  # the workbook's first record
    while (header := struct.unpack_from("<HH", data, at))[0]:
        if header[0] in flags:
            offset, bits = flags[header[0]]
            data[at + 4 + offset] |= bits
        at += 4 + header[1]
    return bytes(data)


SHEET = "xl/worksheets/sheet1.xml"


def edit_xlsx(content, part, old, new):
    parts = unzip_parts(content)
    assert old in parts[part]
    return zip_parts(parts | {part: parts[part].replace(old, new)})


def build_xlsx_row(cells):
    row = f"<sheetData><row>{cells}</row>".encode()
    return edit_xlsx(build_xlsx(), SHEET, b"<sheetData>", row)


def save_document(document):
    out = BytesIO()
    document.save(out)
    return out.getvalue()
