"""Each file format is read into the cells that its program shows."""

from io import BytesIO

import docx
import pytest
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont
from openpyxl.styles import Font

from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.sandboxed_reading import read_worksheets
from tests.adapters.spreadsheets.edited_files import SHEET, XLS, build_xlsx_row, edit_xlsx, save_document, set_xls_flags
from tests.adapters.spreadsheets.file_builders import (
    build_ods,
    build_ods_row,
    build_workbook,
    build_xlsx,
    save_workbook,
    unzip_parts,
    zip_parts,
)


def read_sheets(content):
    return read_worksheets(BytesIO(content))


def read_texts(content):
    [page] = read_sheets(content)
    return list_texts(page)


def list_texts(page):
    return [[cell.text for cell in row.values()] for row in page.rows.values()]


def list_struck_rows(page):
    return [number for number in page.rows if page.is_struck(number)]


def test_xlsx_marks_hidden_sheets_and_hidden_or_struck_rows():
    struck = InlineFont(strike=True)
    book = build_workbook(
        [1, "Nông Thị Huệ", "LĐTT"],  # LĐTT: Advanced Worker
        [2, "Ma Văn Khải", "LĐTT"],
        [3, "Lý Văn Sùng", "LĐTT"],
        [4, CellRichText(TextBlock(struck, "Hà Thị Mận")), "LĐTT"],
        [5, CellRichText(TextBlock(struck, "Hà Thị Mận"), " Hà Thị Mơ"), "LĐTT"],
    )
    book.active.row_dimensions[2].hidden = True
    book.active["B3"].font = Font(strike=True)
    book.active["B1"].font = Font(strike=False)
    book.copy_worksheet(book.active).sheet_state = "hidden"
    shown, hidden = read_sheets(save_workbook(book))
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
    [shown] = read_sheets(build_ods(rows, styles=styles))
    [hidden] = read_sheets(build_ods(rows, styles=styles, table='table:style-name="gone"'))
    assert (shown.is_hidden, hidden.is_hidden) == (False, True)
    assert (shown.hidden_rows, list_struck_rows(shown)) == ({2}, [3, 4])


def test_xls_marks_hidden_sheets_and_hidden_or_struck_rows():
    sheet = 0x85
    row = 0x208
    font = 0x31
    [plain] = read_sheets(XLS)
    [marked] = read_sheets(set_xls_flags({sheet: (4, 0x01), row: (12, 0x20), font: (2, 0x08)}))
    assert (plain.is_hidden, plain.hidden_rows, list_struck_rows(plain)) == (False, set(), [])
    assert marked.is_hidden
    assert sorted(marked.hidden_rows) == list_struck_rows(marked) == [1, 2, 3, 4]


def test_a_formula_that_gives_empty_text_is_an_empty_cell():
    formula = '<f>IF(B1="","",1)</f>'
    content = build_xlsx_row(f'<c t="str">{formula}<v></v></c><c t="str">{formula}<v>Huệ</v></c><c>{formula}<v/></c>')
    [page] = read_sheets(content)
    assert [(cell.cell_ref, cell.error_code) for cell in page.rows[1].values()] == [
        ("Sheet!B1", ""),
        ("Sheet!C1", "formula"),
    ]


PLAIN = build_xlsx(["Huệ", 7])
PLAIN_PARTS = unzip_parts(PLAIN)


@pytest.mark.parametrize(
    "content",
    [
        zip_parts({name.replace("/", "\\"): part for name, part in PLAIN_PARTS.items()}),
        zip_parts({name.title(): part for name, part in PLAIN_PARTS.items()}),
        zip_parts({name: part for name, part in PLAIN_PARTS.items() if "styles" not in name}),
        edit_xlsx(PLAIN, SHEET, b'<c r="A1"', b'<c r="A1" s="99"'),
        edit_xlsx(PLAIN, SHEET, b'<c r="A1"', b'<c r="A1" s=""'),
        edit_xlsx(PLAIN, "xl/styles.xml", b"</fills>", b"<fill/></fills>"),
        edit_xlsx(PLAIN, "xl/styles.xml", b'<family val="2"', b'<family val="34"'),
    ],
    ids=["backslashes", "capitals", "no styles", "unlisted style", "empty style", "fill", "family"],
)
def test_a_workbook_with_faults_that_excel_tolerates_is_read_with_its_formatting(content):
    [page] = read_sheets(content)
    assert (list_texts(page), page.lacks_formatting) == ([["Huệ", "7"]], False)


def test_a_workbook_that_xlrd_refuses_is_read_without_its_formatting():
    cell_style = 0xE0
    unknown_font = (1, 0x7F)
    [page] = read_sheets(set_xls_flags({cell_style: unknown_font}))
    assert list_texts(page)[1] == ["Nguyễn Thị Lan", "LĐTT", "01/07/2026"]  # Advanced Worker
    assert (page.merged, page.lacks_formatting) == (((2, 2, 4, 2),), True)


@pytest.mark.parametrize(
    ("text", "cell", "shown"),
    [
        ("Err:502", 'table:formula="of:=A1"', ("Err:502", "error")),
        (None, 'table:formula="of:=A1"', ("of:=A1", "formula")),
        (None, 'office:value-type="float" office:value="2.5"', ("2,5", "")),
        (None, 'office:value-type="string" office:string-value="Huệ"', ("Huệ", "")),
        ("03/1985", 'office:value-type="date" office:date-value="1985-03-01"', ("03/1985", "")),
        ('a<text:s text:c="2"/>b</text:p><text:p>c', "", ("a  b\nc", "")),
    ],
)
def test_an_ods_cell_is_read_as_it_is_shown(text, cell, shown):
    [page] = read_sheets(build_ods(build_ods_row(text, cell=cell)))
    assert (page.rows[1][1].text, page.rows[1][1].error_code) == shown


