"""Parses a bloc's own score table: “TT | Nội dung | Điểm tối đa”, in numbered parts.

A part becomes a group. A criterion is replaced by its sub-rows if their points add up to its own;
otherwise they only explain how it is scored. Rows that share a merged cell of points form one criterion.
Sub-rows that are grades, such as “tốt” and “khá”, are alternatives and never add up. A sign marks a bonus or a deduction.
"""

import re
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from decimal import Decimal
from io import BytesIO
from itertools import groupby
from typing import BinaryIO

from suyton.adapters.spreadsheets.builder import WorkbookBuilder, format_cell_reference
from suyton.adapters.spreadsheets.cells import DisplayedValue, FileUnusable, WorksheetPage
from suyton.adapters.spreadsheets.criteria_phrases import (
    are_alternative_grades,
    list_criterion_kinds_in_name,
    read_points_in_name,
    read_signed_points,
)
from suyton.adapters.spreadsheets.headings import Heading
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table, find_tables
from suyton.adapters.spreadsheets.workbook import read_worksheets
from suyton.domain.names import fold_for_search, normalize_typed_text
from suyton.domain.round.score_table import CriterionKind
from suyton.domain.text.written_points import parse_points


@dataclass(frozen=True)
class SkippedRow:
    """A part of the file that did not become a criterion."""

    place: str
    text: str
    why: str
    """A wording key under ``passed_as``."""


@dataclass(frozen=True)
class TypedCriterion:
    """A criterion as it was typed, not yet validated."""

    code: str = ""
    group: str = ""
    name: str = ""
    maximum: str = ""
    kind: str = CriterionKind.POINTS.value
    evidence: str = ""

    @property
    def is_blank(self) -> bool:
        return not (self.code or self.name or self.maximum)


@dataclass(frozen=True)
class TypedScoreTable:
    """The criteria of a table, and the rows, columns and points that were left out."""

    rows: tuple[TypedCriterion, ...] = ()
    passed: tuple[SkippedRow, ...] = ()
    bonus_maximum: Decimal = Decimal(0)


_NAMES = ("Nội dung", "Tiêu chí", "Tên tiêu chí", "Nội dung thi đua", "Nội dung tiêu chí",
          "Tiêu chí thi đua", "Tiêu chí đánh giá", "Nội dung đánh giá", "Criterion")  # fmt: skip
_MAXIMA = ("Điểm tối đa", "Điểm chuẩn", "Thang điểm", "Tối đa", "Điểm", "Maximum")
HEADINGS = (
    Heading("code", ("TT", "STT", "Số TT", "Mã", "Mã tiêu chí", "Code")),
    Heading("group", ("Nhóm", "Group")),
    Heading("name", _NAMES, is_needed=True),
    Heading("maximum", _MAXIMA, is_needed=True),
    Heading("kind", ("Loại", "Kind")),
    Heading("evidence", ("Minh chứng", "Evidence")),
)


def read_criteria(content: BinaryIO) -> TypedScoreTable:
    """Parse the criteria in a spreadsheet file. Raises FileUnusable."""
    return _read_criteria_from_worksheets(read_worksheets(content))


def parse_pasted_criteria(text: str) -> TypedScoreTable:
    """Parse cells pasted from a spreadsheet, or separated by ``|``. Raises FileUnusable.

    Without headings, two columns are name and maximum; three are code, name and maximum; and more
    are the fields of :class:`TypedCriterion`.
    """
    pages = read_worksheets(BytesIO(f"sep=\t\n{text}".encode())) if text.strip() else ()
    rows = [
        dict(enumerate(row[1].text.split("|"), start=1))
        if list(row) == [1]
        else {column: cell.text for column, cell in row.items()}
        for page in pages
        for row in page.rows.values()
    ]
    width = max((column for row in rows for column in row if row[column].strip()), default=0)
    if not width:
        return TypedScoreTable()
    try:
        return _read_criteria_from_worksheets(_build_worksheet_from_rows(rows))
    except FileUnusable:
        if not 1 < width <= len(fields(TypedCriterion)):
            raise
    code, _, name, maximum, *_ = every = [heading.words[0] for heading in HEADINGS]
    usual = {2: [name, maximum], 3: [code, name, maximum]}.get(width, every)
    return _read_criteria_from_worksheets(_build_worksheet_from_rows([dict(enumerate(usual, start=1)), *rows]))


def _build_worksheet_from_rows(rows: Sequence[dict[int, str]]) -> tuple[WorksheetPage, ...]:
    book = WorkbookBuilder()
    book.start_sheet("")
    for number, row in enumerate(rows, start=1):
        for column, text in row.items():
            book.add_cell(number, column, DisplayedValue(text))
    return book.build()


