"""Parses a bloc's own score table: “TT | Nội dung | Điểm tối đa”, in numbered parts.

A part becomes a group. A criterion is replaced by its sub-rows if their points add up to its own;
otherwise they only explain how it is scored.
"""

import csv
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, fields, replace
from decimal import Decimal
from io import BytesIO, StringIO
from itertools import takewhile
from typing import BinaryIO

from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.choice_lists import plain
from suyton.adapters.spreadsheets.headings import Heading
from suyton.adapters.spreadsheets.table_finding import SkippedRow, TableRow, find_table
from suyton.adapters.spreadsheets.workbook import read_worksheets
from suyton.domain.names import fold_for_search
from suyton.domain.round.score_table import CriterionKind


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
class CriteriaList:
    """The criteria of a table, and the skipped rows."""

    rows: tuple[TypedCriterion, ...] = ()
    passed: tuple[SkippedRow, ...] = ()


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


def read_criteria(content: BinaryIO) -> CriteriaList:
    """Parse the criteria in a spreadsheet file. Raises FileUnusable."""
    table = find_table(read_worksheets(content), HEADINGS, with_parts=True)
    if any("group" in row.places for row in table.rows):
        return CriteriaList(tuple(map(_read_row, table.rows)), table.passed)
    found = list(_unfold(table.rows, TypedCriterion()))
    return CriteriaList(
        tuple(one for one in found if isinstance(one, TypedCriterion)),
        (*(one for one in found if isinstance(one, SkippedRow)), *table.passed),
    )


def read_pasted(text: str) -> CriteriaList:
    """Parse cells pasted from a spreadsheet, or separated by ``|``. Raises FileUnusable.

    Without headings, two columns are name and maximum; three are code, name and maximum; and more
    are the fields of :class:`TypedCriterion`.
    """
    lines = csv.reader(StringIO(text, newline=""), delimiter="\t")
    rows = [cells[0].split("|") if len(cells) == 1 else cells for cells in lines]
    width = max((at for row in rows for at, cell in enumerate(row, 1) if cell.strip()), default=0)
    if not width:
        return CriteriaList()
    try:
        return read_criteria(_as_file(rows))
    except FileUnusable:
        if not 1 < width <= len(fields(TypedCriterion)):
            raise
    code, _, name, maximum, *_ = every = [one.words[0] for one in HEADINGS]
    usual = {2: [name, maximum], 3: [code, name, maximum]}
    return read_criteria(_as_file([usual.get(width, every), *rows]))


def _as_file(rows: Sequence[Sequence[str]]) -> BinaryIO:
    text = StringIO()
    csv.writer(text).writerows(rows)
    return BytesIO(f"sep=,\n{text.getvalue()}".encode())


_NUMBERED = re.compile(r"([IVX]+|[A-Za-zĐđ]|\d+(?:\.\d+)*)[.)/] +(.+)")
_POINTS = re.compile(r"\s*(điểm|đ|points?)$", re.IGNORECASE)


def _read_row(row: TableRow) -> TypedCriterion:
    cells = {name: " ".join(plain(cell.text).split()) for name, cell in row.cells.items()}
    typed = TypedCriterion(**cells)
    if not (typed.code and typed.name) and (both := _NUMBERED.fullmatch(typed.code + typed.name)):
        typed = replace(typed, code=both[1], name=both[2])
    code = typed.code.replace(",", ".")  # a spreadsheet turns 1.1 into the number 1,1
    code = code if "group" in row.places else code.strip(".)-+*– ")
    return replace(typed, code=code, maximum=_POINTS.sub("", typed.maximum))


_DEPTHS = ("[A-HĐ]", "[IVX]+", r"(?:[A-Z]+\.)?\d+", r"\w+\.\d+", r"\w+(\.\d+)+", ".+", "")
"""Numbering patterns, from the outermost level: A, II, 3, 3.1, 3.1.1, a, and none."""
_PARTS = 2
"""The number of outer levels that are parts."""
_KINDS = {
    "diem thuong": CriterionKind.BONUS,
    "diem cong": CriterionKind.BONUS,
    "diem tru": CriterionKind.DEDUCTION,
}


def _depth(row: TableRow) -> int:
    code = _read_row(row).code
    return next(at for at, form in enumerate(_DEPTHS) if re.fullmatch(form, code))


def _unfold(
    rows: Sequence[TableRow], above: TypedCriterion
) -> Iterator[TypedCriterion | SkippedRow]:
    """Flatten the rows under ``above`` into criteria and skipped rows."""
    for nth, (row, children) in enumerate(_branch(rows), start=1):
        own = _read_row(row)
        name = fold_for_search(own.name)
        kind = next((one.value for words, one in _KINDS.items() if name.startswith(words)), "")
        own = replace(
            own,
            code=".".join(filter(None, (above.code, _number_within(own.code, above) or str(nth)))),
            group=above.group,
            kind=own.kind if "kind" in row.cells else kind or above.kind,
        )
        points = sum(_points(one) for one, _ in _branch(children))
        if any(map(_points, children)) and _depth(row) < _PARTS:
            yield from _unfold(children, replace(own, group=own.name))
        elif points and _points(row) in {0, points}:
            yield from _unfold(children, own)
        elif own.maximum or "code" in row.cells:
            yield own
            yield from map(_pass_detail, children)
        else:
            yield from map(_pass_detail, (row, *children))


def _number_within(code: str, above: TypedCriterion) -> str:
    """Return a code relative to its parent: 3.1 under 3 is 1."""
    return code.rpartition(".")[2] if above.code else code


def _branch(rows: Sequence[TableRow]) -> Iterator[tuple[TableRow, Sequence[TableRow]]]:
    """Yield each top-level row with its descendants."""
    depths = list(map(_depth, rows))
    at = 0
    while at < len(rows):
        end = at + 1 + len(list(takewhile(depths[at].__lt__, depths[at + 1 :])))
        yield rows[at], rows[at + 1 : end]
        at = end


def _points(row: TableRow) -> Decimal:
    text = _read_row(row).maximum.replace(",", ".")
    return Decimal(text if re.fullmatch(r"\d+(\.\d+)?", text) else 0)


def _pass_detail(row: TableRow) -> SkippedRow:
    return SkippedRow(row.places["name"], _read_row(row).name, "detail")