def test_each_table_of_a_word_file_is_a_worksheet():
    document = docx.Document()
    document.add_table(1, 1).cell(0, 0).text = "SỞ Y TẾ"
    document.add_paragraph("DANH SÁCH")
    table = document.add_table(4, 3)
    table.cell(0, 0).merge(table.cell(0, 1)).text = "Họ và tên"
    table.cell(0, 2).text = "Danh hiệu"
    table.cell(1, 2).merge(table.cell(2, 2)).text = "LĐTT"  # LĐTT: Advanced Worker
    table.cell(1, 0).text = "Nông Thị"
    table.cell(1, 0).add_paragraph("Huệ")
    table.cell(2, 0).paragraphs[0].add_run("Ma Văn Khải").font.strike = True
    table.cell(3, 0).paragraphs[0].add_run("Lý Văn Sùng").font.hidden = True
    letterhead, page = read_sheets(save_document(document))
    assert list_texts(letterhead) == [["SỞ Y TẾ"]]
    assert list_texts(page) == [
        ["DANH SÁCH"],  # list
        ["Họ và tên", "Danh hiệu"],  # full name; title
        ["Nông Thị\nHuệ", "LĐTT"],
        ["Ma Văn Khải"],
        ["Lý Văn Sùng"],
    ]
    assert page.rows[2][3].cell_ref == "#2!C2"
    assert page.merged == ((2, 1, 2, 2), (3, 3, 4, 3))
    assert (list_struck_rows(page), page.hidden_rows) == ([4], {5})


def test_a_word_file_without_a_table_is_refused_with_that_cause():
    with pytest.raises(FileUnusable, match="no_table"):
        read_sheets(save_document(docx.Document()))


@pytest.mark.parametrize(
    ("text", "rows"),
    [
        ('a,b\nc,"d;\ne;\nf;"\n', [["a", "b"], ["c", "d;\ne;\nf;"]]),
        ("a, b;c\nd, e;1,5\n", [["a, b", "c"], ["d, e", "1,5"]]),
        ('a\tb\nc\t"\nd\t"\n', [["a", "b"], ["c", '"'], ["d", '"']]),
        ("Ai?,Sao?\nLan,đã nộp chưa?", [["Ai?", "Sao?"], ["Lan", "đã nộp chưa?"]]),  # submitted yet?
    ],
    ids=["cells of several lines", "commas in cells", "ditto marks", "questions"],
)
def test_separated_text_is_split_into_its_cells(text, rows):
    assert read_texts(text.encode()) == rows


def test_a_quotation_mark_that_would_swallow_the_rows_below_is_refused():
    with pytest.raises(FileUnusable, match="quote_unclosed") as refusal:
        read_sheets(b'a,b\nc,"d\ne,f\n')
    assert refusal.value.facts == {"cell": "B2"}


@pytest.mark.parametrize("encoding", ["cp1252", "cp1258", "ascii"])
def test_a_csv_that_lost_its_accents_is_refused_with_that_cause(encoding):
    with pytest.raises(FileUnusable, match="accents_lost") as refusal:
        read_sheets("Sở Y tế,\nUBND xã Khuổi Lùng,\n".encode(encoding, "replace"))
    assert refusal.value.facts == {"given": "S? Y t?"}


@pytest.mark.parametrize(
    "content",
    [
        build_xlsx(["Nguyeãn Vaên Löûa", "Hoà", "Sôû Y teá"]),  # "Sở Y tế" in the VNI encoding
        # In English: a name in the TCVN3 encoding; "Sở Y tế" in the TCVN3 encoding
        build_xlsx(["NguyÔn V¨n Löa", "Hå", "Së Y tÕ"]),
        "Nguyeãn Vaên Löûa,Hoà,Sôû Y teá".encode("cp1252"),  # the VNI encoding
        "NguyÔn V¨n Löa,Hå,Së Y tÕ".encode("cp1252"),  # the TCVN3 encoding
    ],
    ids=["VNI", "TCVN3", "VNI as CSV", "TCVN3 as CSV"],
)
def test_a_legacy_encoding_is_decoded_without_its_font(content):
    assert read_texts(content) == [["Nguyễn Văn Lửa", "Hồ", "Sở Y tế"]]


def test_unicode_beside_a_legacy_encoding_stays_as_it_is():
    names = ["Họ tên", "Hoà", "Toà án", "Lò Thúy", "Y Blô Êban", "José Müller", "Café", "5 m²"]
    assert read_texts(build_xlsx([*names, "Vaên Löûa"])) == [[*names, "Văn Lửa"]]


def test_the_vietnamese_windows_code_page_is_not_taken_for_a_legacy_font():
    text = "Nguyê\u0303n Văn Lư\u0309a,Đa\u0300o"
    assert read_texts(text.encode("cp1258")) == [text.split(",")]


@pytest.mark.parametrize("text", ["½,✓,✓,°", "½,😀"])
def test_utf_8_with_few_letters_and_many_symbols_is_not_taken_for_the_windows_code_page(text):
    assert read_texts(text.encode()) == [text.split(",")]