_LEVELS = ("[A-HĐ]", "[IVX]+", r"(?:[A-Z]+\.)?\d+", r"\w+\.\d+", r"\w+(\.\d+)+", ".+", "")
"""Numbering patterns, from the outermost level: A, II, 3, 3.1, 3.1.1, a, and none."""
_PART_LEVELS = 2
"""The number of outer levels that are parts."""


@dataclass(frozen=True)
class _Line:
    """A row of the table: a part, a criterion, or guidance on scoring."""

    typed: TypedCriterion
    place: str
    filled: Container[str]
    """The fields for which it has a cell of its own."""
    level: int
    points: Decimal
    """0 if it has none, or they are not understood."""
    signed_kind: str
    """The kind that a plus or minus before its points gives, or ""."""
    points_place: str
    """The merged cell that holds its points, or else the row's own place."""
    is_bulleted: bool

    def to_criterion(self, default_kind: str = CriterionKind.POINTS.value) -> TypedCriterion:
        """Convert the row to a criterion. If the points' sign contradicts the stated kind, keep both as typed."""
        stated = self.typed.kind if "kind" in self.filled else ""
        if stated and self.signed_kind and list_criterion_kinds_in_name(stated, is_part=True) != [self.signed_kind]:
            sign = "-" if self.signed_kind == CriterionKind.DEDUCTION else ""
            return replace(self.typed, maximum=sign + self.typed.maximum)
        return replace(self.typed, kind=self.signed_kind or stated or default_kind)

    def to_skipped_row(self, why: str) -> SkippedRow:
        sign = {CriterionKind.BONUS.value: "+", CriterionKind.DEDUCTION.value: "-"}.get(self.signed_kind, "")
        return SkippedRow(self.place, f"{self.typed.name} {sign}{self.typed.maximum}".strip(), why)


def _read_criteria_from_worksheets(pages: Sequence[WorksheetPage]) -> TypedScoreTable:
    tables = find_tables(pages, HEADINGS)
    read = [table for table in tables if table.should_be_imported and _has_needed_columns(table)]
    if not read:
        needed = ", ".join(f"“{heading.words[0]}”" for heading in HEADINGS if heading.is_needed)
        raise FileUnusable("other_list", columns=needed)
    merged = {
        format_cell_reference(page.title, left, top): bottom for page in pages for top, left, bottom, _ in page.merged
    }
    lines = [_parse_criterion_row(table, row, merged) for table in read for row in table.rows if _is_criterion_row(row)]
    lines, joined = _join_lines_that_share_points(lines)
    has_groups = any(table.has_field("group") for table in read)
    found = list(
        _list_criteria_of_flat_table(lines) if has_groups else _flatten_nested_criteria(lines, TypedCriterion())
    )
    found += joined
    found += (skipped for table in tables for skipped in _list_skipped_rows_and_columns(table))
    rows = tuple(item for item in found if isinstance(item, TypedCriterion))
    passed = tuple(item for item in found if isinstance(item, SkippedRow))
    return TypedScoreTable(rows, passed, _find_bonus_maximum(lines, rows))


def _find_bonus_maximum(lines: Sequence[_Line], rows: Sequence[TypedCriterion]) -> Decimal:
    """Return the points of the part that lists the bonuses, or else the sum of all bonuses."""
    bonuses = (row for row in rows if CriterionKind.BONUS in list_criterion_kinds_in_name(row.kind, is_part=True))
    total = sum((parse_points(row.maximum) or Decimal(0) for row in bonuses), Decimal(0))
    limit = sum(
        line.points or read_points_in_name(line.typed.name)
        for line, _ in _group_rows_under_top_level(lines)
        if list_criterion_kinds_in_name(line.typed.name, is_part=True) == [CriterionKind.BONUS]
    )
    return min(total, Decimal(limit)) if limit else total


def _has_needed_columns(table: Table) -> bool:
    known = table.header.fields.values()
    return all(heading.id in known for heading in HEADINGS if heading.is_needed)


_NUMBER_OF = re.compile(r"tong so (?!diem\b)[a-z]")
"""A criterion that begins like a total: “Tổng số hồ sơ giải quyết đúng hạn”."""


def _is_criterion_row(row: SheetRow) -> bool:
    if row.reason == "total":
        return bool(_NUMBER_OF.match(fold_for_search(next(iter(row.cells.values())).text.strip())))
    return row.reason in {"", "part"}


