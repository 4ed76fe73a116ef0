"""Reads the facts of one row of a list of earlier awards, each with its year and decision."""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from suyton.adapters.spreadsheets.column_guesses import NO_TICK, TICK
from suyton.adapters.spreadsheets.headings import normalize_heading_text
from suyton.adapters.spreadsheets.spreadsheet_format import RowPart
from suyton.adapters.spreadsheets.tables import SheetRow, Table
from suyton.adapters.spreadsheets.user_mapping import UNCLEAR_MARK
from suyton.domain.features.history_import.phrase_parsing import (
    ONE_DECISION,
    find_stated_year,
    guess_rating,
    is_initiative_name,
    read_decision_symbol,
    says_no_award_or_rating,
    split_decision,
    split_decision_cell,
    split_into_decisions,
    split_off_years,
)
from suyton.domain.record.award_text_parsing import (
    BODY_MARK,
    count_awards,
    depends_on_body,
    find_award_name,
    is_body_name,
)
from suyton.domain.text.award_guessing import normalize_award_phrase
from suyton.domain.text.date_parsing import is_date_or_year, split_day_order
from suyton.domain.text.parse_results import NotUnderstood, Reading, get_value
from suyton.domain.text.phrase_matching import find_all, match_start, trim
from suyton.domain.text.refusal_phrases import says_not_granted, says_revoked
from suyton.imports.earlier_awards.award_cell_splitting import (
    split_award_cell,
)
from suyton.imports.earlier_awards.fact_merging import merge_ratings_and_initiatives
from suyton.imports.earlier_awards.heading_parsing import (
    AWARD,
    AWARDING_BODY,
    BODY,
    DAY,
    DECISION,
    DETAILS,
    FACTS,
    INITIATIVE,
    NUMBER,
    RATING,
    YEAR,
    is_grounds_heading,
    read_body_remark,
    read_headings,
    read_rating_heading,
)

_NAMED_AFTER_A_YEAR = (
    "(?<!pháp )(?<!kỷ )luật|hiến pháp|pháp lệnh|nghị (quyết|định)|chỉ thị|chiến lược|chương trình|đề án"
)
"""A law, constitution, ordinance, resolution, decree, directive, strategy, programme or scheme."""
_LEADING_REGARDING = r"(?i)^(v/v|về việc):? "
"""“Regarding”, with which a decision's subject begins."""
_NOTE_HEADING = "ghi chú"
"""“Note”."""
_AFTER_CLOSING_BRACKET = r"(?is)\)(?! ?(của|do) ).*"
"""A closing bracket and all that follows, unless “of” or “by” goes on to name the body."""
_UNIT_LEVEL_AWARD = "cơ sở|tiên tiến|giấy khen"
"""“Grassroots”, “advanced” or “letter of praise”: the awards that a unit gives itself."""
_AWARD_LEVEL = "cơ sở|toàn quốc"
"""“Grassroots” or “national”."""
_AWARD_CLASS = "hạng"
"""“Class”, as in an order's third class."""


@dataclass
class Slot:
    """A column of awards, ratings or initiatives, with the columns that give its details, such as year and decision."""

    column: int
    """The column of the award, rating or initiative; 0 if only its details have columns."""
    fact_field: str
    heading_values: Mapping[str, str]
    """The year, award, decision and awarding body that its headings name, by field id."""
    detail_columns: dict[str, list[int]] = field(default_factory=dict)
    doubtful_headings: Sequence[str] = ()
    """The headings about which the user must say, or has said, whether their facts are imported."""


