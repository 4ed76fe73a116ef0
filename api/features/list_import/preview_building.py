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
from api.features.list_import.service import RowResult, SpreadsheetFindings
from api.services.skipped_rows import Translator, format_cell_ref
from suyton.adapters.spreadsheets.cells import WORD_TABLE_TITLE
from suyton.adapters.spreadsheets.headings import is_row_number_heading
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
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table
from suyton.adapters.spreadsheets.user_mapping import IGNORED
from suyton.adapters.spreadsheets.workbook_builder import format_column_letters
from suyton.domain.names import canonicalize_name, fold_for_search
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.text.parse_results import get_value
from suyton.domain.text.phrases import trim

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
    ctx: Translator, spreadsheet: ParsedSpreadsheet, findings: SpreadsheetFindings, row_filter: RowFilter | None = None
) -> ListPreview:
    rows = _Rows(ctx, spreadsheet, findings)
    is_long = spreadsheet.spreadsheet_format.is_long
    if is_long:
        shown_origins, page_count = rows.select_page(row_filter or RowFilter())
    else:
        shown_origins = set(rows.states)
        page_count = 1

    questions = _Questions(ctx, spreadsheet, findings, rows.list_questions(sorted(shown_origins, key=rows.rank)))
    tables = [_build_table_preview(table, rows, shown_origins, questions) for table in spreadsheet.tables]
    title_columns = _list_title_columns(spreadsheet)

    warnings = [*_warn_of_unused_words(ctx, spreadsheet), *_warn_of_unread_text(ctx, tables), *findings.warnings]
    if questions.omitted_guess_count:
        warnings.append(ctx.say("list.guesses_without_room", count=questions.omitted_guess_count))
    errors = format_grouped_cell_errors(ctx, findings.faults)
    faults_outside_rows = [fault for fault in findings.faults if fault.place not in rows.places]

    return ListPreview(
        tables=tables,
        fields=_list_field_options(ctx, spreadsheet.spreadsheet_format.columns),
        questions=questions.previews,
        has_capitals=_has_name_in_capitals(spreadsheet) or not spreadsheet.mapping.fix_capitals,
        errors=errors[:ROWS_PER_PAGE] if is_long else errors,
        warnings=warnings,
        missing_papers=list(findings.missing_papers),
        changes=[PlannedChange(*change) for change in findings.summary],
        confirms=list(findings.hashes),
        is_ready=findings.is_ready and bool(spreadsheet.tables),
        recipients=findings.recipients or _count_recipients(spreadsheet),
        row_counts={state: rows.counts[state] for state in RowState},
        pages=page_count,
        list_errors=format_grouped_cell_errors(ctx, faults_outside_rows),
        titles=list(_describe_titles(spreadsheet, title_columns, rows.list_titles(shown_origins))),
        title_fields=[
            TitleField(TITLE_PREFIX + column.id, column.heading, list(column.labels.values()))
            for column in title_columns
        ],
    )


def _list_field_options(ctx: Translator, columns: Iterable[Column]) -> list[FieldOption]:
    options = [FieldOption(column.id, column.heading, column.shown_under) for column in columns]
    return [FieldOption(IGNORED, ctx.say("list.not_read")), *options]


def _has_name_in_capitals(spreadsheet: ParsedSpreadsheet) -> bool:
    """Return whether the last word of any name is written in capitals."""
    for entry in spreadsheet.rows:
        words = entry.original_name.split()
        if words and words[-1].isupper():
            return True
    return False


def _list_title_columns(spreadsheet: ParsedSpreadsheet) -> list[Column]:
    """List the main fields that a title can give, and the minor ones that any title does give."""
    if not spreadsheet.titles:
        return []

    field_ids_in_titles: set[str] = set()
    for title in spreadsheet.titles:
        field_ids_in_titles.update(title.values, title.answers)
    columns = (*spreadsheet.spreadsheet_format.columns, *spreadsheet.spreadsheet_format.labels)
    return [
        column
        for column in columns
        if column.clues.read_label and (column.id in field_ids_in_titles or not column.shown_under)
    ]


