"""Reads the rows of a list into entries, converting the texts of choices to their codes.

A text that is no choice becomes one question, however many rows have it.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, cached_property
from itertools import islice
from typing import BinaryIO

from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.headings import (
    UNCLEAR_MARK,
    Clues,
    Heading,
    convert_tick_to_heading_value,
    is_date_or_year,
    list_column_keys,
    strip_bullet,
)
from suyton.adapters.spreadsheets.mapping import IGNORED, ListMapping, SavedMapping
from suyton.adapters.spreadsheets.row_kinds import has_row_number
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table, find_tables
from suyton.adapters.spreadsheets.workbook import format_cell_reference, read_worksheets
from suyton.domain.names import normalize_typed_text, strip_honorific
from suyton.domain.short_forms import canonicalize_award_name, index_name_variants

ENTRIES_PER_ROW, MAX_EXTRA_ENTRIES = 3, 2000
"""One cell can name many awards or units. These keep the work proportional to the rows."""

RENAMED = {
    "Người kiểm tra": "Cán bộ kiểm tra, giám sát",
    "Works, studies or fights directly": "Not in a leading position",
}
"""Maps choice labels in previously downloaded templates to the current labels."""


@dataclass(frozen=True)
class Column:
    """A field of an import list, and how to find it in an office's own table."""

    id: str
    heading: str
    width: int = 18
    choices: Mapping[str, str] = field(default_factory=dict)
    """Maps the drop-down's labels to codes; empty for free text."""
    is_needed: bool = False
    """Whether every row needs a value. The first needed column is the row's name."""
    also_headed: tuple[str, ...] = ()
    """Alternative headings that offices use in their own lists."""
    guess: Callable[[str], str] | None = None
    """Guesses the code of a text that is not a choice; returns "" if it cannot tell."""
    clues: Clues = field(default_factory=Clues)
    asks_if_empty: bool = False
    """Whether the user is asked for one value for all rows that have none."""
    derived_from: str = ""
    """The field from which `refine` may fill this one; errors then point at that cell."""
    keeps_other_texts: bool = False
    """Whether a text that is no choice, and for which `guess` finds none, becomes the value."""

    @cached_property
    def labels(self) -> dict[str, str]:
        """The first label of each code."""
        labels: dict[str, str] = {}
        for label, code in self.choices.items():
            labels.setdefault(code, label)
        return labels

    @cached_property
    def _codes(self) -> dict[str, str]:
        """The codes by normalized label, whether current or former."""
        former = {
            label.replace(now, then, 1): code
            for then, now in RENAMED.items()
            for label, code in self.choices.items()
            if label.startswith(now)
        }
        return index_name_variants(former | dict(self.choices))

    def find_choice(self, text: str) -> str:
        """Return the code of which the text is a label, an alias or the code itself, or ""."""
        return text if text in self.labels else self._codes.get(canonicalize_award_name(text), "")

    def accepts_as_value(self, answer: str) -> bool:
        return bool(answer) and (answer == IGNORED or not self.choices or answer in self.labels)


FindCode = Callable[[str, str], str]
"""Returns the code for a field id and a text, from the choices, answers and guesses, or ""."""


@dataclass(frozen=True)
class ListFormat:
    """The columns of one kind of list, and the rules that involve several of them."""

    columns: Sequence[Column]
    refine: Callable[[dict[str, str], FindCode], None] | None = None
    """Moves texts between the fields of an entry, and removes the fields that do not apply."""
    is_unused: Callable[[Mapping[str, str], Collection[str]], bool] | None = None
    """Returns whether a row was left unfilled, given its texts and the fields that have columns."""
    expand: Callable[[dict[str, str]], Iterable[dict[str, str]]] = lambda texts: [texts]
    """Divides the texts of a row that names several into the texts of one entry each."""
    has_doubtful_name: Callable[[Mapping[str, str], FindCode], bool] | None = None
    """Returns whether the user must confirm or retype the name in an entry's refined texts."""
    is_long: bool = False
    """Whether the limits for long lists apply, and the preview shows only some rows."""


