"""Words that plainly refuse or only propose an award stop its import. Every other title and remark is shown.

The lists are previewed for the small province of history_lists.py. In a list, `|` separates cells, and `list_awards`
gives each award as given name, award, year and decision.

Words of the lists. Họ (và) tên: name; STT: row number; Năm: year; Danh hiệu: award; Đơn vị: unit; Xếp loại: rating; Ghi
chú: note; Quyết định, QĐ: decision; UBND: People's Committee; LĐTT: advanced worker; CSTĐCS: grassroots emulation
fighter; Bằng khen, BK: certificate of merit; Giấy khen, GK: letter of praise; Sở Y tế: Department of Health.
"""

import docx
import pytest
from openpyxl.comments import Comment

from suyton.adapters.spreadsheets.user_mapping import TableMapping
from tests.adapters.spreadsheets.edited_files import save_document
from tests.imports.earlier_awards.history_lists import (
    build_book,
    list_awards,
    list_changes,
    list_guesses,
    list_open_questions,
    list_records,
    preview_import,
    split_table,
)

THREE_COLUMNS = """
    Họ và tên|Năm|Danh hiệu đăng ký|Danh hiệu đề nghị|Danh hiệu được công nhận
    Lê Văn An|2021|Chiến sĩ thi đua cấp tỉnh|Chiến sĩ thi đua cơ sở|Lao động tiên tiến
    Lê Văn Ba|2021|Chiến sĩ thi đua cơ sở|Lao động tiên tiến|Lao động tiên tiến"""
UNDER_A_TITLE = "{}\nSTT|Họ và tên|Năm|Danh hiệu\n1|Lê Văn An|2021|LĐTT"


def test_each_heading_that_does_not_state_a_grant_is_asked_about_once(sqlite_database):
    questions = list_open_questions(preview_import(sqlite_database, THREE_COLUMNS))
    # In English: "Title registered for", "Title proposed"
    assert questions == [("remark", "Danh hiệu đăng ký"), ("remark", "Danh hiệu đề nghị")]
    checked = preview_import(sqlite_database, THREE_COLUMNS, {"remark": {text: "-" for _, text in questions}})
    assert list_awards(checked) == ["An LĐTT 2021", "Ba LĐTT 2021"]


def test_a_column_whose_field_the_user_has_chosen_is_not_asked_about(sqlite_database):
    chosen = TableMapping(columns={"C": "-", "D": "award", "E": "-"})
    assert list_awards(preview_import(sqlite_database, THREE_COLUMNS, tables=(chosen,))) == [
        "An CSTĐCS 2021",
        "Ba LĐTT 2021",
    ]


@pytest.mark.parametrize(
    "title",
    [
        "DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG",  # "LIST OF PROPOSED AWARDS"
        # In English: "People with merit in flood relief who were not awarded"
        "Danh sách cá nhân có thành tích trong phòng chống lụt bão không được khen thưởng",
        "(Kèm theo Tờ trình số 45/TTr-SYT ngày 10/12/2021)",  # "Annex to Submission 45"
        "DỰ THẢO",  # "DRAFT"
        "DANH SÁCH THU HỒI BẰNG KHEN",  # "LIST OF REVOKED CERTIFICATES OF MERIT"
        "Danh sach dang ky thi dua",
    ],
)
def test_a_title_that_does_not_state_a_grant_is_asked_about(sqlite_database, title):
    text = UNDER_A_TITLE.format(title)
    assert list_open_questions(preview_import(sqlite_database, text)) == [("remark", title)]
    assert list_awards(preview_import(sqlite_database, text, {"remark": {title: "take"}})) == ["An LĐTT 2021"]


