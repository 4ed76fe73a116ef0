"""Writes import templates with drop-downs, and parses filled ones with errors by cell.

A hidden row holds the column ids, so a template can be read in any language. In an office's own
spreadsheet, columns are recognized by their headings.
"""

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from io import BytesIO
from typing import BinaryIO

from openpyxl import Workbook
from openpyxl.styles import Alignment, Font
from openpyxl.utils import get_column_letter
from openpyxl.worksheet.datavalidation import DataValidation
from openpyxl.worksheet.worksheet import Worksheet

from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.adapters.spreadsheets.sheet_writing import fill
from suyton.adapters.spreadsheets.table_finding import Heading, SkippedRow, TableRow, find_table
from suyton.adapters.spreadsheets.workbook import read_worksheets
from suyton.domain.names import normalize_typed_text
from suyton.domain.short_forms import canonicalize_award_name, index_name_variants

NAMES, HEAD, FIRST = 2, 3, 4
"""Row numbers: the hidden column ids, the headings, and the first data row."""
CHOICES_REACH = 1000
"""How many rows have drop-downs."""

RENAMED = {
    "Người kiểm tra": "Cán bộ kiểm tra, giám sát",
    "Works, studies or fights directly": "Not in a leading position",
}
"""Maps choice labels in previously downloaded templates to the current labels."""


@dataclass(frozen=True)
class Column:
    """A column of an import list."""

    id: str
    heading: str
    width: int = 18
    choices: Mapping[str, str] = field(default_factory=dict)
    """Maps the drop-down's labels to codes; empty for free text."""
    is_needed: bool = False
    """Whether a table needs this column to be recognized as this list."""
    also_headed: tuple[str, ...] = ()
    """Alternative headings that offices use in their own lists."""
    guess: Callable[[str], str] = str
    """Guesses the code of a text that is not a choice, or returns the text unchanged."""
    as_in: str = ""
    """The id of the column to read instead, if a list lacks this one."""


@dataclass(frozen=True)
class ListEntry:
    """A parsed row: its values by column id, with choices converted to their codes."""

    values: Mapping[str, str]
    places: Mapping[str, str]
    """The cell reference of each column, including empty cells."""
    faults: list[CellError] = field(default_factory=list)
    lacking: Mapping[str, str] = field(default_factory=dict)
    """The headings of the columns that its list does not have."""

    def fault(self, column: str, sentence: str, **facts: str) -> CellError:
        """Build an error for this row's cell in ``column``."""
        if sentence == "fault.missing" and column in self.lacking:
            sentence, facts = "cell_fault.column_missing", {"column": self.lacking[column]}
        return CellError(self.places[column], sentence, facts)


@dataclass(frozen=True)
class FilledList:
    """The parsed rows of an import list."""

    rows: tuple[ListEntry, ...]
    passed: tuple[SkippedRow, ...]
    """The skipped rows: totals, notes and signatures."""


def write(
    titles: tuple[str, str], hint: str, columns: Sequence[Column], rows: Iterable[Mapping[str, str]] = ()
) -> bytes:
    """Write the XLSX template, with ``hint`` above the list.

    ``titles`` names the list's worksheet and the worksheet of choices.
    """
    workbook = Workbook()
    page = workbook.worksheets[0]
    page.title = titles[0]
    fill(page, 1, (hint,))
    page.cell(1, 1).alignment = Alignment(wrap_text=False)
    fill(page, NAMES, [one.id for one in columns])
    page.row_dimensions[NAMES].hidden = True
    fill(page, HEAD, [one.heading for one in columns])
    for number, row in enumerate(rows, start=FIRST):
        fill(page, number, [row.get(one.id) for one in columns])
    choices: Worksheet = workbook.create_sheet(titles[1])
    for at, column in enumerate(columns, start=1):
        letter = get_column_letter(at)
        page.cell(HEAD, at).font = Font(bold=True)
        page.column_dimensions[letter].width = column.width
        page.column_dimensions[letter].number_format = "@"  # text format, or 0912 becomes 912
        choices.column_dimensions[letter].width = column.width
        choices.cell(1, at).value = column.heading if column.choices else None
        choices.cell(1, at).font = Font(bold=True)
        for number, words in enumerate(column.choices, start=2):
            choices.cell(number, at).value = words
        if column.choices:
            _offer(page, titles[1], letter, len(column.choices))
    page.freeze_panes = f"B{FIRST}"
    out = BytesIO()
    workbook.save(out)
    return out.getvalue()


def _offer(page: Worksheet, choices: str, letter: str, count: int) -> None:
    """Add a drop-down to a column. Other values are reported when the list is parsed."""
    quoted = choices.replace("'", "''")
    listed = f"'{quoted}'!${letter}$2:${letter}${count + 1}"
    offered = DataValidation(type="list", formula1=listed, allow_blank=True, showErrorMessage=True)
    offered.add(f"{letter}{FIRST}:{letter}{CHOICES_REACH}")
    page.add_data_validation(offered)


def read_list(content: BinaryIO, columns: Sequence[Column]) -> FilledList:
    """Parse the non-empty rows of a list.

    Raises:
        FileUnusable: the file is not a spreadsheet, or has no table with these columns.
    """
    headings = [Heading(one.id, (one.heading, *one.also_headed), one.is_needed) for one in columns]
    found = find_table(read_worksheets(content), headings)
    known = {one.id: _known_words(one.choices) for one in columns if one.choices}
    return FilledList(tuple(_read_entry(row, columns, known) for row in found.rows), found.passed)


def _read_entry(row: TableRow, columns: Sequence[Column], known: Mapping[str, Mapping[str, str]]) -> ListEntry:
    # Errors about a column that the file lacks point at the row's first required cell.
    begins = next(row.places[one.id] for one in columns if one.is_needed)
    lacking = {one.id: one.heading for one in columns if one.id not in row.places}
    entry = ListEntry({}, dict.fromkeys(lacking, begins) | dict(row.places), lacking=lacking)
    values: dict[str, str] = {}
    for column in columns:
        cell = row.cells.get(column.id)
        if column.id not in row.places and column.as_in in row.cells:
            also = row.cells[column.as_in]
            cell = None if canonicalize_award_name(plain(also.text)) in known[column.as_in] else also
        text = plain(cell.text) if cell else ""
        if cell and cell.fault:
            entry.faults.append(entry.fault(column.id, f"cell_fault.{cell.fault}", given=text))
        elif column.id in known:
            guessed = column.guess(text)
            code = known[column.id].get(canonicalize_award_name(text), "" if guessed == text else guessed)
            if text and not code:
                entry.faults.append(entry.fault(column.id, "cell_fault.no_choice", given=text))
            text = code
        elif column.is_needed:
            text = _NUMBERED.sub("", text.replace("\n", " "))
        values[column.id] = text
    return replace(entry, values=values)


_NUMBERED = re.compile(r"^\d{1,3}[.)] ")
"""Numbering in front of a name, in a list without a number column."""


def _known_words(choices: Mapping[str, str]) -> dict[str, str]:
    """Map the normalized current and former labels to their codes."""
    earlier = {
        words.replace(now, then, 1): code
        for then, now in RENAMED.items()
        for words, code in choices.items()
        if words.startswith(now)
    }
    return index_name_variants(earlier | dict(choices))


def plain(text: str) -> str:
    """Normalize a text for comparison, collapsing spaces but keeping line breaks."""
    lines = normalize_typed_text(text).splitlines()
    return "\n".join(filter(None, (" ".join(line.split()) for line in lines)))
