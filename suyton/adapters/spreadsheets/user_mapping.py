"""A user's corrections to how a spreadsheet is read. Whatever they leave unset, the reader guesses."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from suyton.adapters.spreadsheets.workbook_builder import format_column_letters

IGNORED = "-"
"""As a column's meaning: the column is not read. As an answer: the value is left out."""

UNCLEAR_MARK = " → "
"""Joins two texts that do not fit together, such as a heading and its cell, in the question about them."""

Answers = Mapping[str, Mapping[str, str]]
"""Values by field and by the text that stands for them. The text "" stands for an empty cell."""


@dataclass(frozen=True)
class TableMapping:
    """The corrections to one table."""

    table: int = 1
    """The table's position in the file, from 1. A worksheet can hold several."""
    is_read: bool | None = None
    header_row: int | None = None
    """The worksheet row with the headings; 0 if there is none."""
    last_row: int | None = None
    columns: Mapping[str, str] = field(default_factory=dict)
    """Field ids by column letter."""
    rows: Mapping[int, bool] = field(default_factory=dict)
    """Whether a row is taken, by its number in the worksheet."""

    def get_field(self, column: int) -> str | None:
        """Return what the user chose for a column, by its number from 1."""
        return self.columns.get(format_column_letters(column))


@dataclass(frozen=True)
class SpreadsheetMapping:
    """The user's choice of tables, columns and rows for an imported spreadsheet, and their answers about values."""

    tables: tuple[TableMapping, ...] = ()
    answers: Answers = field(default_factory=dict)
    fix_capitals: bool = True
    """Whether names in capitals are converted to the usual spelling instead of being refused."""


@dataclass(frozen=True)
class SavedMapping:
    """The corrections to earlier spreadsheets that also apply to the next one."""

    columns: Mapping[str, str] = field(default_factory=dict)
    """Field ids by heading, as `headings.list_column_keys` writes it."""
    answers: Answers = field(default_factory=dict)
