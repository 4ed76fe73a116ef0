"""Reads a number of points as people type it, and rewrites those that the audit log has stored."""

import re
from collections.abc import Callable
from decimal import Decimal

_THOUSANDS = re.compile(r"([+-]?[1-9])(?:\.(\d\d0|\d{3}(?=,))|,(000))(,\d+)?")
"""Nobody ends a decimal fraction with a zero in its third place, so “1.000” and “1.050” are thousands."""
_NUMBER = re.compile(r"[+-]?(\d{1,12}(\.\d{0,8})?|\.\d{1,8})")
_STORED_SCORE = re.compile(r"\d+\.\d+(?= → )|(?<=→ )\d+\.\d+|(?<=: )\d+\.\d+(?=;|$)")


def parse_points(text: str) -> Decimal | None:
    """Parse `96,5`, `96.5` or `1.000`; return None for any other text."""
    number_text = text.replace(" ", "")
    if thousands_match := _THOUSANDS.fullmatch(number_text):
        number_text = "".join(thousands_match.groups(""))
    number_text = number_text.replace(",", ".")
    return Decimal(number_text) if _NUMBER.fullmatch(number_text) else None


def format_stored_scores(text: str, format_number: Callable[[Decimal], str]) -> str:
    """Format the scores in an audit fact such as `Unit: 95.5 → 96.0` or `Unit: 95.5`, for a reader's language."""
    return _STORED_SCORE.sub(lambda match: format_number(Decimal(match[0]).normalize()), text)
