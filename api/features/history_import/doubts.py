"""Finds the titles, headings and remarks that make it doubtful whether a row's awards were really granted."""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from itertools import takewhile

from api.features.history_import.labels import NAME
from suyton.adapters.spreadsheets.column_guesses import NO_TICK, TICK
from suyton.adapters.spreadsheets.headings import normalize_heading_text
from suyton.adapters.spreadsheets.row_kinds import Labels, is_title
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table
from suyton.domain.features.history_import.grants import GrantReader, says_not_yet_granted
from suyton.domain.features.history_import.phrases import says_revoked
from suyton.domain.record.earlier_awards import count_awards
from suyton.domain.text.phrases import match_start

_OUTCOME = (
    "kết quả|tình trạng|trạng thái|ý kiến|kết luận|hội đồng|xét|thẩm định|(đã |được |không |chưa |có )*"
    "((phê )?duyệt|công nhận|đạt|quyết định|q[đd]|khen|tặng)"
)
"""Begins the heading of a column that says what became of each row. Over ticks, it may stand anywhere."""
_REMARK = "ghi chú|chú thích|lưu ý|nhận xét|diễn giải|note|lý do(?! (khen|tặng|được))"
_MOST_REMARKS_ASKED = 20
"""A column with more remarks that are not understood is one question."""
_LONGEST_OUTCOME = 8
"""A cell with more words describes an achievement."""
_MARK = r"\(\*+\)|\*+|[¹²³]|\(\d\)"
_FOOTNOTE = re.compile(rf"(?:^|(?<=[:;.]))\s*(({_MARK}).+?)(?=$|[;.] *(?:{_MARK}))", re.MULTILINE)
"""A note that begins with a mark, such as “(*) Chưa ký”. One cell may hold several."""


