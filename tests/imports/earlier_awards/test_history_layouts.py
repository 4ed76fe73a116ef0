"""Year, award, decision and body may stand anywhere in a list of earlier awards.

The lists are previewed for the small province of history_lists.py. In a list, `|` separates cells, and `list_awards`
gives each award as given name, award, year and decision.

Words of the lists. Họ (và) tên: name; STT: row number; Năm: year; Danh hiệu: award; Hình thức: form of award; Thành
tích: achievement; Xếp loại: rating; Ghi chú: note; Cấp khen: awarding level; Quyết định, QĐ: decision; UBND: People's
Committee; LĐTT: advanced worker; CSTĐCS: grassroots emulation fighter; CSTĐT: provincial emulation fighter; Bằng khen,
BK: certificate of merit; Giấy khen, GK: letter of praise; Sở Y tế: Department of Health.
"""

import docx
import pytest
from openpyxl.styles import Font

from suyton.adapters.spreadsheets.user_mapping import TableMapping
from suyton.imports.preview.rows import ROWS_PER_PAGE
from tests.adapters.spreadsheets.edited_files import save_document
from tests.imports.earlier_awards.history_lists import (
    build_book,
    list_awards,
    list_changes,
    list_guesses,
    list_open_questions,
    list_records,
    preview_import,
)

THREE_YEARS = ["Huệ LĐTT 2021", "Huệ CSTĐCS 2022", "Huệ CSTĐCS 2023"]
LAYOUTS_OF_THREE_YEARS = {
    "name written once": """
        STT|Họ và tên|Năm|Danh hiệu
        1|Nông Thị Huệ|2021|LĐTT
        ||2022|CSTĐCS
        ||2023|CSTĐCS""",
    "years under a heading": """
        STT|Họ và tên|Danh hiệu thi đua
        ||Năm 2021|Năm 2022|Năm 2023
        1|Nông Thị Huệ|LĐTT|CSTĐCS|CSTĐCS""",
    "years in the headings, under a title": """
        TỔNG HỢP DANH HIỆU THI ĐUA TỪ NĂM 2021 ĐẾN NĂM 2023
        STT|Họ và tên|Danh hiệu năm 2021|Danh hiệu năm 2022|Danh hiệu năm 2023
        1|Nông Thị Huệ|LĐTT|CSTĐCS|CSTĐCS""",
    "years as headings": """
        Họ và tên|2020|2021|2022|NH 2022-2023
        Nông Thị Huệ|Nghỉ thai sản|LĐTT|CSTĐCS|CSTĐCS""",
    "shortened years": """
        Họ và tên|Năm đạt LĐTT|Năm đạt CSTĐCS
        Nông Thị Huệ|2021|2022, 23""",
    "awards as headings": """
        Họ và tên|Lao động tiên tiến|Chiến sĩ thi đua cơ sở (năm)
        Nông Thị Huệ|2021|2022, 2023""",
    "ticks under years and awards": """
        STT|Họ và tên|Năm 2021||Năm 2022||Năm 2023
        ||LĐTT|CSTĐCS|LĐTT|CSTĐCS|LĐTT|CSTĐCS
        1|Nông Thị Huệ|x|||x||x""",
    "ticked years beside the award": """
        STT|Họ và tên|Danh hiệu|2021|2022|2023
        1|Nông Thị Huệ|LĐTT|x
        2|Nông Thị Huệ|CSTĐCS||x|x""",
    "several years in a cell": """
        Họ và tên|Năm|Danh hiệu
        Nông Thị Huệ|2021.0|LĐTT
        Nông Thị Huệ|2022 và 2023|CSTĐCS""",
    "years after their awards": """
        Họ và tên|Thành tích khen thưởng
        Nông Thị Huệ|LĐTT năm 2021; CSTĐCS (2022, 2023)""",
    "years before their awards": """
        Họ và tên|Danh hiệu đã đạt
        Nông Thị Huệ|- Năm 2021: LĐTT¶- Năm 2022, 2023: CSTĐCS""",
    "parallel lines": """
        Họ và tên|Năm|Danh hiệu
        Nông Thị Huệ|2021¶2022¶2023|LĐTT¶CSTĐCS¶CSTĐCS""",
    "school years": """
        Họ và tên|Năm học|Danh hiệu
        Nông Thị Huệ|NH 2020–2021|LĐTT
        Nông Thị Huệ|21-22|CSTĐCS
        Nông Thị Huệ|2022/23|CSTĐCS""",
    "group rows": """
        STT|Họ và tên
        A|Lao động tiên tiến
        I|Năm 2021
        1|Nông Thị Huệ
        B|Chiến sĩ thi đua cơ sở
        I|Năm học 2021-2022
        1|Nông Thị Huệ
        2023
        1|Nông Thị Huệ""",
    "no accents": """
        STT|Ho va ten|Nam|Danh hieu
        1|Nông Thị Huệ|2021|Lao dong tien tien
        2|Nông Thị Huệ|2022, 2023|CSTD co so""",
}


