"""Writes a score sheet as a workbook, with worksheets for criteria and for evidence."""

import re
from collections.abc import Mapping, Sequence
from datetime import date, datetime
from decimal import Decimal
from io import BytesIO
from typing import cast

from openpyxl import Workbook
from openpyxl.cell import Cell
from openpyxl.styles import Alignment, Font
from openpyxl.utils import get_column_letter
from openpyxl.worksheet.worksheet import Worksheet

from suyton.adapters.spreadsheets.cells import Value
from suyton.adapters.spreadsheets.scores.score_sheet_layout import (
    EVIDENCE_LABELS,
    FIRST_DATA_ROW,
    HEADING_ROW,
    NAME,
    REASON,
    SHEET_LABELS,
    SheetToFill,
    format_score_sheet_identifier,
)
from suyton.domain.round.score_table import Criterion, SheetLine

_WIDTHS = {NAME: 60, REASON: 60}

WRAPPED = Alignment(wrap_text=True, vertical="top")
_NOT_IN_XML = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")


def build_score_sheet_xlsx(sheet: SheetToFill, labels: Mapping[str, str]) -> bytes:
    """Write the XLSX file, with ``labels`` as the localized headings and kinds.

    Points and sizes are written as numbers; all else is text, whatever it looks like.
    """
    workbook = Workbook()
    workbook.remove(workbook.worksheets[0])

    scores_by_code = {criterion_score.code: criterion_score for criterion_score in sheet.lines}
    criteria_page = _add_worksheet_with_headings(
        workbook, labels["sheet"], labels, SHEET_LABELS, format_score_sheet_identifier(sheet)
    )
    for row_number, criterion in enumerate(sheet.table.criteria, start=FIRST_DATA_ROW):
        write_row_values(
            criteria_page, row_number, _list_criterion_values(criterion, scores_by_code.get(criterion.code), labels)
        )

    evidence_page = _add_worksheet_with_headings(
        workbook, labels["evidence"], labels, EVIDENCE_LABELS, format_score_sheet_identifier(sheet)
    )
    codes_and_papers = []
    for criterion_score in sheet.lines:
        codes_and_papers += [(criterion_score.code, paper) for paper in criterion_score.evidence]
    for row_number, (code, paper) in enumerate(codes_and_papers, start=FIRST_DATA_ROW):
        write_row_values(
            evidence_page, row_number, (code, paper.sha256, paper.size, paper.media_type, paper.name, paper.kind)
        )

    output = BytesIO()
    workbook.save(output)
    return output.getvalue()


def _add_worksheet_with_headings(
    workbook: Workbook, title: str, labels: Mapping[str, str], headings: Sequence[str], sheet_identifier: str
) -> Worksheet:
    page: Worksheet = workbook.create_sheet(title)
    write_row_values(page, 1, (labels["tag"], sheet_identifier))
    write_row_values(page, HEADING_ROW, [labels[name] for name in headings])
    for column in range(1, len(headings) + 1):
        page.cell(HEADING_ROW, column).font = Font(bold=True)
        page.column_dimensions[get_column_letter(column)].width = _WIDTHS.get(column, 18)
    page.freeze_panes = f"A{FIRST_DATA_ROW}"
    return page


def _list_criterion_values(
    criterion: Criterion, criterion_score: SheetLine | None, labels: Mapping[str, str]
) -> tuple[str | Decimal | None, ...]:
    return (
        criterion.code,
        criterion.name,
        labels[criterion.kind.value],
        criterion.maximum,
        criterion_score.points if criterion_score else None,
        criterion_score.reason if criterion_score else "",
    )


def write_row_values(page: Worksheet, row: int, values: Sequence[Value]) -> None:
    """Write a row, skipping empty values."""
    for column, value in enumerate(values, start=1):
        if value is None or value == "":
            continue
        write_cell(cast(Cell, page.cell(row, column)), value)


def write_cell(cell: Cell, value: Value) -> None:
    """Write a value with its type: text, number or date."""
    if isinstance(value, str):
        _write_text(cell, value)
    else:
        cell.value = value
        if isinstance(value, date):
            has_hour = isinstance(value, datetime)
            cell.number_format = "dd/mm/yyyy hh:mm" if has_hour else "dd/mm/yyyy"


def _write_text(cell: Cell, text: str) -> None:
    """Write a string as text, so that it is never evaluated as a formula."""
    cell.value = _NOT_IN_XML.sub("\ufffd", text)
    cell.data_type = "s"
    cell.quotePrefix = text.startswith(("=", "+", "-", "@"))
    cell.alignment = WRAPPED
