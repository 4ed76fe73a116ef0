"""Strips macros from an uploaded workbook, since only the cells of a list are needed."""

import re
import zlib
from io import BytesIO
from typing import BinaryIO
from zipfile import ZIP_DEFLATED, BadZipFile, ZipFile

UNPACKED_AT_MOST = 32 * 1024 * 1024

_WITH_MACROS = b"application/vnd.ms-excel.sheet.macroEnabled.main+xml"
_WITHOUT = b"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"
_ELEMENT = re.compile(rb"<[^<>]*>")


def drop_macros(content: BinaryIO) -> BinaryIO:
    """Convert an .xlsm workbook to .xlsx, or return it unchanged if that fails."""
    out = BytesIO()
    try:
        with ZipFile(content) as given, ZipFile(out, "w") as plain:
            parts = [one for one in given.infolist() if "vbaproject" not in one.filename.lower()]
            if sum(one.file_size for one in parts) > UNPACKED_AT_MOST:
                return content
            for one in parts:
                part = given.read(one)
                if one.filename.endswith(("[Content_Types].xml", ".rels")):
                    part = _ELEMENT.sub(_drop_mention, part).replace(_WITH_MACROS, _WITHOUT)
                plain.writestr(one, part, ZIP_DEFLATED)
    except (BadZipFile, zlib.error, OSError, ValueError, EOFError, RuntimeError):
        return content
    return out


def _drop_mention(element: re.Match[bytes]) -> bytes:
    return b"" if b"vbaProject" in element[0] else element[0]