@pytest.mark.parametrize("layout", LAYOUTS_OF_THREE_YEARS)
def test_every_layout_gives_the_same_facts(sqlite_database, layout):
    assert list_awards(preview_import(sqlite_database, LAYOUTS_OF_THREE_YEARS[layout])) == THREE_YEARS


def test_a_sheets_name_gives_the_year(sqlite_database):
    book = build_book("STT|Họ và tên|Danh hiệu\n1|Nông Thị Huệ|CSTĐCS")
    book.active.title = "2022"
    for title in ("Năm 2023", "NH 2023-2024", "KT 2025"):
        book.copy_worksheet(book.active).title = title
    assert list_awards(preview_import(sqlite_database, book)) == [f"Huệ CSTĐCS {year}" for year in range(2022, 2026)]
    book.copy_worksheet(book.active).title = "Bổ sung"  # "Supplement"
    assert not preview_import(sqlite_database, book).preview.is_ready


def test_an_award_in_merged_cells_applies_to_each_year_and_person(sqlite_database):
    book = build_book("STT|Họ và tên|2022|2023\n1|Nông Thị Huệ|LĐTT\n2|Ma Văn Khải", "C2:D3")
    expected = [f"{name} LĐTT {year}" for name in ("Huệ", "Khải") for year in (2022, 2023)]
    assert list_awards(preview_import(sqlite_database, book)) == expected


def test_a_hidden_column_is_named_and_not_read(sqlite_database):
    book = build_book("Họ và tên|Năm|Danh hiệu|Hình thức khen thưởng\nNông Thị Huệ|2021|CSTĐ cấp tỉnh|LĐTT")
    book.active.column_dimensions["C"].hidden = True
    checked = preview_import(sqlite_database, book)
    assert list_awards(checked) == ["Huệ LĐTT 2021"]
    assert "hidden columns are not read: C “Danh hiệu”" in checked.preview.warnings[0]


@pytest.mark.parametrize(("answer", "years"), [("2021, 2022, 2023", [2021, 2022, 2023]), ("2023", [2023])])
def test_a_period_of_over_two_years_is_asked_about(sqlite_database, answer, years):
    text = "Họ và tên|Năm|Danh hiệu\nMa Văn Khải|2021-2023|CSTĐCS"
    [question] = [
        question for question in preview_import(sqlite_database, text).preview.questions if question.field == "year"
    ]
    assert (question.guess, [option.value for option in question.options]) == ("", ["2023", "2021, 2022, 2023", "-"])
    checked = preview_import(sqlite_database, text, {"year": {"2021-2023": answer}})
    assert list_awards(checked) == [f"Khải CSTĐCS {year}" for year in years]


def test_the_day_of_signing_gives_a_guess_of_the_year_except_early_in_a_year(sqlite_database):
    text = "Họ và tên|Hình thức khen thưởng|Ngày ký\nNông Thị Huệ|Giấy khen|05/06/2019"
    checked = preview_import(sqlite_database, text)
    assert (list_awards(checked), list_guesses(checked)) == (["Huệ GK 2019 2019-06-05"], [("year", "05/06/2019")])
    assert list_open_questions(preview_import(sqlite_database, text.replace("/06/", "/01/"))) == [
        ("year", "05/01/2019")
    ]


