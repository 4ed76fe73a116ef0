"""Parses dates in spreadsheets into `16/04/1975`, or `1975` for a birth of which only the year is known."""

import re
from collections.abc import Iterable
from contextlib import suppress
from datetime import date, timedelta
from enum import StrEnum

from suyton.domain.name_matching import fold_for_search
from suyton.domain.text.parse_results import Empty, Guessed, NotUnderstood, Read, Reading, get_value

_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_MONTH_NAME = re.compile(rf"(?<![a-z])({'|'.join(_MONTHS)})[a-z]*")
_FILLERS = re.compile(r"[ t]\d\d?:\d\d.*|(?<=\d)(st|nd|rd|th)\b|\b(sinh|sn|ky|ngay|thang|thg|nam)(?![a-z])")
_SERIAL = re.compile(r"(\d{5})(?:[.,]\d+)?")
_SERIAL_EPOCH = date(1899, 12, 30)
_YEAR_ALONE = re.compile(r"\W*(?:(?:0?[1-9]|1[0-2]|00?\W00?)\W+)?(\d{4})(?:[.,]0+)?\W*")
_NO_DATE = re.compile(r"[\W0_]*|khong( ro| co)?|chua (ro|co)|n/a")
_EARLIEST_BIRTH = date(1906, 1, 1)
"""A year that is typed into a cell with a date format shows as a day of 1905."""
_LEAST_AGE = 6
"""Decides the century of a birth with a two-digit year."""
_STRAY_SHARE = 20
"""If fewer than one in this many dates have the other order, they do not put the rest of their column in doubt."""


class DayOrder(StrEnum):
    """The order of day and month in a column of dates. The value is a suffix for dates that are ambiguous."""

    DAY_FIRST = ""
    MONTH_FIRST = " (m/d)"
    MIXED = " (d/m?)"


def _split_numbers(text: str) -> tuple[list[str], int]:
    """Return a date's numbers, and the number of its named month or 0. A text with other words gives no numbers."""
    date_text = _FILLERS.sub(" ", fold_for_search(text[:100]))
    month_match = _MONTH_NAME.search(date_text)
    text_without_month = _MONTH_NAME.sub(" ", date_text, count=1)
    numbers = [] if re.search("[a-z]", text_without_month) else re.findall(r"[0-9]+", text_without_month)
    return numbers, _MONTHS.index(month_match[1]) + 1 if month_match else 0


def split_day_and_month(text: str) -> tuple[int, int] | None:
    """Return the first two numbers of a date that has no words and ends with its year."""
    match = re.match(r"(\d\d?) ?[/.-] ?(\d\d?) ?[/.-] ?\d\d", text)
    return (int(match[1]), int(match[2])) if match else None


def decide_day_order(texts: Iterable[str]) -> DayOrder | None:
    """Infer a column's order of day and month from its unambiguous dates; return None if it has none."""
    number_pairs = list(filter(None, map(split_day_and_month, texts)))
    day_first_count = sum(second <= len(_MONTHS) < first for first, second in number_pairs)
    month_first_count = sum(first <= len(_MONTHS) < second for first, second in number_pairs)
    if not (day_first_count or month_first_count):
        return None
    if _STRAY_SHARE * min(day_first_count, month_first_count) >= day_first_count + month_first_count:
        return DayOrder.MIXED
    return DayOrder.DAY_FIRST if day_first_count > month_first_count else DayOrder.MONTH_FIRST


def is_day_order_ambiguous(text: str) -> bool:
    """Return whether a date means different days when read day first and month first."""
    numbers = split_day_and_month(text)
    return numbers is not None and numbers[0] != numbers[1] and max(numbers) <= len(_MONTHS)


def swap_day_and_month(text: str) -> str:
    return re.sub(r"^(\d\d?)( ?[/.-] ?)(\d\d?)\b", r"\3\2\1", text)


def append_day_order(text: str, order: DayOrder) -> str:
    """Append the column's order of day and month to a date that could be read in either order."""
    return text + order if order and is_day_order_ambiguous(text) else text


