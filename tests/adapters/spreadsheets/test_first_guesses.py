"""Lists as offices write them are read correctly without any correction."""

import pytest
from openpyxl.styles import Font

from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.user_mapping import SpreadsheetMapping, TableMapping
from tests.adapters.spreadsheets.list_reading import MERIT, build_book, parse_book, pick_fields

WORKER = "advanced_worker"
FIGHTER = "grassroots_emulation_fighter"


@pytest.mark.parametrize(
    ("headings", "cells", "merged", "honorific"),
    [
        ("Họ và tên|", "Nông Thị|Huệ", ["B1:C1"], ""),  # full name
        ("Họ và tên|", "Nông Thị|Huệ", [], ""),
        ("Họ đệm|Tên", "Nông Thị|Huệ", [], ""),  # family and middle name; given name
        ("Họ và tên đệm|Tên", "Nông Thị|Huệ", [], ""),  # family and middle name; given name
        ("Họ|Tên đệm|Tên", "Nông|Thị|Huệ", [], ""),  # family; middle; given name
        ("Họ và tên|", "Bà|Nông Thị Huệ", ["B1:C1"], "ms"),
        ("Họ và tên||", "Bà|Nông Thị|Huệ", ["B1:D1"], "ms"),  # full name
        ("|Họ và tên", "Bà|Nông Thị Huệ", [], "ms"),  # full name
        ("Họ và tên", "Bà: Nông Thị Huệ", [], "ms"),  # full name
        ("Họ và tên", "Đ/c Nông Thị Huệ", [], ""),  # full name; Comrade
        ("Họ và tên|Giới tính", "Nông Thị Huệ|Nữ", [], "ms"),  # full name; sex
        # In English: full name, post, workplace; Ms, specialist in division A
        ("Họ và tên, chức vụ, đơn vị công tác", "Bà Nông Thị Huệ, Chuyên viên Phòng A", [], "ms"),
    ],
)
def test_a_name_is_read_whole_and_alone(headings, cells, merged, honorific):
    book = build_book(f"STT|{headings}|Hình thức khen thưởng\n1|{cells}|LĐTT", *merged)  # LĐTT: Advanced Worker
    assert pick_fields(parse_book("proposals", book), "subject_name honorific") == [f"Nông Thị Huệ|{honorific}"]


