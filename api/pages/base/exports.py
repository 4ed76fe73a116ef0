"""Export of lists as Excel or CSV files."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import date, datetime
from functools import partial
from itertools import islice
from tempfile import TemporaryFile
from typing import Literal

from starlette.responses import Response

from api.pages.base.context import PageContext
from api.web.files import XLSX_MEDIA_TYPE, stream_file
from suyton.adapters.spreadsheets.cells import Value
from suyton.adapters.spreadsheets.lazy_writers import list_export
from suyton.domain.working_days import HANOI

SEPARATOR_PARAM = "separator"
"""The query parameter that replaces CSV's default comma by `;`, which Vietnamese Excel expects."""
FileKind = Literal["xlsx", "csv"]

MAX_EXPORT_ROWS = 20_000

_MEDIA_TYPES = {"xlsx": XLSX_MEDIA_TYPE, "csv": "text/csv; charset=utf-8"}


def format_export_time(ctx: PageContext, at: datetime, kind: FileKind) -> Value:
    """Give a workbook a real datetime, so that it can be sorted and filtered."""
    return at.astimezone(HANOI).replace(tzinfo=None, microsecond=0) if kind == "xlsx" else ctx.format_time(at)


def format_export_day(ctx: PageContext, day: date | None, kind: FileKind) -> Value:
    return day if day is None or kind == "xlsx" else ctx.format_day(day)


def _truncate_export(ctx: PageContext, rows: Iterable[Sequence[Value]]) -> Iterator[Sequence[Value]]:
    """Yield up to `MAX_EXPORT_ROWS` rows, then a notice if the list was longer."""
    remaining_rows = iter(rows)
    yield from islice(remaining_rows, MAX_EXPORT_ROWS)
    if extra_row := next(remaining_rows, None):
        yield ctx.say("page.file_cut_short", count=MAX_EXPORT_ROWS), *("" for _ in extra_row[1:])


def export_rows_as_file(
    ctx: PageContext,
    file_kind: FileKind,
    title: str,
    column_names: Iterable[str],
    rows: Iterable[Sequence[Value]],
    heading_key_prefix: str = "column",
) -> Response:
    """Send the first `MAX_EXPORT_ROWS` rows as Excel or CSV; raise ExportsBusy if too many exports are running."""
    write: Callable[..., None] = list_export.write_workbook if file_kind == "xlsx" else list_export.write_csv
    if file_kind == "csv" and ctx.query_params.get(SEPARATOR_PARAM) == ";":
        write = partial(write, separator=";")
    headings = [ctx.get_label(heading_key_prefix, column) for column in column_names]
    with ctx.container.exports.hold_slot():
        file = TemporaryFile()  # noqa: SIM115 (closed once it is sent)
        write(file, title, headings, _truncate_export(ctx, rows))
    file.seek(0)
    return stream_file(file, f"{title}.{file_kind}", _MEDIA_TYPES[file_kind])