class RowFacts:
    """Reads the facts of one row."""

    def __init__(
        self,
        table: Table,
        row: SheetRow,
        texts_by_column: Mapping[int, str],
        read_years: Callable[[str], Reading],
        *,
        heeds_revocations: bool = True,
    ) -> None:
        self._table = table
        self._row = row
        self._texts_by_column = texts_by_column
        self._read_years = read_years
        self._skipped_texts: list[str] = []
        self._heeds_revocations = heeds_revocations
        self._is_revoked = False

    def list_parts(self, slots: Sequence[Slot]) -> list[RowPart]:
        """Parse the row into one `RowPart` per fact, and note on the row which texts were left out."""
        slots_and_parts = []
        for slot in slots:
            slots_and_parts += [(slot, part) for part in self._read_slot(slot)]
        slots_and_parts = self._copy_awards_to_ticked_years(slots_and_parts or self._inherit_award_from_group(slots))

        for field_id in DETAILS:
            column_groups = dict.fromkeys(tuple(slot.detail_columns.get(field_id, ())) for slot, _ in slots_and_parts)
            for columns in filter(None, column_groups):
                described_slots_and_parts = [
                    (slot, part)
                    for slot, part in slots_and_parts
                    if tuple(slot.detail_columns.get(field_id, ())) == columns
                ]
                slots_and_parts = self._add_detail(field_id, columns, described_slots_and_parts, slots_and_parts)

        parts = [self._fill_missing_details(slot, part) for slot, part in slots_and_parts]
        self._guess_one_award_per_decided_period(parts)
        parts = self._apply_remarks(merge_ratings_and_initiatives(parts))

        self._row.left_out = tuple(self._skipped_texts)
        if not parts and self._skipped_texts:
            self._row.skip_reason = "revoked" if self._is_revoked else "no_award"
        return parts

    def _read_slot(self, slot: Slot) -> Iterator[RowPart]:
        """Yield a part for each fact that the row has in a slot."""
        has_only_detail_columns = not slot.column
        if has_only_detail_columns:
            if self._has_text_under_named_heading(slot) or (
                not slot.heading_values and AWARD in self._row.inherited_texts
            ):
                yield RowPart({AWARD: ""})
            return

        text = self._texts_by_column.get(slot.column, "")
        if not text or NO_TICK.fullmatch(text):
            return
        if self._row.cells[slot.column].is_struck and self._heeds_revocations:
            self._skipped_texts.append(text)
            self._is_revoked = True
            return

        fragments = [text] if slot.fact_field == INITIATIVE else split_award_cell(text)
        parts = []
        fragments_with_fact = []
        for fragment in fragments:
            if part := self._parse_cell_fragment(slot, fragment):
                parts.append(part)
                fragments_with_fact.append(fragment)

        # In “Đề nghị: LĐTT, Giấy khen”, the reservation may hold for both. An initiative's name can have any words.
        texts_to_check = re.findall(r"\(.*", text) if slot.fact_field == INITIATIVE else fragments_with_fact
        has_reservation = any(map(says_not_granted, texts_to_check))
        for part in parts:
            part.columns_by_field |= dict.fromkeys(part.texts, slot.column)
            is_asked_about = any(says_not_granted(part.texts.get(field_id, "")) for field_id in (AWARD, RATING))
            part.blocking_texts = [text] if has_reservation and not is_asked_about else []
            yield part

    def _has_text_under_named_heading(self, slot: Slot) -> bool:
        """Return whether the row fills a detail column of the slot whose headings name a year, award or decision."""
        for columns in slot.detail_columns.values():
            for column in columns:
                headings = self._table.header.headings_by_column.get(column)
                is_named = headings and read_headings(headings, is_award_column=False)
                if (
                    is_named
                    and column in self._texts_by_column
                    and not NO_TICK.fullmatch(self._texts_by_column[column])
                ):
                    return True
        return False

    def _inherit_award_from_group(self, slots: Sequence[Slot]) -> list[tuple[Slot, RowPart]]:
        """Guess that a row whose only award column is empty has the award of its title or group row."""
        is_empty = len(slots) == 1 and slots[0].column not in self._texts_by_column and not slots[0].heading_values
        return (
            [(slots[0], RowPart({AWARD: ""}, guessed_fields={AWARD}))]
            if is_empty and AWARD in self._row.inherited_texts
            else []
        )

    def _parse_cell_fragment(self, slot: Slot, fragment: str) -> RowPart | None:
        """Read the part of a cell that is about one fact; return None for a remark."""
        if slot.fact_field == INITIATIVE:
            if TICK.fullmatch(fragment) or not is_initiative_name(fragment):
                self._skipped_texts.append(fragment)
                return None
            return RowPart({INITIATIVE: fragment})

        decision = split_decision(fragment)
        years, fact_text = split_off_years(decision.text_before)
        later_years, text_after_decision = split_off_years(decision.text_after)
        fact_text = trim(fact_text)
        deciding_body = decision.body
        if not fact_text and find_award_name(text_after_decision):  # the decision comes first
            fact_text = re.sub(_LEADING_REGARDING, "", trim(text_after_decision))
            deciding_body = ""

        is_revoked = says_revoked(fragment) and self._heeds_revocations
        if is_revoked or (says_no_award_or_rating(fact_text) and not guess_rating(fact_text)):
            self._skipped_texts.append(trim(fragment))
            self._is_revoked |= is_revoked
            return None

        details = {YEAR: years or later_years, NUMBER: decision.number, DAY: decision.date_text, BODY: deciding_body}
        texts_by_field = {field_id: text for field_id, text in details.items() if text}
        if slot.fact_field == RATING and TICK.fullmatch(fact_text):
            fact_text = read_rating_heading(self._table.header.headings_by_column.get(slot.column, ())) or fact_text
        if guess_rating(fact_text) or (slot.fact_field == RATING and not find_award_name(fact_text)):
            return RowPart(texts_by_field | {RATING: fact_text or fragment})
        return RowPart(
            texts_by_field
            | {
                AWARD: _choose_award_text(
                    slot.heading_values.get(AWARD, ""), fact_text, fragment, has_details=bool(texts_by_field)
                )
            }
        )

    def _copy_awards_to_ticked_years(self, slots_and_parts: list[tuple[Slot, RowPart]]) -> list[tuple[Slot, RowPart]]:
        """Copy the row's undated awards to each year whose column has only a tick or a decision."""
        # A slot's `named` has the values in its headings. Its `column` is 0 if only its details have columns.
        undated_awards = [
            (slot, part)
            for slot, part in slots_and_parts
            if slot.column and YEAR not in slot.heading_values and YEAR not in part.texts and part.texts.get(AWARD)
        ]
        year_slots = [
            slot
            for slot, _ in slots_and_parts
            if not slot.column and YEAR in slot.heading_values and AWARD not in slot.heading_values
        ]
        if not (undated_awards and year_slots):
            return slots_and_parts

        dated_awards = []
        for year_slot in year_slots:
            for award_slot, part in undated_awards:
                merged_slot = Slot(
                    column=0,
                    fact_field=AWARD,
                    heading_values={**award_slot.heading_values, **year_slot.heading_values},
                    detail_columns=award_slot.detail_columns | year_slot.detail_columns,
                    doubtful_headings=[*award_slot.doubtful_headings, *year_slot.doubtful_headings],
                )
                dated_awards.append(
                    (
                        merged_slot,
                        RowPart(dict(part.texts), dict(part.columns_by_field), blocking_texts=part.blocking_texts),
                    )
                )

        other_facts = [
            (slot, part)
            for slot, part in slots_and_parts
            if (slot, part) not in undated_awards and slot not in year_slots
        ]
        return other_facts + dated_awards

    def _add_detail(
        self,
        field_id: str,
        columns: Sequence[int],
        described_slots_and_parts: list[tuple[Slot, RowPart]],
        slots_and_parts: list[tuple[Slot, RowPart]],
    ) -> list[tuple[Slot, RowPart]]:
        """Copy a detail, such as the year, to the facts that it describes, and return all the row's facts.

        A cell with several values may turn one fact into several.
        """
        filled_columns = [column for column in columns if self._has_detail(field_id, column)]
        if not filled_columns:
            return slots_and_parts
        column = filled_columns[0]
        text = self._texts_by_column[column]
        is_copied_from_row_above = column in self._row.carried_columns
        is_doubtful = is_copied_from_row_above or any(
            self._texts_by_column[other_column] != text for other_column in filled_columns
        )

        parts = [part for _, part in described_slots_and_parts]
        if field_id != YEAR:  # a decision beside an award and a rating is the award's
            parts = [part for part in parts if AWARD in part.texts or field_id == "scope"] or parts
        values = self._split_detail(field_id, text, parts)
        if len(parts) == 1 and len(values) > 1:
            copies = self._copy_for_each_decision(parts[0], len(values))
            slots_and_parts = _replace_part_with_copies(slots_and_parts, parts[0], copies)
            parts = copies

        # Pair values with facts in order, or share a single value. Any other count is marked as unclear.
        if len(values) == len(parts):
            is_doubtful |= len(parts) > 1 and "\n" not in text
        elif len(values) == 1:
            if field_id in DECISION:
                parts = self._choose_parts_of_decision(parts)
                is_doubtful |= len(parts) > 1
            values = values * len(parts)
        else:
            values = [UNCLEAR_MARK.join(values)] * len(parts)

        for part, value in zip(parts, values, strict=True):
            self._set_detail(part, field_id, value, column, is_doubtful=is_doubtful)
        return slots_and_parts

    def _has_detail(self, field_id: str, column: int) -> bool:
        """Return whether the row has more than a tick or a blank in a detail's column."""
        if column not in self._texts_by_column:
            return False
        text = self._texts_by_column[column]
        return not (NO_TICK.fullmatch(text) or (TICK.fullmatch(text) and field_id != NUMBER) or text in "xX")

    def _split_detail(self, field_id: str, text: str, parts: Sequence[RowPart]) -> list[str]:
        """Split a detail's cell into its values, or return it whole if it holds for all the ``parts``."""
        if field_id in {NUMBER, DAY}:
            return split_into_decisions(text)
        if field_id == BODY:
            lines = text.split("\n")
            return lines if len(lines) == len(parts) else [" ".join(lines)]
        if field_id != YEAR or len(parts) == 1:
            return [text]

        fact_columns = {part.columns_by_field.get(AWARD) or part.columns_by_field.get(RATING) for part in parts}
        has_one_fact_per_column = len(fact_columns) == len(parts)
        if has_one_fact_per_column and "\n" not in text:
            return [text]

        years = get_value(self._read_years(text)).split(", ")
        lines = re.split(r"\n|[,;] ?", text)
        return lines if len(years) > 1 and not all(YEAR in part.texts for part in parts) else [text]

    def _copy_for_each_decision(self, part: RowPart, decision_count: int) -> list[RowPart]:
        """Copy a fact once per decision and divide its years among the copies, if years and decisions can be paired."""
        years = get_value(self._read_years(part.texts.get(YEAR, ""))).split(", ")
        if 1 < len(years) != decision_count:
            return [part]
        year_fields_per_copy = (
            [{YEAR: year_text} for year_text in years] if len(years) == decision_count else [{}] * decision_count
        )
        return [
            RowPart(part.texts | year_text, dict(part.columns_by_field), set(part.guessed_fields), part.blocking_texts)
            for year_text in year_fields_per_copy
        ]

    def _choose_parts_of_decision(self, parts: list[RowPart]) -> list[RowPart]:
        """Choose which of a row's awards its decision number belongs to.

        The number's suffix shows whether a higher authority or the unit itself issued the decision.
        """
        decision_numbers = (
            self._texts_by_column.get(column, "")
            for column, field_id in self._table.fields_by_column.items()
            if field_id == NUMBER
        )
        symbol = read_decision_symbol(split_decision(next(filter(None, decision_numbers), "")).number).upper()
        if len(parts) < 2 or not symbol:
            return parts
        # The symbols of a People's Committee, a chairman, the Prime Minister and a ministry.
        is_by_higher_authority = symbol.startswith(("UB", "CT", "TTG", "B"))
        return [
            part for part in parts if _is_higher_award(part.texts.get(AWARD, "")) == is_by_higher_authority
        ] or parts

    def _set_detail(self, part: RowPart, field_id: str, text: str, column: int, *, is_doubtful: bool) -> None:
        """Write a detail into a part. A conflicting year, or a second body, is joined to the one that is there."""
        details = (
            _split_decision_detail(field_id, text)
            if field_id in DECISION and UNCLEAR_MARK not in text
            else {field_id: text}
        )
        for detail_id, value in details.items():
            if not value:
                continue
            old_value = part.texts.get(detail_id)
            if (
                old_value
                and detail_id == YEAR
                and get_value(self._read_years(old_value)) not in {"", get_value(self._read_years(value))}
            ):
                part.texts[detail_id] = old_value + UNCLEAR_MARK + value
            elif old_value and detail_id == BODY:
                part.texts[detail_id] = _join_bodies(old_value, value)
            elif not old_value or detail_id in {field_id, YEAR}:
                part.texts[detail_id] = value
                part.columns_by_field[detail_id] = column
                if is_doubtful:
                    part.guessed_fields.add(detail_id)

    def _fill_missing_details(self, slot: Slot, part: RowPart) -> RowPart:
        """Fill in a fact's missing award, year, decision and body from column headings, titles and group rows."""
        texts_by_field = part.texts
        inherited_texts = {**self._row.inherited_texts, **slot.heading_values}
        # A doubtful heading that is the award's name needs no question here, because the award gets its own.
        headings = (heading for heading in slot.doubtful_headings if heading != texts_by_field.get(AWARD))
        decision_texts = (
            self._texts_by_column[column]
            for field_id, column in part.columns_by_field.items()
            if field_id in DECISION and column != slot.column
        )
        part.blocking_texts = [*headings, *part.blocking_texts, *filter(says_not_granted, decision_texts)]

        if AWARD in texts_by_field:
            texts_by_field[AWARD] = texts_by_field[AWARD] or inherited_texts.get(AWARD, "")
            self._inherit_decision(part, inherited_texts.get(NUMBER, ""))
            needs_body = depends_on_body(texts_by_field[AWARD]) and not texts_by_field.get(BODY)
            body_in_remarks = self._find_body_in_remarks() if needs_body else ""
            texts_by_field[AWARDING_BODY] = body_in_remarks or inherited_texts.get(AWARDING_BODY, "")
            if body_in_remarks:
                part.guessed_fields.add(AWARD)
        elif INITIATIVE in texts_by_field:
            texts_by_field.setdefault("scope", inherited_texts.get("scope", ""))
            self._inherit_decision(part, inherited_texts.get(NUMBER, ""))

        # The year in the column's heading applies, unless the fact's own cell states a year.
        if YEAR in slot.heading_values and part.columns_by_field.get(YEAR) != slot.column:
            texts_by_field[YEAR] = slot.heading_values[YEAR]
        elif not texts_by_field.get(YEAR):
            texts_by_field[YEAR] = inherited_texts.get(YEAR, "") if YEAR not in slot.detail_columns else ""
            if not get_value(self._read_years(texts_by_field[YEAR])) or self._has_year_of_a_name(texts_by_field):
                self._guess_year(part, inherited_texts.get(NUMBER, ""))

        part.texts = dict.fromkeys((*FACTS, *DETAILS), "") | texts_by_field
        return part

    def _has_year_of_a_name(self, texts: Mapping[str, str]) -> bool:
        """Return whether a title's year is that of a law or a programme, long before the decision."""
        titles = (text for group in self._row.labels for text in group if texts[YEAR] in text)
        is_too_early = DAY in texts and not find_stated_year(texts[YEAR], texts[DAY])
        return is_too_early and any(find_all(_NAMED_AFTER_A_YEAR, normalize_heading_text(text)) for text in titles)

    def _guess_year(self, part: RowPart, decision_label: str) -> None:
        """Take the year that the row's grounds or its decision's words state, or else the decision's date."""
        headings = self._table.header.headings_by_column
        day = part.texts.get(DAY, "")
        grounds_texts = []
        for column, text in self._texts_by_column.items():
            is_decision_cell = column == part.columns_by_field.get(NUMBER) and column != part.columns_by_field.get(
                AWARD
            )
            if is_decision_cell or (
                column not in self._table.fields_by_column and is_grounds_heading(headings.get(column, ()))
            ):
                grounds_texts.append(text)

        stated_years = (
            find_stated_year(text, day) for text in (*grounds_texts, decision_label) if day or not part.texts[YEAR]
        )
        year = next((stated_year for stated_year in stated_years if get_value(self._read_years(stated_year))), "")
        if year:
            part.texts[YEAR] = year
            part.guessed_fields.add(YEAR)
        elif day:
            part.texts[YEAR] = day
            if DAY in part.columns_by_field:
                part.columns_by_field[YEAR] = part.columns_by_field[DAY]

    def _find_body_in_remarks(self) -> str:
        headings_by_unread_column = {
            column: " ".join(self._table.header.headings_by_column.get(column, ()))
            for column in self._texts_by_column
            if column not in self._table.fields_by_column
        }
        remarks = (
            self._texts_by_column[column]
            for column, heading in headings_by_unread_column.items()
            if not heading or find_all(_NOTE_HEADING, normalize_heading_text(heading))
        )
        return next(filter(None, map(read_body_remark, remarks)), "")

    def _inherit_decision(self, part: RowPart, decision_text: str) -> None:
        decision = split_decision(decision_text)
        texts_by_field = part.texts
        if (
            decision_text
            and texts_by_field.get(NUMBER, decision.number) == decision.number
            and texts_by_field.get(DAY, decision.date_text) == decision.date_text
        ):
            deciding_body = split_decision(re.sub(_AFTER_CLOSING_BRACKET, "", decision_text)).body
            texts_by_field |= {
                NUMBER: decision.number,
                DAY: decision.date_text,
                BODY: texts_by_field.get(BODY) or deciding_body,
            }

    def _guess_one_award_per_decided_period(self, parts: Sequence[RowPart]) -> None:
        """Mark a long period that has a single decision, so that it is read as one award for the whole period."""
        texts_of_decided_awards = [
            part.texts for part in parts if part.texts[AWARD] and (part.texts[NUMBER] or part.texts[DAY])
        ]
        counts_by_award_and_year = Counter((texts[AWARD], texts[YEAR]) for texts in texts_of_decided_awards)
        for texts in texts_of_decided_awards:
            is_single = (
                counts_by_award_and_year[texts[AWARD], texts[YEAR]] == 1
                and UNCLEAR_MARK not in texts[NUMBER] + texts[DAY]
            )
            is_year_unclear = is_single and isinstance(self._read_years(texts[YEAR]), NotUnderstood)
            if is_year_unclear and get_value(self._read_years(texts[YEAR] + ONE_DECISION)):
                texts[YEAR] += ONE_DECISION

    def _apply_remarks(self, parts: list[RowPart]) -> list[RowPart]:
        """Skip the row's award if a remark says that it was revoked. If the row has several, ask which."""
        remark_texts = (
            text
            for column, text in self._texts_by_column.items()
            if self._table.fields_by_column.get(column) in {None, *DETAILS}
        )
        remark = next(filter(says_revoked, remark_texts), "")
        award_parts = [part for part in parts if part.texts[AWARD]]
        if not (remark and award_parts and self._heeds_revocations):
            return parts

        if len(award_parts) > 1:
            for part in award_parts:
                part.texts[AWARD] += f" ({part.texts[YEAR]}){UNCLEAR_MARK}{remark}"
            return parts
        self._skipped_texts.append(f"{award_parts[0].texts[AWARD]}: {remark}")
        self._is_revoked = True
        return [part for part in parts if part is not award_parts[0]]