AWARD_LISTS = {
    "group rows": """
        STT|Họ và tên|Chức vụ
        I|Danh hiệu Lao động tiên tiến
        1|Nông Thị Huệ|Chuyên viên
        2|Ma Văn Khải|Trưởng phòng
        II. Đề nghị tặng danh hiệu CSTĐ cơ sở (01 cá nhân)
        1|Ma Văn Khải|Trưởng phòng""",
    "two columns": """
        STT|Họ và tên|Danh hiệu thi đua|Hình thức khen thưởng
        1|Nông Thị Huệ||Lao động tiên tiến
        2|Ma Văn Khải|LĐTT|CSTĐ cơ sở""",
    "two in a cell": """
        STT|Họ và tên|Đề nghị
        1|Nông Thị Huệ|LĐTT
        2|Ma Văn Khải|Lao động tiên tiến, Chiến sỹ thi đua cơ sở""",
    "a second line": """
        STT|Họ và tên|Danh hiệu
        1|Nông Thị Huệ|LĐTT
        2|Ma Văn Khải|nt
        ||CSTĐCS""",
    "ticks under two rows of headings": """
        STT|Họ và tên|Danh hiệu thi đua||Ghi chú
        ||LĐTT|CSTĐ cơ sở
        1|2|3|4|5
        1|Nông Thị Huệ|x
        2|Ma Văn Khải|X|x""",
    "ticks under three rows of headings": """
        STT|Họ và tên|Đề nghị|||Ghi chú
        ||Danh hiệu thi đua||Hình thức khen thưởng
        ||LĐTT|CSTĐ cơ sở|Giấy khen
        1|Nông Thị Huệ|x
        2|Ma Văn Khải|x|x""",
    "lines of a letter": """
        Danh sách khen thưởng
        1. Danh hiệu Lao động tiên tiến
        - Bà Nông Thị Huệ, Chuyên viên;
        - Ông Ma Văn Khải - Trưởng phòng.
        2. Danh hiệu Chiến sỹ TĐCS
        - Ông Ma Văn Khải.""",
    "ticks under one row": """
        STT|Họ và tên|LĐTT|CSTĐCS
        1|Nông Thị Huệ|x|-
        2|Ma Văn Khải|x|x
        |Tổng cộng|2|1""",
    "earlier years beside": """
        STT|Họ và tên|Danh hiệu năm 2025|Hình thức đã được khen|Danh hiệu năm 2026
        1|Nông Thị Huệ|CSTĐCS|Bằng khen|LĐTT
        2|Ma Văn Khải|LĐTT||LĐTT + CSTĐCS""",
    "titles of two tables": """
        DANH SÁCH CÁ NHÂN ĐỀ NGHỊ CÔNG NHẬN DANH HIỆU LAO ĐỘNG TIÊN TIẾN NĂM 2026
        STT|Họ và tên
        1|Nông Thị Huệ
        2|Ma Văn Khải

        DANH SÁCH ĐỀ NGHỊ CHIẾN SĨ THI ĐUA CƠ SỞ
        TT|Chức vụ|Họ tên
        1|Trưởng phòng|Ma Văn Khải""",
    "no headings": """
        1|Nông Thị Huệ|Chuyên viên|LĐTT
        2|Ma Văn Khải|Trưởng phòng|LĐTT; CSTĐCS""",
    "repeated headings and signers": """
        SỞ Y TẾ||CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM
        STT|Họ và tên|Hình thức khen thưởng
        1|Nông Thị Huệ|LĐTT
        STT|Họ và tên|Hình thức khen thưởng
        2|Ma Văn Khải|"
        3|Ma Văn Khải|CSTĐCS
        |(Danh sách gồm 03 người)

        |NGƯỜI LẬP BIỂU|GIÁM ĐỐC

        |Hoàng Thị Lập|Tạ Văn Ký""",
}


@pytest.mark.parametrize("name", AWARD_LISTS)
def test_every_award_of_a_row_is_proposed(name):
    assert pick_fields(parse_book("proposals", build_book(AWARD_LISTS[name])), "subject_name award_id") == [
        f"Nông Thị Huệ|{WORKER}",
        f"Ma Văn Khải|{WORKER}",
        f"Ma Văn Khải|{FIGHTER}",
    ]


@pytest.mark.parametrize(
    ("text", "award"),
    [
        ("Giấy khen của Giám đốc Sở Văn hóa, Thể thao và Du lịch", "letter_of_praise"),  # a director's letter of praise
        ("Bằng khen của Chủ tịch UBND tỉnh Bắc Kạn", MERIT),  # the provincial chairman's certificate of merit
        ("BK Thủ tướng Chính phủ", "prime_minister_certificate_of_merit"),  # the Prime Minister's certificate of merit
        ("Huân chương Lao động hạng ba", "state_order"),  # Labour Order, third class
        ("Bằng khen của Bộ Y tế", ""),  # a ministry's certificate of merit
        ("Bằng khen của Tỉnh ủy", ""),  # the provincial Party's certificate of merit
    ],
)
def test_an_award_is_known_with_its_giver_or_asked_about(text, award):
    [row] = parse_book("proposals", build_book(f"Họ và tên|Hình thức khen thưởng\nLê Văn An|{text}")).rows
    assert (row.values["award_id"], bool(row.errors)) == (award, not award)