def _list_skipped_rows_and_columns(table: Table) -> Iterator[SkippedRow]:
    """Yield one item for a table that is skipped entirely, or else one for each skipped row and column."""
    if not (table.should_be_imported and _has_needed_columns(table)):
        yield _build_skipped_row(table.rows[0], table.reason or "sheet")
        return
    if table.lacks_formatting:
        yield _build_skipped_row(table.rows[0], "formatting")
    for row in table.rows:
        if not _is_criterion_row(row) and row.reason not in {"title", "heading"}:
            yield _build_skipped_row(row, "note" if row.reason == "blank" else row.reason)
    read = _map_fields_to_first_column(table).values()
    unread = {
        column: cell
        for row in reversed(table.rows)
        if _is_criterion_row(row)
        for column, cell in row.cells.items()
        if column not in {*read, _find_points_in_other_column(table, row)[0]}
    }
    for column, cell in sorted(unread.items()):
        yield SkippedRow(cell.place, " ".join(table.header.texts.get(column, [cell.text])), "column")


def _build_skipped_row(row: SheetRow, why: str) -> SkippedRow:
    return SkippedRow(next(iter(row.cells.values())).place, row.text, why)


def _map_fields_to_first_column(table: Table) -> dict[str, int]:
    return {name: column for column, name in sorted(table.columns.items(), reverse=True)}


_NUMBERED = re.compile(r"([IVX]+|[A-Za-zĐđ]|\d+(?:\.\d+)*)[.)/] +(.+)")
_BULLETS = tuple("-–+*•")


def _parse_criterion_row(table: Table, row: SheetRow, merged: Mapping[str, int]) -> _Line:
    """Parse a row. ``merged`` maps the first cell of each merged range to its last row."""
    columns = _map_fields_to_first_column(table)
    cells = {name: row.cells[column] for name, column in columns.items() if column in row.cells}
    place = format_cell_reference(table.sheet, columns.get("name", 1), row.number)
    has_merged_points = "maximum" in cells and row.number <= merged.get(cells["maximum"].place, 0)
    typed = TypedCriterion(**{name: " ".join(normalize_typed_text(cell.text).split()) for name, cell in cells.items()})
    if not (typed.code and typed.name) and (both := _NUMBERED.fullmatch(typed.code + typed.name)):
        typed = replace(typed, code=both[1], name=both[2])
    code = typed.code.replace(",", ".")  # a spreadsheet turns 1.1 into the number 1,1
    code = code if "group" in columns else code.strip(".)-+*– ")
    column, kind_of_column = _find_points_in_other_column(table, row)
    typed = replace(typed, maximum=row.cells[column].text.strip()) if column else typed
    signed = read_signed_points(typed.maximum)
    points, signed_kind = signed or (Decimal(0), "")
    maximum = f"{points.normalize():f}".replace(".", ",") if signed else typed.maximum
    return _Line(
        typed=replace(typed, code=code, maximum=maximum),
        place=place,
        filled=cells.keys(),
        level=next(level for level, pattern in enumerate(_LEVELS) if re.fullmatch(pattern, code)),
        points=points,
        signed_kind=signed_kind or kind_of_column,
        points_place=cells["maximum"].place if has_merged_points else place,
        is_bulleted=typed.code.startswith(_BULLETS) or typed.name.startswith(_BULLETS),
    )


def _find_points_in_other_column(table: Table, row: SheetRow) -> tuple[int, str]:
    """Return the column, such as “Điểm trừ”, that has the points of a row without a maximum, and its kind."""
    if _map_fields_to_first_column(table)["maximum"] not in row.cells:
        for column in sorted(row.cells.keys() - table.columns.keys()):
            kinds = list_criterion_kinds_in_name(" ".join(table.header.texts.get(column, ())), is_part=True)
            if len(kinds) == 1:
                return column, kinds[0]
    return 0, ""


def _join_lines_that_share_points(lines: Sequence[_Line]) -> tuple[list[_Line], list[SkippedRow]]:
    """Join the rows that share one merged points cell into the first row; also return the rows that were joined.

    Bulleted rows below a row without a bullet are not joined, but kept as its scoring guidance.
    """
    kept: list[_Line] = []
    joined: list[SkippedRow] = []
    for _, (first, *others) in groupby(lines, key=lambda line: line.points_place):
        names = [first.typed.name]
        evidence = first.typed.evidence
        guidance = []
        for line in others:
            evidence = evidence or line.typed.evidence
            if line.is_bulleted and not first.is_bulleted:
                typed = TypedCriterion(name=line.typed.name)
                guidance.append(
                    replace(line, typed=typed, filled=(), level=len(_LEVELS), points=Decimal(0), signed_kind="")
                )
            elif line.typed.name not in {"", names[-1]}:  # a merged name repeats in each of its rows
                names.append(line.typed.name)
                joined.append(SkippedRow(line.place, line.typed.name, "shared_points"))
        typed = replace(first.typed, name="; ".join(filter(None, names)), evidence=evidence)
        kept += [replace(first, typed=typed), *guidance]
    return kept, joined


