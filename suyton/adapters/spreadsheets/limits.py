"""How large a file the reader accepts."""

from dataclasses import dataclass

MB = 1024 * 1024


@dataclass(frozen=True)
class ReadLimits:
    file_bytes: int = 5 * MB
    unpacked_bytes: int = 32 * MB
    """The uncompressed size without pictures."""
    rows: int = 5_000
    """Non-empty rows, across all worksheets."""
    cells: int = 100_000
    """Non-empty cells, across all worksheets. A merged cell counts once in each row that it spans."""
    characters: int = 5_000_000
    """The text of all cells. A small file can use one long text in many cells."""
    cpu_seconds: int = 5
    """A last resort: the other limits stop a large file sooner."""
    memory_mb: int = 512


LIMITS = ReadLimits()
LONG_SPREADSHEET_LIMITS = ReadLimits(
    file_bytes=30 * MB,
    unpacked_bytes=192 * MB,
    rows=110_000,
    cells=1_500_000,
    characters=30_000_000,
    cpu_seconds=90,
    memory_mb=2048,
)
"""For a province's earlier awards: 100,000 rows, with their headings and group rows."""


def get_read_limits(is_long: bool) -> ReadLimits:
    return LONG_SPREADSHEET_LIMITS if is_long else LIMITS
