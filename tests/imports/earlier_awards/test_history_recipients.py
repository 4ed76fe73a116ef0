"""A list of earlier awards keeps all that tells its people apart.

The lists are previewed for the small province of history_lists.py. In a list, `|` separates cells, and `list_awards`
gives each award as given name, award, year and decision.

Words of the lists. Họ (và) tên: name; STT: row number; Năm: year; Danh hiệu: award; Chức vụ: post; Đơn vị: unit; Ngày
sinh: date of birth; LĐTT: advanced worker; CSTĐCS: grassroots emulation fighter; Giấy khen, GK: letter of praise; Sở Y
tế: Department of Health.
"""

from datetime import date

import pytest

from tests.adapters.spreadsheets.file_builders import build_xlsx
from tests.imports.earlier_awards.history_lists import (
    build_book,
    build_csv,
    list_awards,
    list_changes,
    list_guesses,
    list_open_questions,
    list_records,
    preview_import,
)


def list_births(checked):
    return [change.subject.birth for change in list_changes(checked)]


@pytest.mark.parametrize(
    "births",
    [("16/04/75", "15/08/90"), (27500, 33100), ("16 Apr 1975", "August 15, 1990"), ("4/16/1975", date(1990, 8, 15))],
)
def test_namesakes_are_told_apart_by_a_birth_in_any_spelling(sqlite_database, births):
    rows = (["Hoàng Thị Lan", birth, "Sở Y tế", 2023, "CSTĐCS"] for birth in births)
    content = build_xlsx(["Họ và tên", "Ngày sinh", "Đơn vị công tác", "Năm", "Danh hiệu"], *rows)  # "Date of birth"
    assert list_births(preview_import(sqlite_database, content)) == ["1975-04-16", "1990-08-15"]


def test_an_unreadable_birth_date_blocks_its_row_until_corrected_or_left_out(sqlite_database):
    text = "Họ và tên|Ngày sinh|Năm|Danh hiệu\nHoàng Thị Lan|31/02/75|2023|LĐTT"
    assert list_open_questions(preview_import(sqlite_database, text)) == [("birth", "31/02/75")]
    answered = [
        preview_import(sqlite_database, text, {"birth": {"31/02/75": answer}}) for answer in ("28/2/1975", "-", "?x")
    ]
    assert [list_births(preview) for preview in answered[:2]] == [["1975-02-28"], [""]]
    assert not answered[2].preview.is_ready


def test_the_order_of_day_and_month_is_decided_for_the_whole_column(sqlite_database):
    text = """
        Họ và tên|Ngày sinh|Năm|Danh hiệu|Ngày quyết định
        Nông Thị Huệ|4/16/1975|2019|CSTĐCS|1/5/2020
        Ma Văn Khải|8/3/1990|2020|LĐTT|28-Dec-20"""
    checked = preview_import(sqlite_database, build_csv(text))
    assert list_births(checked) == ["1975-04-16", "1990-08-03"]
    assert list_awards(checked) == ["Huệ CSTĐCS 2019 2020-01-05", "Khải LĐTT 2020 2020-12-28"]
    assert ("birth", "8/3/1990 (m/d)") in list_guesses(checked)
    mixed = preview_import(sqlite_database, build_csv(f"{text}\nLê Văn An|25/11/1982|2020|LĐTT|15/12/2020"))
    assert list_open_questions(mixed) == [("day_order", "Ngày sinh: 8/3/1990")]


def test_a_stored_date_keeps_its_day_beside_dates_typed_with_the_month_first(sqlite_database):
    rows = ["Lê Văn An", "4/16/1975", 2020, "LĐTT"], ["Lê Văn Ba", date(1990, 8, 3), 2020, "LĐTT"]
    content = build_xlsx(["Họ tên", "Ngày sinh", "Năm", "Danh hiệu"], *rows)  # "Date of birth"
    assert list_births(preview_import(sqlite_database, content)) == ["1975-04-16", "1990-08-03"]


