"""What the page of every case is made of: its way, its parts, and its place among one's tasks."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum

from api.rendering import task_address
from suyton.domain.task import Task


class StepStanding(StrEnum):
    """How a step stands to the case now."""

    DONE = "done"
    NOW = "now"
    TO_COME = "to_come"
    ENDED = "ended"
    """The case went no further."""


@dataclass(frozen=True)
class ProgressStep:
    """One step of a case's way, as ``parts/case.html`` draws it."""

    name: str
    standing: StepStanding
    said: str = ""
    """A day or a limit, already in words."""
    is_late: bool = False


def mark_steps(
    way: Iterable[tuple[str, str, str]], now: int, *, is_late: bool
) -> Iterator[ProgressStep]:
    """The steps of a way on which a case stands at the place ``now``. Each is given by its name, what
    is said of it once it is done, and what while it is awaited."""
    for place, (name, done, awaited) in enumerate(way):
        if place < now:
            yield ProgressStep(name, StepStanding.DONE, done)
        elif place == now:
            yield ProgressStep(name, StepStanding.NOW, awaited, is_late)
        else:
            yield ProgressStep(name, StepStanding.TO_COME)


@dataclass(frozen=True)
class Tab:
    """One part of a case, at an address of its own."""

    address: str
    name: str
    count: str = ""
    is_open: bool = False
    """Whether it is shown though the page has another address."""


@dataclass(frozen=True)
class Queue:
    """Where a case stands among the tasks of the same kind, so that one leads to the next."""

    place: int
    length: int
    before: str
    """Address of the one before; empty for none."""
    after: str


def queue_of(tasks: Iterable[Task], subject: str, act: str = "") -> Queue | None:
    """Where ``subject`` stands among tasks for the same act, soonest due first; None where it
    waits for nothing. Whoever skips one comes back to it: after the last comes the first."""
    every = tuple(tasks)
    own = [task for task in every if task.subject == subject and act in ("", task.act)]
    if not own:
        return None
    alike = [task for task in every if task.act == own[0].act]
    place = alike.index(own[0])
    if len(alike) == 1:
        return Queue(1, 1, "", "")
    around = alike[place - 1], alike[(place + 1) % len(alike)]
    return Queue(place + 1, len(alike), *(task_address(task) for task in around))