def _split_decision_detail(field_id: str, text: str) -> dict[str, str]:
    """Parse a cell of a decision's number, date or body column into whichever of these three fields it contains."""
    bare_text, day_order_suffix = split_day_order(text)
    if field_id == DAY and is_date_or_year(bare_text):
        return {DAY: text}
    number, day, body = split_decision_cell(bare_text, has_number=field_id == NUMBER)
    if not (number or day or (body and field_id == NUMBER)) or (field_id == DAY and not (number or body)):
        return {field_id: text}
    return {NUMBER: number, DAY: day and day + day_order_suffix, BODY: body}


def _replace_part_with_copies(
    slots_and_parts: list[tuple[Slot, RowPart]], original: RowPart, copies: Sequence[RowPart]
) -> list[tuple[Slot, RowPart]]:
    new_facts = []
    for slot, part in slots_and_parts:
        if part is original:
            new_facts += [(slot, copy) for copy in copies]
        else:
            new_facts.append((slot, part))
    return new_facts


def _join_bodies(first_body: str, second_body: str) -> str:
    """Join two awarding bodies that a row names for one award, unless one name contains the other."""
    shorter_name, longer_name = sorted((first_body, second_body), key=lambda body: len(normalize_award_phrase(body)))
    return (
        longer_name
        if normalize_award_phrase(shorter_name) in normalize_award_phrase(longer_name)
        else first_body + BODY_MARK + second_body
    )


def _is_higher_award(text: str) -> bool:
    phrase = normalize_award_phrase(text)
    return not find_all(_UNIT_LEVEL_AWARD, phrase)


def _choose_award_text(heading: str, fact_text: str, fragment: str, *, has_details: bool) -> str:
    """Return the award's name from a cell's text and its column ``heading``.

    ``fragment`` is the cell's text about one fact, and ``fact_text`` is that text without its year and decision.
    """
    if count_awards(fact_text) or not heading:
        return "" if TICK.fullmatch(fact_text) or (has_details and not fact_text) else fact_text or fragment
    if not fact_text or TICK.fullmatch(fact_text):
        return heading
    if depends_on_body(heading) and (
        is_body_name(fact_text) or match_start(_AWARD_LEVEL, normalize_heading_text(fact_text))
    ):
        return heading + BODY_MARK + fact_text
    return (
        f"{heading} {fact_text}"
        if match_start(_AWARD_CLASS, normalize_heading_text(fact_text))
        else heading + UNCLEAR_MARK + fact_text
    )