def _describe_titles(
    spreadsheet: ParsedSpreadsheet, columns: Sequence[Column], titles_of_shown_rows: Collection[str]
) -> Iterator[TitlePreview]:
    columns_by_id = {column.id: column for column in columns}
    for position, title in enumerate(spreadsheet.titles):
        if position < MAX_TITLES_SHOWN or title.answers or title.text in titles_of_shown_rows:
            values = {}
            for field_id, text in title.values.items():
                column = columns_by_id[field_id]
                values[TITLE_PREFIX + field_id] = column.labels.get(get_value(column.read(text)), trim(text))
            answers = {TITLE_PREFIX + field_id: text for field_id, text in title.answers.items()}
            yield TitlePreview(title.text, title.rows, values, answers)


def _shorten(text: str, most: int = MAX_TEXT_SHOWN) -> str:
    line = " ".join(text.split())
    return line if len(line) <= most else f"{line[:most]}…"


def _count_recipients(spreadsheet: ParsedSpreadsheet) -> dict[str, int]:
    name_field = spreadsheet.spreadsheet_format.name_column.id
    detail_fields = spreadsheet.spreadsheet_format.recipient_details
    if name_field == "subject_name":  # nominees with different posts are different people
        detail_fields += ("post",)

    recipients = {
        (
            entry.values.get("subject_kind", spreadsheet.spreadsheet_format.recipient_kind),
            canonicalize_name(entry.values[name_field]),
            *map(entry.values.get, detail_fields),
        )
        for entry in spreadsheet.rows
    }

    nouns_by_kind = {SubjectKind.INDIVIDUAL: "people", "": "undecided", "unit": "units"}
    counts = Counter(nouns_by_kind.get(kind or "", "collectives") for kind, *_ in recipients)
    return {noun: counts[noun] for noun in ("people", "collectives", "units", "undecided") if counts[noun]}


