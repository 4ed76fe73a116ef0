"""Reads the rows of a spreadsheet into entries.

A text that is guessed or not understood becomes one question, however many rows have it.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, lru_cache
from itertools import islice
from typing import BinaryIO, assert_never

from suyton.adapters.spreadsheets.cells import Cell, FileUnusable, WorksheetPage
from suyton.adapters.spreadsheets.column_guesses import convert_tick_to_heading_value
from suyton.adapters.spreadsheets.date_columns import DateColumn, infer_displayed_day_order
from suyton.adapters.spreadsheets.headings import Heading, is_row_number_heading
from suyton.adapters.spreadsheets.mapping import IGNORED, UNCLEAR_MARK, SavedMapping, SpreadsheetMapping
from suyton.adapters.spreadsheets.remarks import Remark, RemarkFinder, to_question_text
from suyton.adapters.spreadsheets.row_kinds import HEADING_REASONS, has_row_number
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import (
    NO_NAME,
    REMARK,
    TAKE,
    Column,
    ParsedSpreadsheet,
    Question,
    RowPart,
    SpreadsheetEntry,
    SpreadsheetFormat,
)
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table, find_tables
from suyton.adapters.spreadsheets.titles import TitleReader
from suyton.adapters.spreadsheets.unused_words import find_unused_words
from suyton.adapters.spreadsheets.workbook import format_cell_reference, read_worksheets
from suyton.domain.names import normalize_typed_text, strip_honorific
from suyton.domain.text.phrases import split_at_first_separator, trim, trim_name
from suyton.domain.text.readings import Empty, Guessed, NotUnderstood, Read, get_value
from suyton.domain.text.reservations import says_revoked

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
    titles = TitleReader((*spreadsheet_format.columns, *spreadsheet_format.labels), mapping.answers)
    builder = _EntryBuilder(spreadsheet_format, mapping, saved, titles)
    tables = find_tables(
        pages,
        list(builder.headings.values()),
        mapping.tables,
        {key: name for key, name in saved.columns.items() if name != IGNORED},
        splits_side_by_side=True,
        guess_more_columns=spreadsheet_format.guess_more_columns,
    )
    read = [table for table in tables if table.should_be_imported]
    dates = _build_date_columns(read, spreadsheet_format.columns, mapping)
    extra = EXTRA_ENTRIES_IF_LONG if spreadsheet_format.is_long else EXTRA_ENTRIES
    most = extra + ENTRIES_PER_ROW * sum(len(table.rows) for table in tables)
    readers = (
        _TableReader(builder=builder, spreadsheet_format=spreadsheet_format, table=one, dates=own, most_entries=most)
        for one, own in zip(read, dates, strict=True)
    )
    entries = tuple(islice((entry for reader in readers for entry in reader.read_rows()), most + 1))
    if len(entries) > most:
        raise FileUnusable("too_many", most=str(most))
    questions = tuple(builder.questions.values())
    listed = tuple(titles.list_titles(read, {one.text for one in questions if one.field == REMARK}))
    return ParsedSpreadsheet(
        spreadsheet_format=spreadsheet_format,
        mapping=mapping,
        rows=entries,
        tables=tuple(tables),
        questions=questions,
        dropped=tuple(builder.dropped),
        titles=listed,
    )


def _build_date_columns(
    tables: Sequence[Table], columns: Iterable[Column], mapping: SpreadsheetMapping
) -> list[dict[int, DateColumn]]:
    """Build a `DateColumn` for each date column of each table; an ambiguous one uses the day order of the others."""
    fields = {column.id for column in columns if column.has_dates or column.clues.date_field}

    def collect_cells(table: Table) -> dict[int, list[Cell]]:
        rows = [row.cells for row in table.rows if table.should_import_row(row)]
        return {c: [row[c] for row in rows if c in row] for c, name in table.columns.items() if name in fields}

    cells = list(map(collect_cells, tables))
    order = infer_displayed_day_order(cell for own in cells for column in own.values() for cell in column)
    return [
        {c: DateColumn(" ".join(table.header.texts.get(c, ())), own[c], order, mapping.answers) for c in own}
        for table, own in zip(tables, cells, strict=True)
    ]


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
        self._name = spreadsheet_format.name_column.id
        self._name_heading = spreadsheet_format.name_column.heading
        self._mapped = set(table.columns.values())
        self._lacking = {name: one.heading for name, one in self._columns.items() if name not in self._mapped}
        self._dates = dates
        repeated = next((one for one in spreadsheet_format.columns if one.clues.split), None)
        self._splitter = (
            spreadsheet_format.build_splitter(table)
            if spreadsheet_format.build_splitter
            else repeated and _RepeatedValueSplitter(table, repeated, builder.headings[repeated.id])
        )
        self._split_fields = self._splitter.fields if self._splitter else ()
        doubtful = (table.columns.get(c) for c in table.header.doubtful if table.mapping.get_field(c) is None)
        self._doubtful_fields = {name for name in doubtful if name and self._columns[name].is_needed} - {self._name}
        self._numbering = {c for c, texts in table.header.texts.items() if is_row_number_heading(texts[0])}
        self._read_tick = cache(self._convert_tick)
        self._remarks = RemarkFinder(table, spreadsheet_format, builder.answers_about_remarks)

    def read_rows(self) -> Iterator[SpreadsheetEntry]:
        above: dict[str, str] = {}
        carried: set[str] = set()
        for row in self._table.rows:
            if row.reason in {*HEADING_REASONS, "note"} and not self._table.should_import_row(row):
                above = above if row.reason == "heading" else {}
                continue
            cells, empty_entry = self._read_cells(row)
            own = self._read_row_wide_fields(cells)
            is_numbered = min(row.cells) not in self._table.columns and has_row_number(row.cells)
            has_own_part = any(self._table.columns.get(column) in self._split_fields for column in cells)
            continues = above and has_own_part and not own[self._name] and not is_numbered  # the name is written once
            texts = above | {name: text for name, text in own.items() if text} if continues else self._inherit(row, own)
            above = texts
            carried = self._list_carried_fields(row) & (carried if continues else self._columns.keys())
            if not (self._table.should_import_row(row) and (parts := self._split_row(row, cells, texts, empty_entry))):
                continue
            if continues and not self._builder.ask_about_missing_name(self._name_heading, empty_entry):
                continue
            self._ask_about_dates(row, empty_entry)
            remarks = self._list_open_remarks(row, cells, parts)
            for part in parts:
                part.guessed |= carried
            dropped_before = len(self._builder.dropped)
            entries = list(islice(self._build_entries(row, texts, parts, remarks, empty_entry), self._most_entries + 1))
            self._note_unused_words(row, cells, [*entries, *self._builder.dropped[dropped_before:]])
            yield from entries

    def _list_carried_fields(self, row: SheetRow) -> set[str]:
        """List the fields whose value was copied from the row above, and the fields derived from those."""
        fields = {self._table.columns[column] for column in row.carried}.difference(self._split_fields)
        derived = (name for name, one in self._columns.items() if one.derived_from in fields) if fields else ()
        return fields.union(name for name in derived if name not in self._mapped)

    def _ask_about_dates(self, row: SheetRow, entry: SpreadsheetEntry) -> None:
        for number, dates in self._dates.items():
            if dates.question and number in row.cells and dates.depends_on_order(row.cells[number]):
                self._builder.ask_about_layout(dates.question, entry)
                if not (dates.question.answer or dates.question.guess):
                    error = CellError(self._locate(number, row), "cell_fault.day_order", {"given": dates.question.text})
                    entry.faults.append(error)

    def _note_unused_words(self, row: SheetRow, cells: Mapping[int, str], entries: Sequence[SpreadsheetEntry]) -> None:
        if not (self._format.list_implied_texts and all(entry.values for entry in entries)):
            return
        used = {*row.left_out}
        for entry in entries:
            used.update(entry.texts.values(), self._format.list_implied_texts(entry.values))
        read = ((self._columns[name], cells[c]) for c, name in self._table.columns.items() if c in cells)
        found = (find_unused_words(one, text, used, is_name=one.id == self._name) for one, text in read)
        unused = tuple(filter(None, found))
        for entry in entries:
            entry.unused = unused

    def _list_open_remarks(self, row: SheetRow, cells: Mapping[int, str], parts: Sequence[RowPart]) -> list[Remark]:
        """List the remarks about a row, except a revocation for which an award was already skipped or questioned."""
        handled = (*row.left_out, *(text for part in parts for text in part.texts.values()))
        remarks = self._remarks.list_remarks(row, cells)
        return [one for one in remarks if not (says_revoked(one.text) and any(one.text in text for text in handled))]

    def _read_cells(self, row: SheetRow) -> tuple[dict[int, str], SpreadsheetEntry]:
        """Return the texts of a row's visible cells, and an entry that has only their locations and errors so far."""
        table = self._table
        cells = {}
        faults = []
        places = {name: self._locate(number, row) for number, name in reversed(list(table.columns.items()))}
        for number, cell in sorted(row.cells.items()):
            text = normalize_text_keeping_lines(cell.text)
            if number in table.columns and cell.fault:
                faults.append(CellError(self._locate(number, row), f"cell_fault.{cell.fault}", {"given": text}))
            elif number in self._dates:
                cells[number] = self._dates[number].read(cell, text)
            elif number in table.columns or number not in table.hidden_columns:
                cells[number] = text
        # Errors about a column that the table lacks point at the row's name.
        first = places.get(self._name) or self._locate(min(row.cells), row)
        unread = tuple(text for c, text in cells.items() if c not in table.columns and c not in self._numbering)
        origin = table.mapping.table, row.number
        return cells, SpreadsheetEntry(
            values={},
            places=dict.fromkeys(self._lacking, first) | places,
            faults=faults,
            lacking=self._lacking,
            origin=origin,
            unread=unread,
        )

    def _locate(self, column: int, row: SheetRow) -> str:
        return format_cell_reference(self._table.sheet, column, row.number)

    def _read_row_wide_fields(self, cells: Mapping[int, str]) -> dict[str, str]:
        """Return the texts that all entries of a row share, by field id."""
        texts = dict.fromkeys(self._columns, "")
        for number, name in self._table.columns.items():
            column = self._columns[name]
            text = cells.get(number, "")
            if not text or name in self._split_fields:
                continue
            if column.clues.date_field in texts and text[0].isdigit() and len(text) > 1:
                texts[column.clues.date_field] = texts[column.clues.date_field] or text
            if column.has_names or name == self._name:
                text = trim_name(text)
            if column.choices:
                text = self._read_tick(name, number, text)
            if text and not (column.choices and texts[name]):
                separator = " " if name == self._name else "/" if column.has_dates else ", "
                texts[name] += separator + text if texts[name] else text
        return texts

    def _convert_tick(self, field_id: str, column: int, text: str) -> str:
        return convert_tick_to_heading_value(
            self._builder.headings[field_id], self._table.header.texts.get(column, ()), text
        )

    def _inherit(self, row: SheetRow, texts: dict[str, str]) -> dict[str, str]:
        """Copy values from titles and group rows into ``texts``, unless the field's column is filled or required."""
        for name, text in row.inherited.items():
            if name not in self._mapped or not (texts[name] or self._columns[name].is_needed):
                texts[name] = text
        return texts

    def _split_row(
        self, row: SheetRow, cells: Mapping[int, str], texts: Mapping[str, str], empty_entry: SpreadsheetEntry
    ) -> list[RowPart]:
        """Split a row into one part per entry; return an empty list if the row is not to be imported."""
        if self._splitter and (parts := self._splitter.split_row(row, cells)):
            return parts
        is_unused = self._format.is_unused and self._format.is_unused(texts, self._mapped)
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
        for part in parts:
            places = {name: self._locate(column, row) for name, column in part.columns.items()}
            placed = replace(
                empty_entry,
                places={**empty_entry.places, **places},
                faults=[*empty_entry.faults],
                questions=[*empty_entry.questions],
            )
            if not self._builder.ask_about_remarks(
                [*remarks, *(Remark(one, stops=True) for one in part.doubts)], placed
            ):
                continue
            for one in self._format.expand(texts | part.texts):
                yield from self._builder.build_entry_per_name(one, part.guessed | self._doubtful_fields, placed)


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
        self._saved = saved
        self._columns = {column.id: column for column in spreadsheet_format.columns}
        self._name = spreadsheet_format.name_column.id
        self._look_up = cache(self._resolve_value_or_question)
        self.headings = {one.id: self._build_heading_matcher(one, titles) for one in spreadsheet_format.columns}
        self.headings |= {
            one.id: Heading(one.id, (), clues=titles.correct_clues(one)) for one in spreadsheet_format.labels
        }
        self.answers_about_remarks = mapping.answers.get(REMARK, {})
        self.questions: dict[tuple[str, str], Question] = {}
        self.dropped: list[SpreadsheetEntry] = []

    def _build_heading_matcher(self, column: Column, titles: TitleReader) -> Heading:
        def is_choice(text: str) -> bool:
            found = self._look_up(column.id, text, False)
            return (found.guess if isinstance(found, Question) else found) not in {"", IGNORED}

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
        saved = self._saved.answers.get(field_id, {}).get(text, "") if column.is_remembered else ""
        remembered = "" if saved == IGNORED else _read_answer(column, text, saved)
        answer = _read_answer(column, text, self._mapping.answers.get(field_id, {}).get(text, ""))
        labels = {one: one for one in options}
        return Question(field_id, text, remembered or guess, answer, is_remembered=bool(remembered), options=labels)

    def _find_code(self, field_id: str, text: str) -> str:
        found = self._look_up(field_id, text, False)
        return found.value if isinstance(found, Question) else found

    def _apply_cross_field_rules(self, texts: Mapping[str, str]) -> tuple[dict[str, str], set[str]]:
        """Apply the format's rules that span several fields; return the adjusted texts and the guessed fields."""
        refined = dict(texts)
        return refined, set(self._format.refine(refined, self._find_code) or ()) if self._format.refine else set()

    def build_entry_per_name(
        self, texts: dict[str, str], guessed: set[str], entry: SpreadsheetEntry
    ) -> Iterator[SpreadsheetEntry]:
        """Build the entries for the name in the spreadsheet, or for each name that the user typed instead."""
        original = " ".join(texts[self._name].split())
        refined, also_guessed = self._apply_cross_field_rules(texts)
        name = refined[self._name].replace("\n", " ")
        has_doubt = self._format.has_doubtful_name
        answer = normalize_text_keeping_lines(self._mapping.answers.get(self._name, {}).get(original, ""))
        is_doubtful = bool(name and has_doubt and has_doubt(refined, self._find_code))
        if answer or is_doubtful or name not in {original, strip_honorific(original)}:
            question = Question(self._name, original, "" if is_doubtful else name, answer, is_name=True)
            entry = replace(
                entry,
                questions=[*entry.questions, self._count_row(question)],
                original_name=original if question.value else "",
            )
            if not question.value:
                entry.faults = [
                    *entry.faults,
                    entry.build_cell_error(self._name, "cell_fault.doubtful_name", given=original),
                ]
        if answer == IGNORED:
            self.dropped.append(entry)
        elif not answer:
            yield from self._build_entries(texts, refined | {self._name: name}, guessed | also_guessed, entry)
        else:
            names = [" ".join(part.split()) for part in answer.strip("; ").split(";")]
            entry = replace(entry, retyped_cell=original)
            for typed, around in zip(names, _list_texts_around_names(texts[self._name], names), strict=True):
                retyped, also_guessed = self._apply_typed_name(texts, typed, *around)
                # What the typed text does not say stays as it was read.
                retyped |= {one: text for one, text in refined.items() if one in retyped and not retyped[one]}
                yield from self._build_entries(texts, retyped, guessed | also_guessed, entry)

    def _apply_typed_name(
        self, texts: dict[str, str], typed: str, honorific: str, beside: str
    ) -> tuple[dict[str, str], set[str]]:
        """Return the adjusted texts and guessed fields, using the name (and any post) that the user typed."""

        def refine(cell: str) -> tuple[dict[str, str], set[str]]:
            return self._apply_cross_field_rules(texts | {self._name: cell})

        own, _ = refine(typed)
        rest = split_at_first_separator(typed)[1]
        name = own[self._name] if rest and rest.casefold() not in own[self._name].casefold() else strip_honorific(typed)
        alone, _ = refine(name)
        kept, guessed = refine(", ".join(filter(None, (honorific + name, beside))))
        retyped = {one: text for one, text in own.items() if text != alone.get(one)}
        return kept | retyped | {self._name: name}, guessed - retyped.keys()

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
        guesses = {to_question_text(one.text): TAKE for one in remarks}
        guesses |= {to_question_text(one.text): "" for one in remarks if one.stops}
        questions = [
            Question.about_layout(REMARK, text, self.answers_about_remarks.get(text, ""), guess)
            for text, guess in guesses.items()
        ]
        if any(question.answer == IGNORED for question in questions):
            entry.questions += (self._count_row(question) for question in questions if question.answer)
            self.dropped.append(entry)
            return False
        entry.questions += map(self._count_row, questions)
        stops = (question.text for question in questions if not question.value)
        entry.faults += (entry.build_cell_error(self._name, self._format.doubt_error, given=text) for text in stops)
        return True

    def _count_row(self, question: Question) -> Question:
        known = self.questions.setdefault((question.field, question.text), question)
        known.rows += 1
        known.guess = known.guess and question.guess  # a remark may stop only some of its rows
        return known

    def _build_entries(
        self,
        cells: Mapping[str, str],
        texts: Mapping[str, str],
        guessed: Collection[str],
        empty_entry: SpreadsheetEntry,
    ) -> Iterator[SpreadsheetEntry]:
        """Yield the entries for the adjusted ``texts``; none if the user chose to ignore a required value."""
        found = {name: self._look_up(name, text, bool(text) and name in guessed) for name, text in texts.items()}
        questions = [one for one in found.values() if isinstance(one, Question)]
        dropping = [one for one in questions if one.value == IGNORED and self._columns[one.field].is_needed]
        derived = {name: self._columns[name].derived_from for name in texts if texts[name] and not cells.get(name)}
        values = dict.fromkeys(self._columns, "") | {
            name: one if isinstance(one, str) else "" if one.value == IGNORED else one.value
            for name, one in found.items()
        }
        entry = replace(
            empty_entry,
            values=values,
            texts=texts,
            places={**empty_entry.places, **{name: empty_entry.places[c] for name, c in derived.items() if c}},
            questions=[*empty_entry.questions, *map(self._count_row, dropping or questions)],
        )
        if dropping:
            self.dropped.append(entry)
            return
        open_questions = (one for one in questions if one.text and not one.value)
        errors = [_build_question_error(entry, self._columns[question.field], question) for question in open_questions]
        entry.faults = [*entry.faults, *errors]
        listed = next((name for name in texts if self._columns[name].lists_values and ", " in values[name]), "")
        if not listed:
            yield entry
        for value in values[listed].split(", ") if listed else ():
            yield replace(entry, values=values | {listed: value}, faults=[*entry.faults], questions=[*entry.questions])


