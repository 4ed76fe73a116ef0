"""Inspect processes: their children, whether they still run, and their CPU time."""

import os
import subprocess
from collections import defaultdict
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path


def children_of(parent: int) -> list[int]:
    """List the pids of a process's direct children, using ps."""
    listed = subprocess.run(["ps", "-eo", "pid=,ppid="], capture_output=True, text=True, check=True).stdout
    pairs = (line.split() for line in listed.splitlines())
    return [int(pid) for pid, ppid in pairs if int(ppid) == parent]


def is_alive(pid: int) -> bool:
    """Return whether the process is running; a zombie is not."""
    command = ["ps", "-o", "stat=", "-p", str(pid)]
    state = subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip()
    return bool(state) and not state.startswith("Z")


def processor_seconds(pids: Mapping[str, int]) -> dict[str, float]:
    """Sum the CPU time of each named process and all its descendants, running or exited."""
    ticks: dict[int, int] = {}
    children: dict[int, list[int]] = defaultdict(list)
    for file in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):  # the process has exited meanwhile
            # The process name may contain spaces, so fields are counted from its end.
            fields = file.read_text("utf-8", "replace").rpartition(")")[2].split()
            ticks[int(file.parent.name)] = sum(map(int, fields[11:15]))
            children[int(fields[1])].append(int(file.parent.name))

    def of_tree(pid: int) -> int:
        return ticks[pid] + sum(map(of_tree, children[pid]))

    return {name: of_tree(pid) / os.sysconf("SC_CLK_TCK") for name, pid in pids.items()}
