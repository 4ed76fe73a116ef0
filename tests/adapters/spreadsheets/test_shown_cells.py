"""A worksheet is read as it is shown, whatever else the file stores."""

from datetime import date

import pytest

from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.formats.detection import read_worksheets_of_any_format
from suyton.adapters.spreadsheets.limits import ReadLimits
from suyton.adapters.spreadsheets.workbook_builder import WorkbookBuilder
from tests.adapters.spreadsheets.file_builders import (
    build_ods,
    build_ods_row,
    build_workbook,
    build_xlsx,
    rewrite_part,
    save_workbook,
)

SHEET = "xl/worksheets/sheet1.xml"
STYLES = "xl/styles.xml"


def read_texts(content):
    [page] = read_worksheets_of_any_format(content)
    return {number: [cell.text for cell in row.values()] for number, row in page.rows.items()}


def build_cell(value, number_format):
    book = build_workbook([value])
    book.active["A1"].number_format = number_format
    return save_workbook(book)


@pytest.mark.parametrize(("first", "shown"), [("a", {1: ["a", "x"], 2: ["y"]}), (None, {1: ["x"], 2: ["y"]})])
def test_the_covered_cells_of_a_merged_range_are_not_read(first, shown):
    merged = '</sheetData><mergeCells><mergeCell ref="A1:A2"/></mergeCells>'
    content = rewrite_part(build_xlsx([first, "x"], ["covered", "y"]), SHEET, "</sheetData>", merged)
    assert read_texts(content) == shown


def test_hidden_columns_are_known():
    book = build_workbook(["a", "b", "c", "d"])
    book.active.column_dimensions.group("B", "C", hidden=True)
    columns = '<table:table-column table:number-columns-repeated="2" table:visibility="collapse"/>'
    files = save_workbook(book), build_ods(columns + build_ods_row("a"))
    assert [read_worksheets_of_any_format(file)[0].hidden_columns for file in files] == [{2, 3}, {1}]


def test_a_row_without_height_is_hidden():
    content = rewrite_part(build_xlsx(["a"], ["b"]), SHEET, '<row r="2"', '<row ht="0" customHeight="1" r="2"')
    assert read_worksheets_of_any_format(content)[0].hidden_rows == {2}


def test_a_row_without_a_number_has_that_of_its_cells():
    content = rewrite_part(build_xlsx(["a"], [], [], [], ["b"]), SHEET, '<row r="5"', "<row")
    content = rewrite_part(content, SHEET, r'<row r="[234]"( ?/>|></row>)', replacement="")
    assert read_texts(content) == {1: ["a"], 5: ["b"]}


@pytest.mark.parametrize("format_id", [30, 58])
def test_the_date_formats_of_east_asian_locales_show_dates(format_id):
    content = rewrite_part(
        build_cell(value=43905, number_format="mm-dd-yy"), STYLES, 'numFmtId="14"', f'numFmtId="{format_id}"'
    )
    assert read_texts(content) == {1: ["15/03/2020"]}


def test_a_style_with_a_fallback_counts_once():
    twice = (
        '<mc:AlternateContent xmlns:mc="urn:mc"><mc:Choice><xf numFmtId="14"/></mc:Choice>'
        '<mc:Fallback><xf numFmtId="14"/></mc:Fallback></mc:AlternateContent>'
    )
    content = rewrite_part(build_cell(1985, "0"), STYLES, r"(<cellXfs[^>]*>)<xf [^>]*/>", rf"\1{twice}")
    assert read_texts(content) == {1: ["1985"]}


def test_an_escape_in_the_result_of_a_formula_is_decoded():
    content = rewrite_part(build_xlsx([1]), SHEET, 't="n"><v>1', 't="str"><f>B1</f><v>a_x000D_b')
    assert read_texts(content) == {1: ["a\rb"]}


def test_a_number_keeps_the_text_that_its_format_appends():
    assert read_texts(build_cell(value=123, number_format='0"/QĐ-UBND"')) == {1: ["123/QĐ-UBND"]}


def test_a_stored_date_is_told_from_a_typed_one():
    [page] = read_worksheets_of_any_format(build_xlsx([date(1990, 8, 3), "03/08/1990"]))
    assert [(cell.text, cell.date_style) for cell in page.rows[1].values()] == [
        ("03/08/1990", "plain"),
        ("03/08/1990", ""),
    ]


@pytest.mark.parametrize(
    "content",
    [b"a,b\n" * 4, build_xlsx(*[["a", 1]] * 4), build_ods(build_ods_row("a") * 4)],
    ids=["csv", "xlsx", "ods"],
)
@pytest.mark.parametrize(("limits", "code"), [(ReadLimits(rows=3), "rows"), (ReadLimits(cells=3), "cells")])
def test_a_file_past_a_limit_is_refused_before_any_cell_is_read(monkeypatch, content, limits, code):
    read = []
    monkeypatch.setattr(WorkbookBuilder, "add_cell", lambda *cell, **_: read.append(cell))
    with pytest.raises(FileUnusable, match=f"too_many_{code}"):
        read_worksheets_of_any_format(content, limits)
    assert read == []
