"""Reads the rows of a spreadsheet into entries.

A text that is guessed or not understood becomes one question, however many rows have it.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, lru_cache
from itertools import chain, islice
from typing import BinaryIO, assert_never

from suyton.adapters.spreadsheets.cells import Cell, FileUnusable, WorksheetPage
from suyton.adapters.spreadsheets.column_guesses import convert_tick_to_heading_value
from suyton.adapters.spreadsheets.date_columns import DateColumn, infer_displayed_day_order
from suyton.adapters.spreadsheets.headings import Heading, is_row_number_heading
from suyton.adapters.spreadsheets.remarks import Remark, RemarkFinder, to_question_text
from suyton.adapters.spreadsheets.row_kinds import HEADING_REASONS, has_row_number
from suyton.adapters.spreadsheets.score_sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import (
    NO_NAME,
    REMARK,
    TAKE,
    Column,
    ParsedSpreadsheet,
    Question,
    RowPart,
    RowSplitter,
    SpreadsheetEntry,
    SpreadsheetFormat,
)
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table, find_tables
from suyton.adapters.spreadsheets.titles import TitleReader
from suyton.adapters.spreadsheets.unused_words import find_unused_words
from suyton.adapters.spreadsheets.user_mapping import IGNORED, UNCLEAR_MARK, SavedMapping, SpreadsheetMapping
from suyton.adapters.spreadsheets.workbook import format_cell_reference, read_worksheets
from suyton.domain.names import normalize_typed_text, strip_honorific
from suyton.domain.text.parse_results import Empty, Guessed, NotUnderstood, Read, get_value
from suyton.domain.text.phrases import split_at_first_separator, trim, trim_name
from suyton.domain.text.refusal_phrases import says_revoked

ENTRIES_PER_ROW = 3
"""One cell can name many awards or units. This and the extra entries keep the work proportional to the rows."""
EXTRA_ENTRIES = 2_000
EXTRA_ENTRIES_IF_LONG = 50_000


def parse_spreadsheet(
    content: BinaryIO,
    spreadsheet_format: SpreadsheetFormat,
    mapping: SpreadsheetMapping | None = None,
    saved: SavedMapping | None = None,
) -> ParsedSpreadsheet:
    """Read a list with the user's corrections. Raises FileUnusable if it is not a spreadsheet."""
    pages = read_worksheets(content, is_long=spreadsheet_format.is_long)
    return parse_worksheets(pages, spreadsheet_format, mapping or SpreadsheetMapping(), saved or SavedMapping())


def parse_worksheets(
    pages: Iterable[WorksheetPage],
    spreadsheet_format: SpreadsheetFormat,
    mapping: SpreadsheetMapping,
    saved: SavedMapping,
) -> ParsedSpreadsheet:
    """Read a spreadsheet with the user's corrections. Raises FileUnusable if it has too many entries."""
    title_reader = TitleReader((*spreadsheet_format.columns, *spreadsheet_format.labels), mapping.answers)
    builder = _EntryBuilder(spreadsheet_format, mapping, saved, title_reader)
    tables = find_tables(
        pages,
        list(builder.headings.values()),
        mapping.tables,
        {key: field_id for key, field_id in saved.columns.items() if field_id != IGNORED},
        splits_side_by_side=True,
        guess_more_columns=spreadsheet_format.guess_more_columns,
    )

    imported_tables = [table for table in tables if table.should_be_imported]
    date_columns_by_table = _build_date_columns(imported_tables, spreadsheet_format.columns, mapping)
    max_entries = _compute_entry_limit(spreadsheet_format, tables)
    readers = (
        _TableReader(
            builder=builder,
            spreadsheet_format=spreadsheet_format,
            table=table,
            dates=date_columns,
            most_entries=max_entries,
        )
        for table, date_columns in zip(imported_tables, date_columns_by_table, strict=True)
    )
    all_entries = chain.from_iterable(reader.read_rows() for reader in readers)
    entries = tuple(islice(all_entries, max_entries + 1))
    if len(entries) > max_entries:
        raise FileUnusable("too_many", most=str(max_entries))

    questions = tuple(builder.questions.values())
    questioned_remarks = {question.text for question in questions if question.field == REMARK}
    titles = tuple(title_reader.list_titles(imported_tables, questioned_remarks))
    return ParsedSpreadsheet(
        spreadsheet_format=spreadsheet_format,
        mapping=mapping,
        rows=entries,
        tables=tuple(tables),
        questions=questions,
        dropped=tuple(builder.dropped),
        titles=titles,
    )


