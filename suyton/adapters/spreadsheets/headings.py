"""Finds a table's headings, and the fields that they name."""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache

from suyton.adapters.spreadsheets.cells import Merged, Row, WorksheetPage
from suyton.domain.names import fold_for_search
from suyton.domain.text.phrases import compile_phrase, match_start, match_whole, normalize_phrase

MAX_HEADER_ROWS = 3
MAX_HEADING_LENGTH = 200


@dataclass(frozen=True)
class Clues:
    """Patterns and tests that identify a field's spreadsheet column when its heading is not an exact match.

    The patterns are written as `suyton.domain.text.phrases` describes.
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
    repeats: bool = False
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
    doubtful: frozenset[int] = frozenset()
    """Those columns whose heading has no accents, and is known only if they are added."""
    hidden: frozenset[int] = frozenset()
    is_template: bool = False
    """Whether the table is our own template."""

    @property
    def recognized_heading_count(self) -> int:
        """The number of known headings, including that of a column of row numbers."""
        numbering = any(is_row_number_heading(texts[0]) for texts in self.texts.values())
        return len(set(self.fields.values())) + numbering


@lru_cache(maxsize=4096)
def normalize_heading_text(text: str) -> str:
    """Reduce a text to lowercase words, dropping any text in brackets."""
    return normalize_phrase(re.sub(r"\(.*?\)", " ", text[:MAX_HEADING_LENGTH]))


def is_row_number_heading(text: str) -> bool:
    return _matches_normalized_text("s?tt|số tt|(số )?thứ tự|no", text)


def get_name_heading(headings: Sequence[Heading]) -> Heading:
    return next(heading for heading in headings if heading.is_needed)


def list_column_keys(texts: Mapping[int, tuple[str, ...]]) -> dict[int, str]:
    """Return a key for each heading that stays the same when columns are added or moved."""
    seen: Counter[str] = Counter()
    keys = {}
    for column in sorted(texts):
        words = normalize_heading_text(" ".join(texts[column]))
        seen[words] += 1
        keys[column] = f"{words}@{seen[words]}"
    return keys


def find_remembered_fields(texts: Mapping[int, tuple[str, ...]], saved: Mapping[str, str]) -> dict[int, str]:
    """Return the fields that were chosen for these headings in earlier spreadsheets."""
    if not saved:
        return {}
    # Up to version 1.1, keys had no accents and another separator.
    folded = {normalize_phrase(key.replace("#", " ")): name for key, name in saved.items() if "#" in key}
    keys = list_column_keys(texts).items()
    found = {column: saved.get(key) or folded.get(normalize_phrase(fold_for_search(key))) for column, key in keys}
    return {column: name for column, name in found.items() if name}


def find_side_by_side_starts(header: Header, name_field: str) -> list[int]:
    """List the columns at which a second table starts, because the name's heading and a neighbour of it repeat."""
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
        self._rows = page.rows
        self._headings = headings
        self._saved = saved
        self._name = get_name_heading(headings)
        self._hidden_columns = page.hidden_columns
        self._name_words = _join_words(self._name)
        self._any_heading = "|".join(filter(None, map(_build_heading_prefix_regex, headings)))
        self._merged: dict[int, list[Merged]] = {}
        for area in page.merged:
            self._merged.setdefault(area[0], []).append(area)

    def may_be_header(self, row: Row) -> bool:
        """Return whether a row is worth reading as headings. This is cheap enough for every row."""
        first = next(iter(row.values())).text
        return not first[:1].isdigit() and (
            is_row_number_heading(first)
            or any(_matches_normalized_text(self._name_words, cell.text) for cell in row.values())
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
            shown = {column: name for column, name in by_id.items() if column not in self._hidden_columns}
            texts = self._read_headings_by_column(first_row + 1, first_row + 1)
            return Header(first_row, first_row + 1, texts, shown, is_template=True)
        last = self._find_last_row(first_row)
        texts = self._read_headings_by_column(first_row, last)
        return self.build_header(first_row, last, texts)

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
        fields = self.build_header(first, number - 1, self._read_headings_by_column(first, number - 1)).fields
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

    def build_header(self, first_row: int, last_row: int, texts: Mapping[int, tuple[str, ...]]) -> Header:
        """Give each visible column the field that its heading fits best."""
        shown = {c: own for c, own in _drop_gender_headings(texts).items() if c not in self._hidden_columns}
        ids = {heading.id for heading in self._headings}
        remembered = find_remembered_fields(texts, self._saved).items()
        fields = {column: name for column, name in remembered if name in ids and column in shown}
        likely = [c for c in shown if any(match_start(self._any_heading, normalize_heading_text(t)) for t in shown[c])]
        ranked = sorted(
            (rank, position, column)
            for position, heading in enumerate(self._headings)
            for column in likely
            if (rank := min(rank_heading(heading, shown[column]), default=None))
        )
        doubtful: set[int] = set()
        for (lacks_accents, height, *_), position, column in ranked:
            heading = self._headings[position]
            own = shown[column]
            others = {c for c in fields if fields[c] == heading.id}
            is_continued = column - 1 in others and shown[column - 1] == own
            is_part = height < 0 or _matches_normalized_text(heading.clues.parts, own[-1])
            is_own_heading = not height or any(one.extract_value_from_title(own[-1]) for one in self._headings)
            may_repeat = heading.clues.split or (heading.clues.repeats and is_own_heading)
            is_free = (
                not others or is_continued or is_part or (may_repeat and (not lacks_accents or others <= doubtful))
            )
            if is_free and column not in fields:
                fields[column] = heading.id
                doubtful |= {column} if lacks_accents else set()
        for pattern in self._name.clues.fallbacks:
            if self._name.id not in fields.values():
                found = (
                    column for column in shown if shown[column] and _matches_normalized_text(pattern, shown[column][-1])
                )
                fields |= dict.fromkeys(found, self._name.id)
        return Header(
            first_row=first_row,
            last_row=last_row,
            texts=texts,
            fields=fields,
            doubtful=frozenset(doubtful),
            hidden=self._hidden_columns,
        )


def _drop_gender_headings(texts: Mapping[int, tuple[str, ...]]) -> dict[int, tuple[str, ...]]:
    """Drop the heading “Nam” (male) if it is next to “Nữ” (female), so that it is not read as “Năm” (year)."""
    women = {column for column in texts if _matches_normalized_text("nữ", texts[column][-1])}
    men = {
        next((c for c in (column - 1, column + 1) if c in texts and normalize_heading_text(texts[c][-1]) == "nam"), 0)
        for column in women
    }
    return {column: own[:-1] if column in men else own for column, own in texts.items()}


def _matches_normalized_text(pattern: str, text: str) -> bool:
    return bool(pattern and match_whole(pattern, normalize_heading_text(text)))


def _join_words(heading: Heading) -> str:
    return "|".join(map(normalize_heading_text, heading.words))


def _build_heading_prefix_regex(heading: Heading) -> str:
    """Build a pattern that matches at least the beginning of every text that fits a field."""
    return "|".join(filter(None, (_join_words(heading), heading.clues.pattern, heading.clues.parts)))


def rank_heading(heading: Heading, texts: Sequence[str]) -> Iterator[tuple[bool, int, int, int]]:
    """Yield a sort key for each of a field's patterns that matches a column's headings. Lower is better.

    The key's first item is True if the heading matches only when accents are ignored.
    """
    known = list(map(normalize_heading_text, heading.words))
    patterns = [
        *((f"{words}$", 0, position) for position, words in enumerate(known)),
        # “Đơn vị” is not “Đơn vị tính”.
        *((f"{words} ", 1, position) for position, words in enumerate(known) if words.count(" ") > 1),
        *([(f"(?:{heading.clues.parts})$", 0, len(known))] if heading.clues.parts else []),
        *([(heading.clues.pattern, 2, 0)] if heading.clues.pattern else []),
    ]
    for height, text in enumerate(map(normalize_heading_text, reversed(texts))):
        for pattern, closeness, position in patterns:
            if match_start(pattern, text):
                yield (
                    not compile_phrase(pattern).match(text),
                    -height if heading.clues.has_subheadings else height,
                    closeness,
                    position,
                )
