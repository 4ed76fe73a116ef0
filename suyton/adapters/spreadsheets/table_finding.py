"""Finds the tables in an office's own workbook, and proposes how to read each row and column.

There may be a letterhead above a table, and totals, notes and signatures below. Every row is
returned, a skipped one with the reason. A `TableMapping` overrides any of the guesses.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import replace
from itertools import count, islice, pairwise

from suyton.adapters.spreadsheets.cell_filling import (
    DITTO,
    carry_values_down,
    fill_dittos_from_above,
    fill_merged_cells,
)
from suyton.adapters.spreadsheets.cells import WORD_TABLE_TITLE, FileUnusable, Row, WorksheetPage
from suyton.adapters.spreadsheets.column_guesses import (
    EARLIER_YEARS_HEADING,
    guess_field_of_each_column,
    most_cells_match,
)
from suyton.adapters.spreadsheets.headings import (
    FieldSpec,
    Header,
    HeaderReader,
    find_remembered_fields,
    find_side_by_side_starts,
    get_name_spec,
    list_column_keys,
    normalize_heading_text,
)
from suyton.adapters.spreadsheets.row_kinds import (
    OpenGroups,
    RowClassifier,
    extract_field_values_from_titles,
    has_row_number,
    is_column_numbering,
    parse_group_title_row,
)
from suyton.adapters.spreadsheets.tables import ColumnGuesser, SheetRow, Table
from suyton.adapters.spreadsheets.user_mapping import IGNORED, TableMapping
from suyton.domain.text.phrase_matching import find_all, match_whole, normalize_phrase, trim_name

HEADINGS_WITHIN = 30
"""How many non-empty rows at the top of a worksheet are searched for the first headings."""
SAMPLED_CELLS = 2_000
"""How many cells of a table are looked at to guess what its columns hold."""
MAX_HEADER_CELLS = 10_000
"""The cells of a file that may be tried as headings, which costs far more than reading a value."""
MAX_TABLES_PER_SHEET = 20
MAX_TABLES_SIDE_BY_SIDE = 4


def find_tables(
    pages: Iterable[WorksheetPage],
    field_specs: Sequence[FieldSpec],
    mappings: Iterable[TableMapping] = (),
    saved_fields: Mapping[str, str] | None = None,
    *,
    splits_side_by_side: bool = False,
    guess_more_columns: ColumnGuesser | None = None,
) -> list[Table]:
    """Find the tables in all worksheets. ``saved_fields`` maps headings to the field ids chosen in earlier imports.

    By default, the tables with all required columns or with awards are selected for import. If there are none, the
    tables with names are selected, or else the longest table. Side-by-side tables are selected together.
    """
    mappings_by_number = {mapping.table: mapping for mapping in mappings}
    tables: list[Table] = []
    leftmost_numbers: dict[int, int] = {}  # maps a table's number to that of the first of its side-by-side tables
    for sheet_finder in _build_table_finders(pages, field_specs, saved_fields or {}):
        for header, row_numbers in sheet_finder.split_sheet_into_tables():
            parts = sheet_finder.split_side_by_side(header, row_numbers) if splits_side_by_side else []
            parts = parts or [(sheet_finder, header, row_numbers)]
            first_number = len(tables) + 1
            for number, (finder, part_header, part_rows) in enumerate(parts, start=first_number):
                mapping = mappings_by_number.get(number, TableMapping(number))
                tables.append(finder.read_table(part_header, part_rows, mapping, guess_more_columns))
                leftmost_numbers[number] = first_number

    # A table's `reason` says why it is skipped. So far, only the tables of hidden worksheets have one.
    visible_tables = [table for table in tables if not table.skip_reason]
    chosen_numbers = {
        leftmost_numbers[table.mapping.table] for table in _choose_default_tables(visible_tables, field_specs)
    }
    for table in visible_tables:
        if leftmost_numbers[table.mapping.table] not in chosen_numbers:
            table.skip_reason = "sheet"
    return tables


def _build_table_finders(
    pages: Iterable[WorksheetPage], field_specs: Sequence[FieldSpec], saved_fields: Mapping[str, str]
) -> Iterator["_TableFinder"]:
    """Yield a finder per worksheet. Use each before taking the next, since a Word file's tables share their groups."""
    header_cell_counter = count(1)
    groups = OpenGroups(field_specs)
    for page in pages:
        if _is_drop_down_options_sheet(page):
            continue
        if not WORD_TABLE_TITLE.fullmatch(page.title):
            groups = OpenGroups(field_specs)
        groups.start_page(page.title, extract_field_values_from_titles([page.title], field_specs))
        yield _TableFinder(
            page=page,
            field_specs=field_specs,
            saved_fields=saved_fields,
            header_cell_counter=header_cell_counter,
            groups=groups,
        )


