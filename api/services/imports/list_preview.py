"""The preview of a list, as the page shows it and the API returns it."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import islice

from openpyxl.utils import get_column_letter

from api.services.imports.context import ImportContext
from api.services.imports.import_steps import NEW, SAME_AS, format_grouped_cell_errors
from api.services.imports.list_review import ListReview
from api.services.imports.proposal_columns import NAME_PATTERN
from suyton.adapters.spreadsheets.cells import WORD_TABLE_TITLE
from suyton.adapters.spreadsheets.choice_lists import Column, ListEntry, Question
from suyton.adapters.spreadsheets.headings import normalize_heading_text
from suyton.adapters.spreadsheets.mapping import IGNORED
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table
from suyton.domain.office_phrases import is_person_rather_than_unit, split_person_cell
from suyton.domain.personal_names import has_common_family_name

SAMPLES_SHOWN = 3
MAX_TEXT_SHOWN = 160
MAX_OPTIONS_SHOWN = 20_000
"""Limits the options of all questions together. Further questions follow in the next preview."""
OPTIONS_PER_TEXT_ANSWER = 20
LONG_LIST_OPTIONS_SHOWN = 3_000
LONG_LIST_ROWS_SHOWN = 20
"""Of a long list, this many taken rows, skipped rows, rows with errors and distinct errors are shown."""


@dataclass(frozen=True)
class ListOption:
    """A value and its label, offered as a choice in the preview of a spreadsheet import."""

    value: str
    label: str


@dataclass(frozen=True)
class ColumnPreview:
    """A filled column. `field` is what it is read as, or `-`; `guess` is the reader's proposal."""

    letter: str
    heading: str
    samples: list[str]
    field: str
    guess: str


@dataclass(frozen=True)
class RowPreview:
    """A non-empty row. `reason` says why the reader proposes to skip it; it is empty for data."""

    number: int
    text: str
    is_taken: bool
    reason: str
    entries: list[dict[str, str]]
    """What was read from it, as labels by field. A row with two awards has two entries."""
    errors: list[str]
    original_name: str = ""
    """The name as the list has it, if titles were taken off or it was changed otherwise."""


@dataclass(frozen=True)
class TablePreview:
    """A table. `reason` says why the reader proposes to skip it. Only a read one lists its rows."""

    table: int
    sheet: str
    first_text: str
    is_read: bool
    reason: str
    header_row: int
    guessed_header_row: int
    last_row: int
    guessed_last_row: int
    columns: list[ColumnPreview]
    rows: list[RowPreview]
    lacks_formatting: bool = False
    """Whether only values could be read, so that hidden and struck-through rows are taken too."""
    more_taken: int = 0
    """How many rows of a long list are taken besides those in `rows`."""
    more_skipped: int = 0
    """How many rows of a long list are skipped besides those in `rows`."""


@dataclass(frozen=True)
class QuestionPreview:
    """A text that is none of its field's choices; an empty `text` asks for a missing value.

    It is open if it has neither `answer` nor `guess`. Without `options`, any text is an answer.
    A doubtful or changed name is answered with the right names, separated by `;`, or with `-` to skip it.
    """

    field: str
    label: str
    text: str
    rows: int
    guess: str
    answer: str
    options: list[ListOption]


@dataclass(frozen=True)
class PlannedChange:
    """One kind of change that the import makes, and whom it concerns."""

    label: str
    names: str


@dataclass(frozen=True)
class ListPreview:
    """How a list is read, and what importing it would do."""

    tables: list[TablePreview]
    fields: list[ListOption]
    """What a column can be read as."""
    questions: list[QuestionPreview]
    has_capitals: bool
    """Whether names are typed in capitals, which `fix_capitals` converts."""
    errors: list[str]
    warnings: list[str]
    """What to check before confirming. They do not stop the import."""
    missing_papers: list[str]
    changes: list[PlannedChange]
    confirms: list[str]
    is_ready: bool


