"""Formats a cell's stored value as a spreadsheet displays it: dates, percentages, numbers."""

import re
from datetime import date, datetime, time
from decimal import Decimal

from suyton.adapters.spreadsheets.cells import SeenCell

GENERAL = "General"
_LITERAL = re.compile(r'"[^"]*"|\\.|\[[^\]]*\]')
"""The literal parts of a number format: quoted text, colours and locales."""


def read_value(value: object, number_format: str = GENERAL) -> SeenCell:
    """Return the value as it is displayed with this number format."""
    if isinstance(value, bool):
        return SeenCell(str(value).upper())
    if isinstance(value, int | float):
        return _read_number(value, _LITERAL.sub("", number_format).partition(";")[0])
    if isinstance(value, date | time):
        return SeenCell(_read_day(value, _LITERAL.sub("", number_format).lower()))
    return SeenCell("" if value is None else str(value))


def _read_number(value: float, number_format: str) -> SeenCell:
    """Format a number to the 15 digits a spreadsheet shows: 17.3, not 17.299999999999997."""
    number = Decimal(f"{value:.15g}")
    if "%" in number_format:
        return SeenCell(f"{_write_plainly(number * 100)}%", number)
    if number_format and not number_format.strip("0") and number == int(number):
        return SeenCell(f"{int(number):0{len(number_format)}}", number)  # a phone number's leading zero
    return SeenCell(_write_plainly(number), number)


def _write_plainly(number: Decimal) -> str:
    """Format with a decimal comma, and without an exponent or trailing zeros."""
    text = f"{number.normalize():f}"
    return text.replace(".", ",")


def _read_day(value: date | time, number_format: str) -> str:
    if isinstance(value, time):
        return f"{value:%H:%M}"
    if "y" in number_format and "d" not in number_format:
        return f"{value:%m/%Y}" if "m" in number_format else f"{value:%Y}"
    has_hour = isinstance(value, datetime) and value.time() != time()
    return f"{value:%d/%m/%Y %H:%M}" if has_hour else f"{value:%d/%m/%Y}"
