"""Chooses a file's reader by its content. Run this only in the sandboxed process."""

from suyton.adapters.spreadsheets.cells import FileUnusable, WorksheetPage
from suyton.adapters.spreadsheets.formats.csv_text import read_delimited_text
from suyton.adapters.spreadsheets.formats.docx import read_docx
from suyton.adapters.spreadsheets.formats.ods import read_ods
from suyton.adapters.spreadsheets.formats.xlsx import read_xlsx
from suyton.adapters.spreadsheets.formats.zipped_xml import Archive
from suyton.adapters.spreadsheets.limits import LIMITS, ReadLimits
from suyton.adapters.spreadsheets.workbook_builder import WorkbookBuilder

_OLE = b"\xd0\xcf\x11\xe0"
_ZIP = b"PK\x03\x04"


def read_worksheets_of_any_format(data: bytes, limits: ReadLimits = LIMITS) -> tuple[WorksheetPage, ...]:
    """Read the file's non-empty worksheets. Raises FileUnusable or MemoryError."""
    for read_file in (read_with_formatting, _read_values_only):
        try:
            return read_file(data, limits)
        except (FileUnusable, MemoryError, ImportError):
            raise
        except BaseException:  # noqa: S112 (a corrupt file can cause anything, even a Rust panic)
            continue
    raise FileUnusable("no_workbook")


def read_with_formatting(data: bytes, limits: ReadLimits = LIMITS) -> tuple[WorksheetPage, ...]:
    """Read a file with its format's own reader, which may raise anything if it is corrupt."""
    builder = WorkbookBuilder(limits)
    if data.startswith(_OLE):
        from suyton.adapters.spreadsheets.formats.xls import read_xls  # slow to import

        read_xls(data, builder)
    elif not data.startswith(_ZIP):
        read_delimited_text(data, builder)
    elif "content.xml" in (archive := Archive(data, limits.unpacked_bytes)):
        read_ods(archive, builder)
    elif "word/" in archive.find_main_part():
        read_docx(archive, builder)
    else:
        read_xlsx(archive, builder)
    return builder.build()


def _read_values_only(data: bytes, limits: ReadLimits) -> tuple[WorksheetPage, ...]:
    from suyton.adapters.spreadsheets.formats.fallback_reader import read_with_calamine  # slow to import

    builder = WorkbookBuilder(limits, lacks_formatting=True)
    read_with_calamine(data, builder)
    return builder.build()
