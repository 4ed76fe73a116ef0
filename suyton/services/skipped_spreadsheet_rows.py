"""Describes the rows of an uploaded spreadsheet that were skipped."""

from collections.abc import Iterator, Sequence
from typing import Protocol

from suyton.adapters.spreadsheets.cells import WORD_TABLE_TITLE
from suyton.adapters.spreadsheets.scores.score_table_reading import SkippedRow

MAX_NAMES_SHOWN = 12


class Translator(Protocol):
    """A context that formats messages in the user's language."""

    def say(self, key: str, /, **facts: object) -> str: ...


def describe_skipped_rows(ctx: Translator, skipped_rows: Sequence[SkippedRow]) -> Iterator[tuple[str, str]]:
    """Yield preview rows for the skipped spreadsheet rows, grouped by reason."""
    for reason in dict.fromkeys(row.why for row in skipped_rows):
        rows = (row for row in skipped_rows if row.why == reason)
        row_texts = [f"{format_cell_ref(ctx, row.place)} “{row.text[:MAX_ROW_CHARS_SHOWN]}”" for row in rows]
        label = ctx.say(f"passed_as.{reason}", count=len(row_texts))
        yield label, join_first_names_and_count_rest(ctx, row_texts, MAX_NAMES_SHOWN)


MAX_ROW_CHARS_SHOWN = 60


def format_cell_ref(ctx: Translator, place: str) -> str:
    """Format a Word table's cell reference in the user's language; leave a worksheet's unchanged."""
    title, _, cell = place.rpartition("!")
    table = WORD_TABLE_TITLE.fullmatch(title)
    return ctx.say("list.word_cell", table=table[1], cell=cell) if table else place


def join_first_names_and_count_rest(ctx: Translator, names: Sequence[str], limit: int) -> str:
    shown_names = "; ".join(names[:limit])
    hidden_count = len(names) - limit
    return ctx.say("page.entry_list.more", names=shown_names, count=hidden_count) if hidden_count > 0 else shown_names