DECISION_LAYOUTS = {
    "with its date": "Họ tên|Năm|Danh hiệu|Số quyết định\nNông Thị Huệ|2019|Bằng khen|123/QĐ-UBND ngày 5/1/2020",
    "with words": "Họ tên|Năm|Danh hiệu|Số, ngày quyết định\nNông Thị Huệ|2019|BK|QĐ số 123/QĐ - UBND, ngày 05/01/20",
    "as the report's form has it": """
        Họ tên|Năm|Danh hiệu|Số, ngày, tháng, năm của quyết định khen thưởng; cơ quan ban hành quyết định
        Nông Thị Huệ|2019|Bằng khen|Quyết định số 123/QĐ-UBND ngày 5 tháng 1 năm 2020 của Chủ tịch UBND tỉnh Bắc Kạn""",
    "in the award's cell": "Họ tên|Khen thưởng\nNông Thị Huệ|Bằng khen năm 2019 (QĐ 123/QĐ-UBND ngày 5/1/2020)",
    "under the title": """
        DANH SÁCH CÁ NHÂN ĐƯỢC TẶNG BẰNG KHEN NĂM 2019
        (Kèm theo Quyết định số 123/QĐ-UBND ngày 05/01/2020 của Chủ tịch UBND tỉnh Bắc Kạn)
        STT|Họ và tên
        1|Bà Nông Thị Huệ""",
    "in a group row": """
        Căn cứ Quyết định số 9/2018/QĐ-UBND ngày 01/02/2018
        STT|Họ và tên|Danh hiệu
        III|NĂM 2019 (Quyết định số 123/QĐ-UBND ngày 05/01/2020)
        1|Nông Thị Huệ|Bằng khen""",
    "under the award's heading": """
        STT|Họ và tên|Bằng khen của UBND tỉnh|||Giấy khen
        ||Năm|Số QĐ|Ngày ký|Năm|Số QĐ|Ngày ký
        1|Nông Thị Huệ|2019|123/QĐ-UBND|43835""",
}


@pytest.mark.parametrize("layout", DECISION_LAYOUTS)
def test_a_decision_is_read_from_any_column_or_cell(sqlite_database, layout):
    assert list_awards(preview_import(sqlite_database, DECISION_LAYOUTS[layout])) == [
        "Huệ BK 2019 123/QĐ-UBND 2020-01-05"
    ]


@pytest.mark.parametrize(
    "text",
    [
        """Họ tên|Năm|Danh hiệu thi đua|Số quyết định|Ngày quyết định|Hình thức khen thưởng|Số quyết định|Ngày quyết định
        Nông Thị Huệ|2021|CSTĐCS|301/QĐ-SYT|20/12/2021|Bằng khen|45/QĐ-UBND|15/02/2022""",
        """Họ tên|Năm|Danh hiệu|Quyết định
        Nông Thị Huệ|2021|CSTĐCS¶Bằng khen|301/QĐ-SYT ngày 20/12/2021¶45/QĐ-UBND ngày 15/02/2022""",
    ],
)
def test_each_award_of_a_row_has_its_own_decision(sqlite_database, text):
    expected = ["Huệ CSTĐCS 2021 301/QĐ-SYT 2021-12-20", "Huệ BK 2021 45/QĐ-UBND 2022-02-15"]
    assert list_awards(preview_import(sqlite_database, text)) == expected


def test_a_decision_does_not_pass_to_the_next_group_or_line(sqlite_database):
    text = """
        STT|Họ và tên|Danh hiệu|Số quyết định
        NĂM 2021 (Quyết định số 310/QĐ-SYT ngày 19/12/2021)
        1|Nông Thị Huệ|LĐTT
        NĂM 2022
        1|Nông Thị Huệ|LĐTT|7/QĐ-SYT
        ||CSTĐCS"""
    expected = ["Huệ LĐTT 2021 310/QĐ-SYT 2021-12-19", "Huệ LĐTT 2022 7/QĐ-SYT", "Huệ CSTĐCS 2022"]
    assert list_awards(preview_import(sqlite_database, text)) == expected