@pytest.mark.parametrize(
    "title",
    [
        # a letterhead with the national motto
        "UBND TỈNH BẮC KẠN¶SỞ GIÁO DỤC VÀ ĐÀO TẠO||CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM¶Độc lập - Tự do - Hạnh phúc",
        "TRƯỜNG THPT CHỢ ĐỒN||Chợ Đồn, ngày 5 tháng 1 năm 2022",  # a school's letterhead with a date
        # In English: "Annex 2: summary of the staff's awards in 2020 - 2025"
        "Phụ lục 2\nBẢNG TỔNG HỢP KẾT QUẢ THI ĐUA, KHEN THƯỞNG CỦA CÁN BỘ, CÔNG CHỨC, VIÊN CHỨC GIAI ĐOẠN 2020 - 2025",
        # In English: "People awarded for outstanding merit in fighting the epidemic"
        "DANH SÁCH CÁ NHÂN CÓ THÀNH TÍCH XUẤT SẮC TRONG CÔNG TÁC PHÒNG, CHỐNG DỊCH ĐÃ ĐƯỢC KHEN THƯỞNG",
        # In English: "Awards of the movement “For the poor”"
        "Danh sách khen thưởng phong trào thi đua “Cả nước chung tay vì người nghèo”",
        # In English: "Issued with Decision 12 of the Director of Health"
        "(Ban hành kèm theo Quyết định số 12/QĐ-SYT ngày 10/12/2021 của Giám đốc Sở Y tế tỉnh Bắc Kạn)",
        # an annex to a decision whose number and date are blank
        "(Kèm theo Quyết định số      /QĐ-UBND ngày    tháng    năm 2021 của Chủ tịch UBND tỉnh)",
        # In English: "As proposed by the Director of Home Affairs in Submission 45"
        "Theo đề nghị của Giám đốc Sở Nội vụ tại Tờ trình số 45/TTr-SNV",
        "SỔ THEO DÕI KHEN THƯỞNG\nĐơn vị: Hạt Kiểm lâm Ba Bể",  # "Register of awards. Unit: Ba Bể forest rangers"
        "Danh sach khen thuong cua So Tu phap",
    ],
)
def test_a_letterhead_and_the_title_of_a_grant_need_no_answer(sqlite_database, title):
    assert list_open_questions(preview_import(sqlite_database, UNDER_A_TITLE.format(title))) == []


@pytest.mark.parametrize(
    "cell",
    [
        # In English: "Proposed for a certificate of merit", "LĐTT (being submitted)", "Letter of praise (put off to
        # next year)"
        *("Đề nghị tặng Bằng khen", "LĐTT (đang trình)", "Giấy khen (để sang năm sau)"),
        # In English: "Labour Order, third class (awaiting the central government)"
        "Huân chương Lao động hạng Ba (chờ Trung ương)",
    ],
)
def test_an_award_that_is_plainly_not_granted_is_asked_about(sqlite_database, cell):
    checked = preview_import(sqlite_database, f"Họ tên|Năm|Danh hiệu\nLê Văn An|2021|{cell}")
    assert list_open_questions(checked) == [("award", cell)]


@pytest.mark.parametrize(
    ("cell", "other_words"),
    [
        ("LĐTT (mục tiêu)", "mục tiêu"),  # "target"
        ("Bằng khen UBND tỉnh đã gửi đi", "gửi đi"),  # "sent off"
        ("Giấy khen (chỉ tiêu)", "chỉ tiêu"),  # "quota"
    ],
)
def test_other_words_beside_an_award_are_shown_and_can_be_answered(sqlite_database, cell, other_words):
    text = f"Họ tên|Năm|Danh hiệu\nLê Văn An|2021|{cell}\nLê Văn Ba|2021|LĐTT"
    preview = preview_import(sqlite_database, text).preview
    shown = [*(question.text for question in preview.questions), *preview.warnings]
    assert preview.is_ready
    assert any(other_words in message for message in shown)
    # The answer "-" leaves out the row of An.
    assert list_awards(preview_import(sqlite_database, text, {"award": {cell: "-"}})) == ["Ba LĐTT 2021"]


