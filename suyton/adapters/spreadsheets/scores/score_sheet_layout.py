"""The layout of a score sheet's workbook, which writing and reading share."""

from dataclasses import dataclass

from suyton.domain.round.score_table import ScoreTable, SheetLine


@dataclass(frozen=True)
class SheetToFill:
    """A unit's score sheet in a round: its score table and the lines entered so far."""

    round_id: str
    unit_id: str
    table: ScoreTable
    lines: tuple[SheetLine, ...] = ()


HEADING_ROW = 3
FIRST_DATA_ROW = 4
CODE, NAME, KIND, MAXIMUM, POINTS, REASON = range(1, 7)
SHA256, SIZE, MEDIA_TYPE, FILE_NAME, PAPER_KIND = range(2, 7)
"""Columns of the evidence page, after the criterion's code."""
SHEET_LABELS = ("code", "name", "kind", "maximum", "points", "reason")
EVIDENCE_LABELS = ("code", "sha256", "size", "media_type", "file_name", "paper_kind")


def format_score_sheet_identifier(sheet: SheetToFill) -> str:
    """Return the tag that identifies the file: round, unit and score table version."""
    return f"{sheet.round_id}/{sheet.unit_id}/{sheet.table.version}"