def build_import_preview(ctx: ImportContext, review: ListReview) -> ListPreview:
    plan, columns = review.plan, {one.id: one for one in review.request.list_format.columns}
    rows = _RowDescriber(ctx, review, columns)
    has_capitals = any(word.isupper() for entry in review.filled.rows for word in entry.original_name.split()[-1:])
    is_long = review.request.list_format.is_long
    tables = [_build_table_preview(table, rows, is_long) for table in review.filled.tables]
    return ListPreview(
        tables=tables,
        fields=[
            ListOption(IGNORED, ctx.say("list.not_read")),
            *(ListOption(column.id, column.heading) for column in columns.values()),
        ],
        questions=[
            *_build_similar_name_questions(ctx, review),
            *_build_cell_value_questions(ctx, review.filled.questions, columns, is_long),
        ],
        has_capitals=has_capitals or not review.request.mapping.fix_capitals,
        errors=format_grouped_cell_errors(ctx, plan.faults)[: LONG_LIST_ROWS_SHOWN if is_long else None],
        warnings=[*_warn_of_unread_names(ctx, tables, columns), *review.request.list_warnings(review.filled)],
        missing_papers=list(plan.missing_papers),
        changes=[PlannedChange(*change) for change in plan.summary],
        confirms=list(plan.hashes),
        is_ready=review.is_ready,
    )


def _warn_of_unread_names(
    ctx: ImportContext, tables: Sequence[TablePreview], fields: Mapping[str, Column]
) -> Iterator[str]:
    """Yield a warning for each column that is not read, though its heading or most of its samples are names."""
    name = next(field for field in fields.values() if field.is_needed)
    pattern = "|".join((NAME_PATTERN, *map(normalize_heading_text, (name.heading, *name.also_headed))))
    for table in tables:
        for column in (one for one in table.columns if one.field == IGNORED):
            is_headed = any(re.match(rf"({pattern})\b", normalize_heading_text(t)) for t in column.heading.split(" / "))
            people = (split_person_cell(text).name for text in column.samples if is_person_rather_than_unit(text))
            if is_headed or 2 * sum(map(has_common_family_name, people)) > len(column.samples):
                yield ctx.say(
                    "list.unread_names", column=column.letter, table=str(table.table), given=column.samples[0]
                )


def _shorten(text: str, most: int = MAX_TEXT_SHOWN) -> str:
    line = " ".join(text.split())
    return line if len(line) <= most else f"{line[:most]}…"


class _RowDescriber:
    """Shows each row with the entries that were read from it, and with their errors."""

    def __init__(self, ctx: ImportContext, review: ListReview, columns: Mapping[str, Column]) -> None:
        self._columns = columns
        self._entries: dict[tuple[int, int], list[ListEntry]] = {}
        for entry in review.filled.rows:
            self._entries.setdefault(entry.origin, []).append(entry)
        self._errors: dict[str, list[str]] = {}
        for fault in review.plan.faults:
            message = ctx.say(fault.sentence, **fault.facts)
            self._errors.setdefault(fault.place, []).append(message)

    def list_errors(self, table: Table, row: SheetRow) -> list[str]:
        entries = self._entries.get((table.mapping.table, row.number), []) if self._errors else []
        cells = [cell for entry in entries for cell in entry.places.values()]
        cells += [fault.place for entry in entries for fault in entry.faults]
        return list(dict.fromkeys(error for cell in dict.fromkeys(cells) for error in self._errors.get(cell, ())))

    def describe(self, table: Table, row: SheetRow) -> RowPreview:
        entries = self._entries.get((table.mapping.table, row.number), [])
        return RowPreview(
            number=row.number,
            text=_shorten(row.text),
            is_taken=table.should_import_row(row),
            reason=row.reason,
            entries=[self._map_fields_to_value_labels(entry) for entry in entries],
            errors=self.list_errors(table, row),
            original_name=_shorten(entries[0].original_name) if entries else "",
        )

    def _map_fields_to_value_labels(self, entry: ListEntry) -> dict[str, str]:
        return {
            name: _shorten(self._columns[name].labels.get(value, value))
            for name, value in entry.values.items()
            if value
        }


def _select_rows_of_long_list(table: Table, rows: _RowDescriber) -> list[SheetRow]:
    """Select the first taken, skipped and faulty rows, and those that the user has ticked in or out."""
    groups = (
        (row for row in table.rows if table.should_import_row(row)),
        (row for row in table.rows if not table.should_import_row(row)),
        (row for row in table.rows if rows.list_errors(table, row)),
    )
    numbers = {*table.mapping.rows, *(row.number for group in groups for row in islice(group, LONG_LIST_ROWS_SHOWN))}
    return [row for row in table.rows if row.number in numbers]


