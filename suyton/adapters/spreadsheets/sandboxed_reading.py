"""Reads an untrusted spreadsheet in a sandboxed process, without evaluating formulas.

In every format, a cell is read as the text that a user sees in it.
"""

from functools import lru_cache
from typing import BinaryIO

from suyton.adapters.sandbox import SandboxedProcess
from suyton.adapters.spreadsheets.cells import FileUnusable, WorksheetPage
from suyton.adapters.spreadsheets.limits import LIMITS, LONG_SPREADSHEET_LIMITS, MB, get_read_limits
from suyton.adapters.spreadsheets.read_process import GUESS_ENCODING, LONG_SPREADSHEET, parse_worksheets_from_output
from suyton.adapters.spreadsheets.workbook_builder import format_cell_reference
from suyton.domain.errors import FileTooComplex

__all__ = ["TABLE_ENDINGS", "format_cell_reference", "read_encoded_worksheets", "read_worksheets"]

TABLE_ENDINGS = ".xlsx,.xlsm,.xls,.ods,.csv,.tsv,.docx"
_CACHED_FILES = 16
_READ_PROCESS = "suyton.adapters.spreadsheets.read_process"

_sandbox = SandboxedProcess(cpu_seconds=LIMITS.cpu_seconds, memory_mb=LIMITS.memory_mb)
_long_spreadsheet_sandbox = SandboxedProcess(
    seconds=4 * LONG_SPREADSHEET_LIMITS.cpu_seconds,
    cpu_seconds=LONG_SPREADSHEET_LIMITS.cpu_seconds,
    memory_mb=LONG_SPREADSHEET_LIMITS.memory_mb,
)


def read_worksheets(
    content: BinaryIO, *, guess_encoding: bool = True, is_long: bool = False
) -> tuple[WorksheetPage, ...]:
    """Read the file's non-empty worksheets. This blocks, so do not call it on the event loop.

    With ``guess_encoding``, text in a legacy encoding is decoded even if it has lost its font.
    With ``is_long``, the limits for long lists apply.

    Raises:
        FileUnusable: the file exceeds a limit, is encrypted, or is not a spreadsheet.
        CheckerBusy: too many files are being read.
    """
    return parse_worksheets_from_output(
        read_encoded_worksheets(content, guess_encoding=guess_encoding, is_long=is_long)
    )


def read_encoded_worksheets(content: BinaryIO, *, guess_encoding: bool = True, is_long: bool = False) -> bytes:
    """Return the sandboxed process's output, which is a small fraction of the worksheets' size in memory."""
    content.seek(0)
    limits = get_read_limits(is_long)
    data = content.read(limits.file_bytes + 1)
    if len(data) > limits.file_bytes:
        raise FileUnusable("too_large", most=f"{limits.file_bytes // MB} MB")

    read_in_sandbox = _read_long_spreadsheet_in_sandbox if is_long else _read_in_sandbox
    try:
        return read_in_sandbox(data, guess_encoding)
    except FileTooComplex:
        seconds = str(limits.cpu_seconds)
        memory = f"{limits.memory_mb} MB"
        raise FileUnusable("too_complex", seconds=seconds, memory=memory) from None


@lru_cache(_CACHED_FILES)
def _read_in_sandbox(data: bytes, guess_encoding: bool) -> bytes:
    """Return the encoded result. Cached, since each correction of a preview reads the file again."""
    options = [GUESS_ENCODING] if guess_encoding else []
    return _sandbox.run_module(_READ_PROCESS, *options, stdin=data)


@lru_cache(1)
def _read_long_spreadsheet_in_sandbox(data: bytes, guess_encoding: bool) -> bytes:
    options = [GUESS_ENCODING] if guess_encoding else []
    return _long_spreadsheet_sandbox.run_module(_READ_PROCESS, LONG_SPREADSHEET, *options, stdin=data)
