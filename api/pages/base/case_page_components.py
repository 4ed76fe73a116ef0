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
    """One step of a case's progress, rendered by `parts/case_parts.html`."""

    name: str
    status: StepStatus
    text: str = ""
    """A formatted date or deadline."""
    is_late: bool = False


def build_progress_steps(
    steps: Iterable[tuple[str, str, str]], current_index: int, *, is_late: bool
) -> Iterator[ProgressStep]:
    """Yield the progress steps from `steps`, each given as (name, text when done, text while awaited)."""
    for index, (name, done_text, awaited_text) in enumerate(steps):
        if index < current_index:
            yield ProgressStep(name, StepStatus.DONE, done_text)
        elif index == current_index:
            yield ProgressStep(name, StepStatus.NOW, awaited_text, is_late)
        else:
            yield ProgressStep(name, StepStatus.TO_COME)


@dataclass(frozen=True)
class Tab:
    url: str
    name: str
    count: str = ""
    is_current: bool = False
    """Whether the tab is active although the page has another URL."""


@dataclass(frozen=True)
class QueuePosition:
    """A case's position among the user's tasks for the same act, with links to its neighbours."""

    number: int
    task_count: int
    previous_url: str
    """The URL of the previous task; empty if there is none."""
    next_url: str


def find_queue_position(tasks: Iterable[Task], chain: str, act: str = "") -> QueuePosition | None:
    """Find the case's position among the tasks for the same act; the queue wraps around at its end."""
    all_tasks = tuple(tasks)
    case_tasks = [task for task in all_tasks if task.subject == chain and act in ("", task.act)]
    if not case_tasks:
        return None

    queue = [task for task in all_tasks if task.act == case_tasks[0].act]
    index = queue.index(case_tasks[0])
    if len(queue) == 1:
        return QueuePosition(number=1, task_count=1, previous_url="", next_url="")

    previous_url = build_task_url(queue[index - 1])
    next_url = build_task_url(queue[(index + 1) % len(queue)])
    return QueuePosition(number=index + 1, task_count=len(queue), previous_url=previous_url, next_url=next_url)