def _build_table_preview(table: Table, rows: _RowDescriber, is_long: bool) -> TablePreview:
    last_row = table.mapping.last_row
    read = table.rows if table.should_be_imported else []
    shown = _select_rows_of_long_list(table, rows) if is_long and read else read
    more_taken = sum(map(table.should_import_row, read)) - sum(map(table.should_import_row, shown))
    return TablePreview(
        table=table.mapping.table,
        sheet="" if WORD_TABLE_TITLE.fullmatch(table.sheet) else table.sheet,
        first_text=_shorten(table.rows[0].text),
        is_read=table.should_be_imported,
        reason=table.reason,
        header_row=table.header.first_row,
        guessed_header_row=table.guessed_header_row,
        last_row=table.guessed_last_row if last_row is None else last_row,
        guessed_last_row=table.guessed_last_row,
        columns=list(_describe_columns(table)) if table.should_be_imported else [],
        rows=[rows.describe(table, row) for row in shown],
        lacks_formatting=table.lacks_formatting,
        more_taken=more_taken,
        more_skipped=len(read) - len(shown) - more_taken,
    )


def _describe_columns(table: Table) -> Iterator[ColumnPreview]:
    """Describe the columns that are read, or filled in any row that may be data."""
    samples: dict[int, list[str]] = {column: [] for column in table.columns}
    for row in table.rows:
        if table.should_import_row(row) or row.reason == "blank" or not table.columns:
            for column, cell in row.cells.items():
                texts = samples.setdefault(column, [])
                if len(texts) < SAMPLES_SHOWN and (text := _shorten(cell.text, 40)) not in texts:
                    texts.append(text)
    for column in sorted(samples):
        yield ColumnPreview(
            letter=get_column_letter(column),
            heading=_shorten(" / ".join(table.header.texts.get(column, ()))),
            samples=samples[column],
            field=table.columns.get(column, IGNORED),
            guess=table.guessed_columns.get(column, IGNORED),
        )


def _build_similar_name_questions(ctx: ImportContext, review: ListReview) -> Iterator[QuestionPreview]:
    for name in review.plan.similar_names:
        options = [
            ListOption(name.code, " ".join((ctx.say("page.entry_list.alike"), name.known))),
            ListOption(NEW, ctx.say("list.another_nominee" if name.is_nominee else "page.entry_list.somebody_new")),
        ]
        label = ctx.say("list.namesake" if name.is_nominee else "list.similar_name")
        yield QuestionPreview(SAME_AS, label, name.name, 1, "", name.answer, options)


def _build_cell_value_questions(
    ctx: ImportContext, questions: Sequence[Question], columns: Mapping[str, Column], is_long: bool
) -> Iterator[QuestionPreview]:
    """Yield the preview's questions about unrecognised cell values, those without a guess first."""
    options = {name: _list_column_value_options(ctx, column) for name, column in columns.items()}
    shown, most = 0, LONG_LIST_OPTIONS_SHOWN if is_long else MAX_OPTIONS_SHOWN
    if is_long:
        questions = sorted(questions, key=lambda question: (question.is_name, -question.rows))
    for question in sorted(questions, key=lambda question: bool(question.guess)):
        shown += 0 if question.answer else len(options[question.field]) or OPTIONS_PER_TEXT_ANSWER
        if shown <= most or question.answer:
            is_keepable = columns[question.field].keeps_other_texts
            kept = [ListOption(question.text, ctx.say("list.keep_text"))] if is_keepable else []
            yield QuestionPreview(
                field=question.field,
                label=columns[question.field].heading,
                text=question.text,
                rows=question.rows,
                guess=question.guess,
                answer=question.answer,
                options=kept + options[question.field],
            )


def _list_column_value_options(ctx: ImportContext, column: Column) -> list[ListOption]:
    if not column.choices:
        return []
    left_out = ctx.say("list.skip_rows") if column.is_needed else ctx.say("list.leave_empty")
    choices = (ListOption(code, label) for code, label in column.labels.items())
    return [*choices, ListOption(IGNORED, left_out)]
