"""Finds a table's headings, and guesses what each column holds from them and from its cells."""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache

from suyton.adapters.spreadsheets.cells import Merged, Row, WorksheetPage
from suyton.adapters.spreadsheets.mapping import IGNORED
from suyton.domain.names import fold_for_search

MAX_HEADER_ROWS = 3
MAX_HEADING_LENGTH = 200


@dataclass(frozen=True)
class Clues:
    """Patterns and tests that identify a field's spreadsheet column when its heading is not an exact match."""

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
    spans_rows: bool = False
    """Whether a value left of the name may be written only in the first row of its group."""
    split: Callable[[str], Sequence[str]] | None = None
    """Splits a cell into its values, if a row may have several. Each makes an entry of its own."""
    date_field: str = ""
    """If a date counts as a tick, as a date of birth under “Nam” or “Nữ” does: the field that gets the date."""
    outranks_fallbacks: Callable[[str, str], object] | None = None
    """Given a heading and a cell, returns whether that column holds the name rather than a fallback."""


@dataclass(frozen=True)
class Heading:
    """A field to find in a spreadsheet, by its id in our template's hidden row or by its column's heading."""

    id: str
    words: tuple[str, ...]
    is_needed: bool = False
    """Whether every row needs this field. The first needed field is the row's name."""
    clues: Clues = Clues()
    has_choices: bool = False

    def is_typical_cell_text(self, text: str) -> bool:
        return bool(self.clues.recognize and self.clues.recognize(text))

    def extract_value_from_title(self, text: str) -> str:
        return self.clues.read_label(text) if self.clues.read_label else ""


@dataclass(frozen=True)
class Header:
    """The rows of headings above a table."""

    first_row: int
    last_row: int
    texts: Mapping[int, tuple[str, ...]]
    """Each column's headings, from top to bottom."""
    fields: Mapping[int, str]
    """The field id of each column whose heading is known."""

    @property
    def recognized_heading_count(self) -> int:
        """The number of known headings, including that of a column of row numbers."""
        numbering = any(is_row_number_heading(texts[0]) for texts in self.texts.values())
        return len(set(self.fields.values())) + numbering


@lru_cache(maxsize=4096)
def normalize_heading_text(text: str) -> str:
    """Reduce a text to lowercase words without accents, dropping what stands in brackets."""
    start = text[:MAX_HEADING_LENGTH]
    return " ".join(re.findall(r"\w+", fold_for_search(re.sub(r"\(.*?\)", " ", start))))


def strip_bullet(text: str) -> str:
    """Remove a number or a bullet from the beginning of a name."""
    return re.sub(r"^(\d{1,3}[.)/]|[a-zđ][.)]|[-–+•]) ", "", text)


def is_row_number_heading(text: str) -> bool:
    return normalize_heading_text(text) in {"tt", "stt", "so tt", "so thu tu", "thu tu", "no"}


def get_name_heading(headings: Sequence[Heading]) -> Heading:
    return next(heading for heading in headings if heading.is_needed)


def list_column_keys(texts: Mapping[int, tuple[str, ...]]) -> dict[int, str]:
    """Return a key for each heading that stays the same when columns are added or moved."""
    seen: Counter[str] = Counter()
    keys = {}
    for column in sorted(texts):
        words = normalize_heading_text(" ".join(texts[column]))
        seen[words] += 1
        keys[column] = f"{words}#{seen[words]}"
    return keys


def find_side_by_side_starts(header: Header, name_field: str) -> list[int]:
    """List the columns at which the headings begin again: the name's heading, and at least one beside it."""
    words = {column: normalize_heading_text(" ".join(texts)) for column, texts in header.texts.items()}
    first = min((c for c in header.fields.keys() & words.keys() if header.fields[c] == name_field), default=0)
    starts = []
    for column in sorted(words):
        if 0 < first < column and words[column] == words[first] != words.get(column - 1):
            left = 0
            while first - left - 1 in words and words[first - left - 1] == words.get(column - left - 1):
                left += 1
            right = next((step for step in range(1, column - first) if words.get(first + step) != words[first]), 0)
            if left or (right and first + right in words and words[first + right] == words.get(column + right)):
                starts.append(column - left)
    return [start for start in starts if start > first]


