"""Components of every case page: progress steps, tabs and the position in the task queue."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum

from api.web.templating import task_address
from suyton.domain.task import Task


class StepStanding(StrEnum):
    """The status of a progress step."""

    DONE = "done"
    NOW = "now"
    TO_COME = "to_come"
    ENDED = "ended"
    """The case ended at this step."""


@dataclass(frozen=True)
class ProgressStep:
    """One step of a case's progress, rendered by `parts/case.html`."""

    name: str
    standing: StepStanding
    said: str = ""
    """A formatted date or deadline."""
    is_late: bool = False


def mark_steps(way: Iterable[tuple[str, str, str]], now: int, *, is_late: bool) -> Iterator[ProgressStep]:
    """Yield progress steps, of which the one at index `now` is the current one.

    Each item of `way` is (name, text when done, text while awaited).
    """
    for index, (name, done, awaited) in enumerate(way):
        if index < now:
            yield ProgressStep(name, StepStanding.DONE, done)
        elif index == now:
            yield ProgressStep(name, StepStanding.NOW, awaited, is_late)
        else:
            yield ProgressStep(name, StepStanding.TO_COME)


@dataclass(frozen=True)
class Tab:
    """A tab of a case page, with its own URL."""

    address: str
    name: str
    count: str = ""
    is_open: bool = False
    """Whether the tab is active although the page has another URL."""


@dataclass(frozen=True)
class Queue:
    """A case's position among the user's tasks for the same act, with links to its neighbours."""

    place: int
    length: int
    before: str
    """The URL of the previous task; empty if there is none."""
    after: str


def find_queue_position(tasks: Iterable[Task], subject: str, act: str = "") -> Queue | None:
    """Return the position of `subject` among the tasks for the same act; None if it has none.

    The queue wraps around, so that a user who skips a task comes back to it.
    """
    every = tuple(tasks)
    own = [task for task in every if task.subject == subject and act in ("", task.act)]
    if not own:
        return None
    alike = [task for task in every if task.act == own[0].act]
    index = alike.index(own[0])
    if len(alike) == 1:
        return Queue(1, 1, "", "")
    around = alike[index - 1], alike[(index + 1) % len(alike)]
    return Queue(index + 1, len(alike), *(task_address(task) for task in around))