@pytest.mark.parametrize(
    ("post", "workplace", "occupation"),
    [
        ("Giám đốc", "", "department_leader"),  # director
        ("Phó Giám đốc", "Trung tâm Y tế Ba Bể", "other_leader"),  # deputy director; a health centre
        ("Giám đốc", "Công ty Dược", "entrepreneur"),  # director; a drug company
        ("Giám đốc", "Nhà máy nước", ""),  # director; waterworks
        ("Chánh Thanh tra", "", "other_leader"),  # chief inspector
        ("Thanh tra viên", "", "worker"),  # inspector
        ("Q. Trưởng phòng", "", "other_leader"),  # acting head of division
        ("PTP", "", "other_leader"),
        ("Chủ tịch UBND xã", "", "other_leader"),  # chairman of a commune
        ("Kế toán trưởng", "", "other_leader"),  # chief accountant
        ("Bác sỹ CKI, Trưởng khoa Nội", "", "other_leader"),  # doctor, head of internal medicine
        ("Bác sĩ CKII, Giám đốc Bệnh viện", "", "other_leader"),  # doctor, hospital director
        ("Trưởng ban Dân tộc", "", "department_leader"),  # head of the ethnic affairs board
        ("Điều dưỡng", "Trạm Y tế xã Nam Mẫu", "worker"),  # nurse; a commune's clinic
    ],
)
def test_a_post_and_a_workplace_give_the_occupation(post, workplace, occupation):
    text = f"Họ tên|Chức vụ|Đơn vị công tác|Danh hiệu\nLê Văn An|{post}|{workplace}|LĐTT"  # LĐTT: Advanced Worker
    [row] = parse_book("proposals", build_book(text)).rows
    values = [row.values[name] for name in ("post", "address", "occupation")]
    assert values == [post, workplace, occupation]


def test_groups_and_names_tell_collectives_from_people():
    text = """
        STT|Tên tập thể, cá nhân|Hình thức khen thưởng
        1|Khoa Dược|LĐTT
        2|Đoàn Văn An|LĐTT
        I|Tập thể
        1|Nam Mẫu|Bằng khen
        II|Cá nhân
        1|Nông Thị Huệ|Bằng khen"""
    assert pick_fields(parse_book("proposals", build_book(text)), "subject_kind award_id") == [
        "collective|advanced_labour_collective",
        f"individual|{WORKER}",
        f"collective|{MERIT}",
        f"individual|{MERIT}",
    ]


def test_a_short_list_is_not_mistaken_for_ticks_or_groups():
    [row] = parse_book("proposals", build_book("TT|Họ tên|Danh hiệu\n1|Lê Văn An|LĐTT")).rows  # LĐTT: Advanced Worker
    assert row.values["subject_kind"] == "individual"
    filled = parse_book("proposals", build_book("Đề nghị Giấy khen\nTT|Tên tập thể\n1|Tập thể cơ quan Sở"))
    assert pick_fields(filled, "subject_name") == ["Tập thể cơ quan Sở"]  # the department's staff as a collective


def test_a_group_does_not_inherit_the_award_of_the_one_before():
    text = "STT|Họ tên\nI|Bằng khen\n1|Lê Văn An\nII|Thầy thuốc ưu tú\n1|Lê Văn Ba\nIII|Khác\n1|Lê Tư"
    assert [row.values["award_id"] for row in parse_book("proposals", build_book(text)).rows] == [MERIT, "", ""]


def test_ditto_marks_and_merged_headings_are_read():
    text = """
        STT|Họ và tên|Năm sinh||Chức vụ|Hình thức khen thưởng|Tóm tắt thành tích
        ||Nam|Nữ
        1|Nông Thị Huệ||1985|Chuyên viên|LĐTT|Làm tốt
        2|Ma Văn Khải|1979||nt|-nt-|\""""
    book = build_book(text, "A1:A2", "B1:B2", "C1:D1", "E1:E2")
    assert pick_fields(parse_book("proposals", book), "honorific post award_id summary") == [
        f"{honorific}|Chuyên viên|{WORKER}|Làm tốt"
        for honorific in ("ms", "mr")  # specialist; did well
    ]


