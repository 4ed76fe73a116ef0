"""Formats a cell's stored value as a spreadsheet displays it: dates, percentages, numbers."""

import math
import re
from dataclasses import replace
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from functools import lru_cache

from suyton.adapters.spreadsheets.cells import DateStyle, DisplayedValue

GENERAL = "General"
LOCAL_DATE = "[local]d/m/y"
"""Stands for Excel's default format of dates, which follows the computer's settings."""
_FORMAT_LENGTH = 255
"""Excel's own limit on a number format."""
_LITERAL = re.compile(r'"[^"]*"|[\\_*].|\[(?![hms]+\])[^\]]*\]')
"""The literal parts of a number format: quoted text, padding, colours and locales."""
_DECISION_SYMBOL = re.compile(r'[0#]+"(/[^"]*)"')
"""A format that shows 123 as “123/QĐ-UBND”."""
_DATE_CODE = re.compile("[dmyhs]")
_FICTITIOUS_LEAP_DAY = 60
"""The serial number of 29/02/1900, which Excel counts although it did not exist."""


def format_as_displayed(value: object, number_format: str = GENERAL) -> DisplayedValue:
    """Return the value as it is displayed with this number format."""
    if isinstance(value, bool):
        return DisplayedValue(str(value).upper())
    if isinstance(value, int | float):
        displayed_number = _format_number(value, _extract_number_format_codes(number_format))
        symbol = _DECISION_SYMBOL.fullmatch(number_format[:_FORMAT_LENGTH])
        return replace(displayed_number, text=displayed_number.text + symbol[1]) if symbol else displayed_number
    if isinstance(value, date | time):
        text = _format_date(value, _extract_number_format_codes(number_format))
        return DisplayedValue(text, date_style=_read_date_style(number_format))
    return DisplayedValue("" if value is None else str(value))


def format_excel_number_or_date(value: float, number_format: str, counts_from_1904: bool) -> DisplayedValue:
    """Return an Excel number as it is displayed: with a date format, it counts days."""
    codes = _extract_number_format_codes(number_format)
    if not _DATE_CODE.search(codes):
        return format_as_displayed(value, number_format)

    epoch = datetime(1899, 12, 31 if value < _FICTITIOUS_LEAP_DAY else 30, tzinfo=UTC)
    try:
        duration = timedelta(seconds=round(value * 86_400))
        moment = (datetime(1904, 1, 1, tzinfo=UTC) if counts_from_1904 else epoch) + duration
    except (OverflowError, ValueError):
        return DisplayedValue("#VALUE!", error_code="error")

    if "[" in codes:  # a duration, such as [h]:mm
        hours, minutes = divmod(duration // timedelta(minutes=1), 60)
        return DisplayedValue(f"{hours}:{minutes:02}")
    return format_as_displayed(moment.time() if 0 <= value < 1 else moment, number_format)


@lru_cache(maxsize=256)
def _extract_number_format_codes(number_format: str) -> str:
    """Return the format for positive numbers, in lower case and without its literal parts."""
    return _LITERAL.sub("", number_format[:_FORMAT_LENGTH].lower()).partition(";")[0]


def _format_number(value: float, codes: str) -> DisplayedValue:
    """Format a number to the 15 digits a spreadsheet shows: 17.3, not 17.299999999999997."""
    if not math.isfinite(value):
        return DisplayedValue("#NUM!", error_code="error")
    number = Decimal(f"{value:.15g}")
    if "%" in codes:
        return DisplayedValue(f"{_format_decimal(number * 100)}%", number)
    if codes and not codes.strip("0") and number == int(number):
        return DisplayedValue(f"{int(number):0{len(codes)}}", number)  # a phone number's leading zero
    return DisplayedValue(_format_decimal(number), number)


def _format_decimal(number: Decimal) -> str:
    """Format with a decimal comma, and without an exponent or trailing zeros."""
    return f"{number.normalize():f}".replace(".", ",")


def _read_date_style(number_format: str) -> DateStyle:
    if number_format in {GENERAL, LOCAL_DATE}:
        return DateStyle.LOCAL
    is_month_first = re.match(r"\W*mm?\W*d", _extract_number_format_codes(number_format))
    return DateStyle.MONTH_FIRST if is_month_first else DateStyle.PLAIN


def _format_date(value: date | time, codes: str) -> str:
    if isinstance(value, time):
        return f"{value:%H:%M}"
    if "y" in codes and "d" not in codes:
        return f"{value:%m/%Y}" if "m" in codes else f"{value:%Y}"
    has_hour = isinstance(value, datetime) and value.time() != time()
    return f"{value:%d/%m/%Y %H:%M}" if has_hour else f"{value:%d/%m/%Y}"