@pytest.mark.parametrize(
    # Năm sinh: year of birth, under Nam (male) or Nữ (female)
    "headings",
    ["STT|Họ và tên|Năm sinh||Năm|Danh hiệu\n||Nam|Nữ", "STT|Ho ten|Nam sinh||Nam|Danh hieu\n||Nam|Nu"],
)
@pytest.mark.parametrize("second", ["1980|", "|1980"])
def test_births_under_male_and_female_are_not_years_of_awards(sqlite_database, headings, second):
    checked = preview_import(
        sqlite_database, f"{headings}\n1|Hoàng Minh Anh|1975||2023|LĐTT\n2|Hoàng Minh Anh|{second}|2024|LĐTT"
    )
    assert (list_births(checked), list_awards(checked)) == (["1975", "1980"], ["Anh LĐTT 2023", "Anh LĐTT 2024"])


def test_a_birth_may_have_three_columns(sqlite_database):
    # the birth date is split into day, month and year
    text = "STT|Họ và tên|Ngày tháng năm sinh|||Năm|Danh hiệu\n||Ngày|Tháng|Năm\n1|Lê Văn An|16|4|1975|2023|LĐTT"
    checked = preview_import(sqlite_database, build_book(text, "C1:E1"))
    assert (list_births(checked), list_awards(checked)) == (["1975-04-16"], ["An LĐTT 2023"])


@pytest.mark.parametrize(
    "text",
    [
        """Họ và tên, chức vụ, đơn vị công tác|Năm|Danh hiệu
        Bà Lục Thị Ngần¶Chuyên viên, Sở Y tế|2023|CSTĐCS
        Bà Lục Thị Ngần - Kế toán Phòng Ngân sách, Sở Tài chính|2024|CSTĐCS""",
        """Họ và tên|Chức vụ, đơn vị công tác|Năm|Danh hiệu
        Lục Thị Ngần|Giám đốc Sở Y tế|2023|CSTĐCS
        Lục Thị Ngần|Tổ trưởng, Phòng Ngân sách thuộc Sở Tài chính|2024|CSTĐCS""",
        """STT|Họ và tên|Đơn vị|Năm|Danh hiệu
        I|SỞ Y TẾ
        1|Lục Thị Ngần||2023|CSTĐCS
        II|Sở Tài chính
        1|Lục Thị Ngần|Phòng Ngân sách|2024|CSTĐCS""",
    ],
)
def test_the_workplace_is_found_beside_a_name_or_a_post_and_in_group_rows(sqlite_database, text):
    expected = ["Lục Thị Ngần|||y-te", "Lục Thị Ngần||Phòng Ngân sách|tai-chinh"]
    assert list_records(preview_import(sqlite_database, text)) == expected


def test_a_unit_is_the_same_with_and_without_its_parent(sqlite_database):
    rows = "Lê Văn An|Bệnh viện Đa khoa tỉnh|2022|LĐTT\nLê Văn An|Bệnh viện Đa khoa tỉnh, Sở Y tế|2023|LĐTT"
    assert list_records(preview_import(sqlite_database, f"Họ tên|Đơn vị|Năm|Danh hiệu\n{rows}")) == ["Lê Văn An|||bv"]


@pytest.mark.parametrize(("workplace", "unit"), [("So Y te", "y-te"), ("Sở Y tệ", "bac-kan")])  # Sở Y tế, misspelt
def test_a_unit_is_guessed_without_its_accents_but_not_with_other_accents(sqlite_database, workplace, unit):
    checked = preview_import(sqlite_database, f"Họ tên|Đơn vị|Năm|Danh hiệu\nLê Văn An|{workplace}|2022|LĐTT")
    assert (list_changes(checked)[0].subject.unit_id, list_guesses(checked)) == (unit, [("unit", workplace)])


@pytest.mark.parametrize(
    ("heading", "first", "second"),
    [
        ("Giới tính", "Nam|2022", "Nữ|2023"),  # "Sex"
        ("Số CCCD", "0601|2022", "0602|2023"),  # "Citizen id"
        ("Chức vụ", "Bác sĩ|2022", "Lái xe|2022"),  # "Doctor", "Driver"
    ],
)
def test_namesakes_whose_rows_contradict_each_other_are_asked_about(sqlite_database, heading, first, second):
    text = f"Họ tên|Đơn vị|{heading}|Năm|Danh hiệu\nLê Minh Anh|Sở Y tế|{first}|LĐTT\nLê Minh Anh|Sở Y tế|{second}|GK"
    [(field, question)] = list_open_questions(preview_import(sqlite_database, text))
    answered = (preview_import(sqlite_database, text, {field: {question: answer}}) for answer in ("same", "different"))
    assert [len(list_records(preview)) for preview in answered] == [1, 2]


