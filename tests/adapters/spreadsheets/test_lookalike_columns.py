"""A column of addresses or of other people's names is not taken for another field, nor a sheet of instructions."""

from io import BytesIO

import pytest

from suyton.adapters.spreadsheets.entry_reading import parse_spreadsheet
from suyton.adapters.spreadsheets.user_mapping import SpreadsheetMapping
from suyton.imports.earlier_awards.columns import HistoryFormat
from tests.adapters.spreadsheets.file_builders import save_workbook
from tests.adapters.spreadsheets.list_reading import CONTEXT, FORMATS, NAMES, build_book, parse_book, pick_fields
from tests.imports.earlier_awards.history_lists import SETTING

COMMUNE = "Xã An Lạc"
SCHOOL = "Trường THPT An Lạc"


@pytest.fixture(autouse=True)
def with_a_commune(monkeypatch):
    monkeypatch.setitem(NAMES, "an-lac", COMMUNE)
    monkeypatch.setattr(CONTEXT.name_lookup, "list_active_units", lambda _: ["y-te", "an-lac"])
    monkeypatch.setitem(SETTING.unit_names, "an-lac", [COMMUNE])
    monkeypatch.setitem(SETTING.parent_ids, "an-lac", "")


def read_columns(kind, headings, *rows):
    """Read a list of numbered rows, and return the field of each other column, or `-` if it is not read."""
    mapping = SpreadsheetMapping()
    spreadsheet_format = HistoryFormat(SETTING, mapping).build() if kind == "history" else FORMATS[kind](mapping)
    lines = [f"{number}|{cells}" for number, cells in enumerate(rows, start=1)]
    content = save_workbook(build_book("\n".join([f"STT|{headings}", *lines])))
    (table,) = parse_spreadsheet(BytesIO(content), spreadsheet_format).tables
    return "|".join(table.fields_by_column.get(column, "-") for column in range(2, headings.count("|") + 3))


@pytest.mark.parametrize(
    ("heading", "cell"),
    [
        # In English: address; area; commune or ward; region
        *((heading, COMMUNE) for heading in ("Địa chỉ", "Địa bàn", "Xã, phường", "Khu vực", "")),
        ("Người đứng đầu", "Đoàn Thị Mai"),  # head; “Đoàn” is also a union
        ("Cơ quan quản lý", "Sở Y tế"),  # managing body
        ("Cấp quản lý", "Sở"),  # managing level
        ("Khối, xóm", "Khối 3"),  # quarter or hamlet; “khối” is also a bloc
        ("Cụm dân cư", "Cụm 2"),  # residential cluster
    ],
)
def test_a_list_of_units_leaves_addresses_and_names_unread(heading, cell):
    assert read_columns("units", f"Tên đơn vị|{heading}", f"{SCHOOL}|{cell}") == "name|-"


@pytest.mark.parametrize(
    ("heading", "cell"),
    [
        ("Loại hình", "Trường THPT"),
        ("Phân loại", "Bệnh viện"),
        ("Nhóm đơn vị", "Công ty cổ phần"),
        ("Cấp", "Thị trấn"),
        ("Lĩnh vực", "Trường học"),
        ("", "Công ty"),
    ],
)
def test_kinds_of_unit_are_found_under_other_headings(heading, cell):
    assert read_columns("units", f"Tên đơn vị|{heading}", f"{SCHOOL}|{cell}") == "name|kind"


@pytest.mark.parametrize(
    ("kind", "headings", "cells", "fields"),
    [
        # The names are under an unusual heading, such as “Trường” (school).
        ("units", "Xã, phường|Trường", f"{COMMUNE}|{SCHOOL}", "-|name"),
        ("units", "Tên xã|Tên trường", f"{COMMUNE}|Mầm non Hoa Sen", "-|name"),
        ("units", "Trường|Địa chỉ", f"Mầm non Hoa Sen|{COMMUNE}", "-|-"),
        ("units", "Tên trường|Tên đơn vị chủ quản", f"{SCHOOL}|Sở Y tế", "name|-"),
        ("people", "Quê quán|Cán bộ|Vai trò", "An Lạc|Nông Thị Huệ|Văn thư", "-|name|office"),
        ("proposals", "Người đứng đầu|Tên trường|Đề nghị", f"Hà Văn Tư|{SCHOOL}|Bằng khen", "-|subject_name|award_id"),
        # The nominees are units.
        ("proposals", "Tên đơn vị|Địa bàn", f"{SCHOOL}|An Lạc", "subject_name|-"),
        ("proposals", "Tên đơn vị|Họ và tên người liên hệ", f"{SCHOOL}|Hà Văn Tư", "subject_name|-"),
        ("history", "Tên đơn vị|Họ tên người đứng đầu", f"{SCHOOL}|Hà Văn Tư", "name|-"),
        ("history", "Tên đơn vị|Trụ sở", f"{SCHOOL}|{COMMUNE}", "name|-"),
        # A person's commune is also one of the province's units.
        ("people", "Họ và tên|Quê quán", f"Nông Thị Huệ|{COMMUNE}", "name|-"),
        ("people", "Họ và tên|Nơi ĐKHK", f"Nông Thị Huệ|{COMMUNE}", "name|-"),
        ("people", "Họ và tên|Đơn vị cấp trên|Đơn vị công tác", f"Nông Thị Huệ|Sở Y tế|{SCHOOL}", "name|-|unit"),
        ("history", "Họ và tên|Xã thường trú", f"Nông Thị Huệ|{COMMUNE}", "name|-"),
        ("history", "Họ và tên|Đơn vị|Địa chỉ", f"Nông Thị Huệ|{SCHOOL}|{COMMUNE}", "name|workplace|-"),
        ("history", "Họ và tên|Chức vụ|Địa chỉ", f"Nông Thị Huệ|Chuyên viên Sở Y tế|{COMMUNE}", "name|post|-"),
        ("history", "Họ và tên|Đơn vị|Xã, phường", f"Nông Thị Huệ|Sở Y tế|{COMMUNE}", "name|workplace|-"),
        ("history", "Họ và tên|Nơi ở", "Nông Thị Huệ|Số 12/3 đường Lê Lợi", "name|-"),
        # Columns without a heading.
        ("proposals", "Họ và tên|", "Nông Thị Huệ|Hà Văn Tư", "subject_name|-"),
        ("proposals", "Họ và tên|", "Nông Thị Huệ|Xã Xuân Viên", "subject_name|-"),
        ("proposals", "Họ và tên|", "Nông Thị Huệ|Thôn Nà Mèo, xã An Lạc", "subject_name|-"),
        ("proposals", "Họ và tên|", "Nông Thị Huệ|Ông Hà Văn Tư", "subject_name|-"),
    ],
)
def test_addresses_and_other_names_are_no_name_unit_post_or_summary(kind, headings, cells, fields):
    assert read_columns(kind, headings, cells) == fields


