"""Chooses the columns of a list of earlier awards that hold its facts, and leaves their lookalikes unread."""

import re
from collections.abc import Collection, Mapping, Sequence

from suyton.adapters.spreadsheets.column_guesses import NO_TICK, is_tick_or_blank, most_cells_match
from suyton.adapters.spreadsheets.headings import Header, is_row_number_heading, normalize_heading_text
from suyton.adapters.spreadsheets.user_mapping import IGNORED
from suyton.domain.features.history_import.phrase_parsing import (
    guess_rating,
    speaks_of_duties,
    split_decision,
    split_off_years,
)
from suyton.domain.record.award_text_parsing import count_awards, find_award_name, is_body_name, strip_lead_in
from suyton.domain.text.award_guessing import ANY_AWARD, guess_award, normalize_award_phrase
from suyton.domain.text.personal_names import has_common_family_name
from suyton.domain.text.phrase_matching import find_all, match_start, match_whole, normalize_phrase, trim
from suyton.imports.earlier_awards.award_cell_splitting import split_award_cell
from suyton.imports.earlier_awards.heading_parsing import (
    AWARD,
    BODY,
    DAY,
    DECISION,
    DETAILS,
    FACTS,
    INITIATIVE,
    INITIATIVE_HEADING,
    NUMBER,
    RATING,
    RATING_HEADING,
    YEAR,
    is_grounds_heading,
    is_result_heading,
    read_headings,
    read_rating_heading,
)

_AWARD_HEADING = "danh hiệu|hình thức( khen| thi đua|$)|(kết quả |thành tích )?(thi đua )?khen thưởng"
"""“Title”, “form of commendation” or “award”."""
_OTHER_PAPER = "tờ trình|công văn|báo cáo|biên bản"
"""A submission, official letter, report or minutes."""
_OTHER_MATTER = {NUMBER: _OTHER_PAPER, DAY: _OTHER_PAPER, BODY: "người", RATING: "đảng|đoàn viên|công đoàn|tự"}
"""Words in a heading that resembles a field, but is about something else.

These are another paper, a person instead of a body, or a rating by the Party, a union or oneself.
"""
_YEAR_BEFORE = "(?<!các )(?<!những )năm( học)? (trước|ngoái)|liền (kề|trước)"
"""“Last year” or “the preceding”, but not “earlier years”."""

_SEVERAL_AWARDS = "(và|các) (danh hiệu|hình thức)"
"""“And titles”, “the forms of commendation”: a title with these words covers several awards."""
_DECISION_WORD = "q[đd]|quyết định"
"""“Decision”, or its abbreviation."""
_REMARK_HEADING = "ghi chú|đề nghị|đăng ký|tiền thưởng|số tiền|thu hồi|hủy"
"""Note, proposal, registration, prize money, amount, revocation or cancellation."""


def guess_fact_columns(
    header: Header,
    samples_by_column: Mapping[int, Sequence[str]],
    fields_by_column: Mapping[int, str],
    title_values: Mapping[str, str],
) -> dict[int, str]:
    """Return the fields of further columns, and `IGNORED` for each column that a better one or a title outranks."""
    guessed_fields = _guess_unmapped_columns(header, samples_by_column, fields_by_column)
    rivals = _Rivals(header, samples_by_column, {**fields_by_column, **guessed_fields}, title_values)
    return guessed_fields | dict.fromkeys(rivals.find_outranked(), IGNORED)


