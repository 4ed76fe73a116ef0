"""Merges a row's ratings and initiatives into the entries of its awards for the same year."""

from suyton.adapters.spreadsheets.spreadsheet_format import RowPart
from suyton.imports.earlier_awards.heading_parsing import (
    AWARD,
    FACTS,
    INITIATIVE,
    YEAR,
)


def merge_ratings_and_initiatives(parts: list[RowPart]) -> list[RowPart]:
    """Merge each part that has only a rating or an initiative into the first part of the same year that lacks one."""
    merged_parts: list[RowPart] = []
    for part in sorted(parts, key=lambda part: not part.texts[AWARD]):  # awards first
        fact_fields = [field_id for field_id in FACTS if part.texts[field_id]]
        target_part = _find_part_to_merge_into(merged_parts, part, fact_fields)
        if target_part is None:
            merged_parts.append(part)
            continue

        moved_fields = [*fact_fields, "scope"] if INITIATIVE in fact_fields else fact_fields
        for field_id in moved_fields:
            target_part.texts[field_id] = part.texts[field_id]
            if field_id in part.columns_by_field:
                target_part.columns_by_field[field_id] = part.columns_by_field[field_id]
    return merged_parts


def _find_part_to_merge_into(candidates: list[RowPart], part: RowPart, fact_fields: list[str]) -> RowPart | None:
    """Find the first candidate that has the part's year and doubts, and none of its ``fact_fields``."""
    if not fact_fields or part.texts[AWARD]:
        return None
    for candidate in candidates:
        has_same_year_and_doubts = (
            candidate.texts[YEAR] == part.texts[YEAR] and candidate.blocking_texts == part.blocking_texts
        )
        if has_same_year_and_doubts and not any(candidate.texts[field_id] for field_id in fact_fields):
            return candidate
    return None
