"""What every measurement needs: a folder of its own, a clock, and the machine's name."""

import os
import platform
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

PYTHON = f"Python {platform.python_version()}"
MACHINE = f"{PYTHON}, {os.cpu_count()} cores"


@contextmanager
def temporary_home() -> Iterator[Path]:
    """A folder that goes with the block."""
    with tempfile.TemporaryDirectory(prefix="suyton-bench-") as folder:
        yield Path(folder)


def seconds_of(work: Callable[[], object]) -> float:
    """How long it takes by the clock on the wall."""
    begun = time.perf_counter()
    work()
    return time.perf_counter() - begun
