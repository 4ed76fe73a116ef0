"""Parses the years, ratings, decisions and remarks in spreadsheets of earlier awards."""

import re
from dataclasses import dataclass
from datetime import date
from functools import lru_cache
from itertools import pairwise

from suyton.domain.name_matching import fold_for_search
from suyton.domain.record.award_text_parsing import count_awards, find_body
from suyton.domain.record.record import FIRST_YEAR, RatingLevel
from suyton.domain.rules.award_rules import CommendationKind
from suyton.domain.text.date_parsing import convert_to_day, expand_year, read_day
from suyton.domain.text.parse_results import Empty, Guessed, NotUnderstood, Read, Reading, get_value
from suyton.domain.text.phrase_matching import (
    CACHED_TEXTS,
    MAX_PHRASE_LENGTH,
    find_all,
    find_key_by_start,
    match_start,
    match_whole,
    normalize_phrase,
    trim,
)

# --- years ---

_PERIOD = re.compile(r"(\d{4}|\d\d)(?:[.,]0+\b)?(?: ?(?:[-/_]|den\b) ?(\d{4}|\d\d))?")
_YEAR_WORDS = re.compile(r"\b(nam( hoc)?|nh|giai doan|gd|tu|cac|trong)(?![a-z])[ :.]*|[()]")
_MONTHS_OF_LATE_DECISIONS = 3
"""A decision of the first months is often for the year before."""
_YEARS_UNTIL_DECISION = 2
"""A year that is longer before a decision is that of a law or of an event, not that of the achievement."""
_LONGEST_PERIOD = 30
ONE_DECISION = " (1 QĐ)"
"""Is appended to a long period for which its row has one decision, and so probably one award."""


def read_years(text: str, today: date) -> Reading:
    """Parse the years of an award into `2023` or `2021, 2022`. A school year counts as the year in which it ends.

    If the text is a decision's date, its year is only a guess; a date early in the year is not understood. A period
    of more than two years is ambiguous: it may mean one award, or one award in each year.
    """
    day = convert_to_day(get_value(read_day(text, date(FIRST_YEAR, 1, 1), today)))
    if day:
        if day.month <= _MONTHS_OF_LATE_DECISIONS:
            return NotUnderstood((str(day.year - 1), str(day.year)))
        return Guessed(str(day.year))

    folded_text = fold_for_search(text.removesuffix(ONE_DECISION)[:200])
    years_text = _YEAR_WORDS.sub("", folded_text).strip(" .;,:")
    parts = re.split(r"[;\n&+]|,(?!0+\b)| va |(?<=\d{4}) (?=\d{4})", years_text)
    periods = [_parse_period(part.strip(), today.year) for part in parts if part.strip()]
    if not periods or not all(periods):
        return NotUnderstood()

    last_years = _join_years([period[-1] for period in periods])
    if any(len(period) > 2 for period in periods):
        if text.endswith(ONE_DECISION) and len(periods) == 1:
            return Guessed(last_years)
        all_years = _join_years([year for period in periods for year in period])
        return NotUnderstood((last_years, all_years))
    return Guessed(last_years) if re.fullmatch(r"\d\d", years_text) else Read(last_years)


def _parse_period(text: str, this_year: int) -> range:
    """Return the years of “2023”, “2022-2023” or “22-23”; none if the text is no such period of the past."""
    if not (match := _PERIOD.fullmatch(text)):
        return range(0)

    first_digits = match[1]
    last_digits = match[2] or match[1]
    first_year = int(first_digits) if len(first_digits) > 2 else expand_year(int(first_digits), this_year)
    last_year = int(last_digits) if len(last_digits) > 2 else first_year + (int(last_digits) - first_year) % 100

    # “2021/05” is a month, not a period.
    is_month = len(last_digits) == 2 and last_year - first_year > 1 and int(last_digits) <= 12 < first_year % 100
    is_past = first_year >= FIRST_YEAR and last_year <= this_year and last_year - first_year <= _LONGEST_PERIOD
    return range(first_year, last_year + 1) if is_past and not is_month else range(0)


def _join_years(years: list[int]) -> str:
    return ", ".join(map(str, dict.fromkeys(years)))


