"""Cursors of the lists that are computed from a unit's records: a number, and the id of a record."""

import re
from collections.abc import Sequence

from suyton.domain.errors import CursorInvalid
from suyton.domain.record.fact_acts import Subject


def format_record_cursor(number: int, subject_id: str) -> str:
    return f"{number}:{subject_id}"


def parse_record_cursor(cursor: str, subjects: Sequence[Subject]) -> tuple[int, int]:
    """Return the cursor's number, and its record's position among ``subjects``. Raises CursorInvalid."""
    if parts := re.fullmatch(r"([0-9]{1,4}):(.+)", cursor):
        for position, subject in enumerate(subjects):
            if subject.id == parts[2]:
                return int(parts[1]), position
    raise CursorInvalid()
