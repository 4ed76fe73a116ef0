"""Dates, names and empty cells mean what the author of the sheet sees in them."""

from datetime import date

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from suyton.adapters.spreadsheets.entry_reading import parse_worksheets
from suyton.adapters.spreadsheets.formats.detection import read_worksheets_of_any_format
from suyton.adapters.spreadsheets.user_mapping import SavedMapping, SpreadsheetMapping
from suyton.domain.text.phrase_matching import trim_name
from tests.adapters.spreadsheets.file_builders import build_ods, build_ods_row, build_workbook, save_workbook
from tests.adapters.spreadsheets.list_reading import FORMATS, build_book, pick_fields

EXCELS_DEFAULT = "mm-dd-yy"
"""What openpyxl calls the format that follows the computer's settings."""
FEW_EXAMPLES = settings(max_examples=40, deadline=None)


def parse_sheets(kind, book, **answers):
    mapping = SpreadsheetMapping(answers=answers)
    pages = read_worksheets_of_any_format(save_workbook(book))
    return parse_worksheets(pages, FORMATS[kind](mapping), mapping, SavedMapping())


def build_births(births, number_format):
    # In English: LĐTT: Advanced Worker
    book = build_workbook(["Họ và tên", "Ngày sinh", "Đề nghị"], *(["Lê Văn An", birth, "LĐTT"] for birth in births))
    for (cell,) in book.active.iter_rows(min_row=2, min_col=2, max_col=2):
        cell.number_format = number_format
    return book


def list_date_questions(filled):
    return [question.text for question in filled.questions if question.field in {"day_order", "birth"}]


@pytest.mark.parametrize(
    ("births", "number_format"),
    [
        ([date(1985, 3, 4), date(1990, 1, 2), "25/11/1979"], "mm/dd/yyyy"),
        ([date(1985, 3, 4), date(1990, 1, 2), "25/11/1979"], EXCELS_DEFAULT),
        (["03/04/1985", "01/02/1990", "25/11/1979", "11/25/1979"], "@"),
    ],
)
def test_a_column_that_can_be_read_in_two_ways_is_asked_about_once(births, number_format):
    book = build_births(births, number_format)
    question_text = "Ngày sinh: 03/04/1985"
    filled = parse_sheets("proposals", book)
    assert [(question.text, question.value) for question in filled.questions if question.field == "day_order"] == [
        (question_text, "")
    ]
    assert [fault.place for fault in filled.rows[0].errors] == ["Sheet!B2"]
    day_first, month_first = (
        parse_sheets("proposals", book, day_order={question_text: order}) for order in ("day_first", "month_first")
    )
    assert pick_fields(day_first, "birth")[:2] == ["03/04/1985", "01/02/1990"]
    assert pick_fields(month_first, "birth")[:2] == ["04/03/1985", "02/01/1990"]


@pytest.mark.parametrize("number_format", ["mm/dd/yyyy", "m/d/yy"])
def test_real_dates_that_are_shown_with_the_month_first_are_guessed_to_be_as_they_are_stored(number_format):
    book = build_births([date(1985, 3, 4), date(1990, 1, 2)], number_format)
    question_text = "Ngày sinh: 03/04/1985"
    filled = parse_sheets("proposals", book)
    assert [(question.text, question.guess) for question in filled.questions if question.field == "day_order"] == [
        (question_text, "month_first")
    ]
    assert pick_fields(filled, "birth") == ["04/03/1985", "02/01/1990"]
    assert pick_fields(parse_sheets("proposals", book, day_order={question_text: "day_first"}), "birth") == [
        "03/04/1985",
        "01/02/1990",
    ]


def test_the_dates_of_a_mixed_column_can_be_answered_one_by_one():
    book = build_births(["03/04/1985", "25/11/1979", "11/25/1979"], "@")
    questions = list_date_questions(parse_sheets("proposals", book, day_order={"Ngày sinh: 03/04/1985": "each_date"}))
    assert "03/04/1985 (d/m?)" in questions
    assert (
        pick_fields(parse_sheets("proposals", book, birth={"03/04/1985 (d/m?)": "04/03/1985"}), "birth")[0]
        == "04/03/1985"
    )


@pytest.mark.parametrize(
    ("other", "number_format"),
    [
        ("25/11/1979", "dd/mm/yyyy"),
        ("25/11/1979", "mmm d, yyyy"),
        (date(1979, 11, 25), "mm/dd/yyyy"),
        (date(1979, 11, 25), EXCELS_DEFAULT),
    ],
)
def test_a_stored_date_whose_order_the_sheet_shows_needs_no_answer(other, number_format):
    filled = parse_sheets("proposals", build_births([date(1985, 3, 4), other], number_format))
    assert (pick_fields(filled, "birth")[0], list_date_questions(filled)) == ("04/03/1985", [])


def test_the_order_is_a_guess_if_no_date_in_excels_default_format_tells_it():
    book = build_births([date(1985, 3, 4), date(1990, 1, 2)], EXCELS_DEFAULT)
    filled = parse_sheets("proposals", book)
    [question] = (question for question in filled.questions if question.field == "day_order")
    assert (question.guess, pick_fields(filled, "birth")) == ("day_first", ["04/03/1985", "02/01/1990"])
    assert [error for entry in filled.rows for error in entry.errors] == []
    answered = parse_sheets("proposals", book, day_order={question.text: "month_first"})
    assert pick_fields(answered, "birth") == ["03/04/1985", "01/02/1990"]


