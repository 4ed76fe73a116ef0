"""Parses untrusted files in a subprocess with limits, since a crafted PDF can take hours or gigabytes."""

import os
import subprocess
import sys
import threading
from pathlib import Path

from suyton.domain.errors import CheckerBusy, FileTooComplex

TIMEOUT_SECONDS = 20
MEMORY_MB = 1024
MAX_CONCURRENT = 2
"""Concurrent subprocesses. Each uses a CPU, so more would only slow one another down."""
MAX_WAITING = 10
"""Maximum queue length. Each waiting caller blocks one of the service's forty threads."""


class SandboxedProcess:
    def __init__(self, *, seconds: int = TIMEOUT_SECONDS, cpu_seconds: int = 0, memory_mb: int = 0) -> None:
        """Set the limits. A ``cpu_seconds`` of 0 means ``seconds``, and a ``memory_mb`` of 0 means `MEMORY_MB`."""
        self._timeout_seconds = seconds
        self._cpu_seconds = cpu_seconds or seconds
        self._memory_mb = memory_mb or MEMORY_MB
        self._run_slots = threading.BoundedSemaphore(MAX_CONCURRENT)
        self._queue_slots = threading.BoundedSemaphore(MAX_CONCURRENT + MAX_WAITING)

    def run_module(self, module: str, *arguments: str, stdin: bytes = b"") -> bytes:
        """Run ``module`` with ``stdin`` as its stdin, and return its stdout.

        The module must call :func:`apply_resource_limits` first.

        Raises FileTooComplex if the subprocess fails or exceeds a limit, and CheckerBusy if the queue is full or no slot
        becomes free in time.
        """
        if not self._queue_slots.acquire(blocking=False):
            raise CheckerBusy()
        try:
            return self._run_in_free_slot(module, *arguments, stdin=stdin)
        finally:
            self._queue_slots.release()

    def _run_in_free_slot(self, module: str, *arguments: str, stdin: bytes) -> bytes:
        if not self._run_slots.acquire(timeout=self._timeout_seconds):
            raise CheckerBusy()

        limits = str(self._cpu_seconds), str(self._memory_mb)
        try:
            return subprocess.run(  # noqa: S603 (our own module; what it is told is ours too)
                [sys.executable, "-m", module, *limits, *arguments],
                input=stdin,
                capture_output=True,
                check=True,
                timeout=self._timeout_seconds,
                cwd=Path(__file__).parents[2],
                env={"PATH": os.environ.get("PATH", "")},
            ).stdout
        except subprocess.SubprocessError as error:
            raise FileTooComplex() from error
        finally:
            self._run_slots.release()


def apply_resource_limits() -> list[str]:
    """Apply the resource limits from the command line, and return the other arguments."""
    import resource  # lazy: Windows lacks it, and the commands that verify a file run there too

    cpu_seconds, memory_mb, *arguments = sys.argv[1:]
    memory_bytes = int(memory_mb) * 1024 * 1024
    if sys.platform != "darwin":  # macOS refuses this limit
        resource.setrlimit(resource.RLIMIT_AS, (memory_bytes, memory_bytes))
    resource.setrlimit(resource.RLIMIT_CPU, (int(cpu_seconds), int(cpu_seconds)))
    resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))
    return arguments
