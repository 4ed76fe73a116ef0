"""Formatting of times, dates and numbers in each language, using the Unicode locale data."""

from datetime import date, datetime
from decimal import Decimal
from functools import lru_cache
from typing import Final, Literal

from babel import Locale
from babel.dates import format_date, format_datetime
from babel.numbers import format_decimal

from suyton.domain.calendar import HANOI

Language = Literal["vi", "en"]

_LOCALES: Final = {"vi": Locale("vi"), "en": Locale("en", "GB")}
_DAY: Final = {"vi": "dd/MM/yyyy", "en": "d MMM yyyy"}
"""Vietnamese offices write dates in full digits; in English a month name avoids ambiguity."""

# Cached, because a page formats the same few dates many times and locale lookups are slow.
_cached_format = lru_cache(maxsize=4096)


@_cached_format
def shown_time(at: datetime, language: Language = "vi") -> str:
    """Format a time in Vietnam time, as `27/12/2023 14:30` or `27 Dec 2023, 14:30`."""
    pattern = _DAY[language] + (" HH:mm" if language == "vi" else ", HH:mm")
    return format_datetime(at, pattern, tzinfo=HANOI, locale=_LOCALES[language])


@_cached_format
def shown_clock(at: datetime, language: Language = "vi") -> str:
    """Format a deadline as `17:00 thứ Tư 27/12/2023` or `Wednesday 27 Dec 2023, 17:00`."""
    weekday = format_datetime(at, "EEEE", tzinfo=HANOI, locale=_LOCALES[language])
    there = at.astimezone(HANOI)
    day = shown_day(there.date(), language)
    if language == "en":
        return f"{weekday} {day}, {there:%H:%M}"
    return f"{there:%H:%M} {weekday.replace('Thứ', 'thứ')} {day}"


@_cached_format
def shown_day(day: date, language: Language = "vi") -> str:
    """Format a date as `27/12/2023` or `27 Dec 2023`."""
    return format_date(day, _DAY[language], locale=_LOCALES[language])


@_cached_format
def shown_near_day(day: date, language: Language = "vi") -> str:
    """Format a date without its year, as `27/12` or `27 Dec`."""
    return format_date(day, "dd/MM" if language == "vi" else "d MMM", locale=_LOCALES[language])


@_cached_format
def shown_full_day(day: date, language: Language = "vi") -> str:
    """Format a date as `Thứ Tư, 27/12/2023` or `Wednesday, 27 Dec 2023`."""
    return format_date(day, f"EEEE, {_DAY[language]}", locale=_LOCALES[language])


@_cached_format
def shown_number(value: Decimal | int, language: Language = "vi") -> str:
    """Format a number without rounding, such as `96,5` or `7.020.000` in Vietnamese."""
    return format_decimal(value, locale=_LOCALES[language], decimal_quantization=False)
