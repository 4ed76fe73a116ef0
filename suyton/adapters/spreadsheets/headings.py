"""Finds a table's headings, and the fields that they name."""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache

from suyton.adapters.spreadsheets.cells import MergedRange, Row, WorksheetPage
from suyton.domain.name_matching import fold_for_search
from suyton.domain.text.phrase_matching import compile_phrase, find_all, match_start, match_whole, normalize_phrase

MAX_HEADER_ROWS = 3
MAX_HEADING_LENGTH = 200

_ROW_NUMBER_HEADING = "s?tt|số tt|(số )?thứ tự|no"
"""“Ordinal number”, or one of its abbreviations."""


@dataclass(frozen=True)
class ColumnPatterns:
    """Patterns and tests that identify a field's spreadsheet column when its heading is not an exact match.

    The patterns are written as `suyton.domain.text.phrase_matching` describes.
    """

    pattern: str = ""
    """Matches the beginning of other headings."""
    parts: str = ""
    """Matches the headings of columns that hold a part of the value, such as the given name."""
    fallbacks: tuple[str, ...] = ()
    """Match the headings that are used, in this order, if no other column holds the field."""
    recognize: Callable[[str], object] | None = None
    """Returns whether a cell's text is typical of the field."""
    read_label: Callable[[str], str] | None = None
    """Returns the value that a title or a group row gives to the rows below it, or ""."""
    nest_label: Callable[[str, str], str] | None = None
    """Combines a group row's value with the value above the group, which it would otherwise replace."""
    is_label_also_a_name: bool = False
    """Whether such a label could be a row's name, and so counts only outside the name's column or as a section."""
    spans_rows: bool = False
    """Whether a value left of the name may be written only in the first row of its group."""
    split: Callable[[str], Sequence[str]] | None = None
    """Splits a cell into its values, if a row may have several. Each makes an entry of its own."""
    may_repeat: bool = False
    """Whether a table may have several columns for the field."""
    has_subheadings: bool = False
    """Whether all columns under its heading belong to it, as day, month and year do to a date of birth."""
    skips_earlier_years: bool = False
    """Whether columns about earlier years are left unread."""
    tick_words: tuple[str, ...] = ()
    """Words that count as a tick under a heading that is a value."""
    date_field: str = ""
    """If a date counts as a tick, as a date of birth under “Nam” or “Nữ” does: the field that gets the date."""
    outranks_fallbacks: Callable[[str, str], object] | None = None
    """Given a heading and a cell, returns whether that column holds the name rather than a fallback."""
    lookalikes: str = ""
    """Matches words that make a heading about something else, such as the contact's name."""


@dataclass(frozen=True)
class FieldSpec:
    """Describes a field to find in a spreadsheet, by its id in our template's hidden row or by its column's heading."""

    id: str
    headings: tuple[str, ...]
    """The headings that name the field exactly."""
    is_needed: bool = False
    """Whether every row needs this field. The first needed field is the row's name."""
    column_patterns: ColumnPatterns = ColumnPatterns()
    has_choices: bool = False

    def is_typical_cell_text(self, text: str) -> bool:
        return bool(self.column_patterns.recognize and self.column_patterns.recognize(text))

    def is_lookalike(self, heading_text: str) -> bool:
        return bool(self.column_patterns.lookalikes and find_all(self.column_patterns.lookalikes, heading_text))

    def extract_value_from_title(self, text: str) -> str:
        return self.column_patterns.read_label(text) if self.column_patterns.read_label else ""


