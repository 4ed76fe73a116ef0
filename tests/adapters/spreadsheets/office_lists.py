"""The columns of a list of people, and workbooks written with openpyxl."""

from collections.abc import Callable
from io import BytesIO

from openpyxl import Workbook

from suyton.adapters.spreadsheets.spreadsheet_format import Column

PEOPLE = [
    Column("name", "Họ tên", is_needed=True, other_headings=("Họ và tên",)),
    Column(
        "award",
        "Hình thức khen thưởng",
        choices={
            "Lao động tiên tiến": "advanced_worker",
            "Chiến sĩ thi đua cơ sở": "grassroots_emulation_fighter",
            "Bằng khen của Chủ tịch Ủy ban nhân dân tỉnh": "provincial_certificate_of_merit",
        },
        is_needed=True,
    ),
    Column("deed", "Thành tích"),
]


def build_workbook_file(fill: Callable[[Workbook], object]) -> bytes:
    book = Workbook()
    out = BytesIO()
    fill(book)
    book.save(out)
    return out.getvalue()


def build_table_file(*rows: list[object]) -> bytes:
    """Build an .xlsx file with these rows."""

    def fill(book: Workbook) -> None:
        for row in rows:
            book.worksheets[0].append(row)

    return build_workbook_file(fill)