def test_two_decisions_of_one_year_are_two_awards(sqlite_database):
    text = """
        Họ và tên|Năm|Danh hiệu|Số quyết định|Ngày quyết định|Cơ quan ban hành
        Nông Thị Huệ|2021|Giấy khen|15/QĐ-SYT|05/03/2021|Sở Y tế
        Nông Thị Huệ|2021|Giấy khen|15/QĐ-UBND|20/11/2021|UBND huyện Chợ Đồn
        Ma Văn Khải|2021|Bằng khen||05/03/2021|UBND tỉnh
        Ma Văn Khải|2021|Bằng khen||20/11/2021|UBND tỉnh"""
    assert len(list_awards(preview_import(sqlite_database, text))) == 4


@pytest.mark.parametrize(
    ("award", "body", "number", "stored"),
    [
        ("Bằng khen", "UBND tỉnh", "", "BK"),  # "Provincial People's Committee"
        ("BK", "Tỉnh", "", "BK"),  # "Province"
        ("Bằng khen", "Chủ tịch tỉnh", "5/QĐ-UBND", "BK"),  # "The province's chairman"
        # In English: "The provincial chairman's certificate of merit for fighting the epidemic"
        ("Bằng khen của Chủ tịch UBND tỉnh Bắc Kạn về thành tích chống dịch", "", "", "BK"),
        ("Bằng khen", "Thủ tướng Chính phủ", "", "BKTTg"),  # "Prime Minister"
        ("Bằng khen", "", "88/QĐ-TTg", "BKTTg"),  # TTg: Prime Minister
        ("Chiến sĩ thi đua", "Cơ sở", "", "CSTĐCS"),  # "Emulation fighter", "Grassroots"
        ("Chiến sĩ thi đua", "Cấp tỉnh", "", "CSTĐT"),  # "Provincial level"
        ("CSTĐ cơ sở", "Bộ Y tế", "1/QĐ-BYT", "CSTĐCS"),  # "Ministry of Health"
    ],
)
def test_the_deciding_body_determines_the_award(sqlite_database, award, body, number, stored):
    checked = preview_import(
        sqlite_database, f"Họ tên|Năm|Danh hiệu|Cấp khen|Số QĐ\nLê Văn An|2021|{award}|{body}|{number}"
    )
    assert (list_awards(checked), list_guesses(checked)) == ([f"An {stored} 2021 {number}".strip()], [])


@pytest.mark.parametrize(
    ("text", "name"),
    [
        # In English: "Certificate of merit – Ministry of Health"
        ("Họ tên|Năm|Danh hiệu|Cấp khen\nLê Văn An|2021|Bằng khen|Bộ Y tế", "Bằng khen – Bộ Y tế"),
        # In English: "Commemorative medal – Ministry of Health"
        ("Họ tên|Năm|Danh hiệu|Cấp khen\nLê Văn An|2021|Kỷ niệm chương|Bộ Y tế", "Kỷ niệm chương – Bộ Y tế"),
        ("Họ tên|Năm|Danh hiệu|Quyết định\nLê Văn An|2021|Bằng khen|5/QĐ-BYT của Bộ Y tế", "Bằng khen – Bộ Y tế"),
        # In English: "The provincial Party committee's certificate of merit"
        ("Họ tên|Năm|Danh hiệu\nLê Văn An|2021|Bằng khen của Tỉnh ủy", "Bằng khen của Tỉnh ủy"),
        # In English: "Certificate of merit – Ministry"
        ("Họ tên|Năm|Khen thưởng cấp Bộ\nLê Văn An|2021|Bằng khen", "Bằng khen – Bộ"),
        ("STT|Họ tên|Năm|Danh hiệu\nI|Bộ Y tế\n1|Lê Văn An|2021|Bằng khen", "Bằng khen – Bộ Y tế"),
        ("Danh sách được Bộ Y tế tặng Bằng khen năm 2021\nSTT|Họ tên\n1|Lê Văn An", "Bằng khen – Bộ Y tế"),
        ("Họ tên|Năm|Danh hiệu|Ghi chú\nLê Văn An|2021|Bằng khen|của Bộ Y tế", "Bằng khen – Bộ Y tế"),
    ],
)
def test_the_award_of_a_body_that_is_plainly_not_the_province_is_guessed_to_keep_its_name(sqlite_database, text, name):
    checked = preview_import(sqlite_database, text)
    guesses = [guess for guess in list_guesses(checked) if guess[0] != "remark"]
    assert (list_changes(checked)[0].honours[0].award_id, guesses) == (name, [("award", name)])