class _Rivals:
    """Compares the columns that could hold the same field with each other, and with the values of the titles."""

    def __init__(
        self,
        header: Header,
        samples_by_column: Mapping[int, Sequence[str]],
        fields_by_column: Mapping[int, str],
        title_values: Mapping[str, str],
    ) -> None:
        """Index the headings and sample cells of the mapped columns, except in the service's own template."""
        self._header = header
        self._title_values = title_values
        self._fields_by_column = {
            column: fields_by_column[column]
            for column in sorted(fields_by_column)
            if column in samples_by_column and not header.is_template
        }
        self._cells_by_column: dict[int, list[str]] = {}
        for column in self._fields_by_column:
            self._cells_by_column[column] = [text for text in samples_by_column[column] if not NO_TICK.fullmatch(text)]
        self._mostly_filled_columns = {
            column
            for column in samples_by_column
            if 2 * len(samples_by_column[column]) > max(map(len, samples_by_column.values()))
        }
        self._headings_by_column = {
            column: header.headings_by_column.get(column, ()) for column in self._fields_by_column
        }
        self._heading_phrases = {
            column: normalize_heading_text(" ".join(self._headings_by_column[column]))
            for column in self._fields_by_column
        }
        self._heading_values = {
            column: read_headings(self._headings_by_column[column], is_award_column=True)
            for column in self._fields_by_column
        }

    def find_outranked(self) -> set[int]:
        """Find the columns to skip, such as last year's awards or a field that a better column or the title gives."""
        fact_columns = self._list_columns(*FACTS)
        unread_columns = {
            column
            for column in fact_columns
            if find_all(_YEAR_BEFORE, self._heading_phrases[column]) and not self._list_years(column)
        }

        award_columns = (
            column
            for column in self._list_columns(AWARD)
            if column not in unread_columns and not is_result_heading(self._headings_by_column[column])
        )
        unread_columns |= self._find_grounds(list(award_columns))
        unread_columns |= {
            column for column in self._list_columns(*DETAILS) if self._describes_unread_fact(column, unread_columns)
        }
        unread_columns |= set(filter(self._grades_initiative, self._list_columns(RATING)))

        weak_body_columns = (column for column in self._list_columns(BODY) if self._is_weak(column))
        unread_columns |= {
            column
            for column in weak_body_columns
            if most_cells_match(self._cells_by_column[column], has_common_family_name)
        }

        for field_id in (AWARD, RATING, *DECISION):
            columns = [column for column in self._list_columns(field_id) if column not in unread_columns]
            weak_columns = {column for column in columns if self._is_weak(column)}
            if len(weak_columns) < len(columns) or self._is_in_title(field_id):
                unread_columns |= weak_columns
        return unread_columns

    def _list_columns(self, *field_ids: str) -> list[int]:
        return [column for column, field_id in self._fields_by_column.items() if field_id in field_ids]

    def _is_in_title(self, field_id: str) -> bool:
        if field_id != AWARD:
            return field_id in DECISION and NUMBER in self._title_values
        award = self._title_values.get(AWARD, "")
        return count_awards(award) == 1 and not find_all(_SEVERAL_AWARDS, normalize_phrase(award))

    def _list_years(self, column: int) -> list[str]:
        texts = (*self._headings_by_column[column], *self._cells_by_column[column])
        years = []
        for text in texts:
            years_text, _ = split_off_years(split_decision(text).text_before)
            years += re.findall(r"\d{4}", years_text)
        return years

    def _collect_awards(self, column: int) -> set[str]:
        pieces = (piece for cell in self._cells_by_column[column] for piece in split_award_cell(cell))
        return {self._heading_values[column].get(AWARD, ""), *map(find_award_name, pieces)} - {""}

    def _find_grounds(self, columns: Collection[int]) -> set[int]:
        """Find the columns of awards that only say why the title's award was given."""
        if not self._is_in_title(AWARD):
            return set()

        title_has_decision = NUMBER in self._title_values
        first_year = min(re.findall(r"\d{4}", self._title_values.get(YEAR, "")), default="")
        grounds_columns = set()
        other_award_columns = set()
        is_title_award_repeated = False
        for column in columns:
            matches_with_title = [
                _is_same_award(self._title_values[AWARD], award) for award in self._collect_awards(column)
            ]
            years = self._list_years(column)
            has_grounds_heading = is_grounds_heading(self._headings_by_column[column])
            is_older = title_has_decision and any(year < first_year for year in years)
            if (has_grounds_heading and not all(matches_with_title)) or (
                is_older and (has_grounds_heading or YEAR in self._heading_values[column])
            ):
                grounds_columns.add(column)
            elif any(matches_with_title):
                is_title_award_repeated = True
            elif matches_with_title:  # the column has awards, but not the title's
                if years:
                    may_be_grounds = title_has_decision or bool(first_year)
                else:
                    may_be_grounds = title_has_decision and column in self._mostly_filled_columns
                if may_be_grounds:
                    other_award_columns.add(column)

        # A table that repeats the title's award may add further awards.
        return grounds_columns if is_title_award_repeated else grounds_columns | other_award_columns

    def _grades_initiative(self, column: int) -> bool:
        """Return whether a column that looks like yearly ratings has the grades of the rows' initiatives."""
        initiative_columns = self._list_columns(INITIATIVE)
        heading_phrase = self._heading_phrases[column]
        if not initiative_columns or any(map(speaks_of_duties, (heading_phrase, *self._cells_by_column[column]))):
            return False
        if find_all(INITIATIVE_HEADING, heading_phrase):
            return True
        follows_initiative = initiative_columns[0] < column and bool(match_whole(RATING_HEADING, heading_phrase))
        return not self._list_columns(AWARD) and ("scope" in self._title_values or follows_initiative)

    def _describes_unread_fact(self, column: int, unread_columns: Collection[int]) -> bool:
        """Return whether a column has the year or decision of an unread column: by a shared heading, or by position."""
        fact_columns = self._list_columns(*FACTS)
        top_headings = self._headings_by_column[column][:-1]
        if sibling_columns := [
            fact_column
            for fact_column in fact_columns
            if top_headings and self._headings_by_column[fact_column][:-1] == top_headings
        ]:
            return all(sibling_column in unread_columns for sibling_column in sibling_columns)

        # Otherwise a detail belongs to the nearest column of facts on its left.
        fact_columns_by_detail_column = {}
        for detail_column in self._list_columns(self._fields_by_column[column]):
            columns_on_left = [fact_column for fact_column in fact_columns if fact_column < detail_column]
            fact_columns_by_detail_column[detail_column] = max(columns_on_left, default=0)
        has_other_decision = NUMBER in self._title_values or any(
            owning_column and owning_column not in unread_columns
            for owning_column in fact_columns_by_detail_column.values()
        )
        return (
            self._fields_by_column[column] in DECISION
            and fact_columns_by_detail_column[column] in unread_columns
            and has_other_decision
        )

    def _is_weak(self, column: int) -> bool:
        """Return whether a column counts only if nothing else gives its field."""
        field_id = self._fields_by_column[column]
        headings = self._headings_by_column[column]
        cells = self._cells_by_column[column]
        award_heading_matches = [match_start(_AWARD_HEADING, normalize_heading_text(text)) for text in headings]
        if (
            field_id == AWARD
            and is_grounds_heading(headings[-1:])
            and not (award_heading_matches[-1] or self._collect_awards(column))
        ):
            return True
        if self._heading_values[column].keys() & {YEAR, AWARD} or (field_id == AWARD and any(award_heading_matches)):
            return False

        if field_id == AWARD:
            is_grounds = is_grounds_heading(headings) and column not in self._header.fields_by_column
            return is_grounds or is_result_heading(headings) or not most_cells_match(cells, _starts_with_award)
        if find_all(_OTHER_MATTER[field_id], self._heading_phrases[column]):
            return field_id != BODY or not most_cells_match(cells, is_body_name)
        if field_id == RATING:
            return not (read_rating_heading(headings) or any(map(guess_rating, cells)))
        is_guessed = field_id == NUMBER and column not in self._header.fields_by_column
        return is_guessed and not any(find_all(_DECISION_WORD, normalize_phrase(cell)) for cell in cells)