class GrantDoubts:
    """Finds the texts in one table that suggest an award was not granted, so that the user can be asked about them."""

    def __init__(self, table: Table, grants: GrantReader) -> None:
        self._table, self._grants = table, grants
        self._list_label_doubts = cache(self._find_doubt_of_each_label)
        unread = table.header.texts.keys() - table.columns.keys() - set(table.hidden_columns)
        self._outcomes = {c: self._has_any_granted_outcome(c) for c in unread if self._is_outcome_column(c)}
        """Whether each column of outcomes says of any row that it was granted."""
        self._remarks = {c: self._count_unknown_remarks(c) for c in self._list_remark_columns()}
        self._comments: dict[int, list[str]] = {}
        for row_number, text in table.comments:
            self._comments.setdefault(row_number, []).append(text)
        self._footnotes = self._find_footnotes()
        self._shared = [] if table.header.is_template else list(self._list_table_doubts())[:1]

    def _get_heading(self, column: int) -> str:
        return " ".join(dict.fromkeys(self._table.header.texts.get(column, ())))

    def _has_heading(self, column: int, pattern: str) -> bool:
        return any(match_start(pattern, normalize_heading_text(text)) for text in self._table.header.texts[column])

    def _collect_texts(self, column: int) -> set[str]:
        return {row.cells[column].text.strip() for row in self._table.rows if column in row.cells and not row.reason}

    def _is_outcome_column(self, column: int) -> bool:
        has_only_ticks = all(TICK.fullmatch(text) or NO_TICK.fullmatch(text) for text in self._collect_texts(column))
        return self._has_heading(column, f".*\\b({_OUTCOME})" if has_only_ticks else _OUTCOME)

    def _has_any_granted_outcome(self, column: int) -> bool:
        texts = self._collect_texts(column)
        return any(not self._find_outcome_doubt(column, text) for text in texts if _is_short(text))

    def _list_remark_columns(self) -> set[int]:
        table = self._table
        filled = {column for row in table.rows if not row.reason for column in row.cells}
        unread = filled - table.columns.keys() - self._outcomes.keys()
        return {c for c in unread if c not in table.header.texts or self._has_heading(c, f".*\\b({_REMARK})")}

    def _count_unknown_remarks(self, column: int) -> int:
        return sum(map(self._is_unknown_remark, self._collect_texts(column)))

    def _is_unknown_remark(self, text: str) -> bool:
        """Return whether a remark is not understood, or names an award that may differ from its row's award."""
        return len(text) > 1 and (not self._grants.is_grant(text) or count_awards(text) > 0)

    def _find_footnotes(self) -> dict[str, str]:
        """Map each mark that a data row carries to its footnote."""
        rows = self._table.rows
        notes = [*(row.text for row in rows if row.reason), *self._comments.get(0, ())]
        by_mark = {mark: text for note in notes for text, mark in _FOOTNOTE.findall(note)}
        used = {mark for row in rows if by_mark and not row.reason for mark in re.findall(_MARK, row.text)}
        return {mark: text for mark, text in by_mark.items() if mark in used}

    def _list_table_doubts(self) -> Iterator[str]:
        """Yield those of the sheet name, name column heading and footer notes that suggest no award was granted."""
        table = self._table
        if self._grants.is_doubtful_remark(table.sheet):
            yield table.sheet
        yield from filter(
            says_not_yet_granted, (self._get_heading(c) for c in table.columns if table.columns[c] == NAME)
        )
        below = takewhile(lambda row: row.reason, reversed(table.rows))
        rows = (row.text for row in below if _is_note(row) and not is_title(row.text))
        for note in (*rows, *self._comments.get(0, ())):
            is_about_some_rows = any(footnote in note for footnote in self._footnotes.values())
            if (says_not_yet_granted(note) or says_revoked(note)) and not (
                is_about_some_rows or self._grants.is_grant(note)
            ):
                yield note

    def list_heading_doubts(self, fact_column: int, detail_columns: Iterable[int]) -> list[str]:
        """List the doubtful headings of a fact's columns, except those whose field the user has chosen."""
        table = self._table

        def get_heading(column: int) -> str:
            is_chosen = table.mapping.get_field(column) or column in table.remembered_columns
            return "" if is_chosen or table.header.is_template else self._get_heading(column)

        if not self._grants.is_grant(heading := get_heading(fact_column)):
            return [heading]
        return list(filter(self._grants.is_doubtful_remark, map(get_heading, detail_columns)))[:1]

    def list_row_doubts(self, row: SheetRow, texts: Mapping[int, str], *, has_decision: bool) -> list[str]:
        """List the texts that cast doubt on a whole row, except a cell that revokes it: such a row is skipped."""
        remarks = filter(None, (self._find_cell_doubt(column, text, has_decision) for column, text in texts.items()))
        empty = (f"{self._get_heading(c)}: –" for c, is_used in self._outcomes.items() if is_used and c not in texts)
        footnotes = (self._footnotes.get(mark, "") for mark in re.findall(_MARK, row.text)) if self._footnotes else ()
        notes = filter(self._is_unknown_remark, (*footnotes, *self._comments.get(row.number, ())))
        return [
            *self._list_label_doubts(row.labels),
            *(one for one in remarks if not says_revoked(one)),
            *empty,
            *notes,
        ]

    def _find_doubt_of_each_label(self, labels: Labels) -> list[str]:
        """List texts that suggest a row's award was not granted: at most one per set of titles, group row and note."""
        titles, *groups, note = labels
        doubtful = [
            [] if self._table.header.is_template else [one for one in titles if not self._grants.is_grant(one)],
            *([one for one in group if not self._grants.is_grant(one)] for group in groups),
            list(filter(self._grants.is_doubtful_remark, note)),
        ]
        doubtful[0] += self._shared
        return [max(texts, key=says_not_yet_granted) for texts in doubtful if texts]

    def _find_cell_doubt(self, column: int, text: str, has_decision: bool) -> str:
        """Return the text to ask the user about if a non-imported cell suggests the award was not granted, else "".

        If the row has no decision number, a remark that is not fully understood also counts as a doubt.
        """
        if column in self._outcomes and _is_short(text):
            return self._find_outcome_doubt(column, text)
        if column not in self._remarks:
            return text if column not in self._table.columns and _is_short(text) and says_not_yet_granted(text) else ""
        if self._grants.is_doubtful_remark(text):
            return text
        if has_decision or not self._is_unknown_remark(text):
            return ""
        return text if self._remarks[column] <= _MOST_REMARKS_ASKED else f"{self._get_heading(column)}: …"

    def _find_outcome_doubt(self, column: int, text: str) -> str:
        heading = self._get_heading(column)
        if TICK.fullmatch(text) or NO_TICK.fullmatch(text):
            is_granted = bool(TICK.fullmatch(text)) != says_not_yet_granted(heading)
            return "" if is_granted else f"{heading}: {text}"
        return "" if self._grants.is_grant(text) else text


def _is_note(row: SheetRow) -> bool:
    """Return whether a row is a note or a total.

    A note that names a year or an award was classified as a group row, so group rows that read as sentences count
    too.
    """
    is_sentence = row.text.endswith(".") or bool(match_start(_REMARK, normalize_heading_text(row.text)))
    return row.reason in {"note", "total"} or (row.reason == "part" and is_sentence)


def _is_short(text: str) -> bool:
    return len(text.split()) <= _LONGEST_OUTCOME
