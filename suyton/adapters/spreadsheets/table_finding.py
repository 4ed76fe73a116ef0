"""Finds the tables in an office's own workbook, and proposes how to read each row and column.

There may be a letterhead above a table, and totals, notes and signatures below. Every row is
returned, a skipped one with the reason. A `TableMapping` overrides any of the guesses.
"""

import re
from bisect import bisect_right
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field, replace
from itertools import count, groupby, islice, pairwise

from suyton.adapters.spreadsheets.cells import WORD_TABLE_TITLE, FileUnusable, Row, WorksheetPage
from suyton.adapters.spreadsheets.column_guesses import PAST, guess_field_of_each_column
from suyton.adapters.spreadsheets.headings import (
    Header,
    HeaderReader,
    Heading,
    find_remembered_fields,
    find_side_by_side_starts,
    get_name_heading,
    list_column_keys,
    normalize_heading_text,
)
from suyton.adapters.spreadsheets.mapping import IGNORED, TableMapping
from suyton.adapters.spreadsheets.row_kinds import (
    Labels,
    OpenGroups,
    RowClassifier,
    extract_field_values_from_titles,
    has_row_number,
    is_column_numbering,
    parse_group_title_row,
)
from suyton.domain.text.phrases import find_all, match_whole, normalize_phrase, trim_name

HEADINGS_WITHIN = 30
"""How many non-empty rows at the top of a worksheet are searched for the first headings."""
SAMPLED_CELLS = 2_000
"""How many cells of a table are looked at to guess what its columns hold."""
MAX_HEADER_CELLS = 10_000
"""The cells of a file that may be tried as headings, which costs far more than reading a value."""
MAX_TABLES_PER_SHEET = 20
MAX_TABLES_SIDE_BY_SIDE = 4


@dataclass(slots=True)
class SheetRow:
    """A non-empty row, with merged cells and ditto marks replaced by the cell above."""

    number: int
    cells: Row
    reason: str
    """Why the reader would skip it, as a wording key under ``skipped_row``; "" for a data row."""
    inherited: Mapping[str, str] = field(default_factory=dict)
    """The values that titles and group rows give to this row, by field id."""
    carried: Collection[int] = ()
    """The columns whose empty cell was filled from the row above."""
    labels: Labels = ()
    left_out: tuple[str, ...] = ()
    """The texts that the reader skipped in a row that it took, such as “Không xét”."""

    @property
    def text(self) -> str:
        return " ".join(cell.text.strip() for cell in self.cells.values())


@dataclass
class Table:
    """A table found in a worksheet, with its header, columns and rows as guessed or corrected by the user."""

    sheet: str
    mapping: TableMapping
    header: Header
    guessed_header_row: int
    guessed_columns: Mapping[int, str]
    columns: Mapping[int, str]
    """The field id of each column that is read."""
    rows: list[SheetRow]
    guessed_last_row: int
    reason: str = ""
    """Why the reader would skip the whole table: ``sheet`` or ``hidden_sheet``."""
    lacks_formatting: bool = False
    """Whether hidden and struck-through rows could not be recognized in this file."""
    hidden_columns: Collection[int] = ()
    remembered_columns: Collection[int] = ()
    """The columns whose guess is the user's choice for an earlier spreadsheet."""
    comments: Sequence[tuple[int, str]] = ()
    """Those of its worksheet; see `WorksheetPage.comments`."""

    @property
    def should_be_imported(self) -> bool:
        return not self.reason if self.mapping.is_read is None else self.mapping.is_read

    def should_import_row(self, row: SheetRow) -> bool:
        return self.mapping.rows.get(row.number, not row.reason)

    def has_field(self, name: str) -> bool:
        """Return whether a column, a title or a group row gives this field."""
        return name in self.columns.values() or any(name in row.inherited for row in self.rows)


ColumnGuesser = Callable[[Header, Mapping[int, Sequence[str]], Mapping[int, str], Mapping[str, str]], Mapping[int, str]]
"""Corrects the columns' fields, given a header, samples, the fields found so far and the values of the titles."""


