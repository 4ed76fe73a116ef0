"""The waits of an award year as a spreadsheet."""

from collections.abc import Iterator
from datetime import datetime

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base import exports
from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file, format_export_time
from api.pages.base.form_parsing import parse_year
from api.pages.base.wait_rows import WaitRow, build_wait_lists, build_wait_rows
from api.web.route_classes import SnapshotRoute
from suyton.adapters.spreadsheets.cells import Value

router = APIRouter(route_class=SnapshotRoute)

EXPORT_COLUMNS = (
    *("case_title", "case", "stage", "act", "holder", "role", "scope_id", "account_id", "awaited_title", "waits_for"),
    *("since", "ended_at", "paper_date", "due_at", "working_days", "late"),
    *("ended_with", "ended_by_name", "ended_by", "source"),
)
CASES_PER_BATCH = 200


@router.get("/waits.{kind}")
def export_waits(kind: FileKind, ctx: SignedIn, year: str = "", cursor: str = "") -> Response:
    award_year = parse_year(year) or ctx.year
    rows = _build_export_rows(ctx, kind, award_year, cursor)
    return export_rows_as_file(ctx, kind, f"thoi-gian-xu-ly-{award_year}", EXPORT_COLUMNS, rows, "wait_column")


def _build_export_rows(ctx: PageContext, kind: FileKind, year: int, cursor: str) -> Iterator[tuple[Value, ...]]:
    """Yield the waits of as many whole cases as fit in one file, then the URL of the next file if there are more."""
    wait_lists = build_wait_lists(ctx)
    row_count = 0
    while True:
        page = wait_lists.list_page(year, cursor, CASES_PER_BATCH)
        if row_count and row_count + len(page.items) >= exports.MAX_EXPORT_ROWS:
            yield _build_next_file_row(ctx, year, cursor)
            return

        for row in build_wait_rows(ctx, page.items):
            yield _build_export_row(ctx, kind, row)
        if not page.next_cursor:
            return
        row_count += len(page.items)
        cursor = page.next_cursor


def _build_next_file_row(ctx: PageContext, year: int, cursor: str) -> tuple[Value, ...]:
    url = ctx.container.settings.public_url + ctx.build_url_with_params(year=year, cursor=cursor)
    return ctx.say("page.waits.next_file"), url, *("" for _ in EXPORT_COLUMNS[2:])


def _build_export_row(ctx: PageContext, kind: FileKind, row: WaitRow) -> tuple[Value, ...]:
    def format_time(at: datetime | None) -> Value:
        return format_export_time(ctx, at, kind) if at else None

    wait = row.wait
    return (
        row.case_title,
        wait.case,
        ctx.get_label("stage.office", wait.stage),
        row.step if wait.act else None,
        row.holder,
        ctx.get_label("role", wait.role) if wait.role else None,
        wait.scope_id,
        wait.account_id,
        row.awaited_title,
        wait.waits_for,
        format_time(wait.since),
        format_time(wait.ended_at),
        wait.paper_date,
        format_time(wait.due_at),
        wait.working_days,
        None if wait.late is None else ctx.say("page.yes" if wait.late else "page.no"),
        ctx.get_label("tag", wait.ended_with) if wait.ended_with else None,
        wait.ended_by_name,
        wait.ended_by,
        ctx.get_label("wait_source", wait.source),
    )
