"""A list to be filled in a spreadsheet: written with its choices, read back with each fault by cell.

A hidden row names the columns, so that a list is read whatever the language of its headings. An
office's own list is known by the words of its headings.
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

from suyton.domain.names import tidy
from suyton.domain.short_forms import spell_choices, spell_out
from suyton.spreadsheets.sheet_reading import CellFault
from suyton.spreadsheets.sheet_writing import fill
from suyton.spreadsheets.table_finding import Heading, PassedRow, TableRow, find_table
from suyton.spreadsheets.workbook import pages_of

NAMES, HEAD, FIRST = 2, 3, 4
"""The hidden row that names the columns, that of the headings, and the first below them."""
CHOICES_REACH = 1000
"""How many rows have drop-downs."""

RENAMED = {
    "Người kiểm tra": "Cán bộ kiểm tra, giám sát",
    "Works, studies or fights directly": "Not in a leading position",
}
"""What choices were called in lists downloaded earlier, and what they are called now."""


@dataclass(frozen=True)
class Column:
    """One thing that is asked of each row."""

    id: str
    heading: str
    width: int = 18
    choices: Mapping[str, str] = field(default_factory=dict)
    """The words to choose from, each with what it stands for; empty: any text."""
    is_needed: bool = False
    """Whether a table without it is another list."""
    also_headed: tuple[str, ...] = ()
    """How offices head it in lists of their own."""
    guess: Callable[[str], str] = str
    """What words stand for that are no choice; the same words where nobody knows."""
    as_in: str = ""
    """The column that says it in lists that have none of this kind."""


@dataclass(frozen=True)
class ListEntry:
    """What one row says, by column; a choice by what it stands for."""

    values: Mapping[str, str]
    places: Mapping[str, str]
    """How each of its cells is named to people, also where it is empty."""
    faults: list[CellFault] = field(default_factory=list)
    """What cannot be read."""
    lacking: Mapping[str, str] = field(default_factory=dict)
    """The headings of the columns that its list does not have."""

    def fault(self, column: str, sentence: str, **facts: str) -> CellFault:
        """Something that is wrong with this cell."""
        if sentence == "fault.missing" and column in self.lacking:
            sentence, facts = "cell_fault.column_missing", {"column": self.lacking[column]}
        return CellFault(self.places[column], sentence, facts)


@dataclass(frozen=True)
class FilledList:
    """What a file has of the list."""

    rows: tuple[ListEntry, ...]
    passed: tuple[PassedRow, ...]
    """What stands around it: totals, notes, signatures."""


def write(
    titles: tuple[str, str],
    hint: str,
    columns: Sequence[Column],
    rows: Iterable[Mapping[str, str]] = (),
) -> bytes:
    """The file: ``titles`` of the list and of the page with the choices, ``hint`` above the list."""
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
        page.column_dimensions[letter].number_format = "@"  # or 0912 is typed and 912 kept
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
    """A drop-down in each cell of a column. What it does not know is named when the list is read."""
    quoted = choices.replace("'", "''")
    listed = f"'{quoted}'!${letter}$2:${letter}${count + 1}"
    offered = DataValidation(type="list", formula1=listed, allow_blank=True, showErrorMessage=True)
    offered.add(f"{letter}{FIRST}:{letter}{CHOICES_REACH}")
    page.add_data_validation(offered)


def read_list(content: BinaryIO, columns: Sequence[Column]) -> FilledList:
    """The rows with something in them.

    Raises:
        FileUnusable: it is no table, or has none of this form.
    """
    headings = [Heading(one.id, (one.heading, *one.also_headed), one.is_needed) for one in columns]
    found = find_table(pages_of(content), headings)
    known = {one.id: _known_words(one.choices) for one in columns if one.choices}
    return FilledList(tuple(_read_entry(row, columns, known) for row in found.rows), found.passed)


def _read_entry(
    row: TableRow, columns: Sequence[Column], known: Mapping[str, Mapping[str, str]]
) -> ListEntry:
    # A column that a list of one's own lacks is missing where the row begins.
    begins = next(row.places[one.id] for one in columns if one.is_needed)
    lacking = {one.id: one.heading for one in columns if one.id not in row.places}
    entry = ListEntry({}, dict.fromkeys(lacking, begins) | dict(row.places), lacking=lacking)
    values: dict[str, str] = {}
    for column in columns:
        cell = row.cells.get(column.id)
        if column.id not in row.places and column.as_in in row.cells:
            also = row.cells[column.as_in]
            cell = None if spell_out(plain(also.text)) in known[column.as_in] else also
        said = plain(cell.text) if cell else ""
        if cell and cell.fault:
            entry.faults.append(entry.fault(column.id, f"cell_fault.{cell.fault}", given=said))
        elif column.id in known:
            guessed = column.guess(said)
            code = known[column.id].get(spell_out(said), "" if guessed == said else guessed)
            if said and not code:
                entry.faults.append(entry.fault(column.id, "cell_fault.no_choice", given=said))
            said = code
        elif column.is_needed:
            said = _NUMBERED.sub("", said.replace("\n", " "))
        values[column.id] = said
    return replace(entry, values=values)


_NUMBERED = re.compile(r"^\d{1,3}[.)] ")
"""Before a name in a list that has no column of numbers."""


def _known_words(choices: Mapping[str, str]) -> dict[str, str]:
    """What each choice stands for, by its words of today and by those of earlier lists."""
    earlier = {
        words.replace(now, then, 1): code
        for then, now in RENAMED.items()
        for words, code in choices.items()
        if words.startswith(now)
    }
    return spell_choices(earlier | dict(choices))


def plain(text: str) -> str:
    """A text as it is compared: tidy, with single blanks. Lines stay apart."""
    lines = tidy(text).splitlines()
    return "\n".join(filter(None, (" ".join(line.split()) for line in lines)))
