"""Builds the preview of a spreadsheet from its entries and from the findings about them."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import islice
from math import ceil

from api.features.list_import.import_steps import NEW, SAME_AS, AmbiguousName, format_grouped_cell_errors
from api.features.list_import.list_preview import (
    ColumnPreview,
    FieldOption,
    ListOption,
    ListPreview,
    PlannedChange,
    QuestionPreview,
    RowFilter,
    RowPreview,
    RowState,
    TablePreview,
    TitleField,
    TitlePreview,
)
from api.features.list_import.list_review import RowResult, SpreadsheetFindings
from api.services.skipped_rows import Translator, format_cell_place
from suyton.adapters.spreadsheets.builder import format_column_letters
from suyton.adapters.spreadsheets.cells import WORD_TABLE_TITLE
from suyton.adapters.spreadsheets.headings import is_row_number_heading
from suyton.adapters.spreadsheets.mapping import IGNORED
from suyton.adapters.spreadsheets.remarks import to_question_text
from suyton.adapters.spreadsheets.row_kinds import HEADING_REASONS
from suyton.adapters.spreadsheets.spreadsheet_format import (
    LAYOUT_QUESTIONS,
    REMARK,
    TITLE_PREFIX,
    Column,
    ParsedSpreadsheet,
    Question,
    SpreadsheetEntry,
)
from suyton.adapters.spreadsheets.table_finding import Table
from suyton.domain.names import canonicalize_name, fold_for_search
from suyton.domain.rules.terms import SubjectKind
from suyton.domain.text.phrases import trim
from suyton.domain.text.readings import get_value

SAMPLES_SHOWN = 3
UNUSED_TEXTS_SHOWN = 10
MAX_TEXT_SHOWN = 160
MAX_OPTIONS_SHOWN = 20_000
"""Limits the options of all questions together. Open questions follow later, and a warning counts the guesses."""
OPTIONS_PER_TEXT_ANSWER = 20
OPTIONS_PER_REMARK = 8
MAX_TITLES_SHOWN = 300
"""Further titles are shown with their rows."""
ROWS_PER_PAGE = 100
"""Of a long spreadsheet, the preview shows this many rows and distinct errors."""

Origin = tuple[int, int]
_NO_RESULT = RowResult()


def build_spreadsheet_preview(
    ctx: Translator, filled: ParsedSpreadsheet, findings: SpreadsheetFindings, row_filter: RowFilter | None = None
) -> ListPreview:
    rows = _Rows(ctx, filled, findings)
    is_long = filled.spreadsheet_format.is_long
    shown, pages = rows.select_page(row_filter or RowFilter()) if is_long else (set(rows.states), 1)
    questions = _Questions(ctx, filled, findings, rows.list_questions(sorted(shown, key=rows.rank)))
    tables = [_build_table_preview(table, rows, shown, questions) for table in filled.tables]
    has_capitals = any(word.isupper() for entry in filled.rows for word in entry.original_name.split()[-1:])
    columns = filled.spreadsheet_format.columns
    title_columns = _list_title_columns(filled)
    warnings = [*_warn_of_unused_words(ctx, filled), *_warn_of_unread_text(ctx, tables), *findings.warnings]
    if questions.omitted_guess_count:
        warnings.append(ctx.say("list.guesses_without_room", count=questions.omitted_guess_count))
    return ListPreview(
        tables=tables,
        fields=[
            FieldOption(IGNORED, ctx.say("list.not_read")),
            *(FieldOption(column.id, column.heading, column.shown_under) for column in columns),
        ],
        questions=questions.previews,
        has_capitals=has_capitals or not filled.mapping.fix_capitals,
        errors=format_grouped_cell_errors(ctx, findings.faults)[: ROWS_PER_PAGE if is_long else None],
        warnings=warnings,
        missing_papers=list(findings.missing_papers),
        changes=[PlannedChange(*change) for change in findings.summary],
        confirms=list(findings.hashes),
        is_ready=findings.is_ready and bool(filled.tables),
        recipients=findings.recipients or _count_recipients(filled),
        row_counts={state: rows.counts[state] for state in RowState},
        pages=pages,
        list_errors=format_grouped_cell_errors(ctx, (one for one in findings.faults if one.place not in rows.places)),
        titles=list(_describe_titles(filled, title_columns, rows.list_titles(shown))),
        title_fields=[
            TitleField(TITLE_PREFIX + one.id, one.heading, list(one.labels.values())) for one in title_columns
        ],
    )


def _list_title_columns(filled: ParsedSpreadsheet) -> list[Column]:
    """List the main fields that a title can give, and the minor ones that any title does give."""
    given = {name for title in filled.titles for name in (*title.values, *title.answers)}
    columns = (*filled.spreadsheet_format.columns, *filled.spreadsheet_format.labels) if filled.titles else ()
    return [one for one in columns if one.clues.read_label and (one.id in given or not one.shown_under)]


def _describe_titles(
    filled: ParsedSpreadsheet, columns: Sequence[Column], shown: Collection[str]
) -> Iterator[TitlePreview]:
    by_id = {column.id: column for column in columns}
    for position, title in enumerate(filled.titles):
        if position < MAX_TITLES_SHOWN or title.answers or title.text in shown:
            values = {
                TITLE_PREFIX + name: by_id[name].labels.get(get_value(by_id[name].read(text)), trim(text))
                for name, text in title.values.items()
            }
            answers = {TITLE_PREFIX + name: text for name, text in title.answers.items()}
            yield TitlePreview(title.text, title.rows, values, answers)


def _shorten(text: str, most: int = MAX_TEXT_SHOWN) -> str:
    line = " ".join(text.split())
    return line if len(line) <= most else f"{line[:most]}…"


def _count_recipients(filled: ParsedSpreadsheet) -> dict[str, int]:
    name = filled.spreadsheet_format.name_column.id
    details = filled.spreadsheet_format.recipient_details
    if name == "subject_name":  # nominees with different posts are different people
        details += ("post",)
    recipients = {
        (
            entry.values.get("subject_kind", filled.spreadsheet_format.recipient_kind),
            canonicalize_name(entry.values[name]),
            *map(entry.values.get, details),
        )
        for entry in filled.rows
    }
    nouns = {SubjectKind.INDIVIDUAL: "people", "": "undecided", "unit": "units"}
    counts = Counter(nouns.get(kind or "", "collectives") for kind, *_ in recipients)
    return {noun: counts[noun] for noun in ("people", "collectives", "units", "undecided") if counts[noun]}


class _Rows:
    """The rows of the tables that are read, each with its entries, errors and state."""

    def __init__(self, ctx: Translator, filled: ParsedSpreadsheet, findings: SpreadsheetFindings) -> None:
        self._ctx = ctx
        self._columns = {column.id: column for column in filled.spreadsheet_format.columns}
        self._open_names = {name.name for name in findings.similar_names if not name.answer}
        self._entries: defaultdict[Origin, list[tuple[SpreadsheetEntry, RowResult]]] = defaultdict(list)
        for position, entry in enumerate(filled.rows):
            self._entries[entry.origin].append((entry, findings.results.get(position, _NO_RESULT)))
        self._dropped: defaultdict[Origin, list[SpreadsheetEntry]] = defaultdict(list)
        for entry in filled.dropped:
            self._dropped[entry.origin].append(entry)
        self._errors: defaultdict[str, list[str]] = defaultdict(list)
        for fault in findings.faults:
            self._errors[fault.place].append(ctx.say(fault.sentence, **fault.facts))
        read = [table for table in filled.tables if table.should_be_imported]
        self._rows = {(table.mapping.table, row.number): (table, row) for table in read for row in table.rows}
        self.places = {place for origin in self._entries for place in self._list_cells_with_errors(origin)}
        """The cells whose errors are shown in their rows."""
        self.states = {origin: self._find_state(origin) for origin in self._rows}
        first_with_errors = {
            self._list_error_texts(origin): origin for origin in reversed(self._entries) if self._errors
        }
        self._first_with_errors = set(first_with_errors.values())
        self.counts = Counter(self.states.values())

    def _list_cells_with_errors(self, origin: Origin) -> list[str]:
        entries = [entry for entry, _ in self._entries.get(origin, ())] if self._errors else []
        places = (place for entry in entries for place in (*entry.places.values(), *(f.place for f in entry.faults)))
        return [place for place in dict.fromkeys(places) if place in self._errors]

    def _list_error_texts(self, origin: Origin) -> tuple[str, ...]:
        return tuple(
            dict.fromkeys(error for place in self._list_cells_with_errors(origin) for error in self._errors[place])
        )

    def _find_state(self, origin: Origin) -> RowState:
        table, row = self._rows[origin]
        entries = self._entries.get(origin)
        if not entries:
            is_heading = row.reason in HEADING_REASONS and not table.should_import_row(row)
            return RowState.HEADING if is_heading else RowState.SKIPPED
        has_open_name = any(self._open_names.intersection(result.similar_names) for _, result in entries)
        if has_open_name or self._list_cells_with_errors(origin):
            return RowState.NEEDS_CHOICE
        if all(result.is_known for _, result in entries):
            return RowState.KNOWN
        questions = (one for entry, result in entries for one in (*entry.questions, *result.questions))
        is_guessed = any(one.guess and not (one.answer or one.is_name) for one in questions)
        return RowState.GUESSED if is_guessed else RowState.READY

    def rank(self, origin: Origin) -> tuple[int, bool, Origin]:
        """Return a row's sort key: by state, and rows with new errors before those that repeat an earlier error."""
        state = self.states[origin]
        return _STATE_RANKS[state], state is RowState.NEEDS_CHOICE and origin not in self._first_with_errors, origin

    def select_page(self, row_filter: RowFilter) -> tuple[set[Origin], int]:
        """Return one page of rows plus those that the user included or excluded by hand, and the number of pages."""
        words = fold_for_search(row_filter.text).split()

        def is_wanted(origin: Origin) -> bool:
            state = self.states[origin]
            _, row = self._rows[origin]
            has_partly_skipped = row_filter.state is RowState.SKIPPED and (
                row.left_out or self._get_unused_texts(origin)
            )
            if row_filter.state not in {None, state} and not has_partly_skipped:
                return False
            names = (next(iter(entry.values.values()), "") for entry, _ in self._entries.get(origin, ()))
            text = fold_for_search(" ".join((row.text, *names))) if words else ""
            return all(word in text for word in words)

        fitting = sorted(filter(is_wanted, self._rows), key=self.rank)
        pages = max(1, ceil(len(fitting) / ROWS_PER_PAGE))
        first = (min(row_filter.page, pages) - 1) * ROWS_PER_PAGE
        ticked = (origin for origin, (table, row) in self._rows.items() if row.number in table.mapping.rows)
        return {*fitting[first : first + ROWS_PER_PAGE], *ticked}, pages

    def _get_unused_texts(self, origin: Origin) -> tuple[str, ...]:
        return next((entry.unused for entry, _ in self._entries.get(origin, ())), ())

    def list_titles(self, origins: Iterable[Origin]) -> set[str]:
        labels = {self._rows[origin][1].labels for origin in origins}
        return {to_question_text(text) for one in labels for texts in one for text in texts}

    def list_questions(self, origins: Iterable[Origin]) -> Iterator[Question]:
        for origin in origins:
            for entry, result in self._entries.get(origin, ()):
                yield from (*entry.questions, *result.questions)

    def describe(self, origin: Origin, questions: "_Questions") -> RowPreview:
        table, row = self._rows[origin]
        entries = self._entries.get(origin, [])
        dropped = (
            one.text for entry in self._dropped.get(origin, ()) for one in entry.questions if one.answer == IGNORED
        )
        return RowPreview(
            number=row.number,
            text=_shorten(row.text),
            is_taken=table.should_import_row(row),
            reason=row.reason,
            entries=[self._map_fields_to_display_values(entry, result) for entry, result in entries],
            errors=list(self._list_error_texts(origin)),
            original_name=_shorten(entries[0][0].original_name) if entries else "",
            state=self.states[origin],
            questions=[questions.find_positions(entry, result) for entry, result in entries],
            printed_lines=[result.printed_line for _, result in entries],
            notes=[result.note or (self._ctx.say("list.known") if result.is_known else "") for _, result in entries],
            cell_errors=self._describe_errors(origin),
            left_out=[_shorten(text) for text in (*row.left_out, *self._get_unused_texts(origin), *dropped) if text],
        )

    def _describe_errors(self, origin: Origin) -> list[str]:
        """Format a row's errors, each with its cell reference and, unless it quotes the cell, its field's heading."""
        fields = {
            place: name
            for entry, _ in self._entries.get(origin, ())
            for name, place in entry.places.items()
            if name not in entry.lacking
        }
        return [
            f"{self._columns[fields[place]].heading if place in fields and '“' not in error else ''} {format_cell_place(self._ctx, place)}: {error}".strip()
            for place in self._list_cells_with_errors(origin)
            for error in dict.fromkeys(self._errors[place])
        ]

    def _map_fields_to_display_values(self, entry: SpreadsheetEntry, result: RowResult) -> dict[str, str]:
        asked = (one for one in result.questions if one.field in self._columns)
        values = entry.values | {
            one.field: "" if one.value == IGNORED else one.options.get(one.value, one.value) for one in asked
        }
        return {name: _shorten(self._columns[name].labels.get(value, value)) for name, value in values.items() if value}