class _Rows:
    """The rows of the tables that are read, each with its entries, errors and state."""

    def __init__(self, ctx: Translator, spreadsheet: ParsedSpreadsheet, findings: SpreadsheetFindings) -> None:
        """Index the entries and errors by origin (table and row number), and work out each row's state."""
        self._ctx = ctx
        self._columns = {column.id: column for column in spreadsheet.spreadsheet_format.columns}
        self._unanswered_names = {name.name for name in findings.similar_names if not name.answer}

        self._entries: defaultdict[Origin, list[tuple[SpreadsheetEntry, RowResult]]] = defaultdict(list)
        for position, entry in enumerate(spreadsheet.rows):
            self._entries[entry.origin].append((entry, findings.results.get(position, _NO_RESULT)))
        self._dropped_entries: defaultdict[Origin, list[SpreadsheetEntry]] = defaultdict(list)
        for entry in spreadsheet.dropped:
            self._dropped_entries[entry.origin].append(entry)

        self._errors_by_cell: defaultdict[str, list[str]] = defaultdict(list)
        for fault in findings.faults:
            self._errors_by_cell[fault.place].append(ctx.say(fault.sentence, **fault.facts))

        self._rows: dict[Origin, tuple[Table, SheetRow]] = {}
        for table in spreadsheet.tables:
            if table.should_be_imported:
                for row in table.rows:
                    self._rows[table.mapping.table, row.number] = table, row

        self.places: set[str] = set()
        """The cells whose errors are shown in their rows."""
        for origin in self._entries:
            self.places.update(self._list_cells_with_errors(origin))

        self.states = {origin: self._find_state(origin) for origin in self._rows}
        # Reversed, so that of the rows with the same errors, the first overwrites the others.
        first_origins_by_errors = {
            self._list_error_texts(origin): origin for origin in reversed(self._entries) if self._errors_by_cell
        }
        self._first_with_errors = set(first_origins_by_errors.values())
        self.counts = Counter(self.states.values())

    def _list_cells_with_errors(self, origin: Origin) -> list[str]:
        entries = [entry for entry, _ in self._entries.get(origin, ())] if self._errors_by_cell else []
        places = (
            place for entry in entries for place in (*entry.places.values(), *(fault.place for fault in entry.faults))
        )
        return [place for place in dict.fromkeys(places) if place in self._errors_by_cell]

    def _list_error_texts(self, origin: Origin) -> tuple[str, ...]:
        return tuple(
            dict.fromkeys(
                error for place in self._list_cells_with_errors(origin) for error in self._errors_by_cell[place]
            )
        )

    def _find_state(self, origin: Origin) -> RowState:
        table, row = self._rows[origin]
        entries = self._entries.get(origin)
        if not entries:
            is_heading = row.reason in HEADING_REASONS and not table.should_import_row(row)
            return RowState.HEADING if is_heading else RowState.SKIPPED

        has_open_name = any(self._unanswered_names.intersection(result.similar_names) for _, result in entries)
        if has_open_name or self._list_cells_with_errors(origin):
            return RowState.NEEDS_CHOICE
        if all(result.is_known for _, result in entries):
            return RowState.KNOWN
        questions = (*self.list_questions([origin]), *self._list_skipping_questions(origin))
        is_guessed = any(question.has_unconfirmed_guess for question in questions)
        return RowState.GUESSED if is_guessed else RowState.READY

    def rank(self, origin: Origin) -> tuple[int, bool, Origin]:
        """Return a row's sort key: by state, and rows with new errors before those that repeat an earlier error."""
        state = self.states[origin]
        return _STATE_RANKS[state], state is RowState.NEEDS_CHOICE and origin not in self._first_with_errors, origin

    def select_page(self, row_filter: RowFilter) -> tuple[set[Origin], int]:
        """Return one page of rows plus those that the user included or excluded by hand, and the number of pages."""
        search_words = fold_for_search(row_filter.text).split()

        def is_wanted(origin: Origin) -> bool:
            state = self.states[origin]
            _, row = self._rows[origin]
            has_partly_skipped = row_filter.state is RowState.SKIPPED and (
                row.left_out or self._get_unused_texts(origin)
            )
            if row_filter.state not in {None, state} and not has_partly_skipped:
                return False
            names = (next(iter(entry.values.values()), "") for entry, _ in self._entries.get(origin, ()))
            text = fold_for_search(" ".join((row.text, *names))) if search_words else ""
            return all(word in text for word in search_words)

        matching_origins = sorted(filter(is_wanted, self._rows), key=self.rank)
        page_count = max(1, ceil(len(matching_origins) / ROWS_PER_PAGE))
        offset = (min(row_filter.page, page_count) - 1) * ROWS_PER_PAGE
        hand_picked_origins = (
            origin for origin, (table, row) in self._rows.items() if row.number in table.mapping.rows
        )
        return {*matching_origins[offset : offset + ROWS_PER_PAGE], *hand_picked_origins}, page_count

    def _get_unused_texts(self, origin: Origin) -> tuple[str, ...]:
        return next((entry.unused for entry, _ in self._entries.get(origin, ())), ())

    def list_titles(self, origins: Iterable[Origin]) -> set[str]:
        titles: set[str] = set()
        for labels in {self._rows[origin][1].labels for origin in origins}:
            for texts in labels:
                titles.update(map(to_question_text, texts))
        return titles

    def list_questions(self, origins: Iterable[Origin]) -> Iterator[Question]:
        for origin in origins:
            for entry, result in self._entries.get(origin, ()):
                yield from (*entry.questions, *result.questions)

    def _list_skipping_questions(self, origin: Origin) -> Iterator[Question]:
        """Yield the questions whose answer or guess leaves out a part of the row."""
        for entry in self._dropped_entries.get(origin, ()):
            yield from (question for question in entry.questions if question.value == IGNORED)

    def describe(self, origin: Origin, questions: "_Questions") -> RowPreview:
        table, row = self._rows[origin]
        entries = self._entries.get(origin, [])

        display_values = []
        question_positions = []
        notes = []
        for entry, result in entries:
            display_values.append(self._map_fields_to_display_values(entry, result))
            question_positions.append(questions.find_positions(entry, result))
            notes.append(result.note or (self._ctx.say("list.known") if result.is_known else ""))

        left_out_texts = [*row.left_out, *self._get_unused_texts(origin)]
        left_out_texts += [question.text for question in self._list_skipping_questions(origin)]

        return RowPreview(
            number=row.number,
            text=_shorten(row.text),
            is_taken=table.should_import_row(row),
            reason=row.reason,
            entries=display_values,
            errors=list(self._list_error_texts(origin)),
            original_name=_shorten(entries[0][0].original_name) if entries else "",
            state=self.states[origin],
            questions=question_positions,
            printed_lines=[result.printed_line for _, result in entries],
            printed_years=[result.printed_year for _, result in entries],
            notes=notes,
            cell_errors=self._describe_errors(origin),
            left_out=[_shorten(text) for text in left_out_texts if text],
        )

    def _describe_errors(self, origin: Origin) -> list[str]:
        """Format a row's errors, each with its cell reference and, unless it quotes the cell, its field's heading."""
        field_ids_by_place = {}
        for entry, _ in self._entries.get(origin, ()):
            for field_id, place in entry.places.items():
                if field_id not in entry.lacking:
                    field_ids_by_place[place] = field_id

        messages = []
        for place in self._list_cells_with_errors(origin):
            for error in dict.fromkeys(self._errors_by_cell[place]):
                needs_heading = place in field_ids_by_place and "“" not in error
                heading = self._columns[field_ids_by_place[place]].heading if needs_heading else ""
                messages.append(f"{heading} {format_cell_ref(self._ctx, place)}: {error}".strip())
        return messages

    def _map_fields_to_display_values(self, entry: SpreadsheetEntry, result: RowResult) -> dict[str, str]:
        values = dict(entry.values)
        for question in result.questions:
            if question.field in self._columns:
                answer = question.value
                values[question.field] = "" if answer == IGNORED else question.options.get(answer, answer)
        return {
            field_id: _shorten(self._columns[field_id].labels.get(value, value))
            for field_id, value in values.items()
            if value
        }