def _choose_default_tables(tables: Sequence[Table], field_specs: Sequence[FieldSpec]) -> list[Table]:
    name_spec = get_name_spec(field_specs)
    tables_with_names = [table for table in tables if name_spec.id in table.header.fields_by_column.values()]
    if not tables_with_names:
        tables_with_names = [table for table in tables if name_spec.id in table.guessed_fields_by_column.values()]
    real_lists = [table for table in tables_with_names if not _may_be_instructions(table, name_spec)]
    tables_with_names = real_lists or tables_with_names

    complete_tables = [table for table in tables_with_names if _is_complete(table, field_specs)]
    tables_by_length = sorted(tables, key=lambda table: -len(table.rows))
    return complete_tables or tables_with_names or tables_by_length[:1]


def _may_be_instructions(table: Table, name_spec: FieldSpec) -> bool:
    """Return whether the name's heading is the only known one and has no names below it, as in a list of columns."""
    if table.header.recognized_heading_count != 1 or len(table.header.headings_by_column) == 1:
        return False

    name_columns = [column for column, field_id in table.guessed_fields_by_column.items() if field_id == name_spec.id]
    names = [
        " ".join(row.cells[column].text for column in name_columns if column in row.cells)
        for row in table.rows
        if not row.skip_reason
    ]
    return not most_cells_match(names, lambda name: name_spec.is_typical_cell_text(trim_name(name)))


def _is_complete(table: Table, field_specs: Sequence[FieldSpec]) -> bool:
    """Return whether a table has all required fields, or a field with several values per row, such as awards."""
    has_required_fields = all(table.has_field(field_spec.id) for field_spec in field_specs if field_spec.is_needed)
    return has_required_fields or any(
        table.has_field(field_spec.id) for field_spec in field_specs if field_spec.column_patterns.split
    )


def _is_drop_down_options_sheet(page: WorksheetPage) -> bool:
    """Return whether this is the worksheet with our template's drop-down choices."""
    return page.title in {"Danh mục", "Options"} and 1 not in page.rows.get(1, {})


_WITHDRAWN = (
    r"(đã |xin )*rút( (hồ sơ|tên|đề nghị|khỏi|do|vì|lý do)\b.*)?|không (đề nghị|xét)( (?!.*\d{4}).*)?|đã giải thể"
)
"""“Withdrawn”, “not proposed”, “not considered” or “dissolved”, as a remark about a whole row.

One that names a year may be about only some of its awards.
"""


