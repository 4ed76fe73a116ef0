"""Reads the values of a workbook that its format's own reader refuses, though Excel opens it."""

from io import BytesIO

from python_calamine import CalamineWorkbook, SheetTypeEnum, SheetVisibleEnum

from suyton.adapters.spreadsheets.displayed_values import format_as_displayed
from suyton.adapters.spreadsheets.workbook_builder import WorkbookBuilder


def read_with_calamine(data: bytes, builder: WorkbookBuilder) -> None:
    """Read each worksheet, without fonts, number formats, errors or hidden rows."""
    workbook = CalamineWorkbook.from_filelike(BytesIO(data))
    for metadata in workbook.sheets_metadata:
        if metadata.typ != SheetTypeEnum.WorkSheet:
            continue
        builder.start_sheet(metadata.name, is_hidden=metadata.visible != SheetVisibleEnum.Visible)
        sheet = workbook.get_sheet_by_name(metadata.name)
        for row_number, row in enumerate(sheet.to_python(skip_empty_area=False), start=1):
            for column, value in enumerate(row, start=1):
                if value != "":
                    builder.add_cell(row_number, column, format_as_displayed(value))
        for (top, left), (bottom, right) in sheet.merged_cell_ranges or ():
            builder.add_merged_range((top + 1, left + 1, bottom + 1, right + 1))