def split_day_order(text: str) -> tuple[str, DayOrder]:
    """Split a text into the date and the order that `append_day_order` appended."""
    order = next((candidate for candidate in DayOrder if candidate and text.endswith(candidate)), DayOrder.DAY_FIRST)
    return text.removesuffix(order).strip(), order


def read_day(text: str, earliest: date, latest: date) -> Reading:
    """Parse a date between ``earliest`` and ``latest``. A two-digit year gets the latest century that fits."""
    text, order = split_day_order(text)
    if _NO_DATE.fullmatch(fold_for_search(text)):
        return Empty()

    day_first_text, month_first_text = (
        _format_day(day) if day and earliest <= day <= latest else ""
        for day in _parse_day_first_and_month_first(text, latest.year)
    )
    if order is DayOrder.MIXED:
        return NotUnderstood(tuple(filter(None, (day_first_text, month_first_text))))
    day_and_month = split_day_and_month(text)
    if order is DayOrder.MONTH_FIRST or (day_and_month and day_and_month[1] > len(_MONTHS)):
        return Guessed(month_first_text) if month_first_text else NotUnderstood()
    return Read(day_first_text) if day_first_text else NotUnderstood()


def _parse_day_first_and_month_first(text: str, last_year: int) -> tuple[date | None, date | None]:
    """Parse a text as a date in two ways, day first and month first; each is None if it is not a valid date."""
    if serial_match := _SERIAL.fullmatch(text):
        return _SERIAL_EPOCH + timedelta(int(serial_match[1])), None

    numbers, named_month = _split_numbers(text)
    if named_month:
        numbers.insert(1, str(named_month))
    elif len(numbers) == 1 and (digits := re.fullmatch(r"(\d\d)([01]\d)(\d{4})|(\d{4})(\d\d)(\d\d)", numbers[0])):
        numbers = list(filter(None, digits.groups()))
    if len(numbers) != 3:
        return None, None

    first_number, second_number, year = reversed(numbers) if len(numbers[0]) == 4 else numbers
    full_year = {2: expand_year(int(year), last_year), 4: int(year)}.get(len(year), 0)
    day_first_date = _build_day(full_year, int(second_number), int(first_number))
    month_first_date = _build_day(full_year, int(first_number), int(second_number))
    return day_first_date, month_first_date


def _build_day(year: int, month: int, day: int) -> date | None:
    with suppress(ValueError, OverflowError):
        return date(year, month, day)
    return None


def expand_year(two_digits: int, last_year: int) -> int:
    """Return the last year up to ``last_year`` that ends with these digits."""
    return last_year - (last_year - two_digits) % 100


def read_birth(text: str, today: date) -> Reading:
    """Parse a date of birth. If the text has only a year, or a month and year, keep only the year."""
    last_year = today.year - _LEAST_AGE
    if year_match := _YEAR_ALONE.fullmatch(_FILLERS.sub(" ", fold_for_search(text[:100]))):
        return Read(year_match[1]) if _EARLIEST_BIRTH.year <= int(year_match[1]) <= last_year else NotUnderstood()
    if re.fullmatch("[0-9]{2}", text) and int(text):
        return Guessed(str(expand_year(int(text), last_year)))
    return read_day(text, _EARLIEST_BIRTH, date(last_year, 12, 31))


def is_date_or_year(text: str) -> bool:
    return bool(_YEAR_ALONE.fullmatch(text) or get_value(read_day(text, date.min, date(2099, 12, 31))))


def _format_day(day: date) -> str:
    return f"{day:%d/%m/%Y}"


def convert_to_day(value: str) -> date | None:
    """Convert a value of `read_day` to a date; return None for ""."""
    return date(*map(int, reversed(value.split("/")))) if value else None


def convert_to_stored_birth(value: str) -> str:
    """Convert a value of `read_birth` to the form that records have: `1975-04-16` or `1975`."""
    return "-".join(reversed(value.split("/")))