_STATE_RANKS = {state: rank for rank, state in enumerate(RowState)}


def _rank_questions(questions: Iterable[Question]) -> list[Question]:
    """Sort open questions first. The fields take turns, so that thousands of remarks push out no guessed year."""
    turns: Counter[str] = Counter()
    ranks = {}
    for question in sorted(questions, key=lambda question: -question.rows):
        turns[question.field] += 1
        ranks[question] = (bool(question.guess), question.is_name, turns[question.field])
    return sorted(ranks, key=ranks.__getitem__)


class _Questions:
    """The questions that a preview shows.

    All answered questions and those about a displayed row are included. Others are added until their options reach
    `MAX_OPTIONS_SHOWN`.
    """

    def __init__(
        self, ctx: Translator, filled: ParsedSpreadsheet, findings: SpreadsheetFindings, shown: Iterable[Question]
    ) -> None:
        self._ctx = ctx
        self._columns = {column.id: column for column in filled.spreadsheet_format.columns}
        self._options = {name: self._list_choices(column) for name, column in self._columns.items()}
        self.previews = [self._describe_similar_name(name) for name in findings.similar_names]
        self._positions = {(SAME_AS, one.text): position for position, one in enumerate(self.previews)}
        others = [*filled.questions, *(one for result in findings.results.values() for one in result.questions)]
        self.omitted_guess_count = 0
        room = MAX_OPTIONS_SHOWN
        chosen = []
        for question in dict.fromkeys((*sorted(shown, key=lambda one: bool(one.guess)), *_rank_questions(others))):
            size = OPTIONS_PER_REMARK if question.field == REMARK else len(self._options.get(question.field, ()))
            room -= 0 if question.answer else size or OPTIONS_PER_TEXT_ANSWER
            if room >= 0 or question.answer:
                chosen.append(question)
            elif question.guess and not question.is_name:
                self.omitted_guess_count += 1
        for question in sorted(chosen, key=lambda one: bool(one.guess)):
            self._positions[question.field, question.text] = len(self.previews)
            self.previews.append(self._describe(question))

    def find_positions(self, entry: SpreadsheetEntry, result: RowResult) -> list[int]:
        """Return the indexes in `previews` of the questions about this entry."""
        keys = [(one.field, one.text) for one in (*entry.questions, *result.questions)]
        keys += ((SAME_AS, name) for name in result.similar_names)
        return [self._positions[key] for key in keys if key in self._positions]

    def _describe_similar_name(self, name: AmbiguousName) -> QuestionPreview:
        say = self._ctx.say
        options = [
            ListOption(name.code, " ".join((say("page.entry_list.alike"), name.known))),
            ListOption(NEW, say("list.another_nominee" if name.is_nominee else "page.entry_list.somebody_new")),
        ]
        label = say("list.namesake" if name.is_nominee else "list.similar_name")
        return QuestionPreview(
            field=SAME_AS, label=label, text=name.name, rows=1, guess="", answer=name.answer, options=options
        )

    def _describe(self, question: Question) -> QuestionPreview:
        if answers := LAYOUT_QUESTIONS.get(question.field):
            say = self._ctx.say
            key = f"list_question.{question.field}"
            choices = {one: say(f"{key}_{'skip' if one == IGNORED else one}", **question.facts) for one in answers}
            question = replace(question, options=choices, label=say(key))
        column = self._columns.get(question.field)
        options = [ListOption(value, label) for value, label in question.options.items()]
        if column and not column.choices and options:
            options.append(self._build_skip_option(column))
        elif column and not options:
            kept = [ListOption(question.text, self._ctx.say("list.keep_text", name=_shorten(question.text, 80)))]
            options = (kept if column.keeps_other_texts else []) + self._options[column.id]
        label = question.label or (column.heading if column else "")
        return QuestionPreview(
            field=question.field,
            label=label,
            text=question.text,
            rows=question.rows,
            guess=question.guess,
            answer=question.answer,
            options=options,
            is_remembered=question.is_remembered,
        )

    def _list_choices(self, column: Column) -> list[ListOption]:
        choices = [ListOption(code, label) for code, label in column.labels.items()]
        return [*choices, self._build_skip_option(column)] if choices else []

    def _build_skip_option(self, column: Column) -> ListOption:
        return ListOption(IGNORED, self._ctx.say("list.skip_rows" if column.is_needed else "list.leave_empty"))


