"""Cursors of the lists that are computed from a unit's records: a number, and the id of a record."""

import re
from collections.abc import Sequence

from suyton.domain.errors import CursorInvalid
from suyton.domain.record.fact_acts import Subject


def format_record_cursor(number: int, record_id: str) -> str:
    return f"{number}:{record_id}"


def parse_record_cursor(cursor: str, subjects: Sequence[Subject]) -> tuple[int, int]:
    """Return the cursor's number, and its record's position among ``subjects``. Raises CursorInvalid."""
    if match := re.fullmatch(r"([0-9]{1,4}):(.+)", cursor):
        for position, subject in enumerate(subjects):
            if subject.id == match[2]:
                return int(match[1]), position
    raise CursorInvalid()
