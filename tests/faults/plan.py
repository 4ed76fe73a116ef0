"""What goes wrong and when: a plan is a function of its seed and its length, and of nothing else."""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import cycle
from random import Random

SERVICE = ("api-1", "api-2", "worker-1", "worker-2")
STORES = ("engine", "database")
PROCESSES = (*SERVICE, *STORES)
LINKS = (
    *(f"people>{name}" for name in SERVICE if name.startswith("api")),
    *(f"{name}>{store}" for name in SERVICE for store in STORES),
)
"""Who speaks to whom; each pair has a line of its own that can be cut."""


@dataclass(frozen=True)
class Kind:
    """Something that may happen: to whom, for how many seconds at most, and how often beside others."""

    targets: tuple[str, ...]
    longest: float
    weight: int


FAULT_KINDS = {
    "kill": Kind(PROCESSES, 6, 6),
    "pause": Kind(PROCESSES, 12, 4),
    "cut": Kind(LINKS, 8, 3),
    "hang": Kind(LINKS, 15, 3),
    "deafen": Kind(LINKS, 8, 3),
    "fill": Kind(("disk",), 8, 1),
    "backdate": Kind(SERVICE, 20, 2),
    "rewind": Kind(("engine",), 20, 1),
}
"""``kill`` is SIGKILL, and started again afterwards; ``pause`` SIGSTOP and SIGCONT.

A line that is cut breaks at once; in one that hangs everything waits; one that is deaf takes
requests and loses their answers. A full disk is full for register, engine, documents and keys of
ballots alike. Who is backdated has a slow clock. The engine that is rewound is killed at the end and
given its backup from the beginning.
"""
PAUSE_SECONDS = (1.0, 9.0)
"""Between the beginnings of two faults; they overlap, but never on the same target."""
RECOVERY_SECONDS = 5.0
"""A target is left alone for so long after a fault, or it would never do anything."""
OPERATOR_SECONDS = 200.0
"""So often the operator comes: in turn to take a backup amid the faults, and to restore one."""


@dataclass(frozen=True)
class Fault:
    """One thing that goes wrong, ``at`` seconds after the beginning."""

    at: float
    seconds: float
    kind: str
    target: str

    def __str__(self) -> str:
        return f"{self.at:7.1f} s  {self.kind:<8} {self.target:<19} for {self.seconds:.1f} s"


def plan(seed: int, minutes: float) -> tuple[Fault, ...]:
    """Everything that goes wrong in a run, in its order; all of it is over within ``minutes``."""
    return tuple(_faults(Random(f"suyton:{seed}"), minutes * 60))


def _faults(chance: Random, end: float) -> Iterator[Fault]:
    free_at: dict[str, float] = {}
    at = chance.uniform(*PAUSE_SECONDS)
    weights = [kind.weight for kind in FAULT_KINDS.values()]
    chores = cycle(("backup", "restore"))
    operator_at = OPERATOR_SECONDS
    while True:
        if operator_at <= at < end - OPERATOR_SECONDS / 2:
            chore = next(chores)
            operator_at = operator_at + OPERATOR_SECONDS
            if chore == "restore":  # once all that is under way is over
                at = max(at, *free_at.values())
            yield Fault(round(at, 1), 0, chore, "everything")
        name, kind = chance.choices(list(FAULT_KINDS.items()), weights)[0]
        target = chance.choice(kind.targets)
        seconds = round(chance.uniform(0.2, kind.longest), 1)
        if at + seconds > end:
            return
        if free_at.get(target, 0.0) <= at:
            free_at[target] = at + seconds + RECOVERY_SECONDS
            yield Fault(round(at, 1), seconds, name, target)
        at += chance.uniform(*PAUSE_SECONDS)