def _compute_entry_limit(spreadsheet_format: SpreadsheetFormat, tables: Iterable[Table]) -> int:
    extra_entries = EXTRA_ENTRIES_IF_LONG if spreadsheet_format.is_long else EXTRA_ENTRIES
    return extra_entries + ENTRIES_PER_ROW * sum(len(table.rows) for table in tables)


def _build_date_columns(
    tables: Sequence[Table], columns: Iterable[Column], mapping: SpreadsheetMapping
) -> list[dict[int, DateColumn]]:
    """Build a `DateColumn` for each date column of each table; an ambiguous one uses the day order of the others."""
    date_fields = {column.id for column in columns if column.has_dates or column.clues.date_field}
    cells_by_table = [_collect_cells_by_column(table, date_fields) for table in tables]
    cell_lists = chain.from_iterable(cells_by_column.values() for cells_by_column in cells_by_table)
    order_of_file = infer_displayed_day_order(chain.from_iterable(cell_lists))

    date_columns_by_table = []
    for table, cells_by_column in zip(tables, cells_by_table, strict=True):
        date_columns = {}
        for number, cells in cells_by_column.items():
            heading = " ".join(table.header.texts.get(number, ()))
            date_columns[number] = DateColumn(heading, cells, order_of_file, mapping.answers)
        date_columns_by_table.append(date_columns)
    return date_columns_by_table


def _collect_cells_by_column(table: Table, field_ids: Collection[str]) -> dict[int, list[Cell]]:
    """Collect the cells that the imported rows have in the columns of these fields."""
    rows = [row.cells for row in table.rows if table.should_import_row(row)]
    cells_by_column = {}
    for number, field_id in table.columns.items():
        if field_id in field_ids:
            cells_by_column[number] = [row[number] for row in rows if number in row]
    return cells_by_column


class _RepeatedValueSplitter:
    """Divides a row by the values of one field, as when a person is proposed for two awards."""

    def __init__(self, table: Table, column: Column, heading: Heading) -> None:
        self.fields: Collection[str] = [column.id]
        self._table = table
        self._column = column
        self._heading = heading

    def split_row(self, row: SheetRow, texts: Mapping[int, str]) -> list[RowPart]:
        column = self._column
        values = {}
        for number in (number for number in texts if self._table.columns.get(number) == column.id):
            text = convert_tick_to_heading_value(self._heading, self._table.header.texts.get(number, ()), texts[number])
            is_whole = column.find_choice(text) or UNCLEAR_MARK in text
            for value in [text] if is_whole or not column.clues.split else column.clues.split(text):
                values[value] = number
        return [RowPart({column.id: text}, {column.id: number}) for text, number in values.items() if text]