def _list_criteria_of_flat_table(lines: Sequence[_Line]) -> Iterator[TypedCriterion | SkippedRow]:
    """Read a table that names each criterion's group in a column."""
    for line in lines:
        yield line.to_criterion() if line.typed.code or line.typed.maximum else line.to_skipped_row("detail")


def _flatten_nested_criteria(lines: Sequence[_Line], parent: TypedCriterion) -> Iterator[TypedCriterion | SkippedRow]:
    """Flatten the lines under ``parent`` into criteria and skipped rows."""
    for position, (line, children) in enumerate(_group_rows_under_top_level(lines), start=1):
        is_part = line.level < _PART_LEVELS
        kinds = list_criterion_kinds_in_name(
            line.typed.name, is_part=is_part or any(child.points for child in children)
        )
        typed = line.to_criterion(kinds[0] if len(kinds) == 1 else parent.kind)
        own_code = typed.code.rpartition(".")[2] if parent.code else typed.code  # 3.1 under 3 is 1
        typed = replace(
            typed, code=".".join(filter(None, (parent.code, own_code or str(position)))), group=parent.group
        )
        if len(kinds) > 1:
            yield line.to_skipped_row("both_kinds")
        yield from _flatten_line(line, typed, children)


def _flatten_line(
    line: _Line, typed: TypedCriterion, children: Sequence[_Line]
) -> Iterator[TypedCriterion | SkippedRow]:
    """Yield a row as one criterion with its scoring guidance, or else yield the criteria nested under the row."""
    # A bonus or a deduction under an ordinary line with points of its own is no share of those.
    shares = [child for child in children if not line.points or child.signed_kind in {"", typed.kind}]
    direct = [child for child, _ in _group_rows_under_top_level(children) if child in shares]
    points = sum(child.points for child in direct)
    adds_up = line.points in {0, points}
    has_points = any(child.points or re.search(r"\d", child.typed.maximum) for child in shares)
    if points and typed.kind != CriterionKind.DEDUCTION and _are_grades(direct):
        best = max(direct, key=lambda child: child.points)
        yield replace(typed, maximum=typed.maximum or best.typed.maximum)
        yield from (child.to_skipped_row("grade") for child in children)
    elif line.level < _PART_LEVELS and has_points:
        if points and not adds_up:
            yield line.to_skipped_row("part_points")
        yield from _flatten_nested_criteria(children, replace(typed, group=typed.name))
    elif (points and adds_up) or (has_points and typed.kind != CriterionKind.POINTS and not line.signed_kind):
        if _may_be_grades(direct) and typed.kind == CriterionKind.POINTS:
            yield line.to_skipped_row("divided")
        yield from _flatten_nested_criteria(children, typed)
    elif typed.maximum or "code" in line.filled:
        bonuses = [child for child in children if child.signed_kind == CriterionKind.BONUS != typed.kind]
        yield typed
        yield from _flatten_nested_criteria(bonuses, typed)
        yield from (child.to_skipped_row("detail") for child in children if child not in bonuses)
    else:
        yield from (detail.to_skipped_row("detail") for detail in (line, *children))


def _may_be_grades(lines: Sequence[_Line]) -> bool:
    """Return whether the rows may be alternative grades: unnumbered, with strictly rising or falling points."""
    points = [line.points for line in lines]
    is_graded = len(set(points)) == len(points) > 1 and sorted(points) in (points, points[::-1])
    return is_graded and not any(line.typed.code[-1:].isdigit() for line in lines)


def _are_grades(lines: Sequence[_Line]) -> bool:
    return len({line.points for line in lines}) == len(lines) and are_alternative_grades(
        [one.typed.name for one in lines]
    )


def _group_rows_under_top_level(lines: Sequence[_Line]) -> list[tuple[_Line, list[_Line]]]:
    """List each outermost line with its descendants."""
    branches: list[tuple[_Line, list[_Line]]] = []
    for line in lines:
        if branches and line.level > branches[-1][0].level:
            branches[-1][1].append(line)
        else:
            branches.append((line, []))
    return branches