@pytest.mark.parametrize(
    ("headings", "cells", "asked"),
    [
        # In English: "Proposed", "Certificate of merit → Proposed"
        ("Bằng khen UBND tỉnh", "Đề nghị", ("award", "Bằng khen UBND tỉnh → Đề nghị")),
        ("Danh hiệu", "Đề nghị: LĐTT, Giấy khen", ("remark", "Đề nghị: LĐTT, Giấy khen")),  # "Proposed: …"
        ("Tự xếp loại", "HTXSNV", ("remark", "Tự xếp loại")),  # "Self-rating"
        # In English: "E-register (under review)"
        ("Tên sáng kiến|Phạm vi", "Sổ điện tử (đang xét)|Cơ sở", ("remark", "Sổ điện tử (đang xét)")),
        ("Danh hiệu|Số QĐ", "LĐTT|Chờ ký", ("remark", "Chờ ký")),  # "Awaiting signature"
        ("Danh hiệu|Số QĐ", "LĐTT|45/TTr-SYT", ("remark", "45/TTr-SYT")),  # TTr: a submission, not a decision
        ("Danh hiệu|Ghi chú", "LĐTT|Dự kiến", ("remark", "Dự kiến")),  # "Planned"
        # In English: "The unit asked to withdraw"
        ("Danh hiệu|Số QĐ|Ghi chú", "LĐTT|1/QĐ-SYT|Đơn vị xin rút", ("remark", "Đơn vị xin rút")),
        ("Danh hiệu|Ghi chú", "LĐTT|Hoãn sang năm sau", ("remark", "Hoãn sang năm sau")),  # "Postponed to next year"
        ("Danh hiệu|Ghi chú", "LĐTT|Tạm hoãn công nhận", ("remark", "Tạm hoãn công nhận")),  # "Recognition suspended"
        # In English: "Removed from the list"
        ("Danh hiệu|Ghi chú", "LĐTT|Đưa ra khỏi danh sách", ("remark", "Đưa ra khỏi danh sách")),
        # In English: "Awaiting the inspection's findings"
        ("Danh hiệu|Ghi chú", "LĐTT|Chờ kết luận thanh tra", ("remark", "Chờ kết luận thanh tra")),
        ("Danh hiệu|Lý do", "LĐTT|Ko đạt", ("remark", "Ko đạt")),  # "Not passed"
        ("Danh hiệu|Tình trạng", "LĐTT|Để lại", ("remark", "Để lại")),  # "Held over"
        ("Danh hiệu|Đã duyệt", "LĐTT|Không", ("remark", "Đã duyệt: Không")),  # "Approved: No"
        ("Danh hiệu|Tỉnh duyệt", "LĐTT|Không", ("remark", "Tỉnh duyệt: Không")),  # "Approved by the province: No"
        ("Danh hiệu|Không đạt", "LĐTT|x", ("remark", "Không đạt: x")),  # "Not passed: x"
    ],
)
def test_any_cell_of_a_row_can_put_its_award_in_doubt(sqlite_database, headings, cells, asked):
    assert asked in list_open_questions(
        preview_import(sqlite_database, f"Họ tên|Năm|{headings}\nLê Văn An|2021|{cells}")
    )


def test_each_remark_is_listed_once_however_many_there_are(sqlite_database):
    rows = [f"Lê Văn An|{1995 + number % 25}|LĐTT|Cặp số {number % 60}" for number in range(120)]
    text = "\n".join(["Họ tên|Năm|Danh hiệu|Ghi chú", *rows, "Lê Văn Ba|2021|LĐTT|Để lại năm sau"])
    checked = preview_import(sqlite_database, text)
    assert list_open_questions(checked) == [("remark", "Để lại năm sau")]  # "Held over to next year"
    # In English: "Folder no."
    assert {text for field, text in list_guesses(checked) if field == "remark"} == {f"Cặp số {n}" for n in range(60)}