@dataclass(frozen=True)
class ListEntry:
    """A parsed row: its values by column id, with choices converted to their codes."""

    values: Mapping[str, str]
    places: Mapping[str, str]
    """The cell reference of each column, including empty cells."""
    faults: list[CellError] = field(default_factory=list)
    lacking: Mapping[str, str] = field(default_factory=dict)
    """The headings of the columns that its list does not have."""
    origin: tuple[int, int] = (0, 0)
    """The numbers of its table and its row. A row with two awards makes two entries."""
    original_name: str = ""
    """The name as the list has it, if the reader or the user has changed it."""

    def build_cell_error(self, column: str, sentence: str, **facts: str) -> CellError:
        """Build an error for this row's cell in ``column``."""
        if sentence == "fault.missing" and column in self.lacking:
            sentence, facts = "cell_fault.column_missing", {"column": self.lacking[column]}
        return CellError(self.places[column], sentence, facts)


@dataclass
class Question:
    """A cell text that the user must confirm on import: an unknown choice, a doubtful name or a blank."""

    field: str
    text: str
    guess: str
    """The reader's guess, or the answer that was given for an earlier list."""
    answer: str
    rows: int = 0
    is_name: bool = False

    @property
    def value(self) -> str:
        return self.answer or self.guess


@dataclass(frozen=True)
class FilledList:
    """A parsed spreadsheet list: its entries, their tables, and the texts that the user must confirm."""

    rows: tuple[ListEntry, ...] = ()
    tables: tuple[Table, ...] = ()
    questions: tuple[Question, ...] = ()

    def collect_reusable_corrections(self) -> SavedMapping:
        """Collect the user's column and value corrections that also apply to later files."""
        columns = {
            key: table.columns.get(column, IGNORED)
            for table in self.tables
            for column, key in list_column_keys(table.header.texts).items()
            if table.should_be_imported and table.columns.get(column) != table.guessed_columns.get(column)
        }
        answers: dict[str, dict[str, str]] = {}
        for question in self.questions:
            if question.text and not question.is_name and question.answer not in {"", IGNORED}:
                answers.setdefault(question.field, {})[question.text] = question.answer
        return SavedMapping(columns, answers)


def read_spreadsheet_list(
    content: BinaryIO, list_format: ListFormat, mapping: ListMapping | None = None, saved: SavedMapping | None = None
) -> FilledList:
    """Read a list with the user's corrections. Raises FileUnusable if it is not a spreadsheet."""
    mapping, saved = mapping or ListMapping(), saved or SavedMapping()
    reader = _EntryReader(list_format, mapping, saved)
    headings = list(reader.headings.values())
    pages = read_worksheets(content, is_long=list_format.is_long)
    tables = find_tables(pages, headings, mapping.tables, saved.columns, splits_side_by_side=True)
    most = MAX_EXTRA_ENTRIES + ENTRIES_PER_ROW * sum(len(table.rows) for table in tables)
    found = (entry for table in tables if table.should_be_imported for entry in reader.read_table(table))
    entries = list(islice(found, most + 1))
    if len(entries) > most:
        raise FileUnusable("too_many", most=str(most))
    return FilledList(tuple(entries), tuple(tables), tuple(reader.questions.values()))