class HeaderReader:
    """Reads rows of one worksheet as headings."""

    def __init__(self, page: WorksheetPage, headings: Sequence[Heading], saved: Mapping[str, str]) -> None:
        self._rows, self._headings, self._saved = page.rows, headings, saved
        self._name = get_name_heading(headings)
        self._name_words = set(map(normalize_heading_text, self._name.words))
        self._any_heading = re.compile("|".join(map(_build_heading_prefix_regex, headings)))
        self._merged: dict[int, list[Merged]] = {}
        for area in page.merged:
            self._merged.setdefault(area[0], []).append(area)

    def may_be_header(self, row: Row) -> bool:
        """Return whether a row is worth reading as headings. This is cheap enough for every row."""
        first = next(iter(row.values())).text
        return not first[:1].isdigit() and (
            is_row_number_heading(first)
            or any(normalize_heading_text(cell.text) in self._name_words for cell in row.values())
        )

    def read_header_containing_row(self, number: int) -> Header:
        """Read the header to which a row belongs, whether as its upper or its lower row."""
        above = self.read_header_starting_at(number - 1)
        return above if above.last_row >= number and number in self._rows else self.read_header_starting_at(number)

    def read_header_starting_at(self, first_row: int) -> Header:
        ids = {heading.id for heading in self._headings}
        cells = self._rows.get(first_row, {})
        by_id = {column: cell.text for column, cell in cells.items() if cell.text in ids}
        if self._name.id in by_id.values():  # our template: hidden ids above the headings
            return Header(first_row, first_row + 1, self._read_headings_by_column(first_row + 1, first_row + 1), by_id)
        last = self._find_last_row(first_row)
        texts = self._read_headings_by_column(first_row, last)
        return Header(first_row, last, texts, self.match_columns_to_fields(texts))

    def _find_last_row(self, first: int) -> int:
        if len(self._rows.get(first, {})) < 2:
            return first
        lowest = first + MAX_HEADER_ROWS - 1
        last = min(max((area[2] for area in self._merged.get(first, ())), default=first), lowest)
        while last < lowest and self._is_subheading(first, last + 1):
            last += 1
        return last

    def _is_subheading(self, first: int, number: int) -> bool:
        """Return whether a row holds subheadings under unmerged spanning headings, as in pasted cells and CSV."""
        lower = self._rows.get(number, {})
        filled = {column for above in range(first, number) for column in self._rows.get(above, {})}
        if len(lower) < 2 or min(lower) <= min(filled) or lower.keys() <= filled:
            return False
        fields = self.match_columns_to_fields(self._read_headings_by_column(first, number - 1))
        return not any(
            cell.text.strip().lower() == "x"
            or (fields.get(column) == self._name.id and not _matches_normalized_text(self._name.clues.parts, cell.text))
            for column, cell in lower.items()
        )

    def _read_headings_by_column(self, first: int, last: int) -> dict[int, tuple[str, ...]]:
        texts: dict[int, tuple[str, ...]] = {}
        for number in range(first, last + 1):
            row = self._rows.get(number, {})
            own = {column: " ".join(cell.text.split()) for column, cell in row.items()}
            for _, left, _, right in self._merged.get(number, ()):
                if left in row:
                    own |= dict.fromkeys(range(left, min(right, left + 100) + 1), own[left])
            below = {c for lower in range(number + 1, last + 1) for c in self._rows.get(lower, {})}
            for column in sorted(below - own.keys()):
                if column - 1 in own and texts.get(column) == texts.get(column - 1):
                    own[column] = own[column - 1]
            for column, text in own.items():
                texts[column] = (*texts.get(column, ()), text)
        return dict(sorted(texts.items()))

    def match_columns_to_fields(self, texts: Mapping[int, tuple[str, ...]]) -> dict[int, str]:
        """Give each column the field that its heading fits best."""
        ids = {IGNORED, *(heading.id for heading in self._headings)}
        keys = list_column_keys(texts if self._saved else {}).items()
        fields = {column: self._saved[key] for column, key in keys if self._saved.get(key) in ids}
        likely = [c for c in texts if any(self._any_heading.match(normalize_heading_text(t)) for t in texts[c])]
        ranked = sorted(
            (rank, position, column)
            for position, heading in enumerate(self._headings)
            for column in likely
            if (rank := min(_rank_heading(heading, texts[column]), default=None))
        )
        for _, position, column in ranked:
            heading = self._headings[position]
            is_continued = fields.get(column - 1) == heading.id and (texts[column - 1] == texts[column])
            is_part = _matches_normalized_text(heading.clues.parts, texts[column][-1])
            if heading.id not in fields.values() or heading.clues.split or is_continued or is_part:
                fields.setdefault(column, heading.id)
        for pattern in self._name.clues.fallbacks:
            if self._name.id not in fields.values():
                found = (column for column in texts if _matches_normalized_text(pattern, texts[column][-1]))
                fields |= dict.fromkeys(found, self._name.id)
        return fields