def test_hidden_and_struck_rows_are_skipped_until_they_are_ticked():
    book = build_book("Họ tên|Danh hiệu\nLê Văn An|LĐTT\nLê Văn Ba|LĐTT\nLê Văn Tư|LĐTT")  # LĐTT: Advanced Worker
    book.copy_worksheet(book.active).sheet_state = "hidden"
    book.active.row_dimensions[3].hidden = True
    book.active["A4"].font = Font(strike=True)
    filled = parse_book("proposals", book)
    assert pick_fields(filled, "subject_name") == ["Lê Văn An"]
    assert [row.skip_reason for row in filled.tables[0].rows] == ["heading", "", "hidden", "struck"]
    assert filled.tables[1].skip_reason == "hidden_sheet"
    tables = TableMapping(table=1, rows={2: False, 4: True}), TableMapping(table=2, is_read=True, last_row=2)
    corrected = parse_book("proposals", book, SpreadsheetMapping(tables))
    assert pick_fields(corrected, "subject_name") == ["Lê Văn Tư", "Lê Văn An"]


def test_corrected_headings_and_answers_serve_for_the_next_list():
    text = "Bảng kê|năm 2026\nNgười|Mục xin\nLê Văn An|Loại A\nLê Văn Ba|Loại A\nLê Văn Tư|Loại B"
    table = TableMapping(header_row=2, columns={"B": "award_id"})
    questions = parse_book("proposals", build_book(text), SpreadsheetMapping((table,))).questions
    assert [(question.text, question.row_count) for question in questions if question.text] == [
        ("Loại A", 2),
        ("Loại B", 1),
    ]
    answers = {"award_id": {"Loại A": WORKER, "Loại B": "-"}, "summary": {"": "Tốt"}}
    filled = parse_book("proposals", build_book(text), SpreadsheetMapping((table,), answers))
    assert pick_fields(filled, "award_id summary") == [f"{WORKER}|Tốt"] * 2  # good
    saved = filled.collect_reusable_corrections()
    later = parse_book("proposals", build_book("Mục xin|Người\nLoại A|Hà Thị Mai"), saved=saved)
    assert pick_fields(later, "subject_name award_id summary") == [f"Hà Thị Mai|{WORKER}|"]


UNIT_LISTS = {
    "blocs in group rows": """
        STT|Tên đơn vị|Ghi chú
        I|KHỐI THI ĐUA PHÍA BẮC|02 đơn vị
        1|UBND xã Nà Pán|Khối trưởng
        2|UBND xã Pác Nghè""",
    "a bloc in one row": """
        STT|Khối thi đua|Khối trưởng|Thành viên
        1|Khối thi đua Phía bắc|UBND xã Nà Pán|UBND xã Nà Pán; UBND xã Pác Nghè.""",
    "a numbered bloc": """
        TT|Tên khối, đơn vị
        1|Khối thi đua Phía bắc (02 đơn vị)
        1.1|UBND xã Nà Pán (Khối trưởng)
        1.2|UBND xã Pác Nghè""",
    "ditto and a count line": """
        STT|Tên đơn vị|Khối|Chức danh trong khối
        1|UBND xã Nà Pán|Khối thi đua Phía bắc|Trưởng khối
        2|UBND xã Pác Nghè|nt|Thành viên
        |Danh sách có 02 đơn vị./.""",
    "two rows of headings, repeated, and signers": """
        STT|Khối|Tên đơn vị|Số người||Khối trưởng
        |||Nam|Nữ
        1|Khối thi đua Phía bắc|UBND xã Nà Pán|10|12|x
        STT|Khối|Tên đơn vị|Số người||Khối trưởng
        |||Nam|Nữ
        2||UBND xã Pác Nghè|9|9

        ||NGƯỜI LẬP BIỂU|GIÁM ĐỐC

        ||Hoàng Thị Lập|Tạ Văn Ký""",
}