class _EntryReader:
    """Converts the imported rows of tables to entries, and collects the texts that the user must confirm."""

    def __init__(self, list_format: ListFormat, mapping: ListMapping, saved: SavedMapping) -> None:
        self._format, self._mapping, self._saved = list_format, mapping, saved
        self._columns = {column.id: column for column in list_format.columns}
        self._name = next(column.id for column in list_format.columns if column.is_needed)
        self._repeated = next((one.id for one in list_format.columns if one.clues.split), "")
        self._normalize = cache(normalize_text_keeping_lines)
        self._read_tick = cache(self._convert_tick)
        self._look_up = cache(self._resolve_value_or_question)
        self.headings = {column.id: self._build_heading_matcher(column) for column in list_format.columns}
        self.questions: dict[tuple[str, str], Question] = {}

    def _build_heading_matcher(self, column: Column) -> Heading:
        def is_choice(text: str) -> bool:
            found = self._look_up(column.id, text)
            return (found.guess if isinstance(found, Question) else found) not in {"", IGNORED}

        clues = column.clues
        if column.choices and not clues.recognize:
            clues = replace(clues, recognize=is_choice)
        words = (column.heading, *column.also_headed)
        return Heading(column.id, words, column.is_needed, clues, bool(column.choices))

    def _resolve_value_or_question(self, field_id: str, text: str) -> str | Question:
        """Return the value that a cell's text stands for, or a question for the user if it is unclear."""
        column = self._columns[field_id]
        if not (column.choices if text else column.asks_if_empty):
            return text
        text = " ".join(text.split())
        if code := column.find_choice(text):
            return code
        guess = self._saved.answers.get(field_id, {}).get(text, "")
        kept = text if column.keeps_other_texts else ""
        is_saved = column.accepts_as_value(guess) or (guess and guess == kept)
        if not is_saved and column.guess and text and UNCLEAR_MARK not in text:
            guess = column.guess(text) or kept
        answer = self._mapping.answers.get(field_id, {}).get(text, "")
        guess, answer = (value if column.accepts_as_value(value) or value == kept else "" for value in (guess, answer))
        return Question(field_id, text, guess, answer)

    def _convert_tick(self, field_id: str, column_headings: tuple[str, ...], text: str) -> str:
        return convert_tick_to_heading_value(self.headings[field_id], column_headings, text)

    def _find_choice_code(self, field_id: str, text: str) -> str:
        found = self._look_up(field_id, text)
        return found.value if isinstance(found, Question) else found

    def read_table(self, table: Table) -> Iterator[ListEntry]:
        mapped = set(table.columns.values())
        lacking = {name: one.heading for name, one in self._columns.items() if name not in mapped}
        above: dict[str, str] = {}
        for row in table.rows:
            if not table.should_import_row(row):
                above = {}
                continue
            texts, repeats, blank = self._read_row_texts_and_references(table, row, lacking)
            if repeats and not texts[self._name] and not has_row_number(row.cells):
                texts = above | {name: text for name, text in texts.items() if text}  # a second award
            above = dict.fromkeys(self._columns, "") | texts
            is_unused = self._format.is_unused and self._format.is_unused(texts, mapped)
            if is_unused and not blank.faults:
                row.reason = row.reason or "blank"
                if not table.should_import_row(row):
                    continue
            variants = [({self._repeated: text}, {self._repeated: cell}) for text, cell in repeats.items()]
            for text, cell in variants or [({}, {})]:
                placed = replace(blank, places={**blank.places, **cell})
                for one in self._format.expand(above | text):
                    yield from filter(None, self._build_entry_per_name(one, placed))

    def _read_row_texts_and_references(
        self, table: Table, row: SheetRow, lacking: Mapping[str, str]
    ) -> tuple[dict[str, str], dict[str, str], ListEntry]:
        """Return a row's texts, the cell of each repeated value, and an entry without values."""
        texts = dict.fromkeys(self._columns, "")
        repeats: dict[str, str] = {}
        places: dict[str, str] = {}
        faults = []
        for number, name in table.columns.items():
            column, cell = self._columns[name], row.cells.get(number)
            reference = format_cell_reference(table.sheet, number, row.number)
            places.setdefault(name, reference)
            text = self._normalize(cell.text) if cell else ""
            if cell and cell.fault:
                faults.append(CellError(reference, f"cell_fault.{cell.fault}", {"given": text}))
                continue
            if column.clues.date_field in texts and is_date_or_year(text):
                texts[column.clues.date_field] = texts[column.clues.date_field] or text
            if column.choices:
                text = self._read_tick(name, table.header.texts.get(number, ()), text)
            if text and column.clues.split:
                values = [text] if column.find_choice(text) or UNCLEAR_MARK in text else column.clues.split(text)
                repeats |= dict.fromkeys(values, reference)
            if text and not (column.choices and texts[name]):
                separator = " " if name == self._name else ", "
                texts[name] += separator + text if texts[name] else text
        for name, text in row.inherited.items():
            if name in lacking or not (texts[name] or self._columns[name].is_needed):
                texts[name] = text
        texts[self._name] = strip_bullet(texts[self._name])
        # Errors about a column that the table lacks point at the row's name.
        first = places.get(self._name) or format_cell_reference(table.sheet, min(row.cells), row.number)
        origin = table.mapping.table, row.number
        blank = ListEntry({}, dict.fromkeys(lacking, first) | places, faults, lacking, origin)
        return texts, repeats, blank

    def _apply_cross_field_rules(self, texts: Mapping[str, str]) -> dict[str, str]:
        refined = dict(texts)
        if self._format.refine:
            self._format.refine(refined, self._find_choice_code)
        return refined

    def _build_entry_per_name(self, texts: dict[str, str], empty_entry: ListEntry) -> Iterator[ListEntry | None]:
        """Build the entry for the name in the list, or one for each name that the user typed instead."""
        original, refined = " ".join(texts[self._name].split()), self._apply_cross_field_rules(texts)
        name, has_doubt = refined[self._name].replace("\n", " "), self._format.has_doubtful_name
        answer = normalize_text_keeping_lines(self._mapping.answers.get(self._name, {}).get(original, ""))
        is_doubtful = bool(name and has_doubt and has_doubt(refined, self._find_choice_code))
        if answer or is_doubtful or name not in {original, strip_honorific(original)}:
            question = Question(self._name, original, "" if is_doubtful else name, answer, is_name=True)
            self.questions.setdefault((self._name, original), question).rows += 1
            if question.value:
                empty_entry = replace(empty_entry, original_name=original)
            else:
                error = empty_entry.build_cell_error(self._name, "cell_fault.doubtful_name", given=original)
                empty_entry = replace(empty_entry, faults=[*empty_entry.faults, error])
        if not answer:
            yield self._build_entry(texts, refined | {self._name: name}, empty_entry)
        elif answer != IGNORED:
            for typed in (" ".join(part.split()) for part in answer.strip("; ").split(";")):
                refined = self._apply_cross_field_rules(texts | {self._name: typed})
                yield self._build_entry(texts, refined | {self._name: strip_honorific(typed)}, empty_entry)

    def _build_entry(
        self, cells: Mapping[str, str], texts: Mapping[str, str], empty_entry: ListEntry
    ) -> ListEntry | None:
        """Build an entry from the refined ``texts``; return None if the user leaves out a value that it needs."""
        empty = [name for name, text in cells.items() if not text]
        found = {name: self._look_up(name, text) for name, text in texts.items()}
        questions = [one for one in found.values() if isinstance(one, Question)]
        dropped = [q for q in questions if q.value == IGNORED and self._columns[q.field].is_needed]
        derived = {name: self._columns[name].derived_from for name in empty if texts.get(name)}
        places = {name: empty_entry.places[other] for name, other in derived.items() if other}
        entry = replace(empty_entry, places={**empty_entry.places, **places}, faults=list(empty_entry.faults))
        for question in dropped or questions:
            self.questions.setdefault((question.field, question.text), question).rows += 1
            if question.text and not question.value:
                error = entry.build_cell_error(question.field, "cell_fault.no_choice", given=question.text)
                entry.faults.append(error)
        values = dict.fromkeys(self._columns, "") | {
            name: one if isinstance(one, str) else "" if one.value == IGNORED else one.value
            for name, one in found.items()
        }
        return None if dropped else replace(entry, values=values)


def normalize_text_keeping_lines(text: str) -> str:
    """Normalize a text for comparison, collapsing spaces but keeping line breaks."""
    lines = normalize_typed_text(text).splitlines()
    return "\n".join(filter(None, (" ".join(line.split()) for line in lines)))
