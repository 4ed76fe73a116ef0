"""Reads an untrusted spreadsheet in a sandboxed process, without evaluating formulas.

In every format, a cell is read as the text that a user sees in it.
"""

from functools import lru_cache
from typing import BinaryIO

from suyton.adapters.sandbox import SandboxedProcess
from suyton.adapters.spreadsheets.builder import format_cell_reference
from suyton.adapters.spreadsheets.cells import FileUnusable, WorksheetPage
from suyton.adapters.spreadsheets.read_process import GUESS_ENCODING, parse_worksheets_from_output
from suyton.domain.errors import FileTooHard

__all__ = ["MAX_FILE_BYTES", "TABLE_ENDINGS", "format_cell_reference", "read_worksheets"]

TABLE_ENDINGS = ".xlsx,.xlsm,.xls,.ods,.csv,.docx"
MAX_FILE_BYTES = 5 * 1024 * 1024
"""The size limit of the uploaded file."""
MAX_CPU_SECONDS = 5
"""A last resort: the limits in ``builder`` stop a large file sooner."""
MAX_MEMORY_MB = 512
_CACHED_FILES = 16

_sandbox = SandboxedProcess(cpu_seconds=MAX_CPU_SECONDS, memory_mb=MAX_MEMORY_MB)


def read_worksheets(content: BinaryIO, *, guess_encoding: bool = True) -> tuple[WorksheetPage, ...]:
    """Read the file's non-empty worksheets. This blocks, so do not call it on the event loop.

    With ``guess_encoding``, text in a legacy encoding is decoded even if it has lost its font.

    Raises:
        FileUnusable: the file exceeds a limit, is encrypted, or is not a spreadsheet.
        CheckerBusy: too many files are being read.
    """
    content.seek(0)
    data = content.read(MAX_FILE_BYTES + 1)
    if len(data) > MAX_FILE_BYTES:
        raise FileUnusable("too_large", most=f"{MAX_FILE_BYTES // 1024**2} MB")
    try:
        return parse_worksheets_from_output(_read_in_sandbox(data, guess_encoding))
    except FileTooHard:
        seconds, memory = str(MAX_CPU_SECONDS), f"{MAX_MEMORY_MB} MB"
        raise FileUnusable("too_complex", seconds=seconds, memory=memory) from None


@lru_cache(_CACHED_FILES)
def _read_in_sandbox(data: bytes, guess_encoding: bool) -> bytes:
    """Return the encoded result. Cached, since each correction of a preview reads the file again."""
    options = [GUESS_ENCODING] if guess_encoding else []
    return _sandbox.run_module("suyton.adapters.spreadsheets.read_process", *options, given=data)