def find_tables(
    pages: Iterable[WorksheetPage],
    headings: Sequence[Heading],
    mappings: Iterable[TableMapping] = (),
    saved: Mapping[str, str] | None = None,
    *,
    splits_side_by_side: bool = False,
    guess_more_columns: ColumnGuesser | None = None,
) -> list[Table]:
    """Find the tables in all worksheets. ``saved`` maps headings to the field ids chosen in earlier imports.

    By default, the tables with all required columns or with awards are selected for import. If there are none, the
    tables with names are selected, or else the longest table. Side-by-side tables are selected together.
    """
    by_number = {mapping.table: mapping for mapping in mappings}
    tables: list[Table] = []
    header_cells = count(1)
    leftmost: dict[int, int] = {}
    groups = OpenGroups(headings)
    for page in pages:
        if not _is_drop_down_options_sheet(page):
            groups = groups if WORD_TABLE_TITLE.fullmatch(page.title) else OpenGroups(headings)
            groups.start_page(page.title, extract_field_values_from_titles([page.title], headings))
            reader = _TableFinder(
                page=page, headings=headings, saved=saved or {}, header_cells=header_cells, groups=groups
            )
            for header, numbers in reader.split_sheet_into_tables():
                parts = reader.split_side_by_side(header, numbers) if splits_side_by_side else []
                first = len(tables) + 1
                for position, (finder, own_header, own_rows) in enumerate(parts or [(reader, header, numbers)], first):
                    mapping = by_number.get(position, TableMapping(position))
                    tables.append(finder.read_table(own_header, own_rows, mapping, guess_more_columns))
                    leftmost[position] = first
    visible = [table for table in tables if not table.reason]
    name = get_name_heading(headings).id
    needed = [one.id for one in headings if one.is_needed]
    named = [table for table in visible if name in table.header.fields.values()] or [
        table for table in visible if name in table.guessed_columns.values()
    ]
    repeated = [one.id for one in headings if one.clues.split]
    complete = [one for one in named if all(map(one.has_field, needed)) or any(map(one.has_field, repeated))]
    longest = sorted(visible, key=lambda table: -len(table.rows))[:1]
    chosen = {leftmost[table.mapping.table] for table in complete or named or longest}
    for table in visible:
        table.reason = "" if leftmost[table.mapping.table] in chosen else "sheet"
    return tables


def _is_drop_down_options_sheet(page: WorksheetPage) -> bool:
    """Return whether this is the worksheet with our template's drop-down choices."""
    return page.title in {"Danh mục", "Options"} and 1 not in page.rows.get(1, {})


_ENTRY_REASONS = frozenset({"", "hidden", "withdrawn", "struck"})
"""The reasons of the rows that name somebody."""
_DITTO = re.compile(r"[-–( ]*(nt|n/t|như trên|[\"“”〃]|''|//)[-–). ]*", re.IGNORECASE)
_WITHDRAWN = (
    r"(đã |xin )*rút( (hồ sơ|tên|đề nghị|khỏi|do|vì|lý do)\b.*)?|không (đề nghị|xét)( (?!.*\d{4}).*)?|đã giải thể"
)
"""A remark about a whole row. One that names a year may be about only some of its awards."""