@pytest.mark.parametrize(
    ("kind", "headings", "cells", "fields"),
    [
        ("units", "Xã, phường|Cấp", f"{COMMUNE}|Xã", "name|kind"),
        ("units", "Địa bàn", COMMUNE, "name"),
        ("units", "Tên đơn vị|Loại hình", f"{SCHOOL}|Công lập", "name|-"),  # “public” is no kind
        ("people", "Đơn vị|Người liên hệ", "Sở Y tế|Nông Thị Huệ", "unit|name"),
        ("people", "Họ và tên|Xã, phường", f"Nông Thị Huệ|{COMMUNE}", "name|unit"),
        ("units", "Tên đơn vị|Xã", f"{COMMUNE}|x", "name|kind"),
        ("proposals", "Tên thôn|Kết quả", "Thôn Nà Mèo|Thôn Văn hóa", "subject_name|award_id"),
        ("people", "Họ và tên|UBND xã", f"Nông Thị Huệ|{COMMUNE}", "name|unit"),
        ("people", "Họ và tên|Địa chỉ công tác", "Nông Thị Huệ|Sở Y tế", "name|unit"),
        ("people", "Họ và tên|Ngành", "Nông Thị Huệ|Sở Y tế", "name|unit"),
        ("proposals", "Họ và tên, quê quán|Địa chỉ", f"Nông Thị Huệ|{COMMUNE}", "subject_name|address"),
        ("history", "Họ và tên|Chức vụ|Địa chỉ", f"Nông Thị Huệ|Nông dân|{COMMUNE}", "name|post|workplace"),
        ("history", "Họ và tên|Đơn vị|Xã", f"Nông Thị Huệ|Trường Mầm non Hoa Sen|{COMMUNE}", "name|workplace|unit"),
    ],
)
def test_communes_and_contacts_are_read_where_the_list_is_about_them(kind, headings, cells, fields):
    assert read_columns(kind, headings, cells) == fields


def test_earlier_awards_keep_the_addresses_of_those_without_a_workplace():
    rows = "Nông Thị Huệ|Sở Y tế|", "Ma Văn Khải|Sở Y tế|", f"Hà Văn Tư||{COMMUNE}"
    assert read_columns("history", "Họ và tên|Nơi công tác|Địa chỉ", *rows) == "name|workplace|workplace"


def test_the_type_of_commendation_gives_the_kind_of_nominee_without_a_question():
    book = build_book("""
        STT|Họ và tên|Chức vụ|Phân loại khen thưởng|Hình thức khen thưởng|Thành tích
        1|Bà Ma Thị Lệ|Bác sĩ|Khen thưởng cá nhân|Bằng khen|Hoàn thành xuất sắc nhiệm vụ
        2|Khoa Nội||Khen thưởng tập thể|Bằng khen|Hoàn thành xuất sắc nhiệm vụ
        3|Hà Văn Tư||Khen thưởng hộ gia đình|Bằng khen|Hiến đất làm đường""")
    spreadsheet = parse_book("proposals", book)
    assert pick_fields(spreadsheet, "subject_kind") == ["individual", "collective", "household"]
    assert "subject_kind" not in {question.field for question in spreadsheet.questions}


def test_a_sheet_of_instructions_is_skipped_and_a_sheet_of_bare_names_is_read():
    book = build_book("Họ và tên|Đơn vị\nNông Thị Huệ|Sở Y tế")
    instructions = book.create_sheet("Hướng dẫn")
    instructions.append(["Cột", "Yêu cầu"])  # column; requirement
    for heading in ("Họ và tên", "Giới tính", "Ngày sinh", "Đơn vị"):
        instructions.append([heading, "Bắt buộc"])  # required
    bare_names = book.create_sheet("Bổ sung")
    bare_names.append(["Họ và tên"])
    bare_names.append(["Ma Văn Khải"])

    assert [row.values["name"] for row in parse_book("people", book).rows] == ["Nông Thị Huệ", "Ma Văn Khải"]
