"""Reads the facts of one row of a list of earlier awards, each with its year and decision."""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache

from api.features.history_import.labels import (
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
from suyton.adapters.spreadsheets.mapping import UNCLEAR_MARK
from suyton.adapters.spreadsheets.spreadsheet_format import RowPart
from suyton.adapters.spreadsheets.table_finding import SheetRow, Table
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
from suyton.domain.text.office_phrases import normalize_award_phrase
from suyton.domain.text.phrases import find_all, match_start, trim
from suyton.domain.text.readings import NotUnderstood, Reading, get_value
from suyton.domain.text.reservations import says_not_granted, says_revoked
from suyton.domain.text.written_dates import is_date_or_year, split_day_order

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
            shared = years[0 if starts_with_year else -1] if sum(map(bool, years)) == 1 else ""
            pieces += [
                award if year or not shared else f"{shared}: {award}" for award, year in zip(awards, years, strict=True)
            ]
    return pieces


def _split_where_an_award_follows(text: str, separators: str, *, splits_before_year: bool = True) -> list[str]:
    first, *rest = re.split(f"({separators})", text)
    pieces = [first]
    for separator, piece in zip(rest[::2], rest[1::2], strict=True):
        is_own = _mentions_award_or_rating(piece) or (
            splits_before_year
            and re.match(r"\W*(?i:n[ăa]m )?\d{4}\W+[^\W\d]", piece)
            and not split_decision(piece).number
        )
        if is_own and (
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
        self._left_out: list[str] = []
        self._heeds_revocations = heeds_revocations
        self._is_revoked = False

    def list_parts(self, slots: Sequence[Slot]) -> list[RowPart]:
        """Parse the row into one `RowPart` per fact, and note on the row which texts were left out."""
        found = [(slot, part) for slot in slots for part in self._read_slot(slot)]
        found = self._copy_awards_to_ticked_years(found or self._inherit_award_from_group(slots))
        for name in DETAILS:
            for columns in dict.fromkeys(tuple(slot.details.get(name, ())) for slot, _ in found):
                described = [(slot, part) for slot, part in found if tuple(slot.details.get(name, ())) == columns]
                found = self._add_detail(name, columns, described, found) if columns else found
        parts = [self._complete(slot, part) for slot, part in found]
        self._guess_one_award_per_decided_period(parts)
        parts = self._apply_remarks(_merge_ratings_and_initiatives(parts))
        self._row.left_out = tuple(self._left_out)
        if not parts and self._left_out:
            self._row.reason = "revoked" if self._is_revoked else "no_award"
        return parts

    def _read_slot(self, slot: Slot) -> Iterator[RowPart]:
        if not slot.column:
            own = [
                c
                for columns in slot.details.values()
                for c in columns
                if self._table.header.texts.get(c) and read_headings(self._table.header.texts[c], False)
            ]
            is_filled = any(not NO_TICK.fullmatch(self._texts[c]) for c in own if c in self._texts)
            if is_filled or (not slot.named and AWARD in self._row.inherited):
                yield RowPart({AWARD: ""})
            return
        text = self._texts.get(slot.column, "")
        if not text or NO_TICK.fullmatch(text):
            return
        if self._row.cells[slot.column].is_struck and self._heeds_revocations:
            self._left_out.append(text)
            self._is_revoked = True
            return
        pieces = [text] if slot.kind == INITIATIVE else split_award_cell(text)
        parts = [(piece, part) for piece in pieces if (part := self._parse_cell_fragment(slot, piece))]
        # In “Đề nghị: LĐTT, Giấy khen”, the reservation may hold for both. An initiative's name can have any words.
        is_reserved = any(map(says_not_granted, re.findall(r"\(.*", text) if slot.kind == INITIATIVE else dict(parts)))
        for _, part in parts:
            part.columns |= dict.fromkeys(part.texts, slot.column)
            is_asked_about = any(says_not_granted(part.texts.get(name, "")) for name in (AWARD, RATING))
            part.doubts = [text] if is_reserved and not is_asked_about else []
            yield part

    def _inherit_award_from_group(self, slots: Sequence[Slot]) -> list[tuple[Slot, RowPart]]:
        """Guess that a row whose only award column is empty has the award of its title or group row."""
        is_empty = len(slots) == 1 and slots[0].column not in self._texts and not slots[0].named
        return [(slots[0], RowPart({AWARD: ""}, guessed={AWARD}))] if is_empty and AWARD in self._row.inherited else []

    def _parse_cell_fragment(self, slot: Slot, piece: str) -> RowPart | None:
        """Read the part of a cell that is about one fact; return None for a remark."""
        if slot.kind == INITIATIVE:
            if TICK.fullmatch(piece) or not is_initiative_name(piece):
                self._left_out.append(piece)
                return None
            return RowPart({INITIATIVE: piece})
        decision = split_decision(piece)
        years, rest = split_off_years(decision.before)
        later_years, after = split_off_years(decision.after)
        rest = trim(rest)
        body = decision.body
        if not rest and find_award_name(after):  # the decision comes first
            rest = re.sub(r"(?i)^(v/v|về việc):? ", "", trim(after))
            body = ""
        is_revoked = says_revoked(piece) and self._heeds_revocations
        if is_revoked or (says_no_award_or_rating(rest) and not guess_rating(rest)):
            self._left_out.append(trim(piece))
            self._is_revoked |= is_revoked
            return None
        details = {YEAR: years or later_years, NUMBER: decision.number, DAY: decision.day, BODY: body}
        texts = {name: text for name, text in details.items() if text}
        if slot.kind == RATING and TICK.fullmatch(rest):
            rest = read_rating_heading(self._table.header.texts.get(slot.column, ())) or rest
        if guess_rating(rest) or (slot.kind == RATING and not find_award_name(rest)):
            return RowPart(texts | {RATING: rest or piece})
        return RowPart(
            texts | {AWARD: _choose_award_text(slot.named.get(AWARD, ""), rest, piece, has_details=bool(texts))}
        )

    def _copy_awards_to_ticked_years(self, found: list[tuple[Slot, RowPart]]) -> list[tuple[Slot, RowPart]]:
        """Copy the row's undated awards to each year whose column has only a tick or a decision."""
        lenders = [
            (s, p) for s, p in found if s.column and YEAR not in s.named and YEAR not in p.texts and p.texts.get(AWARD)
        ]
        years = [slot for slot, _ in found if not slot.column and YEAR in slot.named and AWARD not in slot.named]
        if not (lenders and years):
            return found
        lent = [
            (
                Slot(
                    column=0,
                    kind=AWARD,
                    named={**lender.named, **slot.named},
                    details=lender.details | slot.details,
                    doubts=[*lender.doubts, *slot.doubts],
                ),
                RowPart(dict(part.texts), dict(part.columns), doubts=part.doubts),
            )
            for slot in years
            for lender, part in lenders
        ]
        return [pair for pair in found if pair not in lenders and pair[0] not in years] + lent

    def _add_detail(
        self,
        name: str,
        columns: Sequence[int],
        described: list[tuple[Slot, RowPart]],
        found: list[tuple[Slot, RowPart]],
    ) -> list[tuple[Slot, RowPart]]:
        """Copy a detail, such as the year, to the facts that it describes, and return all the row's facts.

        A cell with several values may turn one fact into several.
        """
        filled = [
            c
            for c in columns
            if c in self._texts
            and not (
                NO_TICK.fullmatch(self._texts[c])
                or (TICK.fullmatch(self._texts[c]) and name != NUMBER)
                or self._texts[c] in "xX"
            )
        ]
        if not filled:
            return found
        column = filled[0]
        text = self._texts[filled[0]]
        is_doubtful = column in self._row.carried or any(self._texts[other] != text for other in filled)
        parts = [part for _, part in described]
        if name != YEAR:  # a decision beside an award and a rating is the award's
            parts = [part for part in parts if AWARD in part.texts or name == "scope"] or parts
        values = self._split_detail(name, text, parts)
        if len(parts) == 1 and len(values) > 1:
            slot = next(slot for slot, part in described if part is parts[0])
            copies = self._copy_for_each_decision(parts[0], len(values))
            found = [
                pair for one in found for pair in ([(slot, copy) for copy in copies] if one[1] is parts[0] else [one])
            ]
            parts = copies
        if len(values) == len(parts):
            is_doubtful |= len(parts) > 1 and "\n" not in text
        elif len(values) == 1:
            parts = self._choose_parts_of_decision(parts) if name in DECISION else parts
            is_doubtful |= name in DECISION and len(parts) > 1
            values = values * len(parts)
        else:
            values = [UNCLEAR_MARK.join(values)] * len(parts)
        for part, value in zip(parts, values, strict=True):
            self._set_detail(part, name, value, column, is_doubtful=is_doubtful)
        return found

    def _split_detail(self, name: str, text: str, parts: Sequence[RowPart]) -> list[str]:
        if name in {NUMBER, DAY}:
            return split_into_decisions(text)
        if name == BODY:
            lines = text.split("\n")
            return lines if len(lines) == len(parts) else [" ".join(lines)]
        if (
            name != YEAR
            or len(parts) == 1
            or (
                len({part.columns.get(AWARD) or part.columns.get(RATING) for part in parts}) == len(parts)
                and "\n" not in text
            )
        ):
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
        numbers = (self._texts.get(c, "") for c, name in self._table.columns.items() if name == NUMBER)
        symbol = read_decision_symbol(split_decision(next(filter(None, numbers), "")).number).upper()
        if len(parts) < 2 or not symbol:
            return parts
        is_higher = symbol.startswith(("UB", "CT", "TTG", "B"))
        return [part for part in parts if _is_higher_award(part.texts.get(AWARD, "")) == is_higher] or parts

    def _set_detail(self, part: RowPart, name: str, text: str, column: int, *, is_doubtful: bool) -> None:
        details = _split_decision_detail(name, text) if name in DECISION and UNCLEAR_MARK not in text else {name: text}
        for key, value in details.items():
            if not value:
                continue
            own = part.texts.get(key)
            if own and key == YEAR and get_value(self._read_years(own)) not in {"", get_value(self._read_years(value))}:
                part.texts[key] = own + UNCLEAR_MARK + value
            elif own and key == BODY:
                part.texts[key] = _join_bodies(own, value)
            elif not own or key in {name, YEAR}:
                part.texts[key] = value
                part.columns[key] = column
                part.guessed |= {key} if is_doubtful else set()

    def _complete(self, slot: Slot, part: RowPart) -> RowPart:
        """Fill in a fact's missing award, year, decision and body from column headings, titles and group rows."""
        texts = part.texts
        context = {**self._row.inherited, **slot.named}
        headings = (one for one in slot.doubts if one != texts.get(AWARD))  # an award's own name is asked about anyway
        decisions = (self._texts[c] for name, c in part.columns.items() if name in DECISION and c != slot.column)
        part.doubts = [*headings, *part.doubts, *filter(says_not_granted, decisions)]
        if AWARD in texts:
            texts[AWARD] = texts[AWARD] or context.get(AWARD, "")
            self._inherit_decision(part, context.get(NUMBER, ""))
            is_open = depends_on_body(texts[AWARD]) and not texts.get(BODY)
            remarked = self._find_body_in_remarks() if is_open else ""
            texts[AWARDING_BODY] = remarked or context.get(AWARDING_BODY, "")
            part.guessed |= {AWARD} if remarked else set()
        elif INITIATIVE in texts:
            texts.setdefault("scope", context.get("scope", ""))
            self._inherit_decision(part, context.get(NUMBER, ""))
        if YEAR in slot.named and part.columns.get(YEAR) != slot.column:
            texts[YEAR] = slot.named[YEAR]
        elif not texts.get(YEAR):
            texts[YEAR] = context.get(YEAR, "") if YEAR not in slot.details else ""
            if not get_value(self._read_years(texts[YEAR])) or self._has_year_of_a_name(texts):
                self._guess_year(part, context.get(NUMBER, ""))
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
        grounds = (
            text
            for c, text in self._texts.items()
            if c == part.columns.get(NUMBER) != part.columns.get(AWARD)
            or (c not in self._table.columns and is_grounds_heading(headings.get(c, ())))
        )
        stated = (find_stated_year(text, day) for text in (*grounds, decision_label) if day or not part.texts[YEAR])
        if year := next((one for one in stated if get_value(self._read_years(one))), ""):
            part.texts[YEAR] = year
            part.guessed.add(YEAR)
        elif day:
            part.texts[YEAR] = day
            part.columns |= {YEAR: part.columns[DAY]} if DAY in part.columns else {}

    def _find_body_in_remarks(self) -> str:
        headings = {
            c: " ".join(self._table.header.texts.get(c, ())) for c in self._texts if c not in self._table.columns
        }
        remarks = (
            self._texts[c]
            for c, text in headings.items()
            if not text or find_all("ghi chú", normalize_heading_text(text))
        )
        return next(filter(None, map(read_body_remark, remarks)), "")

    def _inherit_decision(self, part: RowPart, label: str) -> None:
        decision = split_decision(label)
        own = part.texts
        if label and own.get(NUMBER, decision.number) == decision.number and own.get(DAY, decision.day) == decision.day:
            body = split_decision(re.sub(r"(?is)\)(?! ?(của|do) ).*", "", label)).body
            own |= {NUMBER: decision.number, DAY: decision.day, BODY: own.get(BODY) or body}

    def _guess_one_award_per_decided_period(self, parts: Sequence[RowPart]) -> None:
        decided = [part.texts for part in parts if part.texts[AWARD] and (part.texts[NUMBER] or part.texts[DAY])]
        awards = Counter((texts[AWARD], texts[YEAR]) for texts in decided)
        for texts in decided:
            is_single = awards[texts[AWARD], texts[YEAR]] == 1 and UNCLEAR_MARK not in texts[NUMBER] + texts[DAY]
            is_open = is_single and isinstance(self._read_years(texts[YEAR]), NotUnderstood)
            if is_open and get_value(self._read_years(texts[YEAR] + ONE_DECISION)):
                texts[YEAR] += ONE_DECISION

    def _apply_remarks(self, parts: list[RowPart]) -> list[RowPart]:
        """Skip the row's award if a remark says that it was revoked. If the row has several, ask which."""
        beside = (text for column, text in self._texts.items() if self._table.columns.get(column) in {None, *DETAILS})
        remark = next(filter(says_revoked, beside), "")
        awards = [part for part in parts if part.texts[AWARD]]
        if not (remark and awards and self._heeds_revocations):
            return parts
        if len(awards) > 1:
            for part in awards:
                part.texts[AWARD] += f" ({part.texts[YEAR]}){UNCLEAR_MARK}{remark}"
            return parts
        self._left_out.append(f"{awards[0].texts[AWARD]}: {remark}")
        self._is_revoked = True
        return [part for part in parts if part is not awards[0]]


def _split_decision_detail(name: str, text: str) -> dict[str, str]:
    """Parse a cell of a decision's number, date or body column into whichever of these three fields it contains."""
    bare, order = split_day_order(text)
    if name == DAY and is_date_or_year(bare):
        return {DAY: text}
    number, day, body = split_decision_cell(bare, has_number=name == NUMBER)
    if not (number or day or (body and name == NUMBER)) or (name == DAY and not (number or body)):
        return {name: text}
    return {NUMBER: number, DAY: day and day + order, BODY: body}


def _join_bodies(one: str, other: str) -> str:
    """Join two awarding bodies that a row names for one award, unless one name contains the other."""
    short, long = sorted((one, other), key=lambda body: len(normalize_award_phrase(body)))
    return long if normalize_award_phrase(short) in normalize_award_phrase(long) else one + BODY_MARK + other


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
    joined: list[RowPart] = []
    for part in sorted(parts, key=lambda one: not one.texts[AWARD]):
        own = [name for name in FACTS if part.texts[name]]
        alike = (
            one for one in joined if one.texts[YEAR] == part.texts[YEAR] and not any(one.texts[name] for name in own)
        )
        host = (
            next((one for one in alike if one.doubts == part.doubts), None) if own and not part.texts[AWARD] else None
        )
        if host is None:
            joined.append(part)
            continue
        moved = (*own, "scope") if INITIATIVE in own else own
        host.texts |= {name: part.texts[name] for name in moved}
        host.columns |= {name: part.columns[name] for name in moved if name in part.columns}
    return joined