_STATE_RANKS = {state: rank for rank, state in enumerate(RowState)}


def _has_guess(question: Question) -> bool:
    return bool(question.guess)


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
        self, ctx: Translator, spreadsheet: ParsedSpreadsheet, findings: SpreadsheetFindings, shown: Iterable[Question]
    ) -> None:
        """Build the previews of the questions that fit on the page, preferring those of the rows that are shown."""
        self._ctx = ctx
        self._columns = {column.id: column for column in spreadsheet.spreadsheet_format.columns}
        self._options = {field_id: self._list_choices(column) for field_id, column in self._columns.items()}
        self.previews = [self._describe_similar_name(name) for name in findings.similar_names]
        self._positions = {(SAME_AS, preview.text): position for position, preview in enumerate(self.previews)}
        self.omitted_guess_count = 0

        all_questions = list(spreadsheet.questions)
        for result in findings.results.values():
            all_questions += result.questions
        chosen_questions = self._choose_questions([*sorted(shown, key=_has_guess), *_rank_questions(all_questions)])

        for question in sorted(chosen_questions, key=_has_guess):
            self._positions[question.field, question.text] = len(self.previews)
            self.previews.append(self._describe(question))

    def _choose_questions(self, ranked_questions: Iterable[Question]) -> list[Question]:
        """Choose the answered questions and as many others as there is room for, and count the omitted guesses."""
        room_for_options = MAX_OPTIONS_SHOWN
        chosen_questions = []
        for question in dict.fromkeys(ranked_questions):
            if question.answer:
                chosen_questions.append(question)
                continue

            option_count = (
                OPTIONS_PER_REMARK if question.field == REMARK else len(self._options.get(question.field, ()))
            )
            room_for_options -= option_count or OPTIONS_PER_TEXT_ANSWER
            if room_for_options >= 0:
                chosen_questions.append(question)
            elif question.guess and not question.is_name:
                self.omitted_guess_count += 1
        return chosen_questions

    def find_positions(self, entry: SpreadsheetEntry, result: RowResult) -> list[int]:
        """Return the indexes in `previews` of the questions about this entry."""
        keys = [(question.field, question.text) for question in (*entry.questions, *result.questions)]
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
        """Build a question's preview, with the answers that the user can choose from."""
        if answers := LAYOUT_QUESTIONS.get(question.field):
            say = self._ctx.say
            key = f"list_question.{question.field}"
            choices = {
                answer: say(f"{key}_{'skip' if answer == IGNORED else answer}", **question.facts) for answer in answers
            }
            question = replace(question, options=choices, label=say(key))

        column = self._columns.get(question.field)
        options = [ListOption(value, label) for value, label in question.options.items()]
        if column and not column.choices and options:
            options.append(self._build_skip_option(column))
        elif column and not options:
            if column.keeps_other_texts:
                options.append(
                    ListOption(question.text, self._ctx.say("list.keep_text", name=_shorten(question.text, 80)))
                )
            options += self._options[column.id]
        if column and column.is_needed and question.guess == IGNORED:  # the rest of the row is imported
            options[-1] = ListOption(IGNORED, self._ctx.say("list.skip_words"))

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
            is_from_capitals=question.is_from_capitals,
        )

    def _list_choices(self, column: Column) -> list[ListOption]:
        choices = [ListOption(code, label) for code, label in column.labels.items()]
        return [*choices, self._build_skip_option(column)] if choices else []

    def _build_skip_option(self, column: Column) -> ListOption:
        return ListOption(IGNORED, self._ctx.say("list.skip_rows" if column.is_needed else "list.leave_empty"))