_YEAR = r"(?<![\d/.])(?:19[4-9]\d|20\d\d)(?!\d|/\D|\.\d)"
_YEAR_LEAD = r"(?:\b(?:(?:các |trong |từ )?n[ăa]m(?: h[ọo]c)?|nh|giai [đd]o[ạa]n|từ)[ :]*)"
_YEARS = re.compile(
    rf"{_YEAR_LEAD}?{_YEAR}(?: ?(?:[-–—/,;&_]|v[àa]|[đd][ếe]n) ?{_YEAR_LEAD}?{_YEAR}|[-–/]\d\d\b|, ?\d\d\b(?![/.]| ?[^\W\d]))*",
    re.IGNORECASE,
)


@lru_cache(CACHED_TEXTS)
def split_off_years(text: str) -> tuple[str, str]:
    """Split a text into the years that it names, as written, and the rest. Remove any decision from it first."""
    return ", ".join(_YEARS.findall(text)), _YEARS.sub(" ", text)


def is_day_before_period(day: date, year: int, period: str) -> bool:
    """Return whether ``day`` is before ``year`` or, if ``period`` is a span such as “2022-2023”, its first year."""
    first_year_texts = (
        re.findall(rf"(\d{{4}}|\d\d)\D{{1,12}}?(?:{year}|{year % 100:02})\b", period)
        if re.search(r"[-–—/_]|đến", period)
        else []
    )
    return day.year < min([year, *(expand_year(int(start) % 100, year) for start in first_year_texts)])


# --- decisions ---

_NUMBER = re.compile(
    r"(?i:(?:\b(?:theo|tại) )?(?:\b(?:quy[ếe]t [đd][ịi]nh|q[đd])\b[ .:]*)?(?:\bs[ốo]\b[ .:]*)?)"
    r"(?P<full>(?<![\d/])\d+[a-z]?(?:/\d{4})? ?(?:/ ?(?:[A-ZĐ]{2}|[Qq][đd])|- ?Q[ĐD])\w*(?:(?:(?<=Q[ĐD]) ?[-–] ?|[-–/.&])[^\W\d]\w*)*)"
    r"|(?i:(?:\b(?:theo|tại) )?\b(?:quy[ếe]t [đd][ịi]nh|q[đd])[ .:]*(?:s[ốo][ .:]*)?|^s[ốo][ .:]*)(?P<bare>\d+[a-z]?)(?![\d/])"
)
_DAY = re.compile(
    r"(?:\b(?:k[ýy] )?ng[àa]y[ :]*)?(\d\d? ?th[áa]ng \d\d?,? n[ăa]m \d{4}|(?<![\d/])\d\d? ?([/.-]) ?\d\d? ?\2 ?(?:\d{4}|\d\d)(?![\d/])"
    r"|\d{4}-\d\d-\d\d|\d\d?[ -][a-z]{3,9}[ -]\d{2,4})",
    re.IGNORECASE,
)
_DECISION_WORDS = (
    r"(?i:(?:quy[ếe]t [đd][ịi]nh|q[đd]|thông báo|công văn|nghị quyết|văn bản|khen thưởng|công nhận|kèm|theo|tại|s[ốo]"
    r"|ng[àa]y)\b[ .:,]*)"
)
_AROUND_BODY = re.compile(rf"^(?:{_DECISION_WORDS}|tháng [\d/.]+|\d*/[\d/]*|[ ,])+|\b{_DECISION_WORDS}{{1,5}}$")
_LATER_DECISION = re.compile(
    r"(?i)[(,;\n–] ?(đã )?(được |bị )?(thu hồi|h(ủy|uỷ)|đính chính|sửa đổi|điều chỉnh)\b[^()\n;]*\)?"
)
_PLAIN_NUMBER = re.compile(r"(?:(?:\S*[\d/]\S*|(?i:q[đd]|s[ốo])\b\S*|[-–])(?:\s+|$))+")


@dataclass(frozen=True)
class WrittenDecision:
    """The parts of a text such as “Bằng khen (Quyết định số 12/QĐ-UBND ngày 5/1/2020 của UBND tỉnh)”."""

    text_before: str
    number: str = ""
    date_text: str = ""
    text_after: str = ""
    """The text between and after the number and the day."""

    @property
    def body(self) -> str:
        """Read the deciding body, whether or not it is a known one."""
        return _read_body(self.text_after)


