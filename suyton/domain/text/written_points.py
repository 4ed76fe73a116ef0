"""Reads a number of points as people type it."""

import re
from decimal import Decimal

_THOUSANDS = re.compile(r"([+-]?[1-9])(?:\.(\d\d0|\d{3}(?=,))|,(000))(,\d+)?")
"""Nobody ends a decimal fraction with a zero in its third place, so “1.000” and “1.050” are thousands."""
_NUMBER = re.compile(r"[+-]?(\d{1,12}(\.\d{0,8})?|\.\d{1,8})")


def parse_points(text: str) -> Decimal | None:
    """Parse `96,5`, `96.5` or `1.000`; return None for any other text."""
    written = text.replace(" ", "")
    if thousands := _THOUSANDS.fullmatch(written):
        written = "".join(thousands.groups(""))
    written = written.replace(",", ".")
    return Decimal(written) if _NUMBER.fullmatch(written) else None
