"""Components of every case page: progress steps, tabs and the position in the task queue."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum

from api.web.templating import build_task_url
from suyton.domain.task import Task


class StepStatus(StrEnum):
    DONE = "done"
    NOW = "now"
    TO_COME = "to_come"
    ENDED = "ended"
    """The case ended at this step."""


@dataclass(frozen=True)
class ProgressStep:
    """One step of a case's progress, rendered by `parts/case.html`."""

    name: str
    standing: StepStatus
    text: str = ""
    """A formatted date or deadline."""
    is_late: bool = False


def build_progress_steps(
    steps: Iterable[tuple[str, str, str]], current_index: int, *, is_late: bool
) -> Iterator[ProgressStep]:
    """Yield the progress steps from `steps`, each given as (name, text when done, text while awaited)."""
    for index, (name, done, awaited) in enumerate(steps):
        if index < current_index:
            yield ProgressStep(name, StepStatus.DONE, done)
        elif index == current_index:
            yield ProgressStep(name, StepStatus.NOW, awaited, is_late)
        else:
            yield ProgressStep(name, StepStatus.TO_COME)


@dataclass(frozen=True)
class Tab:
    address: str
    name: str
    count: str = ""
    is_open: bool = False
    """Whether the tab is active although the page has another URL."""


@dataclass(frozen=True)
class QueuePosition:
    """A case's position among the user's tasks for the same act, with links to its neighbours."""

    place: int
    length: int
    before: str
    """The URL of the previous task; empty if there is none."""
    after: str


def find_queue_position(tasks: Iterable[Task], subject: str, act: str = "") -> QueuePosition | None:
    """Find the case's position among the tasks for the same act; the queue wraps around at its end."""
    every = tuple(tasks)
    own = [task for task in every if task.subject == subject and act in ("", task.act)]
    if not own:
        return None
    alike = [task for task in every if task.act == own[0].act]
    index = alike.index(own[0])
    if len(alike) == 1:
        return QueuePosition(1, 1, "", "")
    around = alike[index - 1], alike[(index + 1) % len(alike)]
    return QueuePosition(index + 1, len(alike), *(build_task_url(task) for task in around))