@pytest.mark.parametrize("name", UNIT_LISTS)
def test_only_the_unit_rows_of_a_list_are_read_as_units(name):
    assert pick_fields(parse_book("units", build_book(UNIT_LISTS[name])), "name bloc place") == [
        "UBND xã Nà Pán|Khối thi đua Phía bắc|leader",  # a commune in the northern bloc
        "UBND xã Pác Nghè|Khối thi đua Phía bắc|",  # a commune in the northern bloc
    ]


def test_a_cell_cannot_become_thousands_of_entries():
    with pytest.raises(FileUnusable, match="too_many"):
        parse_book("units", build_book("Tên đơn vị|Khối\n" + "A;" * 3000 + "|Khối B"))


def test_a_bloc_of_schools_is_not_a_bloc_leader():
    text = "STT|Tên đơn vị|Ghi chú\nI|Khối Trường THPT\n1|Trường A|Khối trường học"
    # In English: the bloc of high schools
    assert pick_fields(parse_book("units", build_book(text)), "bloc place") == ["Khối Trường THPT|"]


def test_a_role_and_its_unit_stand_in_one_column_or_in_two():
    text = """
        STT|Họ và tên||Đơn vị|Vai trò
        1|Lèng Thị|Nhung|Sở Y tế|Cán bộ đơn vị
        2|Sằm Văn|Quý||Cán bộ đơn vị, Sở Y tế
        3|Ông Hà Văn|Ba|Sở Y tế|Ủy viên Hội đồng
        4|Hà Thị|Tư||Văn thư"""
    assert pick_fields(parse_book("people", build_book(text, "B1:C1")), "name office unit") == [
        "Lèng Thị Nhung|unit_officer|y-te",
        "Sằm Văn Quý|unit_officer|y-te",
        "Hà Văn Ba|council_member|",
        "Hà Thị Tư|records_clerk|",
    ]


# In English: health department; records clerk; records clerk, health department
@pytest.mark.parametrize("cells", ["Sở Y tế|Văn thư", "|Văn thư, Sở Y tế"])
def test_the_clerk_of_a_department_is_not_made_the_clerk_of_the_province(cells):
    filled = parse_book("people", build_book(f"Họ tên|Đơn vị|Vai trò\nHà Thị Tư|{cells}"))
    # In English: records clerk, health department
    assert [(question.text, question.value) for question in filled.questions] == [("Văn thư, Sở Y tế", "")]


def test_a_school_list_gives_its_award_in_the_title_and_withdraws_in_a_remark():
    book = build_book("""
        DANH SÁCH GIÁO VIÊN ĐỀ NGHỊ CÔNG NHẬN DANH HIỆU CHIẾN SĨ THI ĐUA CƠ SỞ
        TT|Trường|Học vị, họ tên|Nhiệm vụ được giao|Ghi chú
        1|THPT Ba Bể|Hà Thị Mai|Phó Chánh VP|Rút kinh nghiệm
        2||Ma Văn Bộ|Tổ trưởng|Đã rút hồ sơ""")
    filled = parse_book("proposals", book)
    assert pick_fields(filled, "subject_name address occupation award_id") == [
        f"Hà Thị Mai|THPT Ba Bể|other_leader|{FIGHTER}"
    ]
    assert filled.tables[0].rows[-1].skip_reason == "withdrawn"


def test_lines_of_a_decision_are_read_as_a_list():
    book = build_book("Cụm thi đua số 1: gồm 2 đơn vị\na) Sở Ngoại vụ - Cụm trưởng;\nb) Sở Du lịch.")
    assert pick_fields(parse_book("units", book), "name bloc place") == [
        "Sở Ngoại vụ|Cụm thi đua số 1|leader",
        "Sở Du lịch|Cụm thi đua số 1|",
    ]
    book = build_book(
        "1. Ông Cao Minh Hiển, Giám đốc Sở Y tế - Ủy viên;\n2. Mời bà La Thị Quế, Chủ tịch Hội A, Ủy viên."
    )
    assert pick_fields(parse_book("people", book), "name office") == [
        "Cao Minh Hiển|council_member",
        "La Thị Quế|council_member",
    ]


