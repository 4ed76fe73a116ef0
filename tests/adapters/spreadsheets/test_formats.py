"""Each file format is read into the cells that its program shows."""

import struct
from io import BytesIO
from pathlib import Path

from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont
from openpyxl.styles import Font

from suyton.adapters.spreadsheets.workbook import read_worksheets
from tests.adapters.spreadsheets.file_builders import (
    build_ods,
    build_ods_row,
    build_workbook,
    save_workbook,
)

XLS = (Path(__file__).parent / "files" / "excel-97.xls").read_bytes()


def read(content):
    return read_worksheets(BytesIO(content))


def list_struck_rows(page):
    return [number for number in page.rows if page.is_struck(number)]


def test_xlsx_marks_hidden_sheets_and_hidden_or_struck_rows():
    struck = InlineFont(strike=True)
    book = build_workbook(
        [1, "Nông Thị Huệ", "LĐTT"],
        [2, "Ma Văn Khải", "LĐTT"],
        [3, "Lý Văn Sùng", "LĐTT"],
        [4, CellRichText(TextBlock(struck, "Hà Thị Mận")), "LĐTT"],
        [5, CellRichText(TextBlock(struck, "Hà Thị Mận"), " Hà Thị Mơ"), "LĐTT"],
    )
    book.active.row_dimensions[2].hidden = True
    book.active["B3"].font = Font(strike=True)
    book.active["B1"].font = Font(strike=False)
    book.copy_worksheet(book.active).sheet_state = "hidden"
    shown, hidden = read(save_workbook(book))
    assert (shown.is_hidden, hidden.is_hidden) == (False, True)
    assert (shown.hidden_rows, list_struck_rows(shown)) == ({2}, [3, 4])


def test_ods_marks_hidden_sheets_and_hidden_or_struck_rows():
    styles = """
        <style:style style:name="gone"><style:table-properties table:display="false"/></style:style>
        <style:style style:name="line"><style:text-properties style:text-line-through-style="solid"/>
        </style:style><style:style style:name="child" style:parent-style-name="line"/>"""
    rows = (
        build_ods_row("Huệ")
        + build_ods_row("Khải", row='table:visibility="filter"')
        + build_ods_row("Sùng", cell='table:style-name="child"')
        + build_ods_row('<text:span text:style-name="line">Mận</text:span>')
        + build_ods_row('<text:span text:style-name="line">Mận</text:span> Mơ')
    )
    [shown] = read(build_ods(rows, styles=styles))
    [hidden] = read(build_ods(rows, styles=styles, table='table:style-name="gone"'))
    assert (shown.is_hidden, hidden.is_hidden) == (False, True)
    assert (shown.hidden_rows, list_struck_rows(shown)) == ({2}, [3, 4])


def set_xls_flags(flags):
    """Set bits in the XLS file. ``flags`` maps a record type to a byte's offset and its bits."""
    data = bytearray(XLS)
    at = data.index(b"\x09\x08\x10\x00")  # the workbook's first record
    while (header := struct.unpack_from("<HH", data, at))[0]:
        if header[0] in flags:
            offset, bits = flags[header[0]]
            data[at + 4 + offset] |= bits
        at += 4 + header[1]
    return bytes(data)


def test_xls_marks_hidden_sheets_and_hidden_or_struck_rows():
    sheet, row, font = 0x85, 0x208, 0x31
    [plain] = read(XLS)
    [marked] = read(set_xls_flags({sheet: (4, 0x01), row: (12, 0x20), font: (2, 0x08)}))
    assert (plain.is_hidden, plain.hidden_rows, list_struck_rows(plain)) == (False, set(), [])
    assert marked.is_hidden
    assert sorted(marked.hidden_rows) == list_struck_rows(marked) == [1, 2, 3, 4]