@pytest.mark.parametrize(
    ("text", "asked"),
    [
        # another province's committee
        ("Họ tên|Năm|Danh hiệu|Cấp khen\nLê Văn An|2021|BK|UBND tỉnh Thái Nguyên", "BK – UBND tỉnh Thái Nguyên"),
        # the province's award, but the ministry as its issuer
        ("Họ tên|Năm|Danh hiệu|Cấp khen\nLê Văn An|2021|BK UBND tỉnh|Bộ Y tế", "BK UBND tỉnh – Bộ Y tế"),
        # Bộ, ngành, tỉnh: ministry, sector or province
        ("Họ tên|Năm|Danh hiệu|Cấp khen\nLê Văn An|2021|BK|Bộ, ngành, tỉnh", "BK – Bộ, ngành, tỉnh"),
        # LĐLĐ: the labour federation
        ("Họ tên|Năm|Danh hiệu|Số QĐ\nLê Văn An|2021|Bằng khen|77/QĐ-LĐLĐ", "Bằng khen – LĐLĐ"),
        # BYT: Ministry of Health
        ("Họ tên|Năm|Danh hiệu|Số QĐ\nLê Văn An|2021|BK UBND tỉnh|5/QĐ-BYT", "BK UBND tỉnh – BYT"),
        # BYT: Ministry of Health
        ("Họ tên|Năm|Danh hiệu|Ghi chú\nLê Văn An|2021|Bằng khen|Theo QĐ 5/QĐ-BYT\n|||x\n|||y", "Bằng khen – BYT"),
        ("Họ tên|Năm|Danh hiệu\nLê Văn An|2021|Công dân Comute", "Công dân Comute"),  # an unknown title
    ],
)
def test_another_bodys_award_is_asked_about_and_can_keep_its_name(sqlite_database, text, asked):
    assert list_open_questions(preview_import(sqlite_database, text)) == [("award", asked)]
    [change] = list_changes(preview_import(sqlite_database, text, {"award": {asked: asked}}))
    assert change.honours[0].award_id == asked


def test_a_certificate_without_a_body_is_only_guessed_to_be_the_provinces(sqlite_database):
    checked = preview_import(sqlite_database, "Họ tên|Năm|Danh hiệu|Số QĐ\nLê Văn An|2021|Bằng khen|5/QĐ-UBND")
    assert (list_guesses(checked), checked.preview.tables[0].rows[1].state) == ([("award", "Bằng khen")], "guessed")


def test_an_award_unknown_to_the_rules_gets_the_name_quoted_in_the_title(sqlite_database):
    # the title is "Meritorious Artist"; the person is a musician of the theatre Nhà hát Then
    text = "DANH SÁCH CÁ NHÂN ĐƯỢC TẶNG DANH HIỆU “NGHỆ SĨ ƯU TÚ” NĂM 2015\nSTT|Họ và tên\n1|Lê Văn An (Anh Thư)¶Nhạc công, Nhà hát Then"
    checked = preview_import(sqlite_database, text)
    assert list_awards(checked)[0].casefold() == "an nghệ sĩ ưu tú 2015"
    assert list_records(checked) == ["Lê Văn An||Nhà hát Then|bac-kan"]


