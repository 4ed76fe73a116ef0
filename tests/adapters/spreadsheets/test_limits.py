"""A small file that stands for a huge table is refused while it is read, naming the limit."""

from io import BytesIO

import pytest
from openpyxl.styles import Font

from suyton.adapters.spreadsheets import limits, table_finding, workbook_builder
from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.headings import FieldSpec
from suyton.adapters.spreadsheets.limits import LIMITS
from suyton.adapters.spreadsheets.sandboxed_reading import read_worksheets
from suyton.wording import LANGUAGES, Wording
from tests.adapters.spreadsheets.file_builders import build_ods, build_ods_row, build_workbook, save_workbook

TRILLION = 10**12
DOWN = f'table:number-rows-repeated="{TRILLION}"'
ACROSS = f'table:number-columns-repeated="{TRILLION}"'
MERGED = build_ods_row("x", cell=f'table:number-rows-spanned="{TRILLION}"')


@pytest.mark.parametrize(
    ("rows", "code", "limit"),
    [
        (build_ods_row("x", row=DOWN), "too_many_rows", LIMITS.rows),
        (build_ods_row("x", cell=ACROSS), "too_many_columns", workbook_builder.MAX_COLUMNS),
        (build_ods_row(f'x<text:s text:c="{TRILLION}"/>y'), "cell_too_long", 10_000),
        (build_ods_row("x" * 9_000, row=DOWN), "too_much_text", LIMITS.characters),
        (MERGED + build_ods_row(text="", row=DOWN) + MERGED, "too_many_cells", LIMITS.cells),
    ],
    ids=["rows", "columns", "spaces", "text", "merged rows"],
)
def test_a_repetition_beyond_a_limit_is_refused(rows, code, limit):
    with pytest.raises(FileUnusable, match=code) as refusal:
        read_worksheets(BytesIO(build_ods(rows)))
    for language in LANGUAGES:
        assert str(limit) in Wording.load().format_message(language, f"cell_fault.{code}", **refusal.value.facts)


def test_cells_are_counted_across_rows(monkeypatch):
    monkeypatch.setattr(limits, "LIMITS", limits.ReadLimits(cells=5))
    assert read_worksheets(BytesIO(b"a,b,c\nd,e"))
    with pytest.raises(FileUnusable, match="too_many_cells"):
        read_worksheets(BytesIO(b"a,b,c\nd,e,f"))


def test_a_long_cell_is_named():
    with pytest.raises(FileUnusable, match="cell_too_long") as refusal:
        read_worksheets(BytesIO(b"a,b\nc," + b"d" * 200_000))
    assert refusal.value.facts["cell"] == "B2"


def test_blank_cells_count_for_nothing_however_many_there_are():
    blank = build_ods_row(f'<text:s text:c="{TRILLION}"/>', row=DOWN, cell=ACROSS)
    [page] = read_worksheets(BytesIO(build_ods(MERGED + blank)))
    assert (list(page.rows), page.merged) == ([1], ((1, 1, 2, 1),))


def test_a_cell_far_to_the_right_is_read_and_one_that_is_only_formatted_is_not():
    book = build_workbook(["Huệ"])
    book.active["XFD1"] = "ghi chú"
    book.active["A1048576"].font = Font(bold=True)
    [page] = read_worksheets(BytesIO(save_workbook(book)))
    assert [cell.cell_ref for row in page.rows.values() for cell in row.values()] == ["Sheet!A1", "Sheet!XFD1"]


def test_a_sheet_of_nothing_but_headings_is_refused(monkeypatch):
    monkeypatch.setattr(table_finding, "MAX_HEADER_CELLS", 20)
    name = [FieldSpec("name", ("Họ và tên",), is_needed=True)]

    def find(text):
        return table_finding.find_tables(read_worksheets(BytesIO(text.encode())), name)

    assert len(find("TT,Họ và tên\n" + "1,Lê Thị Huệ\n" * 50)[0].rows) == 51  # no., full name
    with pytest.raises(FileUnusable, match="too_many_headings"):
        find("TT,Họ và tên\n" * 50)