@pytest.mark.parametrize(
    # In English: "Head of ward", "Team", "Year of birth"
    ("heading", "first", "second"),
    [("Chức vụ", "Bác sĩ", "Trưởng khoa"), ("Tổ", "A", "B"), ("Năm sinh", "1975", "")],
)
def test_rows_with_compatible_details_are_marked_as_one_person(sqlite_database, heading, first, second):
    text = f"Họ tên|Đơn vị|{heading}|Năm|Danh hiệu\nLê Văn An|Sở Y tế|{first}|2022|LĐTT\nLê Văn An|Sở Y tế|{second}|2023|LĐTT"
    checked = preview_import(sqlite_database, text)
    assert (len(list_records(checked)), checked.preview.row_counts["guessed"]) == (1, 2)


# In English: "Name of the collective", "Name of the collective or person"
@pytest.mark.parametrize("heading", ["Tên tập thể", "Tên tập thể, cá nhân"])
def test_an_enterprise_is_not_read_as_a_person(sqlite_database, heading):
    # In English: "Nà Pài tea factory", "Khuổi Lừa paper mill", "Bản Mới theatre", "Nà Pài forestry"
    names = "Xí nghiệp Chè Nà Pài", "Nhà máy Giấy Khuổi Lừa", "Nhà hát Then Bản Mới", "Lâm trường Nà Pài"
    # In English: "Excellent labour collective"
    text = "\n".join((f"{heading}|Năm|Danh hiệu", *(f"{name}|2024|Tập thể lao động xuất sắc" for name in names)))
    assert [change.subject.kind != "individual" for change in list_changes(preview_import(sqlite_database, text))] == [
        True
    ] * 4


def test_a_name_that_may_be_a_persons_or_a_collectives_is_asked_about(sqlite_database):
    text = "Tên tập thể, cá nhân|Năm|Danh hiệu\nVườn quốc gia Ba Bể|2024|Giấy khen"
    # In English: "Ba Bể national park"
    assert list_open_questions(preview_import(sqlite_database, text)) == [("subject_kind", "Vườn quốc gia Ba Bể")]
    answered = preview_import(sqlite_database, text, {"subject_kind": {"Vườn quốc gia Ba Bể": "collective"}})
    by_heading = preview_import(sqlite_database, text.replace(", cá nhân", ""))
    assert [list_changes(preview)[0].subject.kind for preview in (answered, by_heading)] == ["collective"] * 2


@pytest.mark.parametrize(
    # two people, each with a degree, two people, each with a post
    "cell",
    ["ThS. Lèng Văn Chí¶DS. Ma Thị Xuân", "Ông Lê Văn Ba¶Bà Hà Thị Tư", "Lê Văn Ba, Bác sĩ; Hà Thị Tư, Kế toán"],
)
def test_a_second_person_in_a_cell_is_not_read_as_a_post(sqlite_database, cell):
    text = f"Họ tên|Năm|Danh hiệu\n{cell}|2021|LĐTT"
    [(field, question)] = list_open_questions(preview_import(sqlite_database, text))
    assert len(list_records(preview_import(sqlite_database, text, {field: {question: "Lê Văn Ba; Hà Thị Tư"}}))) == 2


def test_a_post_that_names_an_office_is_not_read_as_another_workplace(sqlite_database):
    lines = (
        "Đơn vị: Sở Y tế",
        "STT|Họ tên|Chức vụ|Năm|Danh hiệu",
        "1|Lê Văn An|Chuyên viên|2021|LĐTT",  # Chuyên viên: officer
        "1|Lê Văn An|Chánh Văn phòng|2022|LĐTT",  # chief of staff
        "1|Lê Văn An|Chánh Thanh tra|2023|LĐTT",  # chief inspector
    )
    [person] = [change.subject for change in list_changes(preview_import(sqlite_database, "\n".join(lines)))]
    assert (person.name, person.birth, person.workplace, person.unit_id) == ("Lê Văn An", "", "", "y-te")


def test_columns_for_male_and_female_are_not_read_as_years_even_without_a_heading(sqlite_database):
    text = "Danh sách Lao động tiên tiến năm 2023\nSTT|Họ và tên|Nam|Nữ\n1|Hoàng Minh Anh|1975"
    checked = preview_import(sqlite_database, text)
    assert (list_births(checked), list_awards(checked)) == (["1975"], ["Anh LĐTT 2023"])