def _matches_normalized_text(pattern: str, text: str) -> bool:
    return bool(pattern and re.fullmatch(pattern, normalize_heading_text(text)))


def _build_heading_prefix_regex(heading: Heading) -> str:
    """Build a pattern that matches at least the beginning of every text that fits a field."""
    patterns = (*map(normalize_heading_text, heading.words), heading.clues.pattern, heading.clues.parts)
    return "|".join(rf"(?:{pattern})\b" for pattern in patterns if pattern)


def _rank_heading(heading: Heading, texts: Sequence[str]) -> Iterator[tuple[int, int, int]]:
    """Yield a rank for each way in which a column's headings fit a field. Lower is better."""
    known = list(map(normalize_heading_text, heading.words))
    for height, text in enumerate(map(normalize_heading_text, reversed(texts))):
        for position, words in enumerate(known):
            if text == words:
                yield height, 0, position
            elif words.count(" ") > 1 and text.startswith(f"{words} "):  # “Đơn vị” is not “Đơn vị tính”
                yield height, 1, position
        if _matches_normalized_text(heading.clues.parts, text):
            yield height, 0, len(known)
        if heading.clues.pattern and re.match(rf"(?:{heading.clues.pattern})\b", text):
            yield height, 2, 0


# --- guesses from the cells ---

_TICK = re.compile(r"[(\[]?(?:[x×✗✘✓✔✅√☑☒v+*]|0?1|có|đề nghị)[)\].]?", re.IGNORECASE)
"""A tick under a heading that is a value."""
_DATE = re.compile(r"[\d/.-]{4,10}")
UNCLEAR_MARK = " → "
"""Joins such a heading and a cell that is no tick, in the question about them."""
_NO_TICK = re.compile(r"[0☐–—-]|không", re.IGNORECASE)
_PAST = re.compile(r"\b(da (duoc|dat|nhan|khen)|nam truoc|cac nam|gan nhat|qua trinh|lien ke)\b")


def is_date_or_year(text: str) -> bool:
    return bool(_DATE.fullmatch(text))


def convert_tick_to_heading_value(heading: Heading, column_headings: Sequence[str], cell_text: str) -> str:
    """Return the value of a cell in a column of choices. A tick stands for the column's heading."""
    if _NO_TICK.fullmatch(cell_text):
        return ""
    if not (column_headings and cell_text):
        return cell_text
    both = " ".join(column_headings[-2:])  # such as “Bằng khen” above “Thủ tướng”
    is_split = heading.is_typical_cell_text(both) or heading.is_typical_cell_text(column_headings[-2:][0])
    value = both if is_split else column_headings[-1]
    if _TICK.fullmatch(cell_text):
        return value
    if heading.clues.date_field:
        return value if is_date_or_year(cell_text) else cell_text
    is_unclear = _is_value_of_field(heading, value) and not _is_value_of_field(heading, cell_text)
    return value + UNCLEAR_MARK + cell_text if is_unclear else cell_text


def _is_value_of_field(heading: Heading, text: str) -> bool:
    return bool(heading.is_typical_cell_text(text) or heading.extract_value_from_title(text))


def guess_field_of_each_column(
    header: Header, samples: Mapping[int, Sequence[str]], headings: Sequence[Heading], saved: Mapping[str, str]
) -> dict[int, str]:
    """Return the field id of each column, judging by its heading and by samples of its cells."""
    fields = dict(header.fields)
    settled = {column for column, key in list_column_keys(header.texts).items() if key in saved}
    samples = {column: cells for column, cells in samples.items() if column not in settled}
    for heading in headings:
        if heading.has_choices:
            ticked = (c for c in samples if _is_tick_box_column(heading, header.texts.get(c, ()), samples[c]))
            fields |= dict.fromkeys(ticked, heading.id)
        if heading.clues.split:
            columns = [c for c in fields.keys() - settled if fields[c] == heading.id]
            fields |= dict.fromkeys(_find_earlier_year_columns(header, columns), IGNORED)
    name = get_name_heading(headings).id
    _move_name_to_people_column(fields, headings, header, samples)
    _add_unheaded_name_columns(fields, name, header, samples)
    for heading in headings:
        if heading.id not in fields.values():
            column = _guess_column_from_cell_values(heading, name, fields, header, samples)
            fields |= {column: heading.id} if column else {}
    return {column: fields[column] for column in sorted(fields) if fields[column] != IGNORED}


