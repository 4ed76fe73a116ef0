"""Splits the rows of a spreadsheet of earlier awards into one entry per fact, whatever the table's layout.

A fact's year, award, decision and body may each stand in its cell, in another column, in a heading, or above the
table. The nearest place counts.
"""

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import chain

from api.features.history_import.labels import (
    AWARD,
    DECISION,
    DETAILS,
    FACTS,
    INITIATIVE,
    NAME,
    YEAR,
    is_result_heading,
    read_headings,
)
from api.features.history_import.row_facts import RowFacts, Slot
from suyton.adapters.spreadsheets.remarks import to_question_text
from suyton.adapters.spreadsheets.spreadsheet_format import RowPart
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table
from suyton.domain.record.earlier_awards import find_award_name
from suyton.domain.text.office_phrases import normalize_award_phrase
from suyton.domain.text.readings import Reading
from suyton.domain.text.reservations import says_not_granted, says_revoked


class HistoryLayout:
    """Divides the rows of one table into facts."""

    fields: Collection[str] = frozenset((*FACTS, *DETAILS))

    def __init__(self, table: Table, read_years: Callable[[str], Reading], answered: Collection[str]) -> None:
        self._table = table
        self._read_years = read_years
        columns = {column: name for column, name in table.columns.items() if name in self.fields}
        self._named = {c: read_headings(table.header.texts.get(c, ()), name == AWARD) for c, name in columns.items()}
        self._slots = [Slot(c, name, self._named[c]) for c, name in columns.items() if name in FACTS]
        details = {column: name for column, name in columns.items() if name in DETAILS}
        for column in details:
            if self._named[column] and not any(self._may_describe(column, slot) for slot in self._slots):
                self._slots.append(Slot(0, AWARD, self._named[column]))
        if not any(slot.kind == AWARD for slot in self._slots):  # a title or a group row may give the award
            self._slots.append(Slot(0, AWARD, {}))
        self._year_above = ""
        self._results = [
            c for c, texts in table.header.texts.items() if c not in table.columns and is_result_heading(texts)
        ]
        for name in DETAILS:
            self._assign_details(name, [column for column in details if details[column] == name])
        for slot in self._slots:
            slot.doubts = self._list_heading_doubts(slot, answered)

    def _list_heading_doubts(self, slot: Slot, answered: Collection[str]) -> list[str]:
        """List the heading that stops a slot's facts or was ``answered``, unless the user has chosen its field."""
        table = self._table
        columns = (slot.column, *chain(*slot.details.values()))
        guessed = (c for c in columns if not (table.mapping.get_field(c) or c in table.remembered_columns))
        headings = (to_question_text(" ".join(dict.fromkeys(table.header.texts.get(c, ())))) for c in guessed)
        doubts = [one for one in headings if one in answered or says_not_granted(one) or says_revoked(one)]
        return [] if table.header.is_template else doubts[:1]

    def _may_describe(self, column: int, slot: Slot) -> bool:
        """Return whether the year, award, decision and body in a column's headings agree with those of the slot."""
        return all(slot.named.get(name, "").startswith(text) for name, text in self._named[column].items())

    def _assign_details(self, name: str, columns: Sequence[int]) -> None:
        """Assign the columns of one detail field, such as the year, to slots: by heading, or else by position."""
        kinds = {INITIATIVE} if name == "scope" else FACTS
        owners = {c: [s for s in self._slots if s.kind in kinds and self._may_describe(c, s)] for c in columns}
        for column in columns:
            slots = owners[column]
            rivals = [other for other in columns if self._named[other] == self._named[column]]
            under = [slot for slot in slots if self._shares_top_heading(column, slot.column)]
            awards = [slot for slot in slots if slot.kind == AWARD]
            is_between = name in DECISION and bool(awards) and awards[0].column < column < awards[-1].column
            if under and (len(rivals) > 1 or name in DECISION):
                slots = under
            elif (len(rivals) > 1 or is_between) and len(slots) > 1 and all(slot.column for slot in slots):
                slots = _choose_by_position(column, rivals, slots)
            for slot in slots:
                slot.details.setdefault(name, []).append(column)

    def _shares_top_heading(self, column: int, other: int) -> bool:
        own, others = (self._table.header.texts.get(one, ()) for one in (column, other))
        return len(own) > 1 and len(others) > 1 and own[:-1] == others[:-1]

    def _apply_result(self, row: SheetRow, texts: Mapping[int, str]) -> tuple[list[Slot], Mapping[int, str]]:
        """Return a row's slots and texts, with the award in a column of results in place of the one considered."""
        found = [(c, award) for c in self._results if (award := _read_granted_award(texts.get(c, "")))]
        if not found:
            return self._slots, texts
        column, award = found[-1]
        granted = normalize_award_phrase(award)

        def describe(slot: Slot) -> str:
            own = texts.get(slot.column, "")
            return normalize_award_phrase(find_award_name(own) or slot.named.get(AWARD) or row.inherited.get(AWARD, ""))

        slots = [slot for slot in self._slots if slot.kind == AWARD]
        slots = [slot for slot in slots if slot.column in texts] or slots
        # “Giấy khen” replaces “Bằng khen”, not the emulation title beside it.
        old = max(slots, key=lambda one: (granted in describe(one), ("khen" in describe(one)) == ("khen" in granted)))
        if granted in describe(old) and not old.doubts:
            return self._slots, texts
        new = Slot(column, AWARD, {name: text for name, text in old.named.items() if name == YEAR}, old.details)
        return [new if slot is old else slot for slot in self._slots], {**texts, column: award}

    def split_row(self, row: SheetRow, texts: Mapping[int, str]) -> list[RowPart]:
        slots, texts = self._apply_result(row, texts)
        parts = RowFacts(self._table, row, texts, self._read_years).list_parts(slots)
        if not parts and self._table.mapping.rows.get(row.number):  # the user takes it in spite of its remark
            parts = RowFacts(self._table, row, texts, self._read_years, heeds_revocations=False).list_parts(slots)
        is_continued = not any(self._table.columns.get(column) == NAME for column in texts)
        for part in parts:
            if part.columns.get(AWARD) in self._results:
                part.guessed.add(AWARD)
            if is_continued and self._year_above and not part.texts[YEAR]:
                part.texts[YEAR] = self._year_above
                part.guessed.add(YEAR)
            self._year_above = part.texts[YEAR]
        return parts


def _read_granted_award(result: str) -> str:
    """Return the award that a result names. After a refusal, only the last clause can name one."""
    text = re.split(r"[,;\n]", result)[-1] if says_not_granted(result) else result
    return "" if says_not_granted(text) or says_revoked(text) else find_award_name(text)


def _choose_by_position(column: int, rivals: Sequence[int], slots: Sequence[Slot]) -> list[Slot]:
    """Choose the slots that a detail column describes: those to its left, or to its right if details come first."""
    if rivals[0] < slots[0].column and len(rivals) > 1:
        end = min((other for other in rivals if other > column), default=slots[-1].column + 1)
        chosen = [slot for slot in slots if column < slot.column < end]
    else:
        start = max((other for other in rivals if other < column), default=0)
        chosen = [slot for slot in slots if start < slot.column < column]
    return chosen or list(slots)