class _TableFinder:
    """Reads the tables of one worksheet, from top to bottom."""

    def __init__(
        self,
        page: WorksheetPage,
        headings: Sequence[Heading],
        saved: Mapping[str, str],
        header_cells: Iterator[int],
        groups: OpenGroups,
    ) -> None:
        """Create the finder. ``header_cells`` counts the cells tried as headings in all the file's worksheets."""
        self._header_cells = header_cells
        self._page = page
        self._headings = headings
        self._saved = saved
        self._name = get_name_heading(headings)
        self._headers = HeaderReader(page, headings, saved)
        self._filled = _fill_merged_cells(page)
        self._repeated_headers: set[int] = set()
        self._groups = groups

    def split_sheet_into_tables(self) -> Iterator[tuple[Header, list[int]]]:
        """Yield each table's header and row numbers. Different headings begin a new table."""
        header = self._find_first_header()
        found = 1
        numbers: list[int] = []
        for number, row in self._page.rows.items():
            is_below = number > header.last_row and number not in self._repeated_headers
            if is_below and self._headers.may_be_header(row):
                other = self._read_header_within_cell_limit(number)
                if list_column_keys(other.texts) == list_column_keys(header.texts):
                    self._repeated_headers.update(range(number, other.last_row + 1))
                elif self._is_header(other, 2) and found < MAX_TABLES_PER_SHEET:
                    yield header, numbers
                    header = other
                    numbers = []
                    found = found + 1
            numbers.append(number)
        yield header, numbers

    def split_side_by_side(
        self, header: Header, numbers: Sequence[int]
    ) -> list[tuple["_TableFinder", Header, list[int]]]:
        """Split a table whose headings repeat to the right; return a finder, header and row numbers for each part."""
        starts = find_side_by_side_starts(header, self._name.id)
        if not 0 < len(starts) < MAX_TABLES_SIDE_BY_SIDE:
            return []
        end = max(max(header.texts), *(max(self._page.rows[number]) for number in numbers)) + 1
        parts: list[tuple[_TableFinder, Header, list[int]]] = []
        for left, right in pairwise([1, *starts, end]):
            page = self._crop_page(header, numbers, range(left, right))
            groups = deepcopy(self._groups) if parts else self._groups
            finder = _TableFinder(
                page=page, headings=self._headings, saved=self._saved, header_cells=self._header_cells, groups=groups
            )
            finder._repeated_headers = self._repeated_headers
            texts = {column: texts for column, texts in header.texts.items() if left <= column < right}
            parts.append(
                (finder, finder._headers.build_header(header.first_row, header.last_row, texts), list(page.rows))
            )
        return [part for part in parts if part[2]]

    def _crop_page(self, header: Header, numbers: Sequence[int], columns: range) -> WorksheetPage:
        """Return the worksheet cut to these rows and columns, keeping titles and group rows outside the columns."""
        rows = {}
        for number in numbers:
            row = self._page.rows[number]
            if own := {column: cell for column, cell in row.items() if column in columns}:
                rows[number] = own
            elif number < header.first_row or parse_group_title_row(row, self._headings, columns.start):
                rows[number] = row
        merged = tuple(area for area in self._page.merged if area[0] in rows and area[1] in columns)
        return replace(self._page, rows=rows, merged=merged)

    def _read_header_within_cell_limit(self, number: int) -> Header:
        if max(next(self._header_cells) for _ in self._page.rows[number]) > MAX_HEADER_CELLS:
            raise FileUnusable("too_many_headings", most=str(MAX_HEADER_CELLS))
        return self._headers.read_header_starting_at(number)

    def _is_header(self, header: Header, least_known: int) -> bool:
        return self._name.id in header.fields.values() and header.recognized_heading_count >= least_known

    def _find_first_header(self) -> Header:
        top: list[Header] = []
        for number in islice(self._page.rows, HEADINGS_WITHIN):
            top.append(self._read_header_within_cell_limit(number))
            if self._is_header(top[-1], 2):
                return top[-1]
        if found := next(
            (one for one in top if self._is_header(one, 1) and not self._is_group_title_not_header(one)), None
        ):
            return found
        if (best := max(top, key=lambda one: one.recognized_heading_count)).recognized_heading_count > 1:
            return best  # the name's column is found by its cells
        # No heading is known. The first wide row is the header, unless it looks like data.
        widths = {one.first_row: len(self._page.rows[one.first_row]) for one in top}
        wide = next(one for one in top if 3 * widths[one.first_row] >= 2 * max(widths.values()))
        row = self._page.rows[wide.first_row]
        is_data = not wide.recognized_heading_count and (
            has_row_number(row) or any(self._name.is_typical_cell_text(trim_name(cell.text)) for cell in row.values())
        )
        return Header(0, 0, {}, {}) if is_data or self._is_group_title_not_header(wide) else wide

    def _is_group_title_not_header(self, header: Header) -> bool:
        """Return whether a row that looks like a header is a group title, such as “Cụm số 1: gồm 3 đơn vị”."""
        text, *others = (cell.text for cell in self._page.rows[header.first_row].values())
        is_name_heading = self._name.id in header.fields.values() and not re.search(r"\d", text)
        return not (others or is_name_heading) and bool(extract_field_values_from_titles([text], self._headings))

    def read_table(
        self, guessed: Header, numbers: Sequence[int], mapping: TableMapping, guess_more_columns: ColumnGuesser | None
    ) -> Table:
        header = guessed
        if mapping.header_row not in {None, guessed.first_row}:
            header = self._headers.read_header_containing_row(mapping.header_row or 0)
        body = [number for number in numbers if number > header.last_row]
        samples = self._sample_columns(body)
        remembered = find_remembered_fields(header.texts, self._saved).keys()
        guesses = guess_field_of_each_column(header, samples, self._headings, remembered)
        rows = [self._read_header_or_title_row(n, header) for n in numbers if n <= header.last_row]
        if guess_more_columns:
            more = guess_more_columns(header, samples, guesses, self._read_values_above_first_row(body, guesses))
            guesses |= {c: name for c, name in more.items() if c not in remembered}
            guesses = {c: name for c, name in guesses.items() if name != IGNORED}
        used = {*header.texts, *(column for number in body for column in self._page.rows[number])}
        ids = {heading.id for heading in self._headings if heading.words}
        chosen = (
            (column, mapping.get_field(column) or guesses.get(column, "")) for column in sorted({*used, *guesses})
        )
        columns = {column: name for column, name in chosen if name in ids}
        rows += self._classify_and_fill_body_rows(body, header, columns)
        spanning = {heading.id for heading in self._headings if heading.clues.spans_rows}
        name_column = min((c for c in columns if columns[c] == self._name.id), default=1)
        for column in (c for c in columns if c < name_column and columns[c] in spanning):
            _carry_values_down(rows, column)
        if labels := self._read_values_from_name_heading(header, columns):
            rows = [replace(row, inherited={**labels, **row.inherited}) for row in rows]
        last_row = max((row.number for row in rows if not row.reason), default=header.last_row)
        if mapping.last_row is not None:
            _end_table_at_chosen_row(rows, last_row, mapping.last_row)
        reason = "hidden_sheet" if self._page.is_hidden else ""
        title = self._page.title
        table = Table(
            sheet=title,
            mapping=mapping,
            header=header,
            guessed_header_row=guessed.first_row,
            guessed_columns=guesses,
            columns=columns,
            rows=rows,
            guessed_last_row=last_row,
        )
        return replace(
            table,
            reason=reason,
            lacks_formatting=self._page.lacks_formatting,
            hidden_columns=self._page.hidden_columns,
            remembered_columns=remembered & guesses.keys(),
            comments=self._page.comments,
        )

    def _read_values_above_first_row(self, body: Sequence[int], columns: Mapping[int, str]) -> dict[str, str]:
        """Return the values that the titles and the first group rows give to the first row of data."""
        name_column = min((c for c in columns if columns[c] == self._name.id), default=1)
        values = dict(self._groups.values)
        for row in (self._page.rows[number] for number in body):
            if group := parse_group_title_row(row, self._headings, name_column):
                values |= group.values
            elif not is_column_numbering(row):
                break
        return values

    def _read_values_from_name_heading(self, header: Header, columns: Mapping[int, str]) -> dict[str, str]:
        """Return the values that a heading such as “Tên tập thể” gives to the names below it."""
        texts = {header.texts.get(column, ()) for column in columns if columns[column] == self._name.id}
        return (
            extract_field_values_from_titles(
                texts.pop(), [one for one in self._headings if one.is_needed or one.has_choices]
            )
            if len(texts) == 1
            else {}
        )

    def _sample_columns(self, numbers: Sequence[int]) -> dict[int, list[str]]:
        """Collect the texts of each column from the first rows, preferring numbered rows."""
        width = max((len(self._page.rows[number]) for number in numbers), default=1)
        rows = [self._page.rows[number] for number in numbers[: SAMPLED_CELLS // width]]
        numbered = [
            row
            for position, row in enumerate(rows)
            if has_row_number(row) and (position or not is_column_numbering(row))
        ]
        samples: dict[int, list[str]] = {}
        for row in numbered or rows:
            for column, cell in row.items():
                if not (_DITTO.fullmatch(cell.text) or column in self._page.hidden_columns):
                    samples.setdefault(column, []).append(cell.text.strip())
        return samples

    def _read_header_or_title_row(self, number: int, header: Header) -> SheetRow:
        """Read a row of the header, or a title above it."""
        row = self._page.rows[number]
        if number >= header.first_row and (header.fields or len(row) > 1):
            return SheetRow(number, row, "heading", self._groups.values)
        group = parse_group_title_row(row, self._headings, max(row) + 1)
        if group and group.level:
            self._groups.enter_row_group(group)
        else:
            texts = [cell.text for cell in row.values()]
            values = extract_field_values_from_titles(texts, self._headings)
            self._groups.add_title(values, texts, begins_table=bool(group and group.is_title))
        return SheetRow(number, row, "title", self._groups.values)

    def _classify_and_fill_body_rows(
        self, numbers: Sequence[int], header: Header, columns: Mapping[int, str]
    ) -> Iterator[SheetRow]:
        past = (c for c, texts in header.texts.items() if find_all(PAST, normalize_heading_text(" ".join(texts))))
        without_remarks = {*columns, *past, *self._page.hidden_columns}
        classifier = RowClassifier(self._page, self._headings, columns)
        spread = self._list_merged_values(columns)
        above: Row = {}
        reason = "heading"
        follows_note = False
        for number in numbers:
            own = self._page.rows[number]
            cells = self._filled[number]
            group = parse_group_title_row(own, self._headings, classifier.name_column)
            if number in self._repeated_headers or (reason == "heading" and is_column_numbering(own)):
                reason = "heading"
                classifier.start_section()
            elif group:
                reason = "part"
                classifier.start_section()
                self._groups.enter_row_group(group)
            elif not (reason := classifier.classify(number, cells)):
                cells = _fill_dittos_from_above(cells | spread.get(number, {}), above)
                above |= cells
                reason = self._detect_hidden_or_struck_row(number, classifier.name_column, without_remarks)
            elif reason == "note":
                self._groups.add_note([cell.text for cell in own.values()], follows_note=follows_note)
            follows_note = reason == "note"
            yield SheetRow(number, cells, reason, self._groups.values, labels=self._groups.labels)

    def _list_merged_values(self, columns: Mapping[int, str]) -> dict[int, Row]:
        """Copy each cell that is merged across a repeated field's columns into those columns; return them by row.

        An example is one award that is merged across the columns of three years.
        """
        repeated = {one.id for one in self._headings if one.clues.split or one.clues.repeats}
        rows: dict[int, Row] = {}
        for top, left, bottom, right in self._page.merged:
            covered = [c for c in columns if left < c <= right and columns[c] == columns.get(left) in repeated]
            for number in range(top, bottom + 1) if covered else ():
                rows.setdefault(number, {}).update(dict.fromkeys(covered, self._page.rows[top][left]))
        return rows

    def _detect_hidden_or_struck_row(self, number: int, name_column: int, without_remarks: Collection[int]) -> str:
        """Return `hidden`, `withdrawn` or `struck` if the author has taken a row off the list, else ""."""
        if number in self._page.hidden_rows:
            return "hidden"
        remarks = (cell.text for column, cell in self._page.rows[number].items() if column not in without_remarks)
        if any(match_whole(_WITHDRAWN, normalize_phrase(remark)) for remark in remarks):
            return "withdrawn"
        name = self._filled[number].get(name_column)
        return "struck" if self._page.is_struck(number) or (name and name.is_struck) else ""


def _fill_merged_cells(page: WorksheetPage) -> dict[int, Row]:
    """Copy each vertically merged cell into the non-empty rows that it spans."""
    rows = dict(page.rows)
    numbers = list(page.rows)
    for top, left, bottom, _ in page.merged:
        if cell := page.rows.get(top, {}).get(left):
            for number in numbers[bisect_right(numbers, top) : bisect_right(numbers, bottom)]:
                rows[number] = dict(sorted({left: cell, **rows[number]}.items()))
    return rows


def _fill_dittos_from_above(row: Row, above: Row) -> Row:
    copied = {column: above[column] for column in row.keys() & above.keys() if _DITTO.fullmatch(row[column].text)}
    return dict(sorted((row | copied).items())) if copied else row


def _carry_values_down(rows: Iterable[SheetRow], column: int) -> None:
    """Fill a column's empty cells from the cell above, within each group of rows.

    Do nothing if a value already repeats within a group, since the author then left the empty cells empty on
    purpose.
    """
    parts = groupby((row for row in rows if row.reason in {"part", *_ENTRY_REASONS}), lambda row: row.reason == "part")
    sections = [list(section) for is_group_row, section in parts if not is_group_row]
    written = ([row.cells[column].text.strip() for row in section if column in row.cells] for section in sections)
    if any(len(set(texts)) < len(texts) for texts in written):
        return
    for section in sections:
        for above, row in pairwise(section):
            if column in above.cells and column not in row.cells:
                row.cells = dict(sorted({**row.cells, column: above.cells[column]}.items()))
                row.carried = (*row.carried, column)


def _end_table_at_chosen_row(rows: Iterable[SheetRow], guessed: int, chosen: int) -> None:
    """Skip the rows below the user's chosen last row, and import the rows up to it that were taken for footnotes."""
    for row in rows:
        if row.number > chosen and not row.reason:
            row.reason = "below"
        elif guessed < row.number <= chosen and row.reason == "note":
            row.reason = ""