def _is_tick_box_column(heading: Heading, texts: Sequence[str], cells: Sequence[str]) -> bool:
    """Return whether a column has a value of the field as its heading, and ticks as its cells."""
    if any(map(is_row_number_heading, texts)):  # “TT” is also short for “tập thể”
        return False
    ticks = sum(any(mark.fullmatch(cell) for mark in (_TICK, _NO_TICK, _DATE)) for cell in cells)
    names = (*texts[-2:], " ".join(texts[-2:]))
    # One tick is enough for an award, whose other marks are then asked about.
    is_marked = ticks > 0 if heading.clues.split else 2 * ticks > len(cells)
    return is_marked and any(_is_value_of_field(heading, text) for text in names)


def _find_earlier_year_columns(header: Header, columns: Sequence[int]) -> Iterator[int]:
    """Yield those columns of one field that list what was received in earlier years."""
    words = {column: normalize_heading_text(" ".join(header.texts.get(column, ()))) for column in columns}
    years = {column: max(re.findall(r"\b20\d\d\b", words[column]), default="") for column in columns}
    proposed = {column for column in columns if "de nghi" in words[column]}
    for column in words.keys() - proposed:
        is_older = years[column] and (proposed or years[column] < max(years.values()))
        if is_older or _PAST.search(words[column]):
            yield column


def _move_name_to_people_column(
    fields: dict[int, str], headings: Sequence[Heading], header: Header, samples: Mapping[int, Sequence[str]]
) -> None:
    """Move the name from a column such as “Đơn vị” to a column of people, whatever its heading."""
    name = get_name_heading(headings)
    outranks, named = name.clues.outranks_fallbacks, [column for column in fields if fields[column] == name.id]
    if not outranks or len(named) != 1 or named[0] not in samples:
        return
    texts = header.texts.get(named[0], ())
    others = [heading.id for heading in headings if any(_rank_heading(heading, texts))]
    if not others or name.id in others:
        return
    for column in sorted(samples.keys() - fields.keys()):
        words = normalize_heading_text(" ".join(header.texts.get(column, ())))
        if 2 * sum(bool(outranks(words, cell)) for cell in samples[column]) > len(samples[column]):
            fields.update({named[0]: others[0], column: name.id})
            return


def _add_unheaded_name_columns(
    fields: dict[int, str], name: str, header: Header, samples: Mapping[int, Sequence[str]]
) -> None:
    """Add columns without a heading that continue the name, as an unmerged “Họ và tên” has."""
    for column in sorted(samples):
        if column not in header.texts and fields.get(column - 1) == name:
            cells = samples[column]
            if 2 * sum((cell.istitle() or cell.isupper()) and cell.count(" ") < 4 for cell in cells) > len(cells):
                fields[column] = name


def _guess_column_from_cell_values(
    heading: Heading, name: str, fields: Mapping[int, str], header: Header, samples: Mapping[int, Sequence[str]]
) -> int:
    """Return the free column whose cells are most typical of a field, or 0 if none is."""
    is_name_split = sum(field == name for field in fields.values()) > 1
    shares = {}
    for column, cells in samples.items():
        words = normalize_heading_text(" ".join(header.texts.get(column, ())))
        if column in fields:  # “Ông” and “Bà” may have a column under the name's heading
            is_free = is_name_split and fields[column] == name and heading.has_choices
        else:
            is_free = not words or heading.has_choices or heading.id == name
        if is_free and not _PAST.search(words):
            shares[column] = sum(heading.is_typical_cell_text(strip_bullet(c)) for c in cells) / len(cells)
    # Of equal columns, the name is the first; a proposed award follows those of earlier years.
    order = sorted(shares, reverse=heading.id != name)
    best = max(order, key=shares.__getitem__, default=0)
    return best if best and shares[best] >= 0.5 else 0
