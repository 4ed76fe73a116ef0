"""Reads the facts of one row of a list of earlier awards, each with its year and decision."""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache

from api.features.history_import.title_facts import (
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
from suyton.adapters.spreadsheets.column_guesses import NO_TICK, TICK
from suyton.adapters.spreadsheets.headings import normalize_heading_text
from suyton.adapters.spreadsheets.spreadsheet_format import RowPart
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table
from suyton.adapters.spreadsheets.user_mapping import UNCLEAR_MARK
from suyton.domain.features.history_import.phrases import (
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
from suyton.domain.record.earlier_awards import BODY_MARK, count_awards, depends_on_body, find_award_name, is_body_name
from suyton.domain.text.award_phrases import normalize_award_phrase
from suyton.domain.text.date_parsing import is_date_or_year, split_day_order
from suyton.domain.text.parse_results import NotUnderstood, Reading, get_value
from suyton.domain.text.phrases import find_all, match_start, trim
from suyton.domain.text.refusal_phrases import says_not_granted, says_revoked

_NAMED_AFTER_A_YEAR = (
    "(?<!pháp )(?<!kỷ )luật|hiến pháp|pháp lệnh|nghị (quyết|định)|chỉ thị|chiến lược|chương trình|đề án"
)


@lru_cache(4096)
def split_award_cell(text: str) -> list[str]:
    """Split a cell into one text for each award, each with the years that it shares with others."""
    pieces: list[str] = []
    for line in _split_where_an_award_follows(text, r"\n|;"):
        starts_with_year = bool(re.match(r"\W*(?i:n[ăa]m( h[ọo]c)? |nh )?\d{4}", line))
        # In “2021: LĐTT, 2022, 2023: CSTĐCS”, each group of years begins anew.
        groups = re.split(r"(?<=[^\d\s]), (?=(?i:n[ăa]m )?\d{4})", line) if starts_with_year else [line]
        for group in groups:
            awards = _split_where_an_award_follows(group, r", |[+&/]| và | [-–] ", splits_before_year=False)
            years = [split_off_years(split_decision(award).before)[0] for award in awards]
            shared_year = ""
            if len([year for year in years if year]) == 1:
                shared_year = years[0] if starts_with_year else years[-1]
            for award, year in zip(awards, years, strict=True):
                pieces.append(f"{shared_year}: {award}" if shared_year and not year else award)
    return pieces


def _split_where_an_award_follows(text: str, separators: str, *, splits_before_year: bool = True) -> list[str]:
    """Split a text at each separator that stands between two facts."""
    first_piece, *separators_and_pieces = re.split(f"({separators})", text)
    pieces = [first_piece]
    for separator, piece in zip(separators_and_pieces[::2], separators_and_pieces[1::2], strict=True):
        starts_a_fact = _mentions_award_or_rating(piece) or (
            splits_before_year
            and re.match(r"\W*(?i:n[ăa]m )?\d{4}\W+[^\W\d]", piece)
            and not split_decision(piece).number
        )
        if starts_a_fact and (
            _mentions_award_or_rating(pieces[-1])
            or (splits_before_year and says_no_award_or_rating(trim(split_off_years(pieces[-1])[1])))
        ):
            pieces.append(piece)
        else:
            pieces[-1] += separator + piece
    return pieces


def _mentions_award_or_rating(text: str) -> bool:
    rest = trim(split_off_years(split_decision(text).before)[1])
    return bool(find_award_name(text) or find_award_name(rest) or guess_rating(rest))


@dataclass
class Slot:
    """A column of awards, ratings or initiatives, with the columns that give its details, such as year and decision."""

    column: int
    """The column of the award, rating or initiative; 0 if only its details have columns."""
    kind: str
    named: Mapping[str, str]
    """The year, award, decision and awarding body that its headings name, by field id."""
    details: dict[str, list[int]] = field(default_factory=dict)
    doubts: Sequence[str] = ()
    """The headings about which the user must say, or has said, whether their facts are imported."""


class RowFacts:
    """Reads the facts of one row."""

    def __init__(
        self,
        table: Table,
        row: SheetRow,
        texts: Mapping[int, str],
        read_years: Callable[[str], Reading],
        *,
        heeds_revocations: bool = True,
    ) -> None:
        self._table = table
        self._row = row
        self._texts = texts
        self._read_years = read_years
        self._skipped_texts: list[str] = []
        self._heeds_revocations = heeds_revocations
        self._is_revoked = False

    def list_parts(self, slots: Sequence[Slot]) -> list[RowPart]:
        """Parse the row into one `RowPart` per fact, and note on the row which texts were left out."""
        facts = []
        for slot in slots:
            facts += [(slot, part) for part in self._read_slot(slot)]
        facts = self._copy_awards_to_ticked_years(facts or self._inherit_award_from_group(slots))

        for field_id in DETAILS:
            column_groups = dict.fromkeys(tuple(slot.details.get(field_id, ())) for slot, _ in facts)
            for columns in filter(None, column_groups):
                described_facts = [
                    (slot, part) for slot, part in facts if tuple(slot.details.get(field_id, ())) == columns
                ]
                facts = self._add_detail(field_id, columns, described_facts, facts)

        parts = [self._complete(slot, part) for slot, part in facts]
        self._guess_one_award_per_decided_period(parts)
        parts = self._apply_remarks(_merge_ratings_and_initiatives(parts))

        self._row.left_out = tuple(self._skipped_texts)
        if not parts and self._skipped_texts:
            self._row.reason = "revoked" if self._is_revoked else "no_award"
        return parts

    def _read_slot(self, slot: Slot) -> Iterator[RowPart]:
        """Yield a part for each fact that the row has in a slot."""
        has_only_detail_columns = not slot.column
        if has_only_detail_columns:
            if self._has_text_under_named_heading(slot) or (not slot.named and AWARD in self._row.inherited):
                yield RowPart({AWARD: ""})
            return

        text = self._texts.get(slot.column, "")
        if not text or NO_TICK.fullmatch(text):
            return
        if self._row.cells[slot.column].is_struck and self._heeds_revocations:
            self._skipped_texts.append(text)
            self._is_revoked = True
            return

        pieces = [text] if slot.kind == INITIATIVE else split_award_cell(text)
        parts = []
        pieces_with_fact = []
        for piece in pieces:
            if part := self._parse_cell_fragment(slot, piece):
                parts.append(part)
                pieces_with_fact.append(piece)

        # In “Đề nghị: LĐTT, Giấy khen”, the reservation may hold for both. An initiative's name can have any words.
        texts_to_check = re.findall(r"\(.*", text) if slot.kind == INITIATIVE else pieces_with_fact
        has_reservation = any(map(says_not_granted, texts_to_check))
        for part in parts:
            part.columns |= dict.fromkeys(part.texts, slot.column)
            is_asked_about = any(says_not_granted(part.texts.get(field_id, "")) for field_id in (AWARD, RATING))
            part.doubts = [text] if has_reservation and not is_asked_about else []
            yield part

    def _has_text_under_named_heading(self, slot: Slot) -> bool:
        """Return whether the row fills a detail column of the slot whose headings name a year, award or decision."""
        for columns in slot.details.values():
            for column in columns:
                headings = self._table.header.texts.get(column)
                is_named = headings and read_headings(headings, is_award_column=False)
                if is_named and column in self._texts and not NO_TICK.fullmatch(self._texts[column]):
                    return True
        return False

    def _inherit_award_from_group(self, slots: Sequence[Slot]) -> list[tuple[Slot, RowPart]]:
        """Guess that a row whose only award column is empty has the award of its title or group row."""
        is_empty = len(slots) == 1 and slots[0].column not in self._texts and not slots[0].named
        return [(slots[0], RowPart({AWARD: ""}, guessed={AWARD}))] if is_empty and AWARD in self._row.inherited else []

    def _parse_cell_fragment(self, slot: Slot, piece: str) -> RowPart | None:
        """Read the part of a cell that is about one fact; return None for a remark."""
        if slot.kind == INITIATIVE:
            if TICK.fullmatch(piece) or not is_initiative_name(piece):
                self._skipped_texts.append(piece)
                return None
            return RowPart({INITIATIVE: piece})

        decision = split_decision(piece)
        years, fact_text = split_off_years(decision.before)
        later_years, text_after_decision = split_off_years(decision.after)
        fact_text = trim(fact_text)
        body = decision.body
        if not fact_text and find_award_name(text_after_decision):  # the decision comes first
            fact_text = re.sub(r"(?i)^(v/v|về việc):? ", "", trim(text_after_decision))
            body = ""

        is_revoked = says_revoked(piece) and self._heeds_revocations
        if is_revoked or (says_no_award_or_rating(fact_text) and not guess_rating(fact_text)):
            self._skipped_texts.append(trim(piece))
            self._is_revoked |= is_revoked
            return None

        details = {YEAR: years or later_years, NUMBER: decision.number, DAY: decision.day, BODY: body}
        texts = {field_id: text for field_id, text in details.items() if text}
        if slot.kind == RATING and TICK.fullmatch(fact_text):
            fact_text = read_rating_heading(self._table.header.texts.get(slot.column, ())) or fact_text
        if guess_rating(fact_text) or (slot.kind == RATING and not find_award_name(fact_text)):
            return RowPart(texts | {RATING: fact_text or piece})
        return RowPart(
            texts | {AWARD: _choose_award_text(slot.named.get(AWARD, ""), fact_text, piece, has_details=bool(texts))}
        )

    def _copy_awards_to_ticked_years(self, facts: list[tuple[Slot, RowPart]]) -> list[tuple[Slot, RowPart]]:
        """Copy the row's undated awards to each year whose column has only a tick or a decision."""
        # A slot's `named` has the values in its headings. Its `column` is 0 if only its details have columns.
        undated_awards = [
            (slot, part)
            for slot, part in facts
            if slot.column and YEAR not in slot.named and YEAR not in part.texts and part.texts.get(AWARD)
        ]
        year_slots = [slot for slot, _ in facts if not slot.column and YEAR in slot.named and AWARD not in slot.named]
        if not (undated_awards and year_slots):
            return facts

        dated_awards = []
        for year_slot in year_slots:
            for award_slot, part in undated_awards:
                merged_slot = Slot(
                    column=0,
                    kind=AWARD,
                    named={**award_slot.named, **year_slot.named},
                    details=award_slot.details | year_slot.details,
                    doubts=[*award_slot.doubts, *year_slot.doubts],
                )
                dated_awards.append((merged_slot, RowPart(dict(part.texts), dict(part.columns), doubts=part.doubts)))

        other_facts = [
            (slot, part) for slot, part in facts if (slot, part) not in undated_awards and slot not in year_slots
        ]
        return other_facts + dated_awards

    def _add_detail(
        self,
        field_id: str,
        columns: Sequence[int],
        described_facts: list[tuple[Slot, RowPart]],
        facts: list[tuple[Slot, RowPart]],
    ) -> list[tuple[Slot, RowPart]]:
        """Copy a detail, such as the year, to the facts that it describes, and return all the row's facts.

        A cell with several values may turn one fact into several.
        """
        filled_columns = [column for column in columns if self._has_detail(field_id, column)]
        if not filled_columns:
            return facts
        column = filled_columns[0]
        text = self._texts[column]
        is_copied_from_row_above = column in self._row.carried
        is_doubtful = is_copied_from_row_above or any(
            self._texts[other_column] != text for other_column in filled_columns
        )

        parts = [part for _, part in described_facts]
        if field_id != YEAR:  # a decision beside an award and a rating is the award's
            parts = [part for part in parts if AWARD in part.texts or field_id == "scope"] or parts
        values = self._split_detail(field_id, text, parts)
        if len(parts) == 1 and len(values) > 1:
            copies = self._copy_for_each_decision(parts[0], len(values))
            facts = _replace_part_with_copies(facts, parts[0], copies)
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
        return facts

    def _has_detail(self, field_id: str, column: int) -> bool:
        """Return whether the row has more than a tick or a blank in a detail's column."""
        if column not in self._texts:
            return False
        text = self._texts[column]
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

        fact_columns = {part.columns.get(AWARD) or part.columns.get(RATING) for part in parts}
        has_one_fact_per_column = len(fact_columns) == len(parts)
        if has_one_fact_per_column and "\n" not in text:
            return [text]

        years = get_value(self._read_years(text)).split(", ")
        lines = re.split(r"\n|[,;] ?", text)
        return lines if len(years) > 1 and not all(YEAR in part.texts for part in parts) else [text]

    def _copy_for_each_decision(self, part: RowPart, count: int) -> list[RowPart]:
        """Copy a fact once per decision and divide its years among the copies, if years and decisions can be paired."""
        years = get_value(self._read_years(part.texts.get(YEAR, ""))).split(", ")
        if 1 < len(years) != count:
            return [part]
        own_years = [{YEAR: year} for year in years] if len(years) == count else [{}] * count
        return [RowPart(part.texts | year, dict(part.columns), set(part.guessed), part.doubts) for year in own_years]

    def _choose_parts_of_decision(self, parts: list[RowPart]) -> list[RowPart]:
        """Choose which of a row's awards its decision number belongs to.

        The number's suffix shows whether a higher authority or the unit itself issued the decision.
        """
        numbers = (
            self._texts.get(column, "") for column, field_id in self._table.columns.items() if field_id == NUMBER
        )
        symbol = read_decision_symbol(split_decision(next(filter(None, numbers), "")).number).upper()
        if len(parts) < 2 or not symbol:
            return parts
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
                part.columns[detail_id] = column
                if is_doubtful:
                    part.guessed.add(detail_id)

    def _complete(self, slot: Slot, part: RowPart) -> RowPart:
        """Fill in a fact's missing award, year, decision and body from column headings, titles and group rows."""
        texts = part.texts
        inherited_texts = {**self._row.inherited, **slot.named}
        # A doubtful heading that is the award's name needs no question here, because the award gets its own.
        headings = (heading for heading in slot.doubts if heading != texts.get(AWARD))
        decision_texts = (
            self._texts[column]
            for field_id, column in part.columns.items()
            if field_id in DECISION and column != slot.column
        )
        part.doubts = [*headings, *part.doubts, *filter(says_not_granted, decision_texts)]

        if AWARD in texts:
            texts[AWARD] = texts[AWARD] or inherited_texts.get(AWARD, "")
            self._inherit_decision(part, inherited_texts.get(NUMBER, ""))
            needs_body = depends_on_body(texts[AWARD]) and not texts.get(BODY)
            body_in_remarks = self._find_body_in_remarks() if needs_body else ""
            texts[AWARDING_BODY] = body_in_remarks or inherited_texts.get(AWARDING_BODY, "")
            if body_in_remarks:
                part.guessed.add(AWARD)
        elif INITIATIVE in texts:
            texts.setdefault("scope", inherited_texts.get("scope", ""))
            self._inherit_decision(part, inherited_texts.get(NUMBER, ""))

        # The year in the column's heading applies, unless the fact's own cell states a year.
        if YEAR in slot.named and part.columns.get(YEAR) != slot.column:
            texts[YEAR] = slot.named[YEAR]
        elif not texts.get(YEAR):
            texts[YEAR] = inherited_texts.get(YEAR, "") if YEAR not in slot.details else ""
            if not get_value(self._read_years(texts[YEAR])) or self._has_year_of_a_name(texts):
                self._guess_year(part, inherited_texts.get(NUMBER, ""))

        part.texts = dict.fromkeys((*FACTS, *DETAILS), "") | texts
        return part

    def _has_year_of_a_name(self, texts: Mapping[str, str]) -> bool:
        """Return whether a title's year is that of a law or a programme, long before the decision."""
        titles = (text for group in self._row.labels for text in group if texts[YEAR] in text)
        is_too_early = DAY in texts and not find_stated_year(texts[YEAR], texts[DAY])
        return is_too_early and any(find_all(_NAMED_AFTER_A_YEAR, normalize_heading_text(text)) for text in titles)

    def _guess_year(self, part: RowPart, decision_label: str) -> None:
        """Take the year that the row's grounds or its decision's words state, or else the decision's date."""
        headings = self._table.header.texts
        day = part.texts.get(DAY, "")
        grounds_texts = []
        for column, text in self._texts.items():
            is_decision_cell = column == part.columns.get(NUMBER) and column != part.columns.get(AWARD)
            if is_decision_cell or (column not in self._table.columns and is_grounds_heading(headings.get(column, ()))):
                grounds_texts.append(text)

        stated_years = (
            find_stated_year(text, day) for text in (*grounds_texts, decision_label) if day or not part.texts[YEAR]
        )
        year = next((stated_year for stated_year in stated_years if get_value(self._read_years(stated_year))), "")
        if year:
            part.texts[YEAR] = year
            part.guessed.add(YEAR)
        elif day:
            part.texts[YEAR] = day
            if DAY in part.columns:
                part.columns[YEAR] = part.columns[DAY]

    def _find_body_in_remarks(self) -> str:
        headings = {
            column: " ".join(self._table.header.texts.get(column, ()))
            for column in self._texts
            if column not in self._table.columns
        }
        remarks = (
            self._texts[column]
            for column, text in headings.items()
            if not text or find_all("ghi chú", normalize_heading_text(text))
        )
        return next(filter(None, map(read_body_remark, remarks)), "")

    def _inherit_decision(self, part: RowPart, label: str) -> None:
        decision = split_decision(label)
        texts = part.texts
        if (
            label
            and texts.get(NUMBER, decision.number) == decision.number
            and texts.get(DAY, decision.day) == decision.day
        ):
            body = split_decision(re.sub(r"(?is)\)(?! ?(của|do) ).*", "", label)).body
            texts |= {NUMBER: decision.number, DAY: decision.day, BODY: texts.get(BODY) or body}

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
            text for column, text in self._texts.items() if self._table.columns.get(column) in {None, *DETAILS}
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


def _split_decision_detail(name: str, text: str) -> dict[str, str]:
    """Parse a cell of a decision's number, date or body column into whichever of these three fields it contains."""
    bare, order = split_day_order(text)
    if name == DAY and is_date_or_year(bare):
        return {DAY: text}
    number, day, body = split_decision_cell(bare, has_number=name == NUMBER)
    if not (number or day or (body and name == NUMBER)) or (name == DAY and not (number or body)):
        return {name: text}
    return {NUMBER: number, DAY: day and day + order, BODY: body}


def _replace_part_with_copies(
    facts: list[tuple[Slot, RowPart]], original: RowPart, copies: Sequence[RowPart]
) -> list[tuple[Slot, RowPart]]:
    new_facts = []
    for slot, part in facts:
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
    words = normalize_award_phrase(text)
    return not find_all("cơ sở|tiên tiến|giấy khen", words)


def _choose_award_text(heading: str, rest: str, piece: str, *, has_details: bool) -> str:
    """Return the award's name from a cell's text and its column ``heading``.

    ``piece`` is the cell's text about one fact, and ``rest`` is that text without its year and decision.
    """
    if count_awards(rest) or not heading:
        return "" if TICK.fullmatch(rest) or (has_details and not rest) else rest or piece
    if not rest or TICK.fullmatch(rest):
        return heading
    if depends_on_body(heading) and (
        is_body_name(rest) or match_start("cơ sở|toàn quốc", normalize_heading_text(rest))
    ):
        return heading + BODY_MARK + rest
    return f"{heading} {rest}" if match_start("hạng", normalize_heading_text(rest)) else heading + UNCLEAR_MARK + rest


def _merge_ratings_and_initiatives(parts: list[RowPart]) -> list[RowPart]:
    """Merge each part that has only a rating or an initiative into the first part of the same year that lacks one."""
    merged_parts: list[RowPart] = []
    for part in sorted(parts, key=lambda part: not part.texts[AWARD]):  # awards first
        fact_fields = [field_id for field_id in FACTS if part.texts[field_id]]
        target_part = _find_part_to_merge_into(merged_parts, part, fact_fields)
        if target_part is None:
            merged_parts.append(part)
            continue

        moved_fields = [*fact_fields, "scope"] if INITIATIVE in fact_fields else fact_fields
        for field_id in moved_fields:
            target_part.texts[field_id] = part.texts[field_id]
            if field_id in part.columns:
                target_part.columns[field_id] = part.columns[field_id]
    return merged_parts


def _find_part_to_merge_into(candidates: list[RowPart], part: RowPart, fact_fields: list[str]) -> RowPart | None:
    """Find the first candidate that has the part's year and doubts, and none of its ``fact_fields``."""
    if not fact_fields or part.texts[AWARD]:
        return None
    for candidate in candidates:
        has_same_year_and_doubts = candidate.texts[YEAR] == part.texts[YEAR] and candidate.doubts == part.doubts
        if has_same_year_and_doubts and not any(candidate.texts[field_id] for field_id in fact_fields):
            return candidate
    return None
