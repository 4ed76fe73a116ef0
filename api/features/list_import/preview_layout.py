"""Arranges a spreadsheet's preview: its titles, its remarks, and its rows with each question in the first that has it."""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import chain
from typing import NamedTuple

from api.features.list_import.forms import format_ranges
from suyton.adapters.spreadsheets.spreadsheet_format import DAY_ORDER, REMARK
from suyton.imports.preview.model import (
    ListPreview,
    QuestionPreview,
    RowPreview,
    RowState,
    TablePreview,
    TitlePreview,
)
from suyton.imports.proposals.columns import NAME


class NumberedQuestion(NamedTuple):
    """A question with its position in the preview's `questions`."""

    position: int
    question: QuestionPreview


_PRINTED_FIELDS = (NAME, "honorific", "post", "address", "printed_details")
"""The fields from which a nominee's printed line is built."""


@dataclass(frozen=True)
class ShownValue:
    """A value of a row, with the question about it."""

    field: str
    label: str
    value: str
    question: QuestionPreview | None = None
    position: int = 0
    """The question's position in the preview."""
    is_asked_here: bool = False


@dataclass(frozen=True)
class ShownEntry:
    """One line of the preview table."""

    cells: list[list[ShownValue]]
    note: str
    printed_line: str
    printed_year: str

    def split_printed_line(self) -> tuple[str, str, str]:
        """Split the printed line into the text before the name, the name, and the text after it."""
        for value in self.cells[0]:
            if value.field == NAME and value.value:
                return self.printed_line.partition(value.value)
        return self.printed_line, "", ""

    def list_values_beside_printed_line(self) -> list[ShownValue]:
        """List the values of the name column that the printed line lacks, or that have a question."""
        values = []
        for value in self.cells[0]:
            is_printed = value.field in _PRINTED_FIELDS and value.value in self.printed_line
            if value.question or not is_printed:
                values.append(value)
        return values


@dataclass(frozen=True)
class ShownRow:
    """A row of the spreadsheet, with a line for each of its entries."""

    table: TablePreview
    row: RowPreview
    entries: list[ShownEntry]

    def list_problems(self) -> Iterator[tuple[str, ShownValue | None]]:
        """Yield (message, value to ask about or None) for each error of the row, then for its other open questions."""
        open_questions = self._collect_open_questions()
        for error in self.row.cell_errors:
            # Of the texts that an error quotes, it is about the longest.
            lengths_by_position = {
                position: len(text) for position, (_, text) in open_questions.items() if text in error
            }
            if lengths_by_position:
                value, _ = open_questions.pop(max(lengths_by_position, key=lengths_by_position.__getitem__))
                yield error, value
            else:
                yield error, None

        for value, text in open_questions.values():
            yield f"{value.label}: “{text}”", value

    def _collect_open_questions(self) -> dict[int, tuple[ShownValue, str]]:
        """Map the position of each question asked here that has neither guess nor answer to its value and text."""
        open_questions = {}
        for entry in self.entries:
            for value in chain.from_iterable(entry.cells):
                question = value.question
                if value.is_asked_here and question and not (question.guess or question.answer):
                    open_questions[value.position] = value, question.text
        return open_questions


@dataclass(frozen=True)
class PreviewTable:
    """The headings, rows and questions for the template `features/list_import/_list_preview.html`."""

    headings: dict[str, str]
    """By the id of each column's main field."""
    titles: list[tuple[TitlePreview, NumberedQuestion | None]]
    """Each with the question whether its rows are imported, if that is asked."""
    remarks: list[NumberedQuestion]
    rows: list[ShownRow]
    heading_rows: list[ShownRow]
    """Titles, headings and totals, which are folded away with the bounds of the tables."""
    shared_questions: list[NumberedQuestion]
    """Those about a value that whole rows lack, or about the dates of a whole column."""
    other_guesses: list[NumberedQuestion]
    """The guesses that no row of this page shows."""
    other_answers: list[NumberedQuestion]
    """The answered questions whose rows are left out, or on another page."""
    guessed_row_ranges: dict[int, str]
    """The shown rows that the reader proposes to take, by table."""
    has_unclear_bounds: bool


def arrange_preview(preview: ListPreview) -> PreviewTable:
    tables_and_rows = _sort_rows_by_state(preview)
    layout = _Layout(preview, [row for _, row in tables_and_rows])
    shown_rows = [ShownRow(table, row, list(layout.arrange_entries(row))) for table, row in tables_and_rows]
    main_rows, heading_rows = _split_off_heading_rows(shown_rows)

    remarks_by_text = {}
    shared_questions = []
    unshown_questions = []
    for position, question in enumerate(preview.questions):
        if question.field == REMARK:
            remarks_by_text[question.text] = NumberedQuestion(position, question)
        if _is_shared(question):
            shared_questions.append(NumberedQuestion(position, question))
        if position not in layout.shown_question_positions:
            unshown_questions.append(NumberedQuestion(position, question))
    titles = [(title, remarks_by_text.pop(title.text, None)) for title in preview.titles]

    guessed_row_ranges = {}
    # A row's `reason` says why the parser would skip the row, so rows without one are guessed to be data.
    for table in preview.tables:
        guessed_row_ranges[table.table] = format_ranges(row.number for row in table.rows if not row.reason)

    return PreviewTable(
        headings=layout.choose_headings(),
        titles=titles,
        remarks=list(remarks_by_text.values()),
        rows=main_rows,
        heading_rows=heading_rows,
        shared_questions=shared_questions,
        other_guesses=_list_guesses(unshown_questions, name_field=layout.field_groups[0][0]),
        other_answers=[
            NumberedQuestion(position, question)
            for position, question in unshown_questions
            if question.text and question.answer
        ],
        guessed_row_ranges=guessed_row_ranges,
        has_unclear_bounds=bool(preview.list_errors) or not preview.recipients,
    )


