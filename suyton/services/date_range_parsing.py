"""Parses periods in a search query, such as “tháng 11” or “tuần này”.

Vietnamese and English are matched without case and diacritics. A period without a year means the
latest one that has begun.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import date, timedelta

DateRange = tuple[date, date]
"""The first and the last day, both inclusive."""


@dataclass(frozen=True)
class Period:
    """A date range found in the text, with its character offsets (``end`` is exclusive)."""

    span: DateRange
    start: int
    end: int
    lacks_year: bool
    """True for a month, quarter or half year that names no year itself."""


def find_periods(text: str, today: date, year: int = 0) -> Iterator[Period]:
    """Find periods in lower-case, unaccented, single-spaced text. ``year`` comes from the rest of the query."""
    for match in _ANY_PERIOD.finditer(text):
        kind = str(match.lastgroup)
        year_match = next(re.finditer(r"(?:19|20)\d\d$", match[0]), None)
        period_year = int(year_match[0]) if year_match and kind in _KINDS_WITH_YEAR else year
        date_range = _PERIOD_PARSERS[kind](match[0], today, period_year)
        yield Period(date_range, match.start(), match.end(), kind in _KINDS_WITH_YEAR and not year_match)


def encode_date_range_token(first: date, last: date) -> str:
    return f"d{first:%Y%m%d}d{last:%Y%m%d}"


def get_month_range(year: int, month: int, month_count: int = 1) -> DateRange:
    months_to_end = 12 * year + month - 1 + month_count
    return date(year, month, 1), date(months_to_end // 12, months_to_end % 12 + 1, 1) - timedelta(days=1)


_YEAR = r"(?: (?:(?:nam|of|in) )?(?:19|20)\d\d)?"
MONTH_NAMES = (
    *("january", "february", "march", "april", "may", "june"),
    *("july", "august", "september", "october", "november", "december"),
)
# What makes a week, month, quarter or year the present or the previous one. “3 tháng trước” is neither.
_AFTER_NOUN = "(?:nay|truoc|vua qua|vua roi)"
_BEFORE_NOUN = "(?:this|current|last|previous)"
_ROMAN = {"i": 1, "ii": 2, "iii": 3, "iv": 4}

_PERIOD_PATTERNS = {
    "marked": r"d\d{8}d\d{8}",
    "day": r"hom nay|hom qua|hom kia|today|yesterday",
    "week": rf"(?<!\d )tuan {_AFTER_NOUN}|{_BEFORE_NOUN} week",
    "this_month": rf"(?<!\d )thang {_AFTER_NOUN}|{_BEFORE_NOUN} month",
    "this_quarter": rf"(?<!\d )quy {_AFTER_NOUN}|{_BEFORE_NOUN} quarter",
    "this_year": rf"nam (?:nay|ngoai)|(?<!\d )nam {_AFTER_NOUN}|{_BEFORE_NOUN} year",
    "half": rf"(?:6|sau) thang (?:dau|cuoi) nam{_YEAR}",
    "begun": r"(?<=\btu )dau (?:nam|quy|thang|tuan)(?! (?:19|20)\d\d)"
    r"|(?<=\bsince )(?:the )?(?:beginning|start) of (?:the|this) (?:year|quarter|month|week)",
    "month": rf"thang (?:1[0-2]|0?[1-9])\b{_YEAR}"
    rf"|(?:(?<=\bin )|(?<=\bsince )|(?<=\buntil )|(?!may(?! \d{{4}})))(?:{'|'.join(MONTH_NAMES)}){_YEAR}",
    "quarter": rf"(?:quy|quarter) (?:[1-4]|iv|i{{1,3}})\b{_YEAR}|q[1-4]{_YEAR}",
}
_ANY_PERIOD = re.compile("|".join(rf"(?P<{kind}>\b(?:{pattern})\b)" for kind, pattern in _PERIOD_PATTERNS.items()))
_KINDS_WITH_YEAR = {"half", "month", "quarter"}


def _parse_date_range_token(text: str, today: date, year: int) -> DateRange:
    first_day, last_day = (date.fromisoformat(iso_date) for iso_date in text[1:].split("d"))
    return first_day, last_day


def _parse_relative_day(text: str, today: date, year: int) -> DateRange:
    days_back = {"qua": 1, "yesterday": 1, "kia": 2}.get(text.split()[-1], 0)
    day = today - timedelta(days=days_back)
    return day, day


def _parse_relative_week(text: str, today: date, year: int) -> DateRange:
    monday = today - timedelta(days=today.weekday() + (7 if _means_previous_period(text) else 0))
    return monday, monday + timedelta(days=6)


def _parse_relative_month(text: str, today: date, year: int) -> DateRange:
    day_in_month = today.replace(day=1) - timedelta(days=1) if _means_previous_period(text) else today
    return get_month_range(day_in_month.year, day_in_month.month)


def _parse_relative_quarter(text: str, today: date, year: int) -> DateRange:
    quarter_start = date(today.year, _get_quarter_start_month(today), 1)
    day_in_quarter = quarter_start - timedelta(days=1) if _means_previous_period(text) else today
    return get_month_range(day_in_quarter.year, _get_quarter_start_month(day_in_quarter), 3)


def _parse_relative_year(text: str, today: date, year: int) -> DateRange:
    return get_month_range(today.year - _means_previous_period(text), 1, 12)


def _parse_half_year(text: str, today: date, year: int) -> DateRange:
    first_month = 7 if "cuoi" in text else 1
    return get_month_range(year or today.year - (first_month > today.month), first_month, 6)


def _parse_period_to_date(text: str, today: date, year: int) -> DateRange:
    first_days_by_word = {
        **dict.fromkeys(("nam", "year"), date(today.year, 1, 1)),
        **dict.fromkeys(("quy", "quarter"), date(today.year, _get_quarter_start_month(today), 1)),
        **dict.fromkeys(("thang", "month"), today.replace(day=1)),
        **dict.fromkeys(("tuan", "week"), today - timedelta(days=today.weekday())),
    }
    return next(first_day for word, first_day in first_days_by_word.items() if word in text.split()), today


def _parse_named_month(text: str, today: date, year: int) -> DateRange:
    words = text.split()
    month = int(words[1]) if words[0] == "thang" else MONTH_NAMES.index(words[0]) + 1
    return get_month_range(year or today.year - (month > today.month), month)


def _parse_numbered_quarter(text: str, today: date, year: int) -> DateRange:
    words = text.removeprefix("q").split() if re.match(r"q\d", text) else text.split()[1:]
    first_month = 3 * (_ROMAN.get(words[0]) or int(words[0])) - 2
    return get_month_range(year or today.year - (first_month > today.month), first_month, 3)


def _means_previous_period(text: str) -> bool:
    return bool({"truoc", "ngoai", "vua", "last", "previous"}.intersection(text.split()))


def _get_quarter_start_month(day: date) -> int:
    return (day.month - 1) // 3 * 3 + 1


_PERIOD_PARSERS: dict[str, Callable[[str, date, int], DateRange]] = {
    "marked": _parse_date_range_token,
    "day": _parse_relative_day,
    "week": _parse_relative_week,
    "this_month": _parse_relative_month,
    "this_quarter": _parse_relative_quarter,
    "this_year": _parse_relative_year,
    "half": _parse_half_year,
    "begun": _parse_period_to_date,
    "month": _parse_named_month,
    "quarter": _parse_numbered_quarter,
}