@pytest.mark.parametrize(("shown", "style"), [("05/01/22", "month_first"), ("01/05/2022", "plain")])
def test_the_order_of_a_date_in_an_ods_file_is_that_of_its_text(shown, style):
    row = build_ods_row(shown, cell='office:value-type="date" office:date-value="2022-05-01"')
    [page] = read_worksheets_of_any_format(build_ods(row))
    assert page.rows[1][1].date_style == style


@pytest.mark.slow
@FEW_EXAMPLES
@given(
    st.lists(st.dates(date(1960, 1, 1), date(2000, 1, 1)), max_size=5), st.sampled_from(["mm/dd/yyyy", EXCELS_DEFAULT])
)
def test_dates_typed_into_an_american_excel_are_read_as_they_were_meant(days, number_format):
    meant = [date(1979, 11, 25), *days]
    stored = [date(day.year, day.day, day.month) if day.day <= 12 else f"{day:%d/%m/%Y}" for day in meant]
    book = build_births(stored, number_format)
    questions = list_date_questions(parse_sheets("proposals", book))
    assert len(questions) <= 1
    filled = parse_sheets("proposals", book, day_order=dict.fromkeys(questions, "day_first"))
    assert pick_fields(filled, "birth") == [f"{day:%d/%m/%Y}" for day in meant]


@pytest.mark.slow
@FEW_EXAMPLES
@given(
    st.sampled_from(
        ["", "- ", "-", "+ ", "• ", "* ", "\uf0b7 ", "1. ", "12.", "3) ", "(4) ", "1.2. ", "a) ", "5/ ", "- 1. "]
    ),
    st.sampled_from(["Trường Mầm non 19-5", "Khoa Nội (Bệnh viện A)", "Công ty 1/5", "Đội “Sao Mai”"]),
    st.sampled_from(["", ";", ".", ",", " ;", "./.", ":", "…", " (*)"]),
)
def test_a_name_is_the_same_whatever_its_list_puts_around_it(before, name, after):
    cell = before + name + after
    proposals = build_workbook(["Tên tập thể", "Đơn vị", "Đề nghị"], [cell, cell, "Giấy khen"])
    assert pick_fields(parse_sheets("proposals", proposals), "subject_name address") == [f"{name}|{name}"]
    units = build_workbook(["Tên đơn vị", "Đơn vị cấp trên"], [cell, cell])
    assert pick_fields(parse_sheets("units", units), "name parent") == [f"{name}|{name}"]


# In English: a kindergarten named 19 May
@pytest.mark.parametrize("name", ["3M Việt Nam", "19-5 Mầm non", "34/QĐ-SYT", "H'Hen Niê"])
def test_a_name_keeps_a_beginning_that_is_no_bullet(name):
    assert trim_name(name) == name


@pytest.mark.slow
@FEW_EXAMPLES
@given(st.lists(st.sampled_from(["Khối Một", "Khối Hai", "Khối Ba", None]), min_size=1, max_size=6))
def test_an_empty_cell_is_empty_or_a_guess_and_never_a_guess_in_a_column_that_repeats(blocs):
    rows = ([bloc, f"Sở Số {number}"] for number, bloc in enumerate(blocs))
    filled = parse_sheets("units", build_workbook(["Khối", "Tên đơn vị"], *rows))
    written = list(filter(None, blocs))
    above = ""
    for bloc, entry in zip(blocs, filled.rows, strict=True):
        above = bloc or (above if len(set(written)) == len(written) else "")
        guesses = [question.guess for question in entry.questions if question.field == "bloc"]
        assert (entry.values["bloc"], guesses) == (above, [above] if above and not bloc else [])


def test_nothing_is_carried_below_a_merged_cell():
    book = build_book("Khối|Tên đơn vị\nKhối Một|Sở Y tế\n|Sở Tư pháp\n|Hội Chữ thập đỏ", "A2:A3")
    assert pick_fields(parse_sheets("units", book), "bloc") == ["Khối Một", "Khối Một", ""]


def test_a_carried_value_can_be_refused_for_its_rows_alone():
    book = build_book("Khối|Tên đơn vị\nKhối Một|Sở Y tế\n|Hội Chữ thập đỏ")
    assert pick_fields(parse_sheets("units", book, bloc={"Khối Một": "-"}), "bloc") == ["Khối Một", ""]


@pytest.mark.parametrize(
    ("text", "kind"),
    [
        ("Sở", "department"),  # department
        ("Xã", "commune"),  # commune
        ("Bệnh viện", "institution"),  # hospital
        ("Đoàn thể", "association"),  # mass organisation
        ("Đơn vị sự nghiệp", "institution"),  # public service unit
    ],
)
def test_a_units_kind_is_guessed_from_a_word(text, kind):
    # In English: unit name and type
    assert pick_fields(parse_sheets("units", build_book(f"Tên đơn vị|Loại\nĐơn vị Một|{text}")), "kind") == [kind]
