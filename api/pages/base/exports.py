"""Export of lists as Excel or CSV files."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import islice
from tempfile import TemporaryFile
from typing import Literal

from starlette.responses import Response

from api.pages.base.context import PageContext
from api.web.files import MEDIA_TYPE, stream_file
from suyton.adapters.spreadsheets import list_writing
from suyton.adapters.spreadsheets.sheet_writing import Value

SEPARATOR = "separator"
"""The query parameter that selects `;`, which Excel expects under Vietnamese settings.

API clients get commas by default.
"""
FileKind = Literal["xlsx", "csv"]

ROWS_OF_A_FILE = 20_000
"""The most rows in an export; a longer list needs a narrower filter."""

_WRITERS: Mapping[FileKind, tuple[str, Callable[..., None]]] = {
    "xlsx": (MEDIA_TYPE, list_writing.write_workbook),
    "csv": ("text/csv; charset=utf-8", list_writing.write_csv),
}


def truncate_export(ctx: PageContext, rows: Iterable[Sequence[Value]]) -> Iterator[Sequence[Value]]:
    """Yield up to `ROWS_OF_A_FILE` rows, followed by a notice if the list was truncated."""
    rest = iter(rows)
    yield from islice(rest, ROWS_OF_A_FILE)
    if beyond := next(rest, None):
        yield ctx.say("page.file_cut_short", count=ROWS_OF_A_FILE), *("" for _ in beyond[1:])


def export_rows(
    ctx: PageContext,
    kind: FileKind,
    title: str,
    columns: Iterable[str],
    rows: Iterable[Sequence[Value]],
    vocabulary: str = "column",
) -> Response:
    """Return rows as a download named `title`, with translated column headings.

    Raises `ApiFault` with the code `exports_busy` if too many exports are running.
    """
    media_type, write = _WRITERS[kind]
    if kind == "csv" and ctx.asked.get(SEPARATOR) == ";":
        write = partial(write, separator=";")
    headings = [ctx.term(vocabulary, one) for one in columns]
    with ctx.container.exports.take():
        out = TemporaryFile()  # noqa: SIM115 (closed once it is sent)
        write(out, title, headings, rows)
    out.seek(0)
    return stream_file(out, f"{title}.{kind}", media_type)