@pytest.mark.parametrize("gap", ["|", "||"])
def test_lists_side_by_side_are_tables_of_their_own_under_a_shared_title(gap):
    text = f"""
        DANH SÁCH ĐỀ NGHỊ LAO ĐỘNG TIÊN TIẾN
        TT|Họ và tên|Chức vụ{gap}TT|Họ và tên|Chức vụ|Ghi chú
        1|La Văn An|Lái xe{gap}3|La Văn Cư|Văn thư
        2|La Văn Bảo|Lái xe
        II. Chiến sĩ thi đua cơ sở
        1|La Văn Du|Lái xe{gap}2|La Văn Em|Kế toán"""
    assert pick_fields(parse_book("proposals", build_book(text)), "subject_name post award_id") == [
        f"La Văn An|Lái xe|{WORKER}",  # driver
        f"La Văn Bảo|Lái xe|{WORKER}",  # driver
        f"La Văn Du|Lái xe|{FIGHTER}",  # driver
        f"La Văn Cư|Văn thư|{WORKER}",  # records clerk
        f"La Văn Em|Kế toán|{FIGHTER}",  # accountant
    ]


def test_lists_side_by_side_keep_their_own_titles_and_split_names():
    text = """
        Lao động tiên tiến|||Chiến sĩ thi đua cơ sở
        Họ|Tên|Chức vụ|Họ|Tên|Chức vụ
        La Văn|An|Lái xe|La Văn|Cư|Lái xe"""
    expected = [f"La Văn An|{WORKER}", f"La Văn Cư|{FIGHTER}"]
    assert pick_fields(parse_book("proposals", build_book(text)), "subject_name award_id") == expected


def test_a_name_heading_may_be_divided_before_its_last_word():
    book = build_book("TT|Họ và|tên|Vai trò\n1|Đỗ Minh|Uyên|Ủy viên Hội đồng")
    assert pick_fields(parse_book("people", book), "name") == ["Đỗ Minh Uyên"]


@pytest.mark.parametrize(
    "remark", ["Không xét (nghỉ quá 3 tháng)", "Không xét do nghỉ ốm", "(Đã rút)", "Xin rút, lý do cá nhân"]
)
def test_a_remark_withdraws_a_row_also_with_its_reason(remark):
    # In English: LĐTT: Advanced Worker
    filled = parse_book("proposals", build_book(f"Họ tên|Danh hiệu|Ghi chú\nLa Văn Sơn|LĐTT|{remark}"))
    assert (filled.rows, filled.tables[0].rows[1].skip_reason) == ((), "withdrawn")


@pytest.mark.parametrize(
    ("award", "giver", "award_id"),
    [
        ("Bằng khen", "Bộ Y tế", ""),  # certificate of merit; Ministry of Health
        ("Bằng khen UBND tỉnh", "Bộ Y tế", ""),  # the province's certificate of merit; Ministry of Health
        ("Bằng khen", "UBND tỉnh", MERIT),  # certificate of merit; provincial People's Committee
        # In English: certificate of merit; The Prime Minister
        ("Bằng khen", "Thủ tướng Chính phủ", "prime_minister_certificate_of_merit"),
        ("CSTĐ cơ sở", "Giám đốc Sở", FIGHTER),  # Grassroots Emulation Fighter; department director
    ],
)
def test_the_column_of_the_awarding_body_decides_which_award_is_proposed(award, giver, award_id):
    [row] = parse_book("proposals", build_book(f"Họ tên|Danh hiệu|Cấp khen\nLa Văn Sơn|{award}|{giver}")).rows
    assert (row.values["award_id"], bool(row.errors)) == (award_id, not award_id)