@pytest.mark.parametrize(
    ("lines", "text"),
    [
        ("Ghi chú\n1|Lê Văn An|2021|LĐTT\n2|Lê Văn Ba|2021|LĐTT|Vượt tỷ lệ", "Vượt tỷ lệ"),  # "Over the quota"
        ("Ghi chú\n1|Lê Văn An|2021|LĐTT\n2|Lê Văn Ba|2021|LĐTT|Vượt tỷ lệ", "Ghi chú: …"),
        # Vòng hai: second round; Ko đạt: not passed, "Not passed"
        ("Vòng hai\n1|Lê Văn An|2021|LĐTT\n2|Lê Văn Ba|2021|LĐTT|Ko đạt", "Ko đạt"),
        # In English: "Reserve rating"
        ("Xếp loại dự phòng\n1|Lê Văn An|2021|LĐTT\n2|Lê Văn Ba|2021||Hoàn thành tốt nhiệm vụ", "Xếp loại dự phòng"),
        ("Ghi chú\n1|Lê Văn An|2021|LĐTT\nII|Còn để ngỏ\n2|Lê Văn Ba|2021|LĐTT", "Còn để ngỏ"),  # "Still open"
    ],
)
def test_a_text_that_does_not_stop_the_list_can_still_leave_its_rows_out(sqlite_database, lines, text):
    sheet = f"STT|Họ tên|Năm|Danh hiệu|{lines}"
    assert len(list_changes(preview_import(sqlite_database, sheet))) == 2
    assert len(list_changes(preview_import(sqlite_database, sheet, {"remark": {text: "-"}}))) == 1


def test_a_group_row_that_postpones_awards_blocks_the_rows_below(sqlite_database):
    group = "Các trường hợp để lại năm sau"  # "Cases held over to next year"
    text = f"STT|Họ tên|Năm|Danh hiệu\n1|Lê Văn An|2021|LĐTT\nII|{group}\n1|Lê Văn Ba|2021|LĐTT"
    assert list_open_questions(preview_import(sqlite_database, text)) == [("remark", group)]


def test_the_preview_lists_what_each_title_gives_and_takes_corrections(sqlite_database):
    # In English: "LETTERS OF PRAISE GIVEN IN 2021", "Annex to Decision 5 of 20 December 2021"
    title = "DANH SÁCH TẶNG GIẤY KHEN NĂM 2021"
    annex = "(Kèm theo Quyết định số 5/QĐ-SYT ngày 20/12/2021)"
    text = f"SỞ Y TẾ||Độc lập - Tự do - Hạnh phúc\n{title}\n{annex}\nSTT|Họ tên\n1|Lê Văn An\nII|Đợt sau\n1|Lê Văn Ba"
    titles = preview_import(sqlite_database, text).preview.titles
    assert [(read_title.text, read_title.rows, sorted(read_title.values)) for read_title in titles] == [
        ("SỞ Y TẾ", 2, ["title_section"]),
        (title, 2, ["title_award", "title_year"]),
        (annex, 2, ["title_decision_number"]),
        ("Đợt sau", 1, []),  # "Later batch"
    ]
    answers = {
        "title_section": {"SỞ Y TẾ": "Sở Tài chính"},
        "title_award": {title: "Lao động tiên tiến"},
        "title_year": {"Đợt sau": "2022"},
        "title_decision_number": {annex: "-", "Đợt sau": "9/QĐ-STC ngày 15/12/2022"},
    }
    corrected = preview_import(sqlite_database, text, answers)
    assert list_awards(corrected) == ["An LĐTT 2021", "Ba LĐTT 2022 9/QĐ-STC 2022-12-15"]
    assert list_records(corrected) == ["Lê Văn An|||tai-chinh", "Lê Văn Ba|||tai-chinh"]


def test_an_award_can_be_given_to_a_title_that_names_none(sqlite_database):
    text = "BẢNG VÀNG THI ĐUA 2021\nSTT|Họ tên|Đơn vị\n1|Lê Văn An|Sở Y tế"  # the title is "Roll of honour 2021"
    (title,) = preview_import(sqlite_database, text).preview.titles
    assert list_awards(preview_import(sqlite_database, text, {"title_award": {title.text: "LĐTT"}})) == ["An LĐTT 2021"]


def test_the_achievement_under_a_title_gives_the_year(sqlite_database):
    # In English: "Letters of praise, for outstanding merit in 2023"
    titles = "DANH SÁCH TẶNG GIẤY KHEN\nĐã có thành tích xuất sắc trong thực hiện nhiệm vụ năm 2023"
    assert list_awards(preview_import(sqlite_database, f"{titles}\nSTT|Họ tên\n1|Lê Văn An")) == ["An GK 2023"]


