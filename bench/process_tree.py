"""Which process started which, whether it still runs, and its processor time."""

import os
import subprocess
from collections import defaultdict
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path


def children_of(parent: int) -> list[int]:
    """Processes whose parent is this one; read from /proc, or asked of ps elsewhere."""
    listed = subprocess.run(
        ["ps", "-eo", "pid=,ppid="], capture_output=True, text=True, check=True
    ).stdout
    pairs = (line.split() for line in listed.splitlines())
    return [int(pid) for pid, ppid in pairs if int(ppid) == parent]


def is_alive(pid: int) -> bool:
    """Whether it runs; one that has ended and waits for its parent to notice does not."""
    asked = ["ps", "-o", "stat=", "-p", str(pid)]
    state = subprocess.run(asked, capture_output=True, text=True, check=False).stdout.strip()
    return bool(state) and not state.startswith("Z")


def processor_seconds(pids: Mapping[str, int]) -> dict[str, float]:
    """Sum the processor time of each named process and all its descendants, living or ended."""
    ticks: dict[int, int] = {}
    children: dict[int, list[int]] = defaultdict(list)
    for file in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):  # it has ended meanwhile
            # The name may hold blanks, so fields are counted from its end.
            fields = file.read_text("utf-8", "replace").rpartition(")")[2].split()
            ticks[int(file.parent.name)] = sum(map(int, fields[11:15]))
            children[int(fields[1])].append(int(file.parent.name))

    def of_tree(pid: int) -> int:
        return ticks[pid] + sum(map(of_tree, children[pid]))

    return {name: of_tree(pid) / os.sysconf("SC_CLK_TCK") for name, pid in pids.items()}