class _TableFinder:
    """Reads the tables of one worksheet, from top to bottom."""

    def __init__(
        self,
        page: WorksheetPage,
        field_specs: Sequence[FieldSpec],
        saved_fields: Mapping[str, str],
        header_cell_counter: Iterator[int],
        groups: OpenGroups,
    ) -> None:
        """Create the finder. ``header_cell_counter`` counts the cells tried as headings in all the file's worksheets."""
        self._header_cell_counter = header_cell_counter
        self._page = page
        self._field_specs = field_specs
        self._saved_fields = saved_fields
        self._name_spec = get_name_spec(field_specs)
        self._header_reader = HeaderReader(page, field_specs, saved_fields)
        self._filled_rows = fill_merged_cells(page)
        self._repeated_header_rows: set[int] = set()
        self._groups = groups

    def split_sheet_into_tables(self) -> Iterator[tuple[Header, list[int]]]:
        """Yield each table's header and row numbers. Different headings begin a new table."""
        header = self._find_first_header()
        table_count = 1
        row_numbers: list[int] = []
        for row_number, row in self._page.rows.items():
            is_below = row_number > header.last_row and row_number not in self._repeated_header_rows
            if is_below and self._header_reader.may_be_header(row):
                next_header = self._read_header_within_cell_limit(row_number)
                if list_column_keys(next_header.headings_by_column) == list_column_keys(header.headings_by_column):
                    self._repeated_header_rows.update(range(row_number, next_header.last_row + 1))
                elif self._is_header(next_header, min_known_headings=2) and table_count < MAX_TABLES_PER_SHEET:
                    yield header, row_numbers
                    header = next_header
                    row_numbers = []
                    table_count += 1
            row_numbers.append(row_number)
        yield header, row_numbers

    def split_side_by_side(
        self, header: Header, row_numbers: Sequence[int]
    ) -> list[tuple["_TableFinder", Header, list[int]]]:
        """Split a table whose headings repeat to the right; return a finder, header and row numbers for each part."""
        start_columns = find_side_by_side_starts(header, self._name_spec.id)
        if not 0 < len(start_columns) < MAX_TABLES_SIDE_BY_SIDE:
            return []

        end_column = max(max(header.headings_by_column), *(max(self._page.rows[number]) for number in row_numbers)) + 1
        parts: list[tuple[_TableFinder, Header, list[int]]] = []
        for left, right in pairwise([1, *start_columns, end_column]):
            page = self._crop_page(header, row_numbers, range(left, right))
            groups = deepcopy(self._groups) if parts else self._groups
            finder = _TableFinder(
                page=page,
                field_specs=self._field_specs,
                saved_fields=self._saved_fields,
                header_cell_counter=self._header_cell_counter,
                groups=groups,
            )
            finder._repeated_header_rows = self._repeated_header_rows
            texts = {column: texts for column, texts in header.headings_by_column.items() if left <= column < right}
            part_header = finder._header_reader.build_header(header.first_row, header.last_row, texts)
            parts.append((finder, part_header, list(page.rows)))
        return [(finder, part_header, part_rows) for finder, part_header, part_rows in parts if part_rows]

    def _crop_page(self, header: Header, row_numbers: Sequence[int], columns: range) -> WorksheetPage:
        """Return the worksheet cut to these rows and columns, keeping titles and group rows outside the columns."""
        rows = {}
        for number in row_numbers:
            row = self._page.rows[number]
            if cropped_row := {column: cell for column, cell in row.items() if column in columns}:
                rows[number] = cropped_row
            elif number < header.first_row or parse_group_title_row(row, self._field_specs, columns.start):
                rows[number] = row
        merged_ranges = tuple(
            (top, left, bottom, right)
            for top, left, bottom, right in self._page.merged
            if top in rows and left in columns
        )
        return replace(self._page, rows=rows, merged=merged_ranges)

    def _read_header_within_cell_limit(self, number: int) -> Header:
        if max(next(self._header_cell_counter) for _ in self._page.rows[number]) > MAX_HEADER_CELLS:
            raise FileUnusable("too_many_headings", most=str(MAX_HEADER_CELLS))
        return self._header_reader.read_header_starting_at(number)

    def _is_header(self, header: Header, min_known_headings: int) -> bool:
        return (
            self._name_spec.id in header.fields_by_column.values()
            and header.recognized_heading_count >= min_known_headings
        )

    def _find_first_header(self) -> Header:
        """Find the header among the top rows, preferring a row with the name's heading and another known heading."""
        candidates: list[Header] = []
        for number in islice(self._page.rows, HEADINGS_WITHIN):
            header = self._read_header_within_cell_limit(number)
            if self._is_header(header, min_known_headings=2):
                return header
            candidates.append(header)

        for header in candidates:
            if self._is_header(header, min_known_headings=1) and not self._is_group_title_not_header(header):
                return header

        best_header = max(candidates, key=lambda header: header.recognized_heading_count)
        if best_header.recognized_heading_count > 1:
            return best_header  # the name's column is found by its cells
        return self._guess_header_by_width(candidates)

    def _guess_header_by_width(self, candidates: Sequence[Header]) -> Header:
        """Take the first wide row for the header. Return an empty header if that row looks like data."""
        rows = self._page.rows
        max_width = max(len(rows[header.first_row]) for header in candidates)
        wide_header = next(header for header in candidates if 3 * len(rows[header.first_row]) >= 2 * max_width)

        row = rows[wide_header.first_row]
        is_data = not wide_header.recognized_heading_count and (
            has_row_number(row)
            or any(self._name_spec.is_typical_cell_text(trim_name(cell.text)) for cell in row.values())
        )
        if is_data or self._is_group_title_not_header(wide_header):
            return Header(first_row=0, last_row=0, headings_by_column={}, fields_by_column={})
        return wide_header

    def _is_group_title_not_header(self, header: Header) -> bool:
        """Return whether a row that looks like a header is a group title, such as “Cụm số 1: gồm 3 đơn vị”."""
        text, *other_texts = (cell.text for cell in self._page.rows[header.first_row].values())
        is_name_heading = self._name_spec.id in header.fields_by_column.values() and not re.search(r"\d", text)
        return not (other_texts or is_name_heading) and bool(
            extract_field_values_from_titles([text], self._field_specs)
        )

    def read_table(
        self,
        guessed_header: Header,
        row_numbers: Sequence[int],
        mapping: TableMapping,
        guess_more_columns: ColumnGuesser | None,
    ) -> Table:
        """Read the rows with these ``row_numbers`` as a table under the ``guessed_header`` header, with the user's corrections."""
        header = guessed_header
        if mapping.header_row not in {None, guessed_header.first_row}:
            header = self._header_reader.read_header_containing_row(mapping.header_row or 0)
        body_row_numbers = [number for number in row_numbers if number > header.last_row]
        # The titles are read first, since the guesses of columns use their values.
        rows = [self._read_header_or_title_row(number, header) for number in row_numbers if number <= header.last_row]

        remembered_columns = find_remembered_fields(header.headings_by_column, self._saved_fields).keys()
        guessed_fields = self._guess_fields(header, body_row_numbers, remembered_columns, guess_more_columns)
        fields_by_column = self._correct_fields(guessed_fields, mapping, header, body_row_numbers)

        rows += self._classify_and_fill_body_rows(body_row_numbers, header, fields_by_column)
        self._fill_spanning_columns(rows, fields_by_column)
        if heading_values := self._read_values_from_name_heading(header, fields_by_column):
            rows = [replace(row, inherited_texts={**heading_values, **row.inherited_texts}) for row in rows]

        data_rows = (row for row in rows if not row.skip_reason)
        last_row = max((row.number for row in data_rows), default=header.last_row)
        if mapping.last_row is not None:
            _end_table_at_chosen_row(rows, last_row, mapping.last_row)

        return Table(
            sheet=self._page.title,
            mapping=mapping,
            header=header,
            guessed_header_row=guessed_header.first_row,
            guessed_fields_by_column=guessed_fields,
            fields_by_column=fields_by_column,
            rows=rows,
            guessed_last_row=last_row,
            skip_reason="hidden_sheet" if self._page.is_hidden else "",
            lacks_formatting=self._page.lacks_formatting,
            hidden_columns=self._page.hidden_columns,
            remembered_columns=remembered_columns & guessed_fields.keys(),
            comments=self._page.comments,
        )

    def _guess_fields(
        self,
        header: Header,
        body_row_numbers: Sequence[int],
        remembered_columns: Collection[int],
        guess_more_columns: ColumnGuesser | None,
    ) -> dict[int, str]:
        """Guess the field id of each column."""
        samples = self._sample_columns(body_row_numbers)
        guesses = guess_field_of_each_column(header, samples, self._field_specs, remembered_columns)
        if not guess_more_columns:
            return guesses

        title_values = self._read_values_above_first_row(body_row_numbers, guesses)
        more_guesses = guess_more_columns(header, samples, guesses, title_values)
        guesses |= {column: field_id for column, field_id in more_guesses.items() if column not in remembered_columns}
        return {column: field_id for column, field_id in guesses.items() if field_id != IGNORED}

    def _correct_fields(
        self, guesses: Mapping[int, str], mapping: TableMapping, header: Header, body_row_numbers: Sequence[int]
    ) -> dict[int, str]:
        """Return the field id of each column: the user's choice, or else the guess."""
        columns = {*header.headings_by_column, *guesses}
        for number in body_row_numbers:
            columns.update(self._page.rows[number])

        # A field without heading words comes only from titles, so no column can hold it.
        known_field_ids = {field_spec.id for field_spec in self._field_specs if field_spec.headings}
        fields = {}
        for column in sorted(columns):
            field_id = mapping.get_field(column) or guesses.get(column, "")
            if field_id in known_field_ids:
                fields[column] = field_id
        return fields

    def _fill_spanning_columns(self, rows: Sequence[SheetRow], fields: Mapping[int, str]) -> None:
        """Carry values down in the columns left of the name whose field may span several rows."""
        spanning_fields = {field_spec.id for field_spec in self._field_specs if field_spec.column_patterns.spans_rows}
        name_column = min((column for column in fields if fields[column] == self._name_spec.id), default=1)
        for column, field_id in fields.items():
            if column < name_column and field_id in spanning_fields:
                carry_values_down(rows, column)

    def _read_values_above_first_row(
        self, body_row_numbers: Sequence[int], fields_by_column: Mapping[int, str]
    ) -> dict[str, str]:
        """Return the values that the titles and the first group rows give to the first row of data."""
        name_column = min(
            (column for column in fields_by_column if fields_by_column[column] == self._name_spec.id), default=1
        )
        values = dict(self._groups.values)
        for row in (self._page.rows[number] for number in body_row_numbers):
            if group := parse_group_title_row(row, self._field_specs, name_column):
                values |= group.values
            elif not is_column_numbering(row):
                break
        return values

    def _read_values_from_name_heading(self, header: Header, fields_by_column: Mapping[int, str]) -> dict[str, str]:
        """Return the values that a heading such as “Tên tập thể” gives to the names below it."""
        texts = {
            header.headings_by_column.get(column, ())
            for column in fields_by_column
            if fields_by_column[column] == self._name_spec.id
        }
        if len(texts) != 1:
            return {}
        main_specs = [field_spec for field_spec in self._field_specs if field_spec.is_needed or field_spec.has_choices]
        return extract_field_values_from_titles(texts.pop(), main_specs)

    def _sample_columns(self, row_numbers: Sequence[int]) -> dict[int, list[str]]:
        """Collect the texts of each column from the first rows, preferring numbered rows."""
        width = max((len(self._page.rows[number]) for number in row_numbers), default=1)
        rows = [self._page.rows[number] for number in row_numbers[: SAMPLED_CELLS // width]]
        numbered_rows = [
            row
            for position, row in enumerate(rows)
            if has_row_number(row) and not (position == 0 and is_column_numbering(row))
        ]

        samples: dict[int, list[str]] = {}
        for row in numbered_rows or rows:
            for column, cell in row.items():
                if not (DITTO.fullmatch(cell.text) or column in self._page.hidden_columns):
                    samples.setdefault(column, []).append(cell.text.strip())
        return samples

    def _read_header_or_title_row(self, number: int, header: Header) -> SheetRow:
        """Read a row of the header, or a title above it."""
        row = self._page.rows[number]
        if number >= header.first_row and (header.fields_by_column or len(row) > 1):
            return SheetRow(number, row, "heading", self._groups.values)

        # These rows have no names, so the name's column is placed beyond the last cell.
        group = parse_group_title_row(row, self._field_specs, max(row) + 1)
        if group and group.level:  # Only a numbered group row has a level.
            self._groups.enter_row_group(group)
        else:
            texts = [cell.text for cell in row.values()]
            values = extract_field_values_from_titles(texts, self._field_specs)
            self._groups.add_title(values, texts, begins_table=bool(group and group.is_title))
        return SheetRow(number, row, "title", self._groups.values)

    def _classify_and_fill_body_rows(
        self, row_numbers: Sequence[int], header: Header, fields_by_column: Mapping[int, str]
    ) -> Iterator[SheetRow]:
        """Yield each row with the reason why it is skipped, if any, and with merged cells and dittos filled in."""
        past_year_columns = (
            column
            for column, texts in header.headings_by_column.items()
            if find_all(EARLIER_YEARS_HEADING, normalize_heading_text(" ".join(texts)))
        )
        columns_without_remarks = {*fields_by_column, *past_year_columns, *self._page.hidden_columns}
        classifier = RowClassifier(self._page, self._field_specs, fields_by_column)
        merged_cells_by_row = self._list_merged_values(fields_by_column)

        cells_above: Row = {}
        skip_reason = "heading"
        follows_note = False
        for row_number in row_numbers:
            own_cells = self._page.rows[row_number]
            cells = self._filled_rows[row_number]
            group = parse_group_title_row(own_cells, self._field_specs, classifier.name_column)
            if row_number in self._repeated_header_rows or (
                skip_reason == "heading" and is_column_numbering(own_cells)
            ):
                skip_reason = "heading"
                classifier.start_section()
            elif group:
                skip_reason = "part"
                classifier.start_section()
                self._groups.enter_row_group(group)
            elif not (skip_reason := classifier.classify(row_number, cells)):
                # The classifier found no reason to skip the row, so the row holds data.
                cells = fill_dittos_from_above(cells | merged_cells_by_row.get(row_number, {}), cells_above)
                cells_above |= cells
                skip_reason = self._detect_hidden_or_struck_row(
                    row_number, classifier.name_column, columns_without_remarks
                )
            elif skip_reason == "note":
                self._groups.add_note([cell.text for cell in own_cells.values()], follows_note=follows_note)
            follows_note = skip_reason == "note"
            yield SheetRow(row_number, cells, skip_reason, self._groups.values, labels=self._groups.labels)

    def _list_merged_values(self, fields_by_column: Mapping[int, str]) -> dict[int, Row]:
        """Copy each cell that is merged across a repeated field's columns into those columns; return them by row.

        An example is one award that is merged across the columns of three years.
        """
        repeated_fields = {
            field_spec.id
            for field_spec in self._field_specs
            if field_spec.column_patterns.split or field_spec.column_patterns.may_repeat
        }
        rows: dict[int, Row] = {}
        for top, left, bottom, right in self._page.merged:
            field_id = fields_by_column.get(left)
            if field_id not in repeated_fields:
                continue
            if covered_columns := [
                column for column in fields_by_column if left < column <= right and fields_by_column[column] == field_id
            ]:
                for number in range(top, bottom + 1):
                    rows.setdefault(number, {}).update(dict.fromkeys(covered_columns, self._page.rows[top][left]))
        return rows

    def _detect_hidden_or_struck_row(
        self, row_number: int, name_column: int, columns_without_remarks: Collection[int]
    ) -> str:
        """Return `hidden`, `withdrawn` or `struck` if the author has taken a row off the list, else ""."""
        if row_number in self._page.hidden_rows:
            return "hidden"
        remarks = (
            cell.text for column, cell in self._page.rows[row_number].items() if column not in columns_without_remarks
        )
        if any(match_whole(_WITHDRAWN, normalize_phrase(remark)) for remark in remarks):
            return "withdrawn"
        name_cell = self._filled_rows[row_number].get(name_column)
        return "struck" if self._page.is_struck(row_number) or (name_cell and name_cell.is_struck) else ""


def _end_table_at_chosen_row(rows: Iterable[SheetRow], guessed_last_row: int, chosen_last_row: int) -> None:
    """Skip the rows below the user's chosen last row, and import the rows up to it that were taken for footnotes."""
    for row in rows:
        if row.number > chosen_last_row and not row.skip_reason:
            row.skip_reason = "below"
        elif guessed_last_row < row.number <= chosen_last_row and row.skip_reason == "note":
            row.skip_reason = ""