def _build_table_preview(
    table: Table, rows: _Rows, shown_origins: Collection[Origin], questions: _Questions
) -> TablePreview:
    last_row = table.mapping.last_row
    sheet_rows = table.rows if table.should_be_imported else []
    origins = ((table.mapping.table, row.number) for row in sheet_rows)
    row_previews = [rows.describe(origin, questions) for origin in origins if origin in shown_origins]
    unshown_taken_count = sum(map(table.should_import_row, sheet_rows)) - sum(row.is_taken for row in row_previews)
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
        rows=row_previews,
        lacks_formatting=table.lacks_formatting,
        more_taken=unshown_taken_count,
        more_skipped=len(sheet_rows) - len(row_previews) - unshown_taken_count,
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


def _warn_of_unused_words(ctx: Translator, spreadsheet: ParsedSpreadsheet) -> Iterator[str]:
    first_row_by_text: dict[str, int] = {}
    for entry in spreadsheet.rows:
        for text in entry.unused:
            first_row_by_text.setdefault(text, entry.origin[1])

    descriptions = [
        ctx.say("list.text_in_row", text=_shorten(text, 60), row=str(row_number))
        for text, row_number in islice(first_row_by_text.items(), UNUSED_TEXTS_SHOWN)
    ]
    if len(first_row_by_text) > len(descriptions):
        descriptions.append("…")
    if descriptions:
        yield ctx.say("list.unused_words", texts="; ".join(descriptions))


def _warn_of_unread_text(ctx: Translator, tables: Sequence[TablePreview]) -> Iterator[str]:
    """Yield warnings about skipped tables, skipped non-empty columns, and columns mapped as in an earlier import."""
    for table in tables:
        table_name = table.sheet or str(table.table)
        if not table.is_read:
            yield ctx.say("list.unread_table", table=table_name, given=_shorten(table.first_text, 60))

        unread_columns = [
            column
            for column in table.columns
            if column.field == IGNORED and column.samples and not _is_row_number_column(column)
        ]
        columns_by_warning_key = {
            "unread_columns": [column for column in unread_columns if not column.is_hidden],
            "hidden_columns": [column for column in unread_columns if column.is_hidden],
            "remembered_columns": [
                column for column in table.columns if column.is_remembered and column.field == column.guess
            ],
        }
        for key, columns in columns_by_warning_key.items():
            if columns:
                texts = (
                    f"{column.letter} “{column.heading}” ({' · '.join(column.samples)})".replace(" “”", "")
                    for column in columns
                )
                warning = ctx.say(f"list.{key}", columns="; ".join(texts))
                yield f"{table_name}: {warning}" if len(tables) > 1 else warning


def _is_row_number_column(column: ColumnPreview) -> bool:
    is_counting = column.samples == [str(number) for number in range(1, len(column.samples) + 1)]
    return is_row_number_heading(column.heading.partition(" / ")[0]) or (is_counting and not column.heading)