class _TableReader:
    """Collects the texts of each entry of one table, from its cells and from the rows above them."""

    def __init__(
        self,
        builder: "_EntryBuilder",
        spreadsheet_format: SpreadsheetFormat,
        table: Table,
        dates: Mapping[int, DateColumn],
        most_entries: int,
    ) -> None:
        self._most_entries = most_entries
        self._builder = builder
        self._format = spreadsheet_format
        self._table = table

        self._columns = {column.id: column for column in spreadsheet_format.columns}
        self._name_field = spreadsheet_format.name_column.id
        self._name_heading = spreadsheet_format.name_column.heading
        self._mapped_fields = set(table.columns.values())
        self._missing_headings = {
            field_id: column.heading
            for field_id, column in self._columns.items()
            if field_id not in self._mapped_fields
        }
        self._date_columns = dates

        self._splitter = self._build_splitter()
        self._split_fields = self._splitter.fields if self._splitter else ()
        self._doubtful_fields = self._find_doubtful_fields()
        self._row_number_columns = {
            number for number, texts in table.header.texts.items() if is_row_number_heading(texts[0])
        }
        self._read_tick = cache(self._convert_tick)
        self._remark_finder = RemarkFinder(table, spreadsheet_format, builder.answers_about_remarks)

    def _build_splitter(self) -> RowSplitter | None:
        if self._format.build_splitter:
            return self._format.build_splitter(self._table)
        for column in self._format.columns:
            if column.clues.split:
                return _RepeatedValueSplitter(self._table, column, self._builder.headings[column.id])
        return None

    def _find_doubtful_fields(self) -> set[str]:
        """Find the required fields, except the name, whose column has a doubtful heading and no correction."""
        table = self._table
        field_ids = (
            table.columns.get(number) for number in table.header.doubtful if table.mapping.get_field(number) is None
        )
        return {field_id for field_id in field_ids if field_id and self._columns[field_id].is_needed} - {
            self._name_field
        }

    def read_rows(self) -> Iterator[SpreadsheetEntry]:
        """Yield the entries of each imported row. A row without a name may continue the row above."""
        texts_above: dict[str, str] = {}
        carried_fields: set[str] = set()
        for row in self._table.rows:
            is_heading_or_note = row.reason in {*HEADING_REASONS, "note"}
            if is_heading_or_note and not self._table.should_import_row(row):
                # A row may continue across repeated column headings, but not across a title, group, total or note.
                if row.reason != "heading":
                    texts_above = {}
                continue

            cells, empty_entry = self._read_cells(row)
            own_texts = self._read_row_wide_fields(cells)
            is_numbered = min(row.cells) not in self._table.columns and has_row_number(row.cells)
            has_own_part = any(self._table.columns.get(column) in self._split_fields for column in cells)
            is_continuation = texts_above and has_own_part and not own_texts[self._name_field] and not is_numbered
            if is_continuation:
                texts = texts_above | {field_id: text for field_id, text in own_texts.items() if text}
                carried_fields = self._list_carried_fields(row) & carried_fields
            else:
                texts = self._inherit(row, own_texts)
                carried_fields = self._list_carried_fields(row) & self._columns.keys()
            texts_above = texts

            # A row has one part for each of its entries, such as one for each award.
            parts = self._split_row(row, cells, texts, empty_entry) if self._table.should_import_row(row) else []
            if not parts:
                continue
            if is_continuation and not self._builder.ask_about_missing_name(self._name_heading, empty_entry):
                continue

            self._ask_about_dates(row, empty_entry)
            remarks = self._list_open_remarks(row, cells, parts)
            for part in parts:
                part.guessed |= carried_fields

            earlier_drop_count = len(self._builder.dropped)
            entries = list(islice(self._build_entries(row, texts, parts, remarks, empty_entry), self._most_entries + 1))
            self._note_unused_words(row, cells, [*entries, *self._builder.dropped[earlier_drop_count:]])
            yield from entries

    def _list_carried_fields(self, row: SheetRow) -> set[str]:
        """List the fields whose value was copied from the row above, and the fields derived from those."""
        fields = {self._table.columns[column] for column in row.carried}.difference(self._split_fields)
        derived_fields = (
            (field_id for field_id, column in self._columns.items() if column.derived_from in fields) if fields else ()
        )
        return fields.union(field_id for field_id in derived_fields if field_id not in self._mapped_fields)

    def _ask_about_dates(self, row: SheetRow, entry: SpreadsheetEntry) -> None:
        for number, dates in self._date_columns.items():
            if dates.question and number in row.cells and dates.depends_on_order(row.cells[number]):
                self._builder.ask_about_layout(dates.question, entry)
                if not (dates.question.answer or dates.question.guess):
                    error = CellError(self._locate(number, row), "cell_fault.day_order", {"given": dates.question.text})
                    entry.faults.append(error)

    def _note_unused_words(self, row: SheetRow, cells: Mapping[int, str], entries: Sequence[SpreadsheetEntry]) -> None:
        """Record the words of a row that none of its entries uses, so that the preview shows them as skipped."""
        # Only a format that defines `list_implied_texts` reports unused words.
        if not (self._format.list_implied_texts and all(entry.values for entry in entries)):
            return

        used_texts = {*row.left_out}
        for entry in entries:
            used_texts.update(entry.texts.values(), self._format.list_implied_texts(entry.values))

        unused_texts = []
        for column, field_id in self._table.columns.items():
            if column not in cells:
                continue
            if text := find_unused_words(
                self._columns[field_id], cells[column], used_texts, is_name=field_id == self._name_field
            ):
                unused_texts.append(text)

        for entry in entries:
            entry.unused = tuple(unused_texts)

    def _list_open_remarks(self, row: SheetRow, cells: Mapping[int, str], parts: Sequence[RowPart]) -> list[Remark]:
        """List the remarks about a row, except a revocation for which an award was already skipped or questioned."""
        handled_texts = list(row.left_out)
        for part in parts:
            handled_texts.extend(part.texts.values())

        open_remarks = []
        for remark in self._remark_finder.list_remarks(row, cells):
            is_handled = says_revoked(remark.text) and any(remark.text in text for text in handled_texts)
            if not is_handled:
                open_remarks.append(remark)
        return open_remarks

    def _read_cells(self, row: SheetRow) -> tuple[dict[int, str], SpreadsheetEntry]:
        """Return the texts of a row's visible cells, and an entry that has only their locations and errors so far."""
        table = self._table
        cells = {}
        faults = []
        # Reversed, so that a field with several columns keeps the cell reference of its first column.
        places = {field_id: self._locate(column, row) for column, field_id in reversed(list(table.columns.items()))}
        for column, cell in sorted(row.cells.items()):
            text = normalize_text_keeping_lines(cell.text)
            if column in table.columns and cell.fault:
                faults.append(CellError(self._locate(column, row), f"cell_fault.{cell.fault}", {"given": text}))
            elif column in self._date_columns:
                cells[column] = self._date_columns[column].read(cell, text)
            elif column in table.columns or column not in table.hidden_columns:
                cells[column] = text

        # Errors about a column that the table lacks point at the row's name.
        name_place = places.get(self._name_field) or self._locate(min(row.cells), row)
        unread_texts = tuple(
            text
            for column, text in cells.items()
            if column not in table.columns and column not in self._row_number_columns
        )
        origin = table.mapping.table, row.number
        return cells, SpreadsheetEntry(
            values={},
            places=dict.fromkeys(self._missing_headings, name_place) | places,
            faults=faults,
            lacking=self._missing_headings,
            origin=origin,
            unread=unread_texts,
        )

    def _locate(self, column: int, row: SheetRow) -> str:
        return format_cell_reference(self._table.sheet, column, row.number)

    def _read_row_wide_fields(self, cells: Mapping[int, str]) -> dict[str, str]:
        """Return the texts that all entries of a row share, by field id."""
        texts = dict.fromkeys(self._columns, "")
        for column_number, field_id in self._table.columns.items():
            column = self._columns[field_id]
            text = cells.get(column_number, "")
            if not text or field_id in self._split_fields:
                continue

            # A date may serve as a tick, as a date of birth under “Nữ” (female) does, and then fills its own field too.
            if column.clues.date_field in texts and text[0].isdigit() and len(text) > 1:
                texts[column.clues.date_field] = texts[column.clues.date_field] or text
            if column.has_names or field_id == self._name_field:
                text = trim_name(text)
            if column.choices:
                text = self._read_tick(field_id, column_number, text)

            if not texts[field_id]:
                texts[field_id] = text
            elif text and not column.choices:
                texts[field_id] += self._choose_separator(column) + text
        return texts

    def _choose_separator(self, column: Column) -> str:
        """Choose what joins the cells of a field that has several columns."""
        if column.id == self._name_field:
            return " "
        return "/" if column.has_dates else ", "

    def _convert_tick(self, field_id: str, column: int, text: str) -> str:
        return convert_tick_to_heading_value(
            self._builder.headings[field_id], self._table.header.texts.get(column, ()), text
        )

    def _inherit(self, row: SheetRow, texts: dict[str, str]) -> dict[str, str]:
        """Copy values from titles and group rows into ``texts``, unless the field's column is filled or required."""
        for name, text in row.inherited.items():
            if name not in self._mapped_fields or not (texts[name] or self._columns[name].is_needed):
                texts[name] = text
        return texts

    def _split_row(
        self, row: SheetRow, cells: Mapping[int, str], texts: Mapping[str, str], empty_entry: SpreadsheetEntry
    ) -> list[RowPart]:
        """Split a row into one part per entry; return an empty list if the row is not to be imported."""
        if self._splitter and (parts := self._splitter.split_row(row, cells)):
            return parts
        is_unused = self._format.is_unused and self._format.is_unused(texts, self._mapped_fields)
        if is_unused and not empty_entry.faults:
            row.reason = row.reason or "blank"
        return [RowPart({})] if self._table.should_import_row(row) else []

    def _build_entries(
        self,
        row: SheetRow,
        texts: dict[str, str],
        parts: Iterable[RowPart],
        remarks: Sequence[Remark],
        empty_entry: SpreadsheetEntry,
    ) -> Iterator[SpreadsheetEntry]:
        """Yield the entries for each part of a row, unless the user's answer about a remark leaves the part out."""
        for part in parts:
            places = {field_id: self._locate(column, row) for field_id, column in part.columns.items()}
            part_entry = replace(
                empty_entry,
                places={**empty_entry.places, **places},
                faults=[*empty_entry.faults],
                questions=[*empty_entry.questions],
            )

            doubts = [Remark(text, stops=True) for text in part.doubts]
            if not self._builder.ask_about_remarks([*remarks, *doubts], part_entry):
                continue
            for subpart in self._format.expand(texts | part.texts):
                entry = replace(part_entry, skippable_field=subpart.skippable_field)
                yield from self._builder.build_entry_per_name(
                    subpart.texts, part.guessed | self._doubtful_fields, entry
                )