@dataclass(frozen=True)
class Header:
    """The rows of headings above a table."""

    first_row: int
    last_row: int
    headings_by_column: Mapping[int, tuple[str, ...]]
    """Each column's headings, from top to bottom."""
    fields_by_column: Mapping[int, str]
    """The field id of each column whose heading is known."""
    doubtful_columns: frozenset[int] = frozenset()
    """Those columns whose heading has no accents, and is known only if they are added."""
    hidden_columns: frozenset[int] = frozenset()
    is_template: bool = False
    """Whether the table is our own template."""

    @property
    def recognized_heading_count(self) -> int:
        """The number of known headings, including that of a column of row numbers."""
        numbering = any(is_row_number_heading(texts[0]) for texts in self.headings_by_column.values())
        return len(set(self.fields_by_column.values())) + numbering

    def normalize_heading(self, column: int) -> str:
        """Reduce all headings of a column to one phrase, which is empty if it has none."""
        return normalize_heading_text(" ".join(self.headings_by_column.get(column, ())))


@lru_cache(maxsize=4096)
def normalize_heading_text(text: str) -> str:
    """Reduce a text to lowercase words, dropping any text in brackets."""
    return normalize_phrase(re.sub(r"\(.*?\)", " ", text[:MAX_HEADING_LENGTH]))


def is_row_number_heading(text: str) -> bool:
    return _matches_normalized_text(_ROW_NUMBER_HEADING, text)


def get_name_spec(field_specs: Sequence[FieldSpec]) -> FieldSpec:
    return next(field_spec for field_spec in field_specs if field_spec.is_needed)


def list_column_keys(headings_by_column: Mapping[int, tuple[str, ...]]) -> dict[int, str]:
    """Return a key for each heading that stays the same when columns are added or moved."""
    counts_by_text: Counter[str] = Counter()
    keys = {}
    for column in sorted(headings_by_column):
        phrase = normalize_heading_text(" ".join(headings_by_column[column]))
        counts_by_text[phrase] += 1
        keys[column] = f"{phrase}@{counts_by_text[phrase]}"
    return keys


def find_remembered_fields(
    headings_by_column: Mapping[int, tuple[str, ...]], saved_fields: Mapping[str, str]
) -> dict[int, str]:
    """Return the fields that were chosen for these headings in earlier spreadsheets."""
    if not saved_fields:
        return {}
    # Up to version 1.1, keys had no accents and another separator.
    fields_by_old_key = {
        normalize_phrase(key.replace("#", " ")): field_id for key, field_id in saved_fields.items() if "#" in key
    }
    keys = list_column_keys(headings_by_column).items()
    fields_by_column = {
        column: saved_fields.get(key) or fields_by_old_key.get(normalize_phrase(fold_for_search(key)))
        for column, key in keys
    }
    return {column: field_id for column, field_id in fields_by_column.items() if field_id}


def find_side_by_side_starts(header: Header, name_field: str) -> list[int]:
    """List the columns at which a second table starts, because the name's heading and a neighbour of it repeat."""
    texts_by_column = {
        column: normalize_heading_text(" ".join(texts)) for column, texts in header.headings_by_column.items()
    }
    name_columns = (column for column in texts_by_column if header.fields_by_column.get(column) == name_field)
    name_column = min(name_columns, default=0)
    if not name_column:
        return []
    name_text = texts_by_column[name_column]

    def has_same_neighbour(column: int, offset: int) -> bool:
        neighbour = texts_by_column.get(name_column + offset)
        return neighbour is not None and neighbour == texts_by_column.get(column + offset)

    start_columns = []
    for column in sorted(texts_by_column):
        repeats_name = texts_by_column[column] == name_text and texts_by_column.get(column - 1) != name_text
        if column <= name_column or not repeats_name:
            continue

        left_neighbour_count = 0
        while has_same_neighbour(column, -left_neighbour_count - 1):
            left_neighbour_count += 1

        # The name's heading may span several columns.
        offsets = range(1, column - name_column)
        right_offset = next((offset for offset in offsets if texts_by_column.get(name_column + offset) != name_text), 0)
        if left_neighbour_count or (right_offset and has_same_neighbour(column, right_offset)):
            start_columns.append(column - left_neighbour_count)
    return [start for start in start_columns if start > name_column]