def test_an_empty_outcome_is_asked_about_if_another_row_has_passed(sqlite_database):
    text = "Họ tên|Năm|Danh hiệu|Kết quả\nLê Văn An|2021|LĐTT|Đạt\nLê Văn Ba|2021|LĐTT"  # Kết quả: result; Đạt: passed
    # In English: "Result: –"
    assert list_awards(preview_import(sqlite_database, text, {"remark": {"Kết quả: –": "-"}})) == ["An LĐTT 2021"]


@pytest.mark.parametrize(
    ("granted", "pending", "text"),
    # In English: "Already awarded", "Still open", "Being proposed:"
    [("A|Đã được khen", "B|Còn để ngỏ", "Còn để ngỏ"), ("", "Đang đề nghị:", "Đang đề nghị:")],
)
def test_a_group_row_puts_only_its_own_rows_in_doubt(sqlite_database, granted, pending, text):
    lines = "STT|Họ tên|Năm|Danh hiệu", granted, "1|Lê Văn An|2021|LĐTT", pending, "1|Lê Văn Ba|2021|LĐTT"
    checked = preview_import(sqlite_database, "\n".join(filter(None, lines)), {"remark": {text: "-"}})
    assert list_awards(checked) == ["An LĐTT 2021"]


def test_a_sheets_name_or_a_note_below_the_table_can_put_the_table_in_doubt(sqlite_database):
    table = "STT|Họ tên|Năm|Danh hiệu\n1|Lê Văn An|2021|LĐTT"
    book = build_book(table)
    book.active.title = "Đăng ký"  # "Registered for"
    assert list_open_questions(preview_import(sqlite_database, book)) == [("remark", "Đăng ký")]
    note = "Ghi chú: đây là danh sách dự kiến"  # "Note: this is a planned list"
    assert list_open_questions(preview_import(sqlite_database, f"{table}\n{note}")) == [("remark", note)]
    note = "Ghi chú: các danh hiệu năm 2021 chưa có quyết định"  # "Note: the titles of 2021 have no decision yet"
    assert list_guesses(preview_import(sqlite_database, f"{table}\n{note}")) == [("remark", note)]


def build_word_file(table, below):
    """Build a Word file with a table, a paragraph below it, and the table of a signature block."""
    document = docx.Document()
    for text in (table, "Nơi nhận:|GIÁM ĐỐC"):  # "Recipients:|DIRECTOR"
        rows = split_table(text)
        grid = document.add_table(len(rows), len(rows[0]))
        for row, texts in zip(grid.rows, rows, strict=True):
            for cell, cell_text in zip(row.cells, texts, strict=True):
                cell.text = cell_text
        document.add_paragraph(below if text is table else "")
    return save_document(document)


@pytest.mark.parametrize("build", [build_word_file, "{}\n{}".format], ids=["word", "excel"])
@pytest.mark.parametrize(
    ("row", "note"),
    [
        # In English: "The province has not signed this one's decision."
        ("Lê Văn Ba|2021|LĐTT (*)", "(*) Trường hợp này tỉnh chưa ký quyết định."),
        # In English: "Note: revoked by Decision 90."
        ("Lê Văn Ba (*)|2021|LĐTT", "Ghi chú: (*) Đã bị thu hồi theo Quyết định số 90/QĐ-UBND."),
        ("Lê Văn Ba**|2021|LĐTT", "** Để sang đợt sau"),  # "Put off to the next batch"
    ],
)
def test_a_footnote_puts_only_the_rows_with_its_mark_in_doubt(sqlite_database, build, row, note):
    file = build(f"STT|Họ tên|Năm|Danh hiệu\n1|Lê Văn An|2021|LĐTT\n2|{row}", note)
    text = note.removeprefix("Ghi chú: ")
    assert list_open_questions(preview_import(sqlite_database, file)) == [("remark", text)]
    assert list_awards(preview_import(sqlite_database, file, {"remark": {text: "-"}})) == ["An LĐTT 2021"]


