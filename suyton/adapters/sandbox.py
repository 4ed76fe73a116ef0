"""Runs parsers of untrusted files in a subprocess with time and memory limits.

A crafted PDF can take hours or gigabytes. Then only the subprocess is killed, not the service.
"""

import os
import resource
import subprocess
import sys
import threading
from pathlib import Path

from suyton.domain.errors import CheckerBusy, FileTooHard

SECONDS = 20
MEMORY_MB = 1024
AT_ONCE = 2
"""Concurrent subprocesses. Each uses a CPU, so more would only slow one another down."""
MOST_WAITING = 10
"""Maximum queue length. Each waiting caller blocks one of the service's forty threads."""


class SandboxedProcess:
    """Runs a module of this package on an untrusted file, in a sandboxed subprocess.

    ``seconds`` limits the elapsed time, and the processor time unless ``cpu_seconds`` is given.
    """

    def __init__(self, *, seconds: int = SECONDS, cpu_seconds: int = 0, memory_mb: int = 0) -> None:
        self._seconds = seconds
        self._cpu_seconds = cpu_seconds or seconds
        self._memory_mb = memory_mb or MEMORY_MB
        self._slots = threading.BoundedSemaphore(AT_ONCE)
        self._queue_slots = threading.BoundedSemaphore(AT_ONCE + MOST_WAITING)

    def run(self, module: str, *arguments: str, given: bytes = b"") -> bytes:
        """Run ``module`` with ``given`` as its stdin, and return its stdout.

        The module must call :func:`apply_resource_limits` first.

        Raises:
            FileTooHard: the subprocess failed, or exceeded its time or memory limit.
            CheckerBusy: the queue is full, or no slot became free in time.
        """
        if not self._queue_slots.acquire(blocking=False):
            raise CheckerBusy()
        try:
            return self._run(module, *arguments, given=given)
        finally:
            self._queue_slots.release()

    def _run(self, module: str, *arguments: str, given: bytes) -> bytes:
        if not self._slots.acquire(timeout=self._seconds):
            raise CheckerBusy()
        limits = str(self._cpu_seconds), str(self._memory_mb)
        try:
            return subprocess.run(  # noqa: S603 (our own module; what it is told is ours too)
                [sys.executable, "-m", module, *limits, *arguments],
                input=given,
                capture_output=True,
                check=True,
                timeout=self._seconds,
                cwd=Path(__file__).parents[2],
                env={"PATH": os.environ.get("PATH", "")},
            ).stdout
        except subprocess.SubprocessError as error:
            raise FileTooHard() from error
        finally:
            self._slots.release()


def apply_resource_limits() -> list[str]:
    """Apply the resource limits from the command line, and return the other arguments."""
    seconds, memory_mb, *arguments = sys.argv[1:]
    memory = int(memory_mb) * 1024 * 1024
    resource.setrlimit(resource.RLIMIT_AS, (memory, memory))
    resource.setrlimit(resource.RLIMIT_CPU, (int(seconds), int(seconds)))
    resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))
    return arguments