class HeaderReader:
    """Reads rows of one worksheet as headings."""

    def __init__(self, page: WorksheetPage, field_specs: Sequence[FieldSpec], saved_fields: Mapping[str, str]) -> None:
        self._rows = page.rows
        self._field_specs = field_specs
        self._saved_fields = saved_fields
        self._name_spec = get_name_spec(field_specs)
        self._hidden_columns = page.hidden_columns
        self._name_heading_pattern = _join_words(self._name_spec)
        self._any_heading_pattern = "|".join(filter(None, map(_build_heading_prefix_regex, field_specs)))
        self._merged_ranges_by_row: dict[int, list[MergedRange]] = {}
        for area in page.merged:
            top, *_ = area
            self._merged_ranges_by_row.setdefault(top, []).append(area)

    def may_be_header(self, row: Row) -> bool:
        """Return whether a row is worth reading as headings. This is cheap enough for every row."""
        first_text = next(iter(row.values())).text
        return not first_text[:1].isdigit() and (
            is_row_number_heading(first_text)
            or any(_matches_normalized_text(self._name_heading_pattern, cell.text) for cell in row.values())
        )

    def read_header_containing_row(self, row_number: int) -> Header:
        """Read the header to which a row belongs, whether as its upper or its lower row."""
        header_above = self.read_header_starting_at(row_number - 1)
        return (
            header_above
            if header_above.last_row >= row_number and row_number in self._rows
            else self.read_header_starting_at(row_number)
        )

    def read_header_starting_at(self, first_row: int) -> Header:
        field_ids = {field_spec.id for field_spec in self._field_specs}
        cells = self._rows.get(first_row, {})
        fields_by_column = {column: cell.text for column, cell in cells.items() if cell.text in field_ids}
        if self._name_spec.id in fields_by_column.values():  # our template: hidden ids above the headings
            visible_fields = {
                column: field_id for column, field_id in fields_by_column.items() if column not in self._hidden_columns
            }
            headings_by_column = self._read_headings_by_column(first_row + 1, first_row + 1)
            return Header(first_row, first_row + 1, headings_by_column, visible_fields, is_template=True)

        last_row = self._find_last_row(first_row)
        headings_by_column = self._read_headings_by_column(first_row, last_row)
        return self.build_header(first_row, last_row, headings_by_column)

    def _find_last_row(self, first_row: int) -> int:
        if len(self._rows.get(first_row, {})) < 2:
            return first_row
        lowest_possible_row = first_row + MAX_HEADER_ROWS - 1
        merged_bottoms = [bottom for _, _, bottom, _ in self._merged_ranges_by_row.get(first_row, ())]
        last_row = min(max(merged_bottoms, default=first_row), lowest_possible_row)
        while last_row < lowest_possible_row and self._is_subheading(first_row, last_row + 1):
            last_row += 1
        return last_row

    def _is_subheading(self, first_row: int, row_number: int) -> bool:
        """Return whether a row holds subheadings under unmerged spanning headings, as in pasted cells and CSV."""
        row = self._rows.get(row_number, {})
        heading_columns = self._collect_filled_columns(range(first_row, row_number))
        # Subheadings are at least two, begin right of the first heading, and fill a column that has no heading yet.
        if len(row) < 2 or min(row) <= min(heading_columns) or row.keys() <= heading_columns:
            return False

        fields_by_column = self.build_header(
            first_row, row_number - 1, self._read_headings_by_column(first_row, row_number - 1)
        ).fields_by_column
        # A tick, or a name in the name's column, shows that the row holds data.
        return not any(
            cell.text.strip().lower() == "x"
            or (
                fields_by_column.get(column) == self._name_spec.id
                and not _matches_normalized_text(self._name_spec.column_patterns.parts, cell.text)
            )
            for column, cell in row.items()
        )

    def _collect_filled_columns(self, row_numbers: range) -> set[int]:
        columns: set[int] = set()
        for number in row_numbers:
            columns.update(self._rows.get(number, ()))
        return columns

    def _read_headings_by_column(self, first_row: int, last_row: int) -> dict[int, tuple[str, ...]]:
        """Return each column's headings from top to bottom. A spanning heading counts for every column under it."""
        headings_by_column: dict[int, tuple[str, ...]] = {}
        for row_number in range(first_row, last_row + 1):
            row = self._rows.get(row_number, {})
            row_texts = {column: " ".join(cell.text.split()) for column, cell in row.items()}
            for _, left, _, right in self._merged_ranges_by_row.get(row_number, ()):
                if left in row:
                    row_texts |= dict.fromkeys(range(left, min(right, left + 100) + 1), row_texts[left])

            # A heading that is not merged spans the empty cells to its right that have subheadings.
            subheading_columns = self._collect_filled_columns(range(row_number + 1, last_row + 1))
            for column in sorted(subheading_columns - row_texts.keys()):
                if column - 1 in row_texts and headings_by_column.get(column) == headings_by_column.get(column - 1):
                    row_texts[column] = row_texts[column - 1]

            for column, text in row_texts.items():
                headings_by_column[column] = (*headings_by_column.get(column, ()), text)
        return dict(sorted(headings_by_column.items()))

    def build_header(self, first_row: int, last_row: int, headings_by_column: Mapping[int, tuple[str, ...]]) -> Header:
        """Give each visible column the field that its heading fits best."""
        visible_headings = {
            column: column_texts
            for column, column_texts in _drop_gender_headings(headings_by_column).items()
            if column not in self._hidden_columns
        }
        field_ids = {field_spec.id for field_spec in self._field_specs}
        fields_by_column = {
            column: field_id
            for column, field_id in find_remembered_fields(headings_by_column, self._saved_fields).items()
            if field_id in field_ids and column in visible_headings
        }
        doubtful_columns = self._assign_fields_by_rank(fields_by_column, visible_headings)
        self._assign_name_by_fallback(fields_by_column, visible_headings)
        return Header(
            first_row=first_row,
            last_row=last_row,
            headings_by_column=headings_by_column,
            fields_by_column=fields_by_column,
            doubtful_columns=frozenset(doubtful_columns),
            hidden_columns=self._hidden_columns,
        )

    def _rank_matches(
        self, headings_by_column: Mapping[int, tuple[str, ...]]
    ) -> list[tuple[tuple[bool, int, int, int], int, int]]:
        """List the rank, the field's position and the column for each field that fits a column, best first."""
        matches = []
        for column, column_texts in headings_by_column.items():
            if not any(match_start(self._any_heading_pattern, normalize_heading_text(text)) for text in column_texts):
                continue
            for position, field_spec in enumerate(self._field_specs):
                if rank := min(rank_heading(field_spec, column_texts), default=None):
                    matches.append((rank, position, column))
        return sorted(matches)

    def _assign_fields_by_rank(
        self, fields_by_column: dict[int, str], headings_by_column: Mapping[int, tuple[str, ...]]
    ) -> set[int]:
        """Add the best matches to ``fields_by_column``. Return the columns that match only when accents are ignored."""
        doubtful_columns: set[int] = set()
        for (lacks_accents, height, *_), position, column in self._rank_matches(headings_by_column):
            field_spec = self._field_specs[position]
            lowest_text = headings_by_column[column][-1]
            columns_of_field = {number for number in fields_by_column if fields_by_column[number] == field_spec.id}

            # The height counts header rows above the lowest, and is negated for a field that owns its subheadings.
            is_subheading_of_field = height < 0
            matches_lowest_heading = height == 0

            is_continued = (
                column - 1 in columns_of_field and headings_by_column[column - 1] == headings_by_column[column]
            )
            is_part = is_subheading_of_field or _matches_normalized_text(field_spec.column_patterns.parts, lowest_text)
            is_own_heading = matches_lowest_heading or any(
                other_spec.extract_value_from_title(lowest_text) for other_spec in self._field_specs
            )
            may_repeat = field_spec.column_patterns.split or (field_spec.column_patterns.may_repeat and is_own_heading)
            is_repeat = may_repeat and (not lacks_accents or columns_of_field <= doubtful_columns)

            field_takes_column = not columns_of_field or is_continued or is_part or is_repeat
            if column not in fields_by_column and field_takes_column:
                fields_by_column[column] = field_spec.id
                if lacks_accents:
                    doubtful_columns.add(column)
        return doubtful_columns

    def _assign_name_by_fallback(
        self, fields_by_column: dict[int, str], headings_by_column: Mapping[int, tuple[str, ...]]
    ) -> None:
        """Give the name, if no column has it, to the columns of the first fallback pattern that matches."""
        for pattern in self._name_spec.column_patterns.fallbacks:
            if self._name_spec.id in fields_by_column.values():
                return
            for column, column_texts in headings_by_column.items():
                if column_texts and _matches_normalized_text(pattern, column_texts[-1]):
                    fields_by_column[column] = self._name_spec.id


