"""The decisions that wait for the user, as many as one page can list."""

from api.pages.base.context import PageContext
from suyton.domain.task import Task

MAX_NAMES_LISTED = 300
"""A page's time grows with the names in its decisions, since each name is priced and judged."""


def map_waiting_tasks(ctx: PageContext, act: str) -> dict[str, Task]:
    return {task.case_id: task for task in ctx.user_tasks if task.act == act}


def list_first_waiting_ids(ctx: PageContext, act: str) -> list[str]:
    """List the most urgent decisions, up to the limit of names. The first is listed whatever its size."""
    waiting_ids = list(map_waiting_tasks(ctx, act))[:MAX_NAMES_LISTED]
    name_counts_by_id = ctx.container.case_queries.count_decision_names(waiting_ids)

    listed_ids: list[str] = []
    name_count = 0
    for decision_id in waiting_ids:
        name_count += name_counts_by_id[decision_id]
        if listed_ids and name_count > MAX_NAMES_LISTED:
            break
        listed_ids.append(decision_id)
    return listed_ids