class _EntryBuilder:
    """Converts the texts of entries to values, and collects those that were guessed or not understood."""

    def __init__(
        self,
        spreadsheet_format: SpreadsheetFormat,
        mapping: SpreadsheetMapping,
        saved: SavedMapping,
        titles: TitleReader,
    ) -> None:
        self._format = spreadsheet_format
        self._mapping = mapping
        self._saved_mapping = saved
        self._columns = {column.id: column for column in spreadsheet_format.columns}
        self._name_field = spreadsheet_format.name_column.id
        self._look_up = cache(self._resolve_value_or_question)
        self.headings = {
            column.id: self._build_heading_matcher(column, titles) for column in spreadsheet_format.columns
        }
        self.headings |= {
            column.id: Heading(column.id, (), clues=titles.correct_clues(column))
            for column in spreadsheet_format.labels
        }
        self.answers_about_remarks = mapping.answers.get(REMARK, {})
        self.questions: dict[tuple[str, str], Question] = {}
        self.dropped: list[SpreadsheetEntry] = []

    def _build_heading_matcher(self, column: Column, titles: TitleReader) -> Heading:
        def is_choice(text: str) -> bool:
            value_or_question = self._look_up(column.id, text, False)
            value = value_or_question.guess if isinstance(value_or_question, Question) else value_or_question
            return value not in {"", IGNORED}

        clues = titles.correct_clues(column)
        if column.choices and not clues.recognize:
            clues = replace(clues, recognize=is_choice)
        words = (column.heading, *column.also_headed)
        return Heading(
            id=column.id, words=words, is_needed=column.is_needed, clues=clues, has_choices=bool(column.choices)
        )

    def _resolve_value_or_question(self, field_id: str, text: str, is_guessed: bool) -> str | Question:
        """Return the value that a text means, or a question if the text is unclear, missing or ``is_guessed``."""
        column = self._columns[field_id]
        text = " ".join(text.split()) if column.choices or column.parse or is_guessed else text

        guess = ""
        options: tuple[str, ...] = ()
        match column.read(text):
            case Read(value) if not is_guessed:
                return value
            case Read(value) | Guessed(value):
                guess = value
            case Empty():
                if text or not column.asks_if_empty:
                    return ""
            case NotUnderstood(meanings):
                options = meanings
            case unexpected:
                assert_never(unexpected)

        saved_answer = self._saved_mapping.answers.get(field_id, {}).get(text, "") if column.is_remembered else ""
        remembered_value = "" if saved_answer == IGNORED else _read_answer(column, text, saved_answer)
        answer = _read_answer(column, text, self._mapping.answers.get(field_id, {}).get(text, ""))
        labels = {option: option for option in options}
        return Question(
            field_id, text, remembered_value or guess, answer, is_remembered=bool(remembered_value), options=labels
        )

    def _find_code(self, field_id: str, text: str) -> str:
        value_or_question = self._look_up(field_id, text, False)
        return value_or_question.value if isinstance(value_or_question, Question) else value_or_question

    def _apply_cross_field_rules(self, texts: Mapping[str, str]) -> tuple[dict[str, str], set[str]]:
        """Apply the format's rules that span several fields; return the adjusted texts and the guessed fields."""
        refined_texts = dict(texts)
        if not self._format.refine:
            return refined_texts, set()
        guessed_fields = self._format.refine(refined_texts, self._find_code)  # changes the texts in place
        return refined_texts, set(guessed_fields or ())

    def build_entry_per_name(
        self, texts: dict[str, str], guessed: set[str], entry: SpreadsheetEntry
    ) -> Iterator[SpreadsheetEntry]:
        """Build the entries for the name in the spreadsheet, or for each name that the user typed instead."""
        original_name = " ".join(texts[self._name_field].split())
        refined_texts, new_guesses = self._apply_cross_field_rules(texts)
        name = refined_texts[self._name_field].replace("\n", " ")
        doubtful_name_predicate = self._format.has_doubtful_name

        answer = normalize_text_keeping_lines(self._mapping.answers.get(self._name_field, {}).get(original_name, ""))
        is_doubtful = bool(name and doubtful_name_predicate and doubtful_name_predicate(refined_texts, self._find_code))
        # The preview asks about a name that the user has retyped, that is doubtful, or that the rules have changed.
        if answer or is_doubtful or name not in {original_name, strip_honorific(original_name)}:
            question = Question(self._name_field, original_name, "" if is_doubtful else name, answer, is_name=True)
            entry = replace(
                entry,
                questions=[*entry.questions, self._count_row(question)],
                original_name=original_name if question.value else "",
            )
            has_answer_or_guess = bool(question.value)
            if not has_answer_or_guess:
                entry.faults = [
                    *entry.faults,
                    entry.build_cell_error(self._name_field, "cell_fault.doubtful_name", given=original_name),
                ]

        if answer == IGNORED:
            self.dropped.append(entry)
        elif not answer:
            yield from self._build_entries(
                texts, refined_texts | {self._name_field: name}, guessed | new_guesses, entry
            )
        else:
            typed_names = [" ".join(part.split()) for part in answer.strip("; ").split(";")]
            entry = replace(entry, retyped_cell=original_name)
            surroundings = _list_texts_around_names(texts[self._name_field], typed_names)
            for typed_name, (honorific, post) in zip(typed_names, surroundings, strict=True):
                retyped_texts, new_guesses = self._apply_typed_name(texts, typed_name, honorific, post)
                # A field that the typed name leaves empty keeps its text from the spreadsheet.
                for field_id, text in refined_texts.items():
                    if field_id in retyped_texts and not retyped_texts[field_id]:
                        retyped_texts[field_id] = text
                yield from self._build_entries(texts, retyped_texts, guessed | new_guesses, entry)

    def _apply_typed_name(
        self, texts: dict[str, str], typed_text: str, honorific: str, post: str
    ) -> tuple[dict[str, str], set[str]]:
        """Return the adjusted texts and guessed fields, using the name (and any post) that the user typed."""

        def refine(cell: str) -> tuple[dict[str, str], set[str]]:
            return self._apply_cross_field_rules(texts | {self._name_field: cell})

        texts_from_typing, _ = refine(typed_text)
        refined_name = texts_from_typing[self._name_field]
        typed_post = split_at_first_separator(typed_text)[1]
        is_post_split_off = typed_post and typed_post.casefold() not in refined_name.casefold()
        name = refined_name if is_post_split_off else strip_honorific(typed_text)

        # What the user typed beyond the bare name overrides what the cell says around the name.
        texts_from_name, _ = refine(name)
        texts_from_cell, guessed_fields = refine(", ".join(filter(None, (honorific + name, post))))
        overrides = {
            field_id: text for field_id, text in texts_from_typing.items() if text != texts_from_name.get(field_id)
        }
        return texts_from_cell | overrides | {self._name_field: name}, guessed_fields - overrides.keys()

    def ask_about_layout(self, question: Question, entry: SpreadsheetEntry) -> bool:
        """Add one of the `LAYOUT_QUESTIONS` to an entry; return False if its answer leaves the entry out."""
        entry.questions.append(self._count_row(question))
        if question.answer == IGNORED:
            self.dropped.append(entry)
        return question.answer != IGNORED

    def ask_about_missing_name(self, heading: str, entry: SpreadsheetEntry) -> bool:
        """Guess that a row without a name belongs to the name above; return False if the user leaves it out."""
        answer = self._mapping.answers.get(NO_NAME, {}).get(heading, "")
        return self.ask_about_layout(Question.about_layout(NO_NAME, heading, answer, guess=TAKE), entry)

    def ask_about_remarks(self, remarks: Sequence[Remark], entry: SpreadsheetEntry) -> bool:
        """Ask whether an entry with these remarks is imported; return False if an answer leaves it out."""
        # The default answer is to import the entry. A blocking remark has no default, so the user must answer.
        guesses = {to_question_text(remark.text): TAKE for remark in remarks}
        guesses |= {to_question_text(remark.text): "" for remark in remarks if remark.stops}
        questions = [
            Question.about_layout(REMARK, text, self.answers_about_remarks.get(text, ""), guess)
            for text, guess in guesses.items()
        ]

        if any(question.answer == IGNORED for question in questions):
            entry.questions += (self._count_row(question) for question in questions if question.answer)
            self.dropped.append(entry)
            return False

        entry.questions += map(self._count_row, questions)
        blocking_texts = (question.text for question in questions if not question.value)
        entry.faults += (
            entry.build_cell_error(self._name_field, self._format.doubt_error, given=text) for text in blocking_texts
        )
        return True

    def _count_row(self, question: Question) -> Question:
        shared_question = self.questions.setdefault((question.field, question.text), question)
        shared_question.rows += 1
        shared_question.guess = shared_question.guess and question.guess  # a remark may stop only some of its rows
        return shared_question

    def _build_entries(
        self,
        cells: Mapping[str, str],
        texts: Mapping[str, str],
        guessed_fields: Collection[str],
        empty_entry: SpreadsheetEntry,
    ) -> Iterator[SpreadsheetEntry]:
        """Yield the entries for the adjusted ``texts``; none if the user chose to ignore a required value."""
        values, questions = self._resolve_texts(texts, guessed_fields, empty_entry.skippable_field)
        dropping_questions = [
            question for question in questions if question.value == IGNORED and self._columns[question.field].is_needed
        ]
        entry = replace(
            empty_entry,
            values=values,
            texts=texts,
            places=self._locate_fields(cells, texts, empty_entry.places),
            questions=[*empty_entry.questions, *map(self._count_row, dropping_questions or questions)],
        )
        if dropping_questions:
            self.dropped.append(entry)
            return

        open_questions = (question for question in questions if question.text and not question.value)
        errors = [_build_question_error(entry, self._columns[question.field], question) for question in open_questions]
        entry.faults = [*entry.faults, *errors]

        # A field that lists several values gives an entry for each.
        list_fields = (
            field_id for field_id in texts if self._columns[field_id].lists_values and ", " in values[field_id]
        )
        list_field = next(list_fields, "")
        if not list_field:
            yield entry
            return
        for value in values[list_field].split(", "):
            yield replace(
                entry, values=values | {list_field: value}, faults=[*entry.faults], questions=[*entry.questions]
            )

    def _resolve_texts(
        self, texts: Mapping[str, str], guessed_fields: Collection[str], skippable_field: str | None
    ) -> tuple[dict[str, str], list[Question]]:
        """Return the value of every field, and the questions that the texts raise."""
        values = dict.fromkeys(self._columns, "")
        questions = []
        for field_id, text in texts.items():
            value_or_question = self._look_up(field_id, text, bool(text) and field_id in guessed_fields)
            if not isinstance(value_or_question, Question):
                values[field_id] = value_or_question
                continue

            question = value_or_question
            if field_id == skippable_field and not question.guess:
                question = replace(question, guess=IGNORED)  # a copy, because another row may have this text alone
            questions.append(question)
            values[field_id] = "" if question.value == IGNORED else question.value
        return values, questions

    def _locate_fields(
        self, cells: Mapping[str, str], texts: Mapping[str, str], cell_places: Mapping[str, str]
    ) -> dict[str, str]:
        """Return each field's cell reference. A text that was derived from another field points at that one's cell."""
        places = dict(cell_places)
        for field_id, text in texts.items():
            if text and not cells.get(field_id) and (source_field := self._columns[field_id].derived_from):
                places[field_id] = cell_places[source_field]
        return places


