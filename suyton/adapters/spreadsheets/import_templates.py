"""Writes import templates with drop-downs.

A hidden row holds the column ids, so a template can be read in any language.
"""

from collections.abc import Iterable, Mapping, Sequence
from io import BytesIO

from openpyxl import Workbook
from openpyxl.styles import Alignment, Font
from openpyxl.utils import get_column_letter
from openpyxl.worksheet.datavalidation import DataValidation
from openpyxl.worksheet.worksheet import Worksheet

from suyton.adapters.spreadsheets.scores.score_sheet_writing import write_row_values
from suyton.adapters.spreadsheets.spreadsheet_format import Column

NAMES = 2
"""The number of the hidden row with the column ids."""
HEADING_ROW = 3
FIRST_DATA_ROW = 4
CHOICES_REACH = 1000
"""How many rows have drop-downs."""


def build_import_template_xlsx(
    sheet_titles: tuple[str, str], hint: str, columns: Sequence[Column], rows: Iterable[Mapping[str, str]] = ()
) -> bytes:
    """Write the XLSX template, with ``hint`` above the list.

    ``sheet_titles`` names the list's worksheet and the worksheet of choices.
    """
    workbook = Workbook()
    page = workbook.worksheets[0]
    page.title = sheet_titles[0]
    write_row_values(page, 1, (hint,))
    page.cell(1, 1).alignment = Alignment(wrap_text=False)

    write_row_values(page, NAMES, [column.id for column in columns])
    page.row_dimensions[NAMES].hidden = True
    write_row_values(page, HEADING_ROW, [column.heading for column in columns])
    for row_number, row in enumerate(rows, start=FIRST_DATA_ROW):
        write_row_values(page, row_number, [row.get(column.id) for column in columns])

    choices_page: Worksheet = workbook.create_sheet(sheet_titles[1])
    for column_number, column in enumerate(columns, start=1):
        letter = get_column_letter(column_number)
        page.cell(HEADING_ROW, column_number).font = Font(bold=True)
        page.column_dimensions[letter].width = column.width
        page.column_dimensions[letter].number_format = "@"  # text format, or 0912 becomes 912
        choices_page.column_dimensions[letter].width = column.width
        choices_page.cell(1, column_number).value = column.heading if column.choices else None
        choices_page.cell(1, column_number).font = Font(bold=True)
        for row_number, choice in enumerate(column.choices, start=2):
            choices_page.cell(row_number, column_number).value = choice
        if column.choices:
            _add_drop_down(page, sheet_titles[1], letter, column)
    page.freeze_panes = f"B{FIRST_DATA_ROW}"

    output = BytesIO()
    workbook.save(output)
    return output.getvalue()


def _add_drop_down(page: Worksheet, choices_sheet_title: str, column_letter: str, column: Column) -> None:
    """Add a drop-down to a column. Other values are reported when the list is parsed."""
    escaped_title = choices_sheet_title.replace("'", "''")
    choices_range = f"'{escaped_title}'!${column_letter}$2:${column_letter}${len(column.choices) + 1}"
    validation = DataValidation(
        type="list", formula1=choices_range, allow_blank=True, showErrorMessage=not column.keeps_other_texts
    )
    validation.add(f"{column_letter}{FIRST_DATA_ROW}:{column_letter}{CHOICES_REACH}")
    page.add_data_validation(validation)
