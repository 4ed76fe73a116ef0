"""A division is no unit, an initiative's grade is no rating, and a title that was aimed at may not have been won.

The lists are previewed for the small province of history_lists.py.

Words of the lists. Họ và tên: name; Năm: year; Danh hiệu: award; Xếp loại: rating or grade; Sáng kiến: initiative; Sở
Tài chính: Department of Finance; Văn phòng Sở: the department's office; Thanh tra: inspectorate; LĐTT: advanced worker;
CSTĐCS: grassroots emulation fighter; Giấy khen: letter of praise.
"""

from dataclasses import replace

import pytest

from tests.imports.earlier_awards.history_lists import (
    SETTING,
    list_changes,
    list_guesses,
    list_records,
    preview_import,
)

SHORT_NAMES = {"tt": ["Thanh tra tỉnh", "Thanh tra"], "y-te": ["Sở Y tế", "Y tế"]}
SETTING_WITH_SHORT_NAMES = replace(SETTING, unit_names=SETTING.unit_names | SHORT_NAMES)


@pytest.mark.parametrize(
    ("groups", "workplace_and_unit"),
    [
        ("I|Văn phòng Sở", "Văn phòng Sở|tai-chinh"),
        ("I|Văn phòng Sở\nII|Thanh tra", "Thanh tra|tai-chinh"),
        ("A|Sở Y tế\nI|Phòng Kế hoạch", "Phòng Kế hoạch|y-te"),
        ("I|Thanh tra tỉnh", "|tt"),
        ("I|Sở Thủy sản", "Sở Thủy sản|bac-kan"),  # a department that the province does not have
        ("I|UBND huyện Ba Bể", "UBND huyện Ba Bể|bac-kan"),  # a dissolved district
    ],
)
def test_only_a_division_in_a_group_row_stays_within_the_unit_above(sqlite_database, groups, workplace_and_unit):
    text = f"SỞ TÀI CHÍNH\nSTT|Họ và tên|Năm|Danh hiệu\n{groups}\n1|Lê Văn An|2024|LĐTT"
    checked = preview_import(sqlite_database, text, setting=SETTING_WITH_SHORT_NAMES)
    assert list_records(checked) == [f"Lê Văn An||{workplace_and_unit}"]


def test_a_division_in_a_workplace_column_is_guessed_to_be_the_letterheads(sqlite_database):
    text = "SỞ TÀI CHÍNH\nHọ và tên|Nơi công tác|Năm|Danh hiệu\nLê Văn An|Thanh tra|2024|LĐTT\nLê Văn Ba|Y tế|2024|LĐTT"
    checked = preview_import(sqlite_database, text, setting=SETTING_WITH_SHORT_NAMES)
    assert list_records(checked) == ["Lê Văn An||Thanh tra|tai-chinh", "Lê Văn Ba|||y-te"]
    assert [field for field, _ in list_guesses(checked)] == ["unit"]


def test_an_answer_about_a_division_gives_its_unit(sqlite_database):
    text = "SỞ TÀI CHÍNH\nSTT|Họ và tên|Năm|Danh hiệu\nI|Phòng Dược\n1|Lê Văn An|2024|LĐTT"
    checked = preview_import(sqlite_database, text, answers={"unit": {"Phòng Dược": "y-te"}})
    assert list_records(checked) == ["Lê Văn An||Phòng Dược|y-te"]


@pytest.mark.parametrize(
    ("scope", "heading", "cell", "rating_count"),
    [
        ("CẤP CƠ SỞ", "Xếp loại", "Xuất sắc", 0),  # "Grassroots level", "Excellent"
        ("CẤP CƠ SỞ", "Xếp loại", "Đạt", 0),  # "Passed"
        ("", "Xếp loại", "Xuất sắc", 0),
        ("", "Xếp loại sáng kiến", "Xuất sắc", 0),
        ("", "Xếp loại công chức", "Xuất sắc", 1),  # "The civil servant's rating"
        ("CẤP CƠ SỞ", "Xếp loại", "Hoàn thành tốt nhiệm vụ", 1),  # "Did the duties well"
        ("CẤP CƠ SỞ", "Xếp loại", "HTXSNV", 1),
    ],
)
def test_an_initiatives_grade_is_no_yearly_rating(sqlite_database, scope, heading, cell, rating_count):
    text = f"DANH SÁCH SÁNG KIẾN {scope} NĂM 2022\nHọ và tên|Tên sáng kiến|{heading}\nLê Văn An|Sổ điện tử|{cell}"
    [change] = list_changes(preview_import(sqlite_database, text, answers={"scope": {"": "grassroots"}}))
    assert (len(change.initiatives), len(change.ratings)) == (1, rating_count)


def test_two_columns_with_a_title_for_one_year_get_one_warning_and_the_list_stays_ready(sqlite_database):
    headings = "Họ và tên|Năm|Danh hiệu mục tiêu|Danh hiệu được công nhận"  # "Title aimed at|Title recognised"
    text = f"{headings}\nLê Văn An|2024|CSTĐCS|LĐTT\nLê Văn Ba|2024|CSTĐCS|LĐTT"
    preview = preview_import(sqlite_database, text).preview
    [warning] = [warning for warning in preview.warnings if "emulation title" in warning]
    assert "C “Danh hiệu mục tiêu”; D “Danh hiệu được công nhận”" in warning
    assert "Lê Văn An for 2024" in warning
    assert preview.is_ready


@pytest.mark.parametrize(
    "text",
    [
        "Họ và tên|Danh hiệu năm 2023|Danh hiệu năm 2024\nLê Văn An|CSTĐCS|LĐTT",
        "Họ và tên|Năm|Danh hiệu|Hình thức khen thưởng\nLê Văn An|2024|CSTĐCS, LĐTT|Giấy khen",
    ],
)
def test_titles_of_two_years_or_in_one_cell_get_no_warning(sqlite_database, text):
    assert "emulation title" not in str(preview_import(sqlite_database, text).preview.warnings)


def test_a_february_decision_asks_which_of_two_years_is_meant(sqlite_database):
    [error] = preview_import(sqlite_database, "Họ và tên|Ngày ký|Danh hiệu\nLê Văn An|20/02/2024|LĐTT").preview.errors
    assert "for 2023 or for 2024" in error