def _build_question_error(entry: SpreadsheetEntry, column: Column, question: Question) -> CellError:
    if column.ambiguous and len(question.options) > 1:
        *others, last = question.options.values()
        return entry.build_cell_error(
            column.id, column.ambiguous, given=question.text, others=", ".join(others), last=last
        )
    return entry.build_cell_error(column.id, column.not_understood, given=question.text, heading=column.heading)


def _list_texts_around_names(cell: str, names: Sequence[str]) -> list[tuple[str, str]]:
    """Return (honorific, post) for each name in a cell, such as “Ông” and the text after the name.

    A name without a post of its own gets the post that follows the last name.
    """
    name_patterns = (re.escape(split_at_first_separator(strip_honorific(name))[0]) for name in names)
    search_results = [re.search(rf"(?i)\b((?:ông|bà) )?{pattern}(?!\w)", cell) for pattern in name_patterns]
    matches = [match for match in search_results if match]
    if len(matches) < len(names):
        post = split_at_first_separator(cell)[1] if len(names) == 1 else ""
        return [("", post)] * len(names)

    def find_text_after(name_match: re.Match[str]) -> str:
        end = min((match.start() for match in matches if match.start() > name_match.start()), default=None)
        return trim(split_at_first_separator(cell[name_match.end() : end])[1])

    shared_post = find_text_after(max(matches, key=re.Match.start))
    return [(match[1] or "", find_text_after(match) or shared_post) for match in matches]


def _read_answer(column: Column, text: str, answer: str) -> str:
    """Convert the user's answer about a cell's text to the column's value; return "" if the answer is invalid."""
    if answer == IGNORED or answer in column.labels or (column.keeps_other_texts and answer == text):
        return answer
    if column.choices:
        return ""
    reading = column.read(answer)
    return IGNORED if answer and isinstance(reading, Empty) else get_value(reading)


@lru_cache(10_000)
def normalize_text_keeping_lines(text: str) -> str:
    """Normalize a text for comparison, collapsing spaces but keeping line breaks."""
    lines = normalize_typed_text(text).splitlines()
    return "\n".join(filter(None, (" ".join(line.split()) for line in lines)))
