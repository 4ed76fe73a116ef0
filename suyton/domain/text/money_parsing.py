"""Reads an amount of money as people type it, and as the product prints it in either language."""

import re

_AMOUNT = re.compile(
    r"(?P<digits>[0-9]{1,15}|[0-9]{1,3}([\s.,][0-9]{3}){1,4})\s*(đồng|dong|vnd|vnđ|đ|₫)?(/tháng| a month)?",
    re.IGNORECASE,
)


def parse_vnd(text: str) -> int | None:
    """Parse `3800000`, `3.800.000 đồng` or `3,800,000 VND`; return None for any other text, such as a fraction."""
    match = _AMOUNT.fullmatch(text.strip())
    return int(re.sub(r"\D", "", match["digits"])) if match else None