def test_revoked_awards_and_remarks_are_skipped_and_named(sqlite_database):
    """The rows say: revoked, cancelled, not considered, maternity leave, not rated, and two letters of praise.

    The first letter is struck through. The note on the second has the word for "revoked", but is about land.
    """
    book = build_book("""
        Họ và tên|Năm|Xếp loại|Danh hiệu|Ghi chú
        Nông Thị Huệ|2021||Bằng khen|Đã thu hồi theo QĐ 99/QĐ-UBND
        Ma Văn Khải|2021||Bằng khen|Đã hủy bỏ
        Lê Văn An|2021||Không xét
        Bàn Văn Tiến|2021|HTNV|Nghỉ thai sản
        Lý Văn Sáng|2021|Không xếp loại|-
        Vi Văn Thắng|2021||Giấy khen
        Triệu Thị Mến|2021||Giấy khen|Thu hồi đất đúng hạn""")
    book.active["D7"].font = Font(strike=True)  # Thắng's award
    answers = {"remark": {"Thu hồi đất đúng hạn": "take"}}  # "Recovered land on time"
    checked = preview_import(sqlite_database, book, answers)
    assert list_awards(checked) == ["Mến GK 2021"]
    rows = checked.preview.tables[0].rows[1:]
    assert [row.reason for row in rows] == ["revoked", "revoked", "no_award", "", "no_award", "revoked", ""]
    assert rows[3].left_out == ["Nghỉ thai sản"]  # "Maternity leave"
    assert "Ghi chú" in checked.preview.warnings[0]
    ticked = preview_import(sqlite_database, book, answers, tables=(TableMapping(rows={3: True}),))
    assert list_awards(ticked) == ["Khải BK 2021", "Mến GK 2021"]
    assert ticked.preview.tables[0].rows[2].reason == "revoked"  # or else the page's next request drops the tick


def test_a_revocation_beside_several_awards_asks_which_award_was_revoked(sqlite_database):
    # the note says that the award of 2022 was revoked
    text = "Họ và tên|2021|2022|Ghi chú\nNông Thị Huệ|LĐTT|LĐTT|Năm 2022 đã thu hồi"
    (_, first), (_, second) = list_open_questions(preview_import(sqlite_database, text))
    checked = preview_import(sqlite_database, text, {"award": {first: "advanced_worker", second: "-"}})
    assert list_awards(checked) == ["Huệ LĐTT 2021"]


def test_an_unknown_rating_blocks_its_rows_until_the_user_answers_once(sqlite_database):
    unclear = "Hoàn thành nhiệm vụ nhưng còn hạn chế về năng lực"  # "Completed the tasks, but with limited ability"
    text = f"Họ và tên|Năm|Xếp loại\nNông Thị Huệ|2018|{unclear}\nMa Văn Khải|2018|{unclear}"
    assert preview_import(sqlite_database, text).preview.row_counts["needs_choice"] == 2
    changes = list_changes(preview_import(sqlite_database, text, {"rating": {unclear: "completed"}}))
    assert [change.ratings[0].level for change in changes] == ["completed"] * 2


@pytest.mark.parametrize("table", ["Xếp loại\n1|Lê Văn An|HTTNV", "Danh hiệu\n1|Lê Văn An"])
def test_rows_without_an_award_take_the_award_of_the_title(sqlite_database, table):
    text = f"Danh sách Lao động tiên tiến năm 2021\nSTT|Họ tên|{table}"  # "List of advanced workers in 2021"
    assert list_awards(preview_import(sqlite_database, text)) == ["An LĐTT 2021"]


def test_a_line_without_name_and_year_is_guessed_to_continue_the_line_above(sqlite_database):
    checked = preview_import(sqlite_database, "STT|Họ tên|Năm|Danh hiệu\n1|Lê Văn An|2021|LĐTT\n|||Giấy khen")
    assert list_awards(checked) == ["An LĐTT 2021", "An GK 2021"]
    assert list_guesses(checked) == [("no_name", "Name of the person or collective"), ("year", "2021")]


