"""Splits the rows of a spreadsheet of earlier awards into one entry per fact, whatever the table's layout.

A fact's year, award, decision and body may each stand in its cell, in another column, in a heading, or above the
table. The nearest place counts.
"""

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import chain

from suyton.adapters.spreadsheets.remarks import to_question_text
from suyton.adapters.spreadsheets.spreadsheet_format import RowPart
from suyton.adapters.spreadsheets.tables import SheetRow, Table
from suyton.domain.record.award_text_parsing import find_award_name
from suyton.domain.text.award_guessing import normalize_award_phrase
from suyton.domain.text.parse_results import Reading
from suyton.domain.text.refusal_phrases import says_not_granted, says_revoked
from suyton.imports.earlier_awards.heading_parsing import (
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
from suyton.imports.earlier_awards.row_fact_parsing import RowFacts, Slot


class HistoryRowSplitter:
    """Divides the rows of one table into facts."""

    fields: Collection[str] = frozenset((*FACTS, *DETAILS))

    def __init__(self, table: Table, read_years: Callable[[str], Reading], answered_remarks: Collection[str]) -> None:
        """Make a slot for each column of awards, ratings or initiatives, and attach the columns of its details."""
        self._table = table
        self._read_years = read_years
        self._year_above = ""
        self._result_columns = [
            column
            for column, headings in table.header.headings_by_column.items()
            if column not in table.fields_by_column and is_result_heading(headings)
        ]

        self._heading_values: dict[int, dict[str, str]] = {}
        self._slots: list[Slot] = []
        detail_columns = []
        for column, field_id in table.fields_by_column.items():
            if field_id in self.fields:
                headings = table.header.headings_by_column.get(column, ())
                self._heading_values[column] = read_headings(headings, is_award_column=field_id == AWARD)
            if field_id in FACTS:
                self._slots.append(Slot(column, field_id, self._heading_values[column]))
            if field_id in DETAILS:
                detail_columns.append(column)
        self._add_slots_without_column(detail_columns)

        for field_id in DETAILS:
            self._assign_details(
                field_id, [column for column in detail_columns if table.fields_by_column[column] == field_id]
            )
        for slot in self._slots:
            slot.doubtful_headings = self._list_doubtful_headings(slot, answered_remarks)

    def _add_slots_without_column(self, detail_columns: Sequence[int]) -> None:
        """Add a slot for each award that has no column of its own."""
        for column in detail_columns:
            if self._heading_values[column] and not any(self._may_describe(column, slot) for slot in self._slots):
                self._slots.append(Slot(column=0, fact_field=AWARD, heading_values=self._heading_values[column]))
        if not any(slot.fact_field == AWARD for slot in self._slots):  # a title or a group row may give the award
            self._slots.append(Slot(column=0, fact_field=AWARD, heading_values={}))

    def _list_doubtful_headings(self, slot: Slot, answered_remarks: Collection[str]) -> list[str]:
        """List the first heading of a slot that says “not granted” or “revoked”, or that the user has answered for.

        Skip the columns whose field the user chose, now or in an earlier import.
        """
        table = self._table
        columns = (slot.column, *chain(*slot.detail_columns.values()))
        guessed_columns = (
            column for column in columns if not (table.mapping.get_field(column) or column in table.remembered_columns)
        )
        headings = (
            to_question_text(" ".join(dict.fromkeys(table.header.headings_by_column.get(column, ()))))
            for column in guessed_columns
        )
        doubtful_headings = [
            heading
            for heading in headings
            if heading in answered_remarks or says_not_granted(heading) or says_revoked(heading)
        ]
        return [] if table.header.is_template else doubtful_headings[:1]

    def _may_describe(self, column: int, slot: Slot) -> bool:
        """Return whether the year, award, decision and body in a column's headings agree with those of the slot."""
        return all(
            slot.heading_values.get(field_id, "").startswith(text)
            for field_id, text in self._heading_values[column].items()
        )

    def _assign_details(self, field_id: str, columns: Sequence[int]) -> None:
        """Assign the columns of one detail field, such as the year, to slots: by heading, or else by position."""
        fact_fields = {INITIATIVE} if field_id == "scope" else FACTS
        for column in columns:
            slots = [
                slot for slot in self._slots if slot.fact_field in fact_fields and self._may_describe(column, slot)
            ]
            rival_columns = [
                other_column
                for other_column in columns
                if self._heading_values[other_column] == self._heading_values[column]
            ]
            slots_under_same_heading = [slot for slot in slots if self._shares_top_heading(column, slot.column)]
            award_slots = [slot for slot in slots if slot.fact_field == AWARD]
            is_between_awards = (
                field_id in DECISION and bool(award_slots) and award_slots[0].column < column < award_slots[-1].column
            )

            has_rivals = len(rival_columns) > 1  # The list includes this column.
            if slots_under_same_heading and (has_rivals or field_id in DECISION):
                slots = slots_under_same_heading
            elif (has_rivals or is_between_awards) and len(slots) > 1 and all(slot.column for slot in slots):
                slots = _choose_by_position(column, rival_columns, slots)

            for slot in slots:
                slot.detail_columns.setdefault(field_id, []).append(column)

    def _shares_top_heading(self, column: int, other_column: int) -> bool:
        headings = self._table.header.headings_by_column.get(column, ())
        other_headings = self._table.header.headings_by_column.get(other_column, ())
        return len(headings) > 1 and len(other_headings) > 1 and headings[:-1] == other_headings[:-1]

    def _apply_result(self, row: SheetRow, texts_by_column: Mapping[int, str]) -> tuple[list[Slot], Mapping[int, str]]:
        """Return a row's slots and texts, replacing the proposed award if a result column names the granted one."""
        columns_and_awards = []
        for column in self._result_columns:
            award = _read_granted_award(texts_by_column.get(column, ""))
            if award:
                columns_and_awards.append((column, award))
        if not columns_and_awards:
            return self._slots, texts_by_column

        result_column, granted_award = columns_and_awards[-1]
        old_slot = self._find_slot_to_replace(row, texts_by_column, granted_award)
        if old_slot is None:
            return self._slots, texts_by_column

        heading_values = {YEAR: old_slot.heading_values[YEAR]} if YEAR in old_slot.heading_values else {}
        new_slot = Slot(result_column, AWARD, heading_values, old_slot.detail_columns)
        slots = [new_slot if slot is old_slot else slot for slot in self._slots]
        return slots, {**texts_by_column, result_column: granted_award}

    def _find_slot_to_replace(
        self, row: SheetRow, texts_by_column: Mapping[int, str], granted_award: str
    ) -> Slot | None:
        """Find the slot whose award is most like the granted one; return None if it has that award beyond doubt."""
        granted_phrase = normalize_award_phrase(granted_award)

        def read_award_phrase(slot: Slot) -> str:
            cell_text = texts_by_column.get(slot.column, "")
            return normalize_award_phrase(
                find_award_name(cell_text) or slot.heading_values.get(AWARD) or row.inherited_texts.get(AWARD, "")
            )

        def rank_likeness(slot: Slot) -> tuple[bool, bool]:
            phrase = read_award_phrase(slot)
            # “Giấy khen” replaces “Bằng khen”, not the emulation title beside it.
            is_same_category = ("khen" in phrase) == ("khen" in granted_phrase)
            return granted_phrase in phrase, is_same_category

        award_slots = [slot for slot in self._slots if slot.fact_field == AWARD]
        filled_slots = [slot for slot in award_slots if slot.column in texts_by_column]
        closest_slot = max(filled_slots or award_slots, key=rank_likeness)
        if granted_phrase in read_award_phrase(closest_slot) and not closest_slot.doubtful_headings:
            return None
        return closest_slot

    def split_row(self, row: SheetRow, texts_by_column: Mapping[int, str]) -> list[RowPart]:
        """Split a row into one part per fact. In a row without a name, a missing year is taken from above."""
        slots, texts_by_column = self._apply_result(row, texts_by_column)
        parts = RowFacts(self._table, row, texts_by_column, self._read_years).list_parts(slots)
        is_included_by_user = self._table.mapping.rows.get(row.number)
        if not parts and is_included_by_user:
            parts = RowFacts(self._table, row, texts_by_column, self._read_years, heeds_revocations=False).list_parts(
                slots
            )

        is_continued = not any(self._table.fields_by_column.get(column) == NAME for column in texts_by_column)
        for part in parts:
            if part.columns_by_field.get(AWARD) in self._result_columns:
                part.guessed_fields.add(AWARD)
            if is_continued and self._year_above and not part.texts[YEAR]:
                part.texts[YEAR] = self._year_above
                part.guessed_fields.add(YEAR)
            self._year_above = part.texts[YEAR]
        return parts


def _read_granted_award(result_text: str) -> str:
    """Return the award that a result names. After a refusal, only the last clause can name one."""
    text = re.split(r"[,;\n]", result_text)[-1] if says_not_granted(result_text) else result_text
    return "" if says_not_granted(text) or says_revoked(text) else find_award_name(text)


def _choose_by_position(column: int, rival_columns: Sequence[int], slots: Sequence[Slot]) -> list[Slot]:
    """Choose the slots that a detail column describes: those to its left, or to its right if details come first."""
    if rival_columns[0] < slots[0].column and len(rival_columns) > 1:
        end = min((rival for rival in rival_columns if rival > column), default=slots[-1].column + 1)
        chosen_slots = [slot for slot in slots if column < slot.column < end]
    else:
        start = max((rival for rival in rival_columns if rival < column), default=0)
        chosen_slots = [slot for slot in slots if start < slot.column < column]
    return chosen_slots or list(slots)
