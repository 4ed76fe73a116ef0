"""Helpers for all benchmarks: a temporary folder, a timer, table rows and the machine's name."""

import argparse
import os
import platform
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

PYTHON = f"Python {platform.python_version()}"
MACHINE = f"{PYTHON} ({os.path.realpath(sys.executable)}), {os.cpu_count()} cores"


@contextmanager
def temporary_home() -> Iterator[Path]:
    """Yield a temporary folder that is deleted when the block ends."""
    with tempfile.TemporaryDirectory(prefix="suyton-bench-") as folder:
        yield Path(folder)


def seconds_of(work: Callable[[], object]) -> float:
    """Return the wall-clock seconds that ``work`` takes."""
    started_at = time.perf_counter()
    work()
    return time.perf_counter() - started_at


def at_least(least: int) -> Callable[[str], int]:
    """Make the argparse type of a whole number with a lower bound."""

    def number(text: str) -> int:
        if int(text) < least:
            raise argparse.ArgumentTypeError(f"must be at least {least}")
        return int(text)

    return number


def row(name: str, *cells: float | str, digits: int = 0) -> str:
    """Format one line of a table."""
    texts = (cell if isinstance(cell, str) else f"{cell:.{digits}f}" for cell in cells)
    return f"{name:<40}" + "".join(f"{text:>12}" for text in texts)
