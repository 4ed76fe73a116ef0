"""What the review of a draft means for the pages of its decision and of its nominations."""

from collections.abc import Iterable
from dataclasses import replace

from suyton.domain.decision.decision import Decision
from suyton.domain.task import Task


def date_tasks_from_last_clearance(tasks: Iterable[Task], draft: Decision) -> tuple[Task, ...]:
    """Date a draft's tasks from when their holder got it. As stored, they date from the drafting."""
    clearance_times = [clearance.at for clearance in draft.review.clearances]
    return tuple(
        replace(task, since=max([task.since, *clearance_times])) if task.subject == draft.chain else task
        for task in tasks
    )