@lru_cache(CACHED_TEXTS)
def _read_body(text: str) -> str:
    return find_body(_AROUND_BODY.sub("", trim(split_off_years(text[:MAX_PHRASE_LENGTH])[1])))


def split_decision_cell(text: str, *, has_number: bool) -> tuple[str, str, str]:
    """Split a cell that describes only a decision into its number, date and deciding body, which may come first.

    With ``has_number``, a plain number is accepted too, without a symbol or the word “số”.
    """
    decision = split_decision(text)
    number = decision.number
    text_before = trim(decision.text_before)
    if has_number and not number and (plain_number := _PLAIN_NUMBER.match(text_before[:MAX_PHRASE_LENGTH])):
        number = trim(plain_number[0])
        text_before = text_before[plain_number.end() :]

    is_remark = count_awards(text_before) or match_start("không|chưa", normalize_phrase(text_before))
    return number, decision.date_text, decision.body or ("" if is_remark else _read_body(text_before))


@lru_cache(CACHED_TEXTS)
def split_decision(text: str) -> WrittenDecision:
    """Split a text into a decision's number, its day, and the words before and after them."""
    number_match = _NUMBER.search(text)
    number = ""
    text_without_number = text
    if number_match:
        number = re.sub(r" ?([-–/]) ?", r"\1", number_match["full"] or number_match["bare"])
        text_without_number = text[: number_match.start()] + " " * len(number_match[0]) + text[number_match.end() :]

    day_match = _DAY.search(text_without_number)
    matches = sorted(filter(None, (number_match, day_match)), key=lambda match: match.start())
    if not matches:
        return WrittenDecision(text)

    text_between = text[matches[0].end() : matches[-1].start()]
    text_after = f"{trim(text_between)} {text[matches[-1].end() :]}"
    return WrittenDecision(
        text_before=text[: matches[0].start()],
        number=number,
        date_text=day_match[1] if day_match else "",
        text_after=re.sub(r"(?i)^(của|cua|do) ", "", trim(text_after)),
    )


def split_into_decisions(text: str) -> list[str]:
    """Split a text that has several decisions, or several days, into one text for each.

    A remark that names the decision which revoked or corrected one of them is left out.
    """
    text = _LATER_DECISION.sub("", text)
    matches = list(_NUMBER.finditer(text)) or list(_DAY.finditer(text))
    lines = re.split(r"\n|; ?", text)
    if not matches and re.fullmatch(r"[\d\s;]+", text):  # a list of plain numbers
        return lines
    if len(matches) < 2:
        return [text]
    if len(lines) == len(matches) and all(_NUMBER.search(line) or _DAY.search(line) for line in lines):
        return lines

    starts = [0, *(match.start() for match in matches[1:]), len(text)]
    return [re.sub(r"[\s,;]+(và )?$", "", text[start:end]) for start, end in pairwise(starts)]


def find_stated_year(text: str, decided_on: str) -> str:
    """Return the last year that a text names outside its dates, or "" if a decision of that day is hardly for it."""
    undated_text = re.sub(r"(?i)ng[àa]y\b.{0,20}?n[ăa]m \d{4}", " ", _DAY.sub(" ", _NUMBER.sub(" ", text)))
    years_text = re.sub(r"(\d\d)\d\d[-–/](\d\d)\b", r"\1\2", split_off_years(undated_text)[0])
    year = max(re.findall(r"\d{4}", years_text), default="")
    decision_year_match = re.search(r"\b\d{4}\b", decided_on)
    return (
        ""
        if year and decision_year_match and not 0 <= int(decision_year_match[0]) - int(year) <= _YEARS_UNTIL_DECISION
        else year
    )


def read_decision_symbol(number: str) -> str:
    """Return the part of a decision's number that names who issued it: `BYT` of “512/QĐ-BYT”."""
    match = re.search(r"(?i)q[đd][ .–/-]*(?:kt[-–/])?([^\W\d].*)", number)
    return match[1] if match and match[1].upper() not in {"KT", "TĐKT", "BK"} else ""


# --- ratings, initiatives and remarks ---

