"""A bloc's score table is read as a person reads it, and what is left out is named."""

from io import BytesIO

import pytest

from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.criteria_lists import parse_pasted_criteria, read_criteria
from suyton.wording import LANGUAGES, Wording
from tests.adapters.spreadsheets.file_builders import build_workbook, save_workbook

HEADINGS = ["TT", "Nội dung", "Điểm tối đa"]


def read(*rows, merged=(), hidden=()):
    book = build_workbook(*rows)
    for area in merged:
        book.active.merge_cells(area)
    for number in hidden:
        book.active.row_dimensions[number].hidden = True
    return read_criteria(BytesIO(save_workbook(book)))


def list_points(table):
    return [(row.name, row.maximum) for row in table.rows]


def list_skipped(table):
    for language in LANGUAGES:
        assert all(Wording.load().has_message(language, f"passed_as.{row.why}") for row in table.passed)
    return [(row.why, row.text) for row in table.passed]


@pytest.mark.parametrize("merged", [("A2:A4", "C2:C4"), ("C2:C4",)])
def test_points_merged_over_a_criterion_and_its_guidance_count_once(merged):
    table = read(
        HEADINGS, [1, "Chỉ tiêu", 60], [None, "- Đạt 100%"], [None, "- Không đạt"], [2, "Phong trào", 40], merged=merged
    )
    assert list_points(table) == [("Chỉ tiêu", "60"), ("Phong trào", "40")]
    assert list_skipped(table) == [("detail", "- Đạt 100%"), ("detail", "- Không đạt")]


def test_a_ditto_mark_repeats_the_points():
    table = read(HEADINGS, [1, "Chỉ tiêu", 50], [2, "Phong trào", "nt"])
    assert list_points(table) == [("Chỉ tiêu", "50"), ("Phong trào", "50")]


@pytest.mark.parametrize(
    ("part", "kind"),
    [
        ("Phần điểm thưởng", "bonus"),
        ("PHẦN II: ĐIỂM CỘNG", "bonus"),
        ("Các nội dung trừ điểm", "deduction"),
        ("Công tác khen thưởng", "points"),
    ],
)
def test_a_part_gives_its_kind_to_its_criteria(part, kind):
    table = read(HEADINGS, [1, "Chỉ tiêu", 100], ["B", part, 5], [1, "Có sáng kiến", 5])
    assert [row.kind for row in table.rows] == ["points", kind]


def test_a_criterion_that_begins_like_a_total_is_read():
    name = "Tổng số hồ sơ giải quyết đúng hạn"
    table = read(HEADINGS[1:], [name, 60], ["Phong trào", 40], ["Tổng số điểm", 100])
    assert list_points(table) == [(name, "60"), ("Phong trào", "40")]
    assert list_skipped(table) == [("total", "Tổng số điểm 100")]


def test_the_second_row_of_headings_is_no_criterion():
    table = read(
        ["TT", "Nội dung", "Điểm chuẩn", "Điểm chấm"],
        [None, None, None, "Tự chấm", "Khối chấm"],
        [1, "Chỉ tiêu", 60],
        [2, "Phong trào", 40],
        merged=("A1:A2", "B1:B2", "C1:C2", "D1:E1"),
    )
    assert (list_points(table), table.passed) == ([("Chỉ tiêu", "60"), ("Phong trào", "40")], ())


def test_unread_columns_hidden_rows_and_points_that_do_not_add_up_are_named():
    table = read(
        [*HEADINGS, "Cách chấm"],
        ["I", "Nhiệm vụ", 100],
        [1, "Chỉ tiêu", 60, "Theo tỷ lệ"],
        [2, "Phong trào", 40],
        hidden=[4],
    )
    assert list_points(table) == [("Chỉ tiêu", "60")]
    assert list_skipped(table) == [
        ("part_points", "Nhiệm vụ 100"),
        ("hidden", "2 Phong trào 40"),
        ("column", "Cách chấm"),
    ]


def test_a_pasted_cell_that_is_too_long_is_refused():
    with pytest.raises(FileUnusable, match="cell_too_long"):
        parse_pasted_criteria("Chỉ tiêu" * 20_000 + "\t60")


def test_a_table_of_another_kind_is_told_which_headings_it_lacks():
    with pytest.raises(FileUnusable, match="other_list") as refusal:
        read(["Đơn vị", "Điểm"], ["Sở Y tế", 98])
    assert refusal.value.facts == {"columns": "“Nội dung”, “Điểm tối đa”"}