def test_a_word_files_title_applies_to_its_tables_until_another_title(sqlite_database):
    document = docx.Document()
    captions = {
        "An": [
            "DANH SÁCH KHEN THƯỞNG",  # "LIST OF AWARDS"
            "NĂM HỌC 2022 - 2023",  # "SCHOOL YEAR 2022 - 2023"
            "(Kèm theo Quyết định số 11/QĐ-SYT ngày 20/6/2023)",  # "Annex to Decision 11 of 20 June 2023"
            "I. LĐTT",
        ],
        "Ba": ["II. Chiến sĩ thi đua cơ sở"],
        "Tư": ["DANH SÁCH GIẤY KHEN NĂM 2024"],  # "LIST OF LETTERS OF PRAISE IN 2024"
    }
    for name, lines in captions.items():
        for line in lines:
            document.add_paragraph(line)
        cells = (cell for row in document.add_table(2, 2).rows for cell in row.cells)
        for cell, text in zip(cells, ("STT", "Họ và tên", "1", f"Lê Văn {name}"), strict=True):
            cell.text = text
    expected = ["An LĐTT 2023 11/QĐ-SYT 2023-06-20", "Ba CSTĐCS 2023 11/QĐ-SYT 2023-06-20", "Tư GK 2024"]
    assert list_awards(preview_import(sqlite_database, save_document(document))) == expected


def test_a_title_gives_initiatives_their_scope_and_decision(sqlite_database):
    # In English: "Grassroots initiatives of 2023, annex to Decision 630"
    title = "DANH SÁCH SÁNG KIẾN CẤP CƠ SỞ NĂM 2023\n(Kèm theo Quyết định số 630/QĐ-SYT ngày 05/11/2023)"
    [change] = list_changes(
        preview_import(sqlite_database, f"{title}\nSTT|Họ tên|Tên sáng kiến\n1|Lê Văn An|Sổ điện tử")
    )
    [initiative] = change.initiatives
    assert (initiative.scope, str(initiative.recognised_on)) == ("grassroots", "2023-11-05")


def test_a_row_whose_award_is_left_out_counts_as_skipped(sqlite_database):
    text = "Họ tên|Năm|Danh hiệu\nLê Văn An|2021|Loại A\nLê Văn Ba|2021|LĐTT"  # Loại A: grade A
    preview = preview_import(sqlite_database, text, {"award": {"Loại A": "-"}}).preview
    assert (preview.recipients, preview.row_counts["skipped"]) == ({"people": 1}, 1)


def test_the_first_page_has_a_row_for_every_open_question(sqlite_database):
    more_than_a_page = ["Lê Văn An|2021|Loại A"] * (ROWS_PER_PAGE + 20)
    lines = ["Họ tên|Năm|Danh hiệu", *more_than_a_page, "Lê Văn Ba|2021|Loại B"]
    checked = preview_import(sqlite_database, "\n".join(lines))
    assert list_open_questions(checked) == [("award", "Loại A"), ("award", "Loại B")]
    shown = [row.number for row in checked.preview.tables[0].rows]
    assert len(shown) < len(lines)
    assert 2 in shown, "the first row with Loại A"
    assert shown[-1] == len(lines), "the only row with Loại B"


@pytest.mark.parametrize(
    # In English: "Not passed", "Not eligible", "Rejected", "Proposed, no decision yet"
    "remark",
    ["Không đạt", "Chưa đủ điều kiện", "Bị loại", "Đề nghị, chưa có QĐ", "Khong du phieu"],
)
def test_a_remark_that_puts_a_row_in_doubt_is_asked_about(sqlite_database, remark):
    # Đã nghỉ hưu: retired
    text = f"Họ tên|Năm|Danh hiệu|Kết quả\nLê Văn An|2021|LĐTT|{remark}\nLê Văn Ba|2021|LĐTT|Đã nghỉ hưu"
    assert list_open_questions(preview_import(sqlite_database, text)) == [("remark", remark)]
    answered = (preview_import(sqlite_database, text, {"remark": {remark: answer}}) for answer in ("-", "take"))
    assert [len(list_awards(preview)) for preview in answered] == [1, 2]


def test_each_year_that_a_title_lists_can_be_chosen(sqlite_database):
    # In English: "List of advanced workers in 2021, 2022 and 2023"
    text = "Danh sách Lao động tiên tiến năm 2021, 2022 và 2023\nSTT|Họ tên\n1|Lê Văn An"
    [question] = [
        question for question in preview_import(sqlite_database, text).preview.questions if question.field == "year"
    ]
    assert [option.value for option in question.options] == ["2021", "2022", "2023", "-"]