_RATINGS = {
    RatingLevel.NOT_COMPLETED.value: r"(không hoàn thành( nhiệm vụ| nv)?|k(hông )?ht(nv)?)$",
    RatingLevel.EXCELLENT.value: r"((hoàn thành |ht )?xuất sắc( nhiệm vụ| nv)?|ht ?xs( ?nv)?)$",
    RatingLevel.GOOD.value: r"((hoàn thành |ht )?tốt( nhiệm vụ| nv)?|htt( ?nv)?)$",
    RatingLevel.COMPLETED.value: r"(hoàn thành( nhiệm vụ| nv)?|ht( ?nv)?)$",
}
_SCOPES = {"national": "toàn quốc|quốc gia|nhà nước", "provincial": "tỉnh|thành phố", "grassroots": "cơ sở|huyện"}
_KINDS = {CommendationKind.SUDDEN.value: "đột xuất", CommendationKind.MOVEMENT.value: "chuyên đề|phong trào"}
_DISCIPLINE = r"(bị |hình thức |xử lý )*(kỷ luật|khiển trách|cảnh cáo|hạ bậc lương|giáng chức|cách chức|buộc thôi việc)"
_DISCIPLINED = rf"(((?!không |chưa |ko )\w+ )*(?=bị ))?(đang |đã )?{_DISCIPLINE}(?! (tốt|nghiêm|tích cực))"
_INITIATIVE = "sáng kiến|skkn|sk|đề tài|giải pháp"
_NO_INITIATIVE_NAME = (
    rf"(({_INITIATIVE}|kinh nghiệm|không|chưa|có|đã|được|đạt|công nhận|miễn|yêu cầu|áp dụng|nào|n a|x|\d+"
    r"|cấp|cơ sở|trường|huyện|ngành|tỉnh|năm|học|và)\b ?)*"
    rf"|(không|chưa|ko|k) (\w+ ){{0,3}}({_INITIATIVE})\b.*"
)
_NO_FACT = (
    r"(không|chưa|ko|k)( (có|đạt|xét|được|đủ|bình|đề nghị|đăng ký|xếp|đánh giá|tham gia|khen|công nhận|vào|về|tuyển)\b.*)?"
    r"|(đã |đang |mới )?(nghỉ|thai sản|đi học|chuyển (công tác|đi|đến|về)|tuyển( dụng)?$|tập sự|thôi việc)\b.*"
)


@lru_cache(CACHED_TEXTS)
def guess_rating(text: str) -> str:
    return find_key_by_start(_RATINGS, normalize_phrase(text))


def speaks_of_duties(text: str) -> bool:
    """Return whether a text says how duties were fulfilled, which a bare grade such as “Xuất sắc” does not."""
    return bool(find_all(r"hoàn thành|k?ht\w*", normalize_phrase(text)))


def read_rating(text: str) -> Reading:
    if level := guess_rating(text):
        is_abbreviation = text.isupper() and " " not in text
        return Guessed(level) if text.isascii() and not is_abbreviation else Read(level)
    return Empty() if says_no_award_or_rating(text) else NotUnderstood()


def guess_initiative_scope(text: str) -> str:
    phrase = normalize_phrase(text)
    return next((scope for scope, pattern in _SCOPES.items() if find_all(pattern, phrase)), "")


@lru_cache(CACHED_TEXTS)
def guess_commendation_kind(text: str) -> str:
    phrase = normalize_phrase(text)
    return next((kind for kind, pattern in _KINDS.items() if find_all(pattern, phrase)), "")


def names_disciplinary_measure(text: str) -> bool:
    return bool(match_start(_DISCIPLINE, normalize_phrase(text)))


@lru_cache(CACHED_TEXTS)
def says_disciplined(text: str) -> bool:
    """Return whether a cell names a disciplinary measure, or says that somebody was disciplined."""
    return any(match_start(_DISCIPLINED, normalize_phrase(clause)) for clause in re.split(r"[,;(\n]", text))


def is_initiative_name(text: str) -> bool:
    """Return False for a cell that only ticks, counts or denies initiatives."""
    is_remark = says_no_award_or_rating(text) and len(text.split()) < 3
    return not (is_remark or match_whole(_NO_INITIATIVE_NAME, normalize_phrase(text)))


@lru_cache(CACHED_TEXTS)
def says_no_award_or_rating(text: str) -> bool:
    """Return whether a cell has a remark such as “Không xét” or “Nghỉ thai sản” instead of an award or rating."""
    return bool(match_whole(_NO_FACT, normalize_phrase(text)))