def _build_table_preview(table: Table, rows: _Rows, shown: Collection[Origin], questions: _Questions) -> TablePreview:
    last_row = table.mapping.last_row
    read = table.rows if table.should_be_imported else []
    described = [
        rows.describe(origin, questions) for row in read if (origin := (table.mapping.table, row.number)) in shown
    ]
    more_taken = sum(map(table.should_import_row, read)) - sum(row.is_taken for row in described)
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
        rows=described,
        lacks_formatting=table.lacks_formatting,
        more_taken=more_taken,
        more_skipped=len(read) - len(described) - more_taken,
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
            letter=format_column_letters(column),
            heading=_shorten(" / ".join(table.header.texts.get(column, ()))),
            samples=samples[column],
            field=table.columns.get(column, IGNORED),
            guess=table.guessed_columns.get(column, IGNORED),
            is_remembered=column in table.remembered_columns,
            is_doubtful=column in table.header.doubtful,
            is_hidden=column in table.hidden_columns,
        )


def _warn_of_unused_words(ctx: Translator, filled: ParsedSpreadsheet) -> Iterator[str]:
    first_rows: dict[str, int] = {}
    for entry in filled.rows:
        for text in entry.unused:
            first_rows.setdefault(text, entry.origin[1])
    named = [
        ctx.say("list.text_in_row", text=_shorten(text, 60), row=str(row))
        for text, row in islice(first_rows.items(), UNUSED_TEXTS_SHOWN)
    ]
    if named:
        yield ctx.say("list.unused_words", texts="; ".join(named + ["…"] * (len(first_rows) > len(named))))


