"""Strips macros from an uploaded workbook, since only the cells of a list are needed."""

import re
import zlib
from io import BytesIO
from typing import BinaryIO
from zipfile import ZIP_DEFLATED, BadZipFile, ZipFile

MAX_UNPACKED_BYTES = 32 * 1024 * 1024

_XLSM_CONTENT_TYPE = b"application/vnd.ms-excel.sheet.macroEnabled.main+xml"
_XLSX_CONTENT_TYPE = b"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"
_ELEMENT = re.compile(rb"<[^<>]*>")


def drop_macros(content: BinaryIO) -> BinaryIO:
    """Convert an .xlsm workbook to .xlsx, or return it unchanged if that fails."""
    output = BytesIO()
    try:
        with ZipFile(content) as source, ZipFile(output, "w") as target:
            members = [member for member in source.infolist() if "vbaproject" not in member.filename.lower()]
            if sum(member.file_size for member in members) > MAX_UNPACKED_BYTES:
                return content

            for member in members:
                member_bytes = source.read(member)
                if member.filename.endswith(("[Content_Types].xml", ".rels")):
                    member_bytes = _ELEMENT.sub(_drop_vba_reference, member_bytes).replace(
                        _XLSM_CONTENT_TYPE, _XLSX_CONTENT_TYPE
                    )
                target.writestr(member, member_bytes, ZIP_DEFLATED)
    except (BadZipFile, zlib.error, OSError, ValueError, EOFError, RuntimeError):
        return content
    return output


def _drop_vba_reference(element: re.Match[bytes]) -> bytes:
    return b"" if b"vbaProject" in element[0] else element[0]