@pytest.mark.parametrize(
    ("below", "is_asked"),
    [
        ("Ghi chú: Danh sách trên mới là dự thảo", True),  # "Note: the list above is only a draft"
        # In English: "The department asks the Chairman to consider these awards."
        ("Sở Y tế kính đề nghị Chủ tịch UBND tỉnh xem xét, khen thưởng./.", True),
        # In English: "Article 2. The chief of staff asks the units to carry out this decision."
        ("Điều 2. Chánh Văn phòng đề nghị các đơn vị thi hành Quyết định này./.", False),
        ("Danh sách này có 01 cá nhân.", False),  # "This list has 1 person."
        ("II. Danh sách đề nghị khen thưởng", False),  # "II. List of proposed awards"
    ],
)
def test_the_text_below_a_word_table_can_put_the_table_in_doubt(sqlite_database, below, is_asked):
    file = build_word_file("STT|Họ tên|Năm|Danh hiệu\n1|Lê Văn An|2021|LĐTT", below)
    assert list_open_questions(preview_import(sqlite_database, file)) == [("remark", below)] * is_asked


def test_another_award_in_a_rows_remark_is_shown(sqlite_database):
    rows = (f"Lê Văn An|{year}|CSTĐ cấp tỉnh|{remark}" for year, remark in ((2020, ""), (2021, "CSTĐ cơ sở")))
    checked = preview_import(sqlite_database, "\n".join(["Họ tên|Năm|Danh hiệu|Ghi chú", *rows]))
    assert list_guesses(checked) == [("remark", "CSTĐ cơ sở")]


def test_a_row_without_a_tick_in_a_column_of_approvals_is_a_guess(sqlite_database):
    text = "Họ tên|Năm|Danh hiệu|UBND tỉnh tặng\nLê Văn An|2021|LĐTT|x\nLê Văn Ba|2021|LĐTT"
    # In English: "Given by the province: –"
    assert list_guesses(preview_import(sqlite_database, text)) == [("remark", "UBND tỉnh tặng: –")]


def test_the_header_of_the_printed_page_can_put_the_table_in_doubt(sqlite_database):
    book = build_book("Họ tên|Năm|Danh hiệu\nLê Văn An|2021|LĐTT")
    book.active.oddHeader.center.text = "DỰ THẢO"  # "DRAFT"
    book.active.oddHeader.center.size = 14
    assert list_open_questions(preview_import(sqlite_database, book)) == [("remark", "DỰ THẢO")]


def test_a_comment_on_a_cell_puts_its_row_in_doubt(sqlite_database):
    book = build_book("Họ tên|Năm|Danh hiệu\nLê Văn An|2021|LĐTT\nLê Văn Ba|2021|LĐTT")
    book.active["C3"].comment = Comment("Không được duyệt", "Hà")  # "Not approved"
    assert list_awards(preview_import(sqlite_database, book, {"remark": {"Không được duyệt": "-"}})) == ["An LĐTT 2021"]


def test_the_punctuation_of_a_list_does_not_split_a_record(sqlite_database):
    cells = "Trường Hoa Sen;|Sở Y tế.", "- Trường Hoa Sen.|Sở Y tế;", "Trường Hoa Sen|Sở Y tế"
    lines = (f"{row_start}|{year}|Tập thể lao động xuất sắc" for year, row_start in enumerate(cells, 2021))
    checked = preview_import(sqlite_database, "\n".join(["Tên tập thể|Đơn vị|Năm|Danh hiệu", *lines]))
    assert list_records(checked) == ["Trường Hoa Sen|||y-te"]


def test_a_workplace_that_is_carried_down_is_a_guess(sqlite_database):
    checked = preview_import(
        sqlite_database, "Đơn vị|Họ tên|Năm|Danh hiệu\nSở Y tế|Lê Văn An|2021|LĐTT\n|Lê Văn Ba|2021|LĐTT"
    )
    assert list_guesses(checked) == [("unit", "Sở Y tế")]
    assert [row.state for row in checked.preview.tables[0].rows[1:]] == ["ready", "guessed"]