def _sort_rows_by_state(preview: ListPreview) -> list[tuple[TablePreview, RowPreview]]:
    states = list(RowState)
    tables_and_rows = []
    for table in preview.tables:
        tables_and_rows += [(table, row) for row in table.rows]
    return sorted(tables_and_rows, key=lambda table_and_row: states.index(table_and_row[1].state))


def _split_off_heading_rows(shown_rows: list[ShownRow]) -> tuple[list[ShownRow], list[ShownRow]]:
    """Return the rows of the main table, and the headings to fold away. If all are headings, none is folded away."""
    main_rows = [shown_row for shown_row in shown_rows if shown_row.row.state is not RowState.HEADING]
    if not main_rows:
        return shown_rows, []
    return main_rows, [shown_row for shown_row in shown_rows if shown_row.row.state is RowState.HEADING]


def _list_guesses(questions: list[NumberedQuestion], name_field: str) -> list[NumberedQuestion]:
    """List the unanswered guesses by field, except those about names, which only their own rows show."""
    guesses = []
    for position, question in questions:
        if question.guess and not question.answer and question.field != name_field:
            guesses.append(NumberedQuestion(position, question))
    return sorted(guesses, key=lambda guess: guess.question.field)


def _is_shared(question: QuestionPreview) -> bool:
    return not question.text or question.field == DAY_ORDER


class _Layout:
    """Decides which fields share a column of the preview table, and tracks which questions were already shown."""

    def __init__(self, preview: ListPreview, rows: list[RowPreview]) -> None:
        """Group the fields into the preview's columns: each has a main field and the minor ones shown under it."""
        self._questions = preview.questions
        fields = preview.fields[1:]  # the first is “not read”
        self.labels_by_field = {field.value: field.label for field in fields}
        self._hidden_field_ids = {"record_id"}
        if preview.recipients.keys() == {"people"}:
            self._hidden_field_ids.add("subject_kind")
        self.shown_question_positions = {
            position
            for position, question in enumerate(self._questions)
            if question.field == REMARK or _is_shared(question)
        }
        self._titles = {title.text for title in preview.titles}
        self.used_field_ids = {fields[0].value, *self._list_used_fields(rows)}

        self.field_groups: list[list[str]] = []
        for main_field in fields:
            minor_field_ids = [field.value for field in fields if field.shown_under == main_field.value]
            group = [main_field.value, *minor_field_ids]
            if not main_field.shown_under and self.used_field_ids.intersection(group):
                self.field_groups.append(group)

    def _list_used_fields(self, rows: list[RowPreview]) -> Iterator[str]:
        """Yield the id of each field for which a row has a value, or a text that is asked about."""
        for row in rows:
            for values_by_field in row.entries:
                yield from values_by_field.keys()
            for position in chain.from_iterable(row.questions):
                question = self._questions[position]
                if question.text:
                    yield question.field

    def choose_headings(self) -> dict[str, str]:
        """Map each column's main field to the label of the first of its fields that is used."""
        headings = {}
        for group in self.field_groups:
            first_used_field = next(field_id for field_id in group if field_id in self.used_field_ids)
            headings[group[0]] = self.labels_by_field[first_used_field]
        return headings

    def arrange_entries(self, row: RowPreview) -> Iterator[ShownEntry]:
        """Yield the cells of each entry of a row, with the questions about its own texts."""
        question_positions_per_entry = row.questions  # indexes into `self._questions`
        for values, positions, note, printed_line, printed_year in zip(
            row.entries, question_positions_per_entry, row.notes, row.printed_lines, row.printed_years, strict=True
        ):
            own_positions = [position for position in positions if self._is_about_own_text(self._questions[position])]
            positions_by_field = {self._questions[position].field: position for position in own_positions}
            shown_fields = (values.keys() - self._hidden_field_ids) | positions_by_field.keys()

            cells = []
            for group in self.field_groups:
                cell = [
                    self._build_shown_value(field_id, values.get(field_id, ""), positions_by_field.get(field_id))
                    for field_id in group
                    if field_id in shown_fields
                ]
                cells.append(cell)

            # Questions about who is meant belong to no field.
            for position in own_positions:
                if self._questions[position].field not in self.labels_by_field:
                    cells[0].append(self._build_shown_value(field="", value="", position=position))
            yield ShownEntry(cells, note, printed_line, printed_year)

    def _is_about_own_text(self, question: QuestionPreview) -> bool:
        return not (_is_shared(question) or (question.field == REMARK and question.text in self._titles))

    def _build_shown_value(self, field: str, value: str, position: int | None) -> ShownValue:
        """Build a preview cell. Attach the question at ``position``, if any; only its first cell shows the choices."""
        if position is None:
            return ShownValue(field, self.labels_by_field[field], value)

        question = self._questions[position]
        is_first = position not in self.shown_question_positions
        self.shown_question_positions.add(position)
        chosen_labels = (
            option.label for option in question.options if option.value == (question.answer or question.guess)
        )
        value = question.text if question.field == REMARK else value or next(chosen_labels, "")
        return ShownValue(
            field=field, label=question.label, value=value, question=question, position=position, is_asked_here=is_first
        )
