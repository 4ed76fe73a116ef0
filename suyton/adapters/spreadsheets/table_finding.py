"""Finds a table in an office's own workbook, and separates its rows from the text around it.

There may be a letterhead above it, and totals, notes and signatures below. Further worksheets with
the same columns continue it. Skipped rows are reported, so nothing is dropped silently.
"""

import re
import unicodedata
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from suyton.adapters.spreadsheets.cells import Cell, FileUnusable, Row, WorksheetPage
from suyton.adapters.spreadsheets.old_letters import guess_legacy_encoding
from suyton.adapters.spreadsheets.workbook import place
from suyton.domain.names import fold_for_search

HEADINGS_WITHIN = 30
"""How many non-empty rows at the top of a worksheet are searched for headings."""


@dataclass(frozen=True)
class Heading:
    """A column to find, by its id in our template's hidden row or by its heading text."""

    id: str
    words: tuple[str, ...]
    is_needed: bool = False
    """Whether a table needs this column to match."""


@dataclass(frozen=True)
class TableRow:
    cells: Mapping[str, Cell]
    """The non-empty cells, by column id."""
    places: Mapping[str, str]
    """The cell reference of each column, including empty cells."""


@dataclass(frozen=True)
class SkippedRow:
    """A non-empty row that was skipped because it is not part of the list."""

    place: str
    text: str
    why: str
    """A wording key under ``passed_as``: ``total``, ``part``, ``note``, ``detail``, ``sheet``."""


@dataclass(frozen=True)
class FoundTable:
    """The data rows and skipped rows of all matching worksheets."""

    rows: tuple[TableRow, ...]
    passed: tuple[SkippedRow, ...]


def find_table(pages: Iterable[WorksheetPage], headings: Sequence[Heading], *, with_parts: bool = False) -> FoundTable:
    """Find the table. Raises FileUnusable if no worksheet has its headings.

    With ``with_parts``, section headings are returned as rows too.
    """
    rows: list[TableRow] = []
    passed: list[SkippedRow] = []
    needed = [one.id for one in headings if one.is_needed]
    is_found = False
    for page in map(_decode_legacy_text, pages):
        if head := _find_head(page, headings):
            is_found = True
            for row, skipped in _classify_rows(_fill_down(page), *head, needed):
                if skipped is None or (with_parts and skipped.why == "part"):
                    rows.append(row)
                else:
                    passed.append(skipped)
        elif not _has_our_choices(page):
            passed.append(_skip_row(next(iter(page.rows.values())), "sheet"))
    if not is_found:
        required = ", ".join(f"“{one.words[0]}”" for one in headings if one.is_needed)
        raise FileUnusable("other_list", columns=required)
    return FoundTable(tuple(rows), tuple(passed))


def _has_our_choices(page: WorksheetPage) -> bool:
    """Return whether this is a template's worksheet of drop-down choices."""
    return page.title in {"Danh mục", "Options"} and 1 not in page.rows.get(1, {})


def _skip_row(row: Row, why: str) -> SkippedRow:
    cells = list(row.values())
    return SkippedRow(cells[0].place, " ".join(cell.text.strip() for cell in cells), why)


def _decode_legacy_text(page: WorksheetPage) -> WorksheetPage:
    rows = {
        number: {at: replace(cell, text=guess_legacy_encoding(cell.text)) for at, cell in row.items()}
        for number, row in page.rows.items()
    }
    return replace(page, rows=rows)


# --- its headings ------------------------------------------------------------------------------------


def _find_head(page: WorksheetPage, headings: Sequence[Heading]) -> tuple[int, Mapping[str, int]] | None:
    """Return the last heading row and each column's index, or None if none match."""
    best: tuple[int, Mapping[str, int]] | None = None
    top = list(page.rows)[:HEADINGS_WITHIN]
    for number in top:
        named = {cell.text.strip(): at for at, cell in page.rows[number].items()}
        ids = {one.id: named[one.id] for one in headings if one.id in named}
        if all(one.id in ids for one in headings if one.is_needed):
            return (number + 1, ids)  # the row of ids is above the headings
        # Headings may take two rows, the upper one spanning several columns.
        for last in (number, number + 1):
            found = _match(_join_heads(page, number, last), headings)
            if found and (best is None or len(found) > len(best[1])):
                best = (last, found)
    return best


def _join_heads(page: WorksheetPage, first: int, last: int) -> dict[int, str]:
    """Return each column's heading, from the lowest of these rows that has one."""
    heads: dict[int, str] = {}
    for number in range(first, last + 1):
        heads |= {at: cell.text for at, cell in page.rows.get(number, {}).items()}
    return heads