def _warn_of_unread_text(ctx: Translator, tables: Sequence[TablePreview]) -> Iterator[str]:
    """Yield warnings about skipped tables, skipped non-empty columns, and columns mapped as in an earlier import."""
    for table in tables:
        place = table.sheet or str(table.table)
        if not table.is_read:
            yield ctx.say("list.unread_table", table=place, given=_shorten(table.first_text, 60))
        unread = [
            one for one in table.columns if one.field == IGNORED and one.samples and not _is_row_number_column(one)
        ]
        named = {
            "unread_columns": [one for one in unread if not one.is_hidden],
            "hidden_columns": [one for one in unread if one.is_hidden],
            "remembered_columns": [one for one in table.columns if one.is_remembered and one.field == one.guess],
        }
        for key, columns in named.items():
            if columns:
                texts = (
                    f"{one.letter} “{one.heading}” ({' · '.join(one.samples)})".replace(" “”", "") for one in columns
                )
                warning = ctx.say(f"list.{key}", columns="; ".join(texts))
                yield f"{place}: {warning}" if len(tables) > 1 else warning


def _is_row_number_column(column: ColumnPreview) -> bool:
    is_counting = column.samples == [str(number) for number in range(1, len(column.samples) + 1)]
    return is_row_number_heading(column.heading.partition(" / ")[0]) or (is_counting and not column.heading)
