"""The queue of tasks as a spreadsheet."""

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file
from api.pages.home.standing_body_home import list_queued_tasks
from api.web.route_classes import SnapshotRoute
from suyton.adapters.persistence.queries.task_queue import Todo
from suyton.adapters.spreadsheets.cells import Value
from suyton.domain.nomination.state import Deed

router = APIRouter(route_class=SnapshotRoute)


TASK_EXPORT_COLUMNS = ("about", "award", "what", "since", "until", "achievement")


@router.get("/tasks.{kind}")
def export_tasks(kind: FileKind, ctx: SignedIn) -> Response:
    todos = list_queued_tasks(ctx)
    deeds = ctx.find_deeds_of_tasks(todo.task for todo in todos)
    rows = (_build_task_export_row(ctx, todo, deeds.get(todo.task)) for todo in todos)
    return export_rows_as_file(ctx, kind, f"viec-can-lam-{ctx.today:%Y-%m-%d}", TASK_EXPORT_COLUMNS, rows)


def _build_task_export_row(ctx: PageContext, todo: Todo, deed: Deed | None) -> tuple[Value, ...]:
    return (
        todo.title,
        ctx.get_label("award", todo.award_id) if todo.award_id else "",
        ctx.get_task_label(todo.task.act),
        ctx.to_hanoi_date(todo.task.since),
        ctx.to_hanoi_date(todo.task.until) if todo.task.until else None,
        ctx.format_deed(deed),
    )