def _build_question_error(entry: SpreadsheetEntry, column: Column, question: Question) -> CellError:
    if column.ambiguous and len(question.options) > 1:
        *others, last = question.options.values()
        return entry.build_cell_error(
            column.id, column.ambiguous, given=question.text, others=", ".join(others), last=last
        )
    return entry.build_cell_error(column.id, column.not_understood, given=question.text)


def _list_texts_around_names(cell: str, names: Sequence[str]) -> list[tuple[str, str]]:
    """Return (honorific, post) for each name in a cell, such as “Ông” and the text after the name.

    A name without a post of its own gets the post that follows the last name.
    """
    bare = (re.escape(split_at_first_separator(strip_honorific(name))[0]) for name in names)
    found = [re.search(rf"(?i)\b((?:ông|bà) )?{name}(?!\w)", cell) for name in bare]
    located = [one for one in found if one]
    if len(located) < len(names):
        return [("", split_at_first_separator(cell)[1] if len(names) == 1 else "")] * len(names)

    def find_text_after(name: re.Match[str]) -> str:
        end = min((other.start() for other in located if other.start() > name.start()), default=None)
        return trim(split_at_first_separator(cell[name.end() : end])[1])

    shared = find_text_after(max(located, key=re.Match.start))
    return [(one[1] or "", find_text_after(one) or shared) for one in located]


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
