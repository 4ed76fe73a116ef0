"""Formatting of times, dates and numbers in each language, using the Unicode locale data."""

from datetime import date, datetime
from decimal import Decimal
from functools import lru_cache
from typing import Final, Literal

from babel import Locale
from babel.dates import format_date, format_datetime
from babel.numbers import format_decimal

from suyton.domain.working_days import HANOI

Language = Literal["vi", "en"]

_LOCALES: Final = {"vi": Locale("vi"), "en": Locale("en", "GB")}
_DATE_PATTERNS: Final = {"vi": "dd/MM/yyyy", "en": "d MMM yyyy"}
"""Vietnamese offices write dates in full digits; in English a month name avoids ambiguity."""

# Cached, because a page formats the same few dates many times and locale lookups are slow.
_cached_format = lru_cache(maxsize=4096)


@_cached_format
def format_local_time(at: datetime, language: Language = "vi") -> str:
    """Format in Vietnam time, such as `27/12/2023 14:30` or `27 Dec 2023, 14:30`."""
    pattern = _DATE_PATTERNS[language] + (" HH:mm" if language == "vi" else ", HH:mm")
    return format_datetime(at, pattern, tzinfo=HANOI, locale=_LOCALES[language])


@_cached_format
def format_time_with_weekday(at: datetime, language: Language = "vi") -> str:
    weekday = format_datetime(at, "EEEE", tzinfo=HANOI, locale=_LOCALES[language])
    local_time = at.astimezone(HANOI)
    day = format_local_date(local_time.date(), language)
    if language == "en":
        return f"{weekday} {day}, {local_time:%H:%M}"
    return f"{local_time:%H:%M} {weekday.replace('Thứ', 'thứ')} {day}"


@_cached_format
def format_local_date(day: date, language: Language = "vi") -> str:
    return format_date(day, _DATE_PATTERNS[language], locale=_LOCALES[language])


@_cached_format
def format_day_and_month(day: date, language: Language = "vi") -> str:
    return format_date(day, "dd/MM" if language == "vi" else "d MMM", locale=_LOCALES[language])


@_cached_format
def format_date_with_weekday(day: date, language: Language = "vi") -> str:
    return format_date(day, f"EEEE, {_DATE_PATTERNS[language]}", locale=_LOCALES[language])


@_cached_format
def format_local_number(value: Decimal | int, language: Language = "vi") -> str:
    """Format a number without rounding, such as `96,5` or `7.020.000` in Vietnamese."""
    return format_decimal(value, locale=_LOCALES[language], decimal_quantization=False)
