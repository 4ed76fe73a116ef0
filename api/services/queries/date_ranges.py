"""Parses periods in a search query, such as “tháng 11” or “tuần này”.

Vietnamese and English are matched without case and diacritics. A period without a year means the
latest one that has begun.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import date, timedelta

Span = tuple[date, date]
"""A first and a last day."""


@dataclass(frozen=True)
class Period:
    """A date range found in the text, with its character offsets (``end`` is exclusive)."""

    span: Span
    start: int
    end: int


def find_periods(text: str, today: date, year: int = 0) -> Iterator[Period]:
    """Find the periods in a text of lower-case, unaccented words separated by single spaces.

    ``year`` is a year given elsewhere in the query.
    """
    for found in _ANY.finditer(text):
        kind = str(found.lastgroup)
        named = next(re.finditer(r"(?:19|20)\d\d$", found[0]), None)
        in_year = int(named[0]) if named and kind in _OF_A_YEAR else year
        yield Period(_SPANS[kind](found[0], today, in_year), *found.span())


def mark_day(first: date, last: date) -> str:
    """Encode a date range as one token that :func:`find_periods` recognises."""
    return f"d{first:%Y%m%d}d{last:%Y%m%d}"


def month_of(year: int, month: int, months: int = 1) -> Span:
    """Return the first and the last day of a month, or of several that begin with it."""
    after = 12 * year + month - 1 + months
    return date(year, month, 1), date(after // 12, after % 12 + 1, 1) - timedelta(days=1)


_YEAR = r"(?: (?:(?:nam|of|in) )?(?:19|20)\d\d)?"
_MONTHS = "january february march april may june july august september october november december"
_ROMAN = {"i": 1, "ii": 2, "iii": 3, "iv": 4}

_PERIOD_PATTERNS = {
    "marked": r"d\d{8}d\d{8}",
    "day": r"hom nay|hom qua|hom kia|today|yesterday",
    "week": r"tuan (?:nay|truoc|qua)|(?:this|last) week",
    "this_month": r"thang (?:nay|truoc|qua)|(?:this|last) month",
    "this_quarter": r"quy (?:nay|truoc|qua)|(?:this|last) quarter",
    "half": rf"(?:6|sau) thang (?:dau|cuoi) nam{_YEAR}",
    "begun": r"dau (?:nam|quy|thang|tuan)(?! (?:19|20)\d\d)(?: den nay)?"
    r"|(?:beginning|start) of (?:the|this) (?:year|quarter|month|week)",
    "month": rf"thang (?:1[0-2]|0?[1-9])\b{_YEAR}|(?:in|since|until) (?:{_MONTHS.replace(' ', '|')}){_YEAR}",
    "quarter": rf"(?:quy|quarter) (?:[1-4]|iv|i{{1,3}})\b{_YEAR}|q[1-4]{_YEAR}",
}
_ANY = re.compile("|".join(rf"(?P<{kind}>\b(?:{said})\b)" for kind, said in _PERIOD_PATTERNS.items()))
_OF_A_YEAR = {"half", "month", "quarter"}


def _read_mark(text: str, today: date, year: int) -> Span:
    first, last = (date.fromisoformat(one) for one in text[1:].split("d"))
    return first, last


def _day(text: str, today: date, year: int) -> Span:
    back = {"qua": 1, "yesterday": 1, "kia": 2}.get(text.split()[-1], 0)
    day = today - timedelta(days=back)
    return day, day


def _week(text: str, today: date, year: int) -> Span:
    first = today - timedelta(days=today.weekday() + (7 if _is_last(text) else 0))
    return first, first + timedelta(days=6)


def _this_month(text: str, today: date, year: int) -> Span:
    back = today.replace(day=1) - timedelta(days=1) if _is_last(text) else today
    return month_of(back.year, back.month)


def _this_quarter(text: str, today: date, year: int) -> Span:
    first = date(today.year, _first_of_quarter(today), 1)
    back = first - timedelta(days=1) if _is_last(text) else today
    return month_of(back.year, _first_of_quarter(back), 3)


def _half(text: str, today: date, year: int) -> Span:
    first = 7 if "cuoi" in text else 1
    return month_of(year or today.year - (first > today.month), first, 6)


def _span_begun(text: str, today: date, year: int) -> Span:
    firsts = {
        **dict.fromkeys(("nam", "year"), date(today.year, 1, 1)),
        **dict.fromkeys(("quy", "quarter"), date(today.year, _first_of_quarter(today), 1)),
        **dict.fromkeys(("thang", "month"), today.replace(day=1)),
        **dict.fromkeys(("tuan", "week"), today - timedelta(days=today.weekday())),
    }
    return next(first for word, first in firsts.items() if word in text.split()), today


def _month(text: str, today: date, year: int) -> Span:
    words = text.split()
    month = int(words[1]) if words[0] == "thang" else _MONTHS.split().index(words[1]) + 1
    return month_of(year or today.year - (month > today.month), month)


def _quarter(text: str, today: date, year: int) -> Span:
    words = text.removeprefix("q").split() if re.match(r"q\d", text) else text.split()[1:]
    first = 3 * (_ROMAN.get(words[0]) or int(words[0])) - 2
    return month_of(year or today.year - (first > today.month), first, 3)


def _is_last(text: str) -> bool:
    return bool({"truoc", "qua", "last"}.intersection(text.split()))


def _first_of_quarter(day: date) -> int:
    return (day.month - 1) // 3 * 3 + 1


_SPANS: dict[str, Callable[[str, date, int], Span]] = {
    "marked": _read_mark,
    "day": _day,
    "week": _week,
    "this_month": _this_month,
    "this_quarter": _this_quarter,
    "half": _half,
    "begun": _span_begun,
    "month": _month,
    "quarter": _quarter,
}