def _match(heads: Mapping[int, str], headings: Sequence[Heading]) -> dict[str, int]:
    """Map column ids to their indexes; empty if a required heading is missing."""
    free = {at: _fold(text) for at, text in heads.items()}
    found: dict[str, int] = {}
    for fits in (str.__eq__, str.startswith):
        for one in headings:
            known = [_fold(words) for words in one.words]
            if fits is str.startswith:  # “Hình thức khen thưởng đề nghị”, yet not “Tên viết tắt”
                known = [words for words in known if words.count(" ") > 1]
            at = next((at for words in known for at in free if fits(free[at], words)), None)
            if one.id not in found and at is not None:
                found[one.id] = at
                del free[at]
    return found if all(one.id in found for one in headings if one.is_needed) else {}


def _fold(words: str) -> str:
    return " ".join(re.findall(r"\w+", fold_for_search(re.sub(r"\(.*?\)", " ", words))))


# --- its rows ------------------------------------------------------------------------------------------


def _fill_down(page: WorksheetPage) -> WorksheetPage:
    """Copy each vertically merged cell into all the rows that it spans."""
    rows = dict(page.rows)
    for top, left, bottom, _ in page.merged:
        if cell := page.rows.get(top, {}).get(left):
            for number in range(top + 1, bottom + 1):
                if number in rows:  # otherwise empty rows stay empty
                    rows[number] = {left: cell, **rows[number]}
    return replace(page, rows=rows)


_TOTAL = re.compile(r"(tổng cộng|tổng số|tổng điểm|total)\b|(tổng|cộng)\W*(\d.*)?$")
_BELOW = re.compile(
    r"(ghi chu|chu thich|luu y|noi nhan|nguoi lap|lap bieu|xac nhan|tm|kt|tl|tuq|note)\b"
    r"|.*\bngay .* thang .* nam\b"
)
"""Words with which notes and signatures begin."""
_COUNTED = re.compile(r"\(?(\d{1,2}|[a-z])\)?( *=.*)?", re.IGNORECASE)
"""A number under a heading: 1, (2), A, (5) = (3) + (4)."""
_PART = re.compile(r"([IVX]+|[A-ZĐ])(?:[.)/-]+ *(\w.*)?)?$", re.DOTALL)
"""The start of a section heading: “II. Khối các trường”, or “II” in the number column."""


def _classify_rows(
    page: WorksheetPage, last: int, columns: Mapping[str, int], needed: Sequence[str]
) -> Iterator[tuple[TableRow, SkippedRow | None]]:
    """Yield each row below the headings, with a SkippedRow if it is not data."""
    across = {(top, left) for top, left, _, right in page.merged if right > left}
    before = last
    has_ended = False
    for number, row in page.rows.items():
        if number <= last:
            continue
        cells = {name: row[at] for name, at in columns.items() if at in row}
        # A single cell after an empty row is no longer part of the table.
        has_ended = len(row) == 1 and (has_ended or last < before < number - 1)
        before = number
        if number <= last + 2 and len(row) > 1 and _is_numbering(row):
            continue
        if not cells and (len(row) > 1 or next(iter(row.values())).text.strip().isdigit()):
            continue  # notes beside the table, or a numbered row that nobody has filled in
        at = next(iter(row))
        why = ""
        if is_total(row):
            why = "total"
        elif len(needed) == 1 or not all(name in cells for name in needed):
            is_alone = len(row) == 1 and (has_ended or not cells or (number, at) in across)
            begins_as = _read_beginning(row) if at <= columns[needed[0]] else ""
            why = begins_as or ("note" if is_alone else "")
        places = {name: place(page.title, column, number) for name, column in columns.items()}
        yield TableRow(cells, places), _skip_row(row, why) if why else None


def _is_numbering(row: Row) -> bool:
    return all(_COUNTED.fullmatch(cell.text.strip()) for cell in row.values())


def _read_beginning(row: Row) -> str:
    """Classify a row by its first cell as ``part``, ``note``, or "" for neither."""
    first, *others = (cell.text.strip() for cell in row.values())
    part = _PART.match(first)
    if part and len(others) == (0 if part[2] else 1):
        return "part"
    return "note" if _BELOW.match(_fold(first)) else ""


def is_total(row: Row) -> bool:
    """Return whether a row is labelled as a total."""
    first = next(iter(row.values())).text.strip().casefold()
    return bool(_TOTAL.match(unicodedata.normalize("NFC", first)))