def _is_same_award(name: str, other_name: str) -> bool:
    """Return whether two names can mean one award, as “Chiến sĩ thi đua” and “CSTĐCS” can."""
    shorter_name, longer_name = sorted(map(normalize_award_phrase, (name, other_name)), key=len)
    return shorter_name in longer_name or "" != guess_award(name) == guess_award(other_name)


def _starts_with_award(text: str) -> bool:
    _, text_without_years = split_off_years(text)
    return bool(match_start(ANY_AWARD, normalize_award_phrase(strip_lead_in(trim(text_without_years)))))


def _guess_unmapped_columns(
    header: Header, samples_by_column: Mapping[int, Sequence[str]], fields_by_column: Mapping[int, str]
) -> dict[int, str]:
    """Guess the field (award, rating, year or decision number) of unmapped columns from their headings and cells."""
    guessed_fields = {}
    for column, cells in samples_by_column.items():
        headings = header.headings_by_column.get(column, ())
        if column in fields_by_column or any(map(is_row_number_heading, headings)) or _is_remark_heading(headings):
            continue
        heading_values = read_headings(headings, is_award_column=True)
        if (
            AWARD in heading_values
            or most_cells_match(cells, find_award_name)
            or (YEAR in heading_values and any(map(find_award_name, cells)))
        ):
            guessed_fields[column] = AWARD
        elif (YEAR in heading_values and most_cells_match(cells, guess_rating)) or (
            read_rating_heading(headings) and most_cells_match(cells, is_tick_or_blank)
        ):
            guessed_fields[column] = RATING
        elif most_cells_match(cells, lambda text: "/" in split_decision(text).number):
            guessed_fields[column] = NUMBER
        elif YEAR in heading_values and most_cells_match(cells, is_tick_or_blank):
            guessed_fields[column] = YEAR

    # A year's column that is empty or has only remarks takes the field of a neighbouring year's column.
    # The loop runs in both directions, so that a field spreads to the right and to the left.
    known_fields = {**fields_by_column, **guessed_fields}
    year_columns = [
        column
        for column, headings in header.headings_by_column.items()
        if read_headings(headings, is_award_column=True).keys() == {YEAR}
    ]
    for column in (*year_columns, *reversed(year_columns)):
        neighbour_fields = [
            known_fields[neighbour]
            for neighbour in (column - 1, column + 1)
            if neighbour in year_columns and known_fields.get(neighbour) in FACTS
        ]
        if (
            neighbour_fields
            and column not in known_fields
            and column not in header.hidden_columns
            and not trim(split_off_years(header.headings_by_column[column][-1])[1])
        ):
            known_fields[column] = guessed_fields[column] = neighbour_fields[0]

    # Without initiatives, “Cấp công nhận” (level) names the awarding body.
    if INITIATIVE not in fields_by_column.values():
        guessed_fields |= {column: BODY for column, field_id in fields_by_column.items() if field_id == "scope"}
    return guessed_fields


def _is_remark_heading(headings: Sequence[str]) -> bool:
    return any(find_all(_REMARK_HEADING, normalize_heading_text(text)) for text in headings)