def _drop_gender_headings(headings_by_column: Mapping[int, tuple[str, ...]]) -> dict[int, tuple[str, ...]]:
    """Drop the heading “Nam” (male) if it is next to “Nữ” (female), so that it is not read as “Năm” (year)."""
    remaining_headings = dict(headings_by_column)
    for column in headings_by_column:
        if not _matches_normalized_text("nữ", headings_by_column[column][-1]):
            continue
        for neighbour in (column - 1, column + 1):
            if neighbour in headings_by_column and normalize_heading_text(headings_by_column[neighbour][-1]) == "nam":
                remaining_headings[neighbour] = headings_by_column[neighbour][:-1]
                break
    return remaining_headings


def _matches_normalized_text(pattern: str, text: str) -> bool:
    return bool(pattern and match_whole(pattern, normalize_heading_text(text)))


def _join_words(field_spec: FieldSpec) -> str:
    return "|".join(map(normalize_heading_text, field_spec.headings))


def _build_heading_prefix_regex(field_spec: FieldSpec) -> str:
    """Build a pattern that matches at least the beginning of every text that fits a field."""
    return "|".join(
        filter(None, (_join_words(field_spec), field_spec.column_patterns.pattern, field_spec.column_patterns.parts))
    )


def rank_heading(field_spec: FieldSpec, column_headings: Sequence[str]) -> Iterator[tuple[bool, int, int, int]]:
    """Yield a sort key for each of a field's patterns that matches a column's headings. Lower is better.

    The key's first item is True if the heading matches only when accents are ignored.
    """
    phrases = list(map(normalize_heading_text, field_spec.headings))
    # Each pattern comes with its closeness (0 is an exact match) and its position among the field's phrases.
    patterns = [(f"{phrase}$", 0, position) for position, phrase in enumerate(phrases)]
    # Only a phrase of three or more words may match as a prefix: “Đơn vị” (unit) is not “Đơn vị tính” (measure).
    patterns += [(f"{phrase} ", 1, position) for position, phrase in enumerate(phrases) if phrase.count(" ") > 1]
    if field_spec.column_patterns.parts:
        patterns.append((f"(?:{field_spec.column_patterns.parts})$", 0, len(phrases)))
    if field_spec.column_patterns.pattern:
        patterns.append((field_spec.column_patterns.pattern, 2, 0))

    for height, text in enumerate(map(normalize_heading_text, reversed(column_headings))):
        for pattern, closeness, position in patterns:
            if match_start(pattern, text) and not field_spec.is_lookalike(text):
                lacks_accents = not compile_phrase(pattern).match(text)
                height_rank = -height if field_spec.column_patterns.has_subheadings else height
                yield lacks_accents, height_rank, closeness, position
