"""Lists that people take along open as they expect, in a spreadsheet and on paper."""

from datetime import date, datetime
from io import BytesIO

from openpyxl import load_workbook

from suyton.adapters.spreadsheets.list_export import write_csv, write_workbook

MOMENT = datetime(2026, 12, 24, 15, 26)  # noqa: DTZ001 (as the clock on the wall shows it)
ROW = (MOMENT, date(2026, 12, 24), "00123", "=1+1")


def test_days_and_moments_sort_and_texts_stay_texts():
    out = BytesIO()
    write_workbook(out, "Danh sách", ("Lúc", "Ngày", "Số", "Ghi chú"), [ROW])
    page = load_workbook(out).worksheets[0]
    assert [cell.value for cell in page[2]] == [MOMENT, datetime(2026, 12, 24), "00123", "=1+1"]  # noqa: DTZ001
    assert [cell.data_type for cell in page[2]] == ["d", "d", "s", "s"]
    assert (page.page_setup.orientation, page.print_title_rows) == ("landscape", "$1:$1")
    assert page.sheet_properties.pageSetUpPr.fitToPage


def test_a_vietnamese_excel_finds_its_columns_and_programs_find_commas():
    for separator in ";,":
        out = BytesIO()
        write_csv(out, title="", headings=("Đơn vị", "Điểm"), rows=[("Sở Y tế", 98)], separator=separator)
        expected_text = f"Đơn vị{separator}Điểm\r\nSở Y tế{separator}98\r\n"
        assert out.getvalue() == expected_text.encode("utf-8-sig")
