"""Every word of a cell that is read is used, asked about, or shown as skipped.

The lists are previewed for the small province of history_lists.py. In a list, `|` separates cells, and `list_awards`
gives each award as given name, award, year and decision.

Words of the lists. Họ (và) tên: name; STT: row number; Năm: year; Danh hiệu: award; Đơn vị: unit; Ghi chú: note; Quyết
định, QĐ: decision; UBND: People's Committee; LĐTT: advanced worker; CSTĐCS: grassroots emulation fighter; Bằng khen,
BK: certificate of merit; Giấy khen, GK: letter of praise; Sở Y tế: Department of Health.
"""

import pytest

from suyton.domain.text.phrase_matching import trim
from tests.imports.earlier_awards.history_lists import (
    list_awards,
    list_changes,
    list_guesses,
    list_open_questions,
    list_records,
    preview_import,
)

COURT = "Tòa án nhân dân tối cao"  # "Supreme People's Court"
ROW = "Họ tên|Năm|Danh hiệu|{}\nLê Văn An|2011|{}"
TITLE = "Danh sách {}\nSTT|Họ tên|Năm\n1|Lê Văn An|2011"
PEOPLE = "Họ và tên, chức vụ, đơn vị công tác|Năm|Danh hiệu\n"


def list_skipped_texts(checked):
    return [text for row in checked.preview.tables[0].rows for text in row.left_out]


@pytest.mark.parametrize(
    "text",
    [
        ROW.format("Số, ngày quyết định", f"Bằng khen|Quyết định số 12/QĐ-KT ngày 19/01/2012 của {COURT}"),
        ROW.format("Số, ngày quyết định", f"Bằng khen|{COURT}, Quyết định số 12 ngày 19/01/2012"),
        ROW.format("Số, ngày quyết định", f"Bằng khen|12 ngày 19/01/2012 {COURT}"),
        ROW.format("Số, ngày quyết định", f"Bằng khen|12 của {COURT} ngày 19/01/2012"),
        ROW.format("Số, ngày quyết định", f"Bằng khen|12 của {COURT}"),
        ROW.format("Số, ngày quyết định", f"Bằng khen|{COURT}"),
        # In English: "Decision 12 on awards, of …"
        ROW.format("Số, ngày quyết định", f"Bằng khen|QĐ 12 về việc khen thưởng của {COURT}"),
        # v/v khen thưởng: regarding awards
        ROW.format("Số, ngày quyết định", f"Bằng khen|12/QĐ-KT v/v khen thưởng; {COURT}"),
        ROW.format("Số, ngày quyết định", f"Bằng khen|12/QĐ-KT tháng 1/2012 {COURT}"),
        ROW.format("Ngày quyết định", f"Bằng khen|19/01/2012 của {COURT}"),
        TITLE.format(f"Bằng khen\n(Kèm theo Quyết định số 12/QĐ-KT ngày 19/01/2012 của {COURT})"),
    ],
)
def test_text_beside_a_decisions_number_and_date_is_read_as_the_deciding_body(sqlite_database, text):
    award_name = f"Bằng khen – {COURT}"
    assert list_open_questions(preview_import(sqlite_database, text)) == [("award", award_name)]
    [change] = list_changes(preview_import(sqlite_database, text, {"award": {award_name: award_name}}))
    assert [(honour.award_id, honour.decided_by) for honour in change.honours] == [(award_name, COURT)]
    assert change.honours[0].decision_number in {"", "12", "12/QĐ-KT"}


@pytest.mark.parametrize(
    "text",
    [
        ROW.format("Ghi chú", f"Bằng khen đột xuất của {COURT}"),  # "Sudden-merit certificate of …"
        ROW.format("Ghi chú", f"Bằng khen chuyên đề {COURT}"),  # "Thematic certificate of merit …"
        # In English: "Certificate for judicial merit, given by …"
        ROW.format("Ghi chú", f"Bằng khen về thành tích xét xử do {COURT} tặng"),
        ROW.format("Ghi chú", f"Danh hiệu “Bằng khen” của {COURT}"),
        ROW.format("Ghi chú", f"Bằng khen|của {COURT}"),
        ROW.format("Ghi chú", f"Bằng khen|Theo QĐ số 12 ngày 19/01/2012 của {COURT}\n|||x\n|||y"),
        ROW.format("Quyết định|Cơ quan ban hành", f"Bằng khen|12/QĐ-KT của {COURT}|UBND tỉnh"),
        ROW.format("Quyết định", f"Bằng khen (QĐ 12/QĐ-KT của UBND tỉnh)|12/QĐ-KT của {COURT}"),
        TITLE.format(f"cá nhân được {COURT} tặng Bằng khen"),  # "people to whom … gave a certificate of merit"
        TITLE.format(f"cá nhân được tặng “Bằng khen” của {COURT}"),  # "people given the certificate of merit of …"
        TITLE.format(f"Bằng khen\n(Kèm theo Quyết định số … ngày … của {COURT})"),
    ],
)
def test_an_unknown_body_is_never_taken_for_the_province(sqlite_database, text):
    [(field, question)] = list_open_questions(preview_import(sqlite_database, text))
    assert (field, COURT in question) == ("award", True)


# In English: "the people's health", "the development of Bắc Kạn"
@pytest.mark.parametrize(("motto", "is_own"), [("sức khỏe nhân dân", False), ("sự phát triển tỉnh Bắc Kạn", True)])
def test_a_medal_is_guessed_to_be_the_provinces_only_if_its_motto_says_so(sqlite_database, motto, is_own):
    name = f"Kỷ niệm chương Vì {motto}"  # "Medal for …"
    [change] = list_changes(preview_import(sqlite_database, ROW.format("Ghi chú", name)))
    assert change.honours[0].award_id == ("commemorative_medal" if is_own else name)


@pytest.mark.parametrize("cells", [f"Giấy khen {COURT}", f"Giấy khen|QĐ 12 của {COURT}", f"CSTĐCS|QĐ 12 ({COURT})"])
def test_an_award_that_any_body_may_give_keeps_an_unknown_body(sqlite_database, cells):
    [change] = list_changes(preview_import(sqlite_database, ROW.format("Quyết định", cells)))
    assert change.honours[0].decided_by == COURT


@pytest.mark.parametrize(
    ("headings", "cells", "skipped"),
    [
        ("Quyết định", "LĐTT|12/QĐ-SYT về việc bổ sung", "bổ sung"),  # "supplement"
        ("Ghi chú", "Bằng khen của UBND tỉnh 2 lần", "2 lần"),  # "twice"
        # In English: "merit in fighting the epidemic"
        ("Ghi chú", "Bằng khen UBND tỉnh về thành tích chống dịch", "thành tích chống dịch"),
        ("Ghi chú", "Giấy khen về thành tích chống dịch", "thành tích chống dịch"),
        ("Số QĐ", "LĐTT (QĐ 12/QĐ-SYT)|34/QĐ-SYT", "12/QĐ-SYT"),
        ("Số QĐ", "LĐTT|Thông báo số 12/TB-SYT", "Thông báo"),  # "Notice"
        ("Số QĐ|Khen thưởng|Số QĐ", "LĐTT|||34/QĐ-SYT", "34/QĐ-SYT"),
    ],
)
def test_words_that_are_not_used_are_named_in_their_row_and_above_the_button(sqlite_database, headings, cells, skipped):
    checked = preview_import(sqlite_database, ROW.format(headings, cells))
    assert list_skipped_texts(checked) == [skipped]
    assert f"“{skipped}” (row 2)" in checked.preview.warnings[0]


@pytest.mark.parametrize("name", ["Vi Thị Nhàn (Thu Nhàn, Hồng Nhàn)", "Vi Thị Nhàn (Trường Giang)", "Đoàn Thị Nhàn"])
def test_a_persons_cell_with_stage_names_or_the_family_name_doan_needs_no_answer(sqlite_database, name):
    checked = preview_import(sqlite_database, f"{PEOPLE}Bà {name}, Kế toán, Sở Y tế|2023|LĐTT")
    assert list_records(checked) == [f"{name.partition(' (')[0]}|||y-te"]


@pytest.mark.parametrize(
    ("typed", "unit"),
    [
        ("Vi Thị Nhàn", "y-te"),
        ("Vi Thị Nhàn, Kế toán", "y-te"),  # Kế toán: accountant
        ("Bà Vi Thị Nhàn, Kế toán, Sở Tài chính", "tai-chinh"),
    ],
)
@pytest.mark.parametrize("written", ["Vi Thị Nhàn (mới, bổ sung)", "Vi Thi Nh4n"])  # mới, bổ sung: new, added
def test_a_typed_name_replaces_only_the_name(sqlite_database, written, typed, unit):
    cell = f"Bà {written}, Kế toán, Sở Y tế"
    text = f"Đơn vị: Thanh tra tỉnh\n{PEOPLE}{cell}|2023|LĐTT"
    assert list_open_questions(preview_import(sqlite_database, text)) == [("name", cell)]
    assert list_records(preview_import(sqlite_database, text, {"name": {cell: typed}})) == [f"Vi Thị Nhàn|||{unit}"]


def test_each_of_several_typed_names_keeps_its_own_workplace(sqlite_database):
    cell = "Ông Lê Văn Ba, Bác sĩ, Sở Y tế; Bà Hà Thị Tư, Kế toán, Sở Tài chính"
    checked = preview_import(sqlite_database, f"{PEOPLE}{cell}|2023|LĐTT", {"name": {cell: "Lê Văn Ba; Hà Thị Tư"}})
    assert list_records(checked) == ["Lê Văn Ba|||y-te", "Hà Thị Tư|||tai-chinh"]


@pytest.mark.parametrize(
    ("cells", "typed"),
    [
        (("Vi Thị Nhàn (Thu Nhàn, Hồng Nhàn), Sở Y tế", "Vi Thị Nhàn (Mai Nhàn, Kim Nhàn), Sở Y tế"), ""),
        (("Vi Thị Nhàn (lớn), Sở Y tế", "Vi Thị Nhàn (bé), Sở Y tế"), "Vi Thị Nhàn"),  # lớn: the elder, bé: the younger
        (("Vi Thị Nhàn (bé), Sở Y tế", "Vi Thị Nhàn, Sở Y tế"), "Vi Thị Nhàn"),
        (("Khoa Nhi (cơ sở 1)", "Khoa Nhi (cơ sở 2)"), "Khoa Nhi"),  # "Paediatrics (site 1)", "Paediatrics (site 2)"
    ],
)
def test_rows_whose_name_cells_differ_are_not_merged_without_asking(sqlite_database, cells, typed):
    text = "Tên tập thể, cá nhân|Năm|Danh hiệu\n" + "\n".join(f"{cell}|2023|Giấy khen" for cell in cells)
    names = {"name": {cell: typed for cell in cells if "(" in cell}}
    [(field, question)] = list_open_questions(preview_import(sqlite_database, text, names))
    answered = (
        preview_import(sqlite_database, text, names | {field: {question: answer}}) for answer in ("same", "different")
    )
    assert [len(list_records(preview)) for preview in answered] == [1, 2]


def test_an_unfamiliar_workplace_after_the_post_is_kept(sqlite_database):
    # In English: "Actor, Nà Pài film studio", "Actor, deputy Party secretary"
    cells = "Diễn viên, Hãng phim Nà Pài", "Diễn viên, Phó Bí thư"
    text = PEOPLE + "\n".join(
        f"Bà Vi Thị {name}, {cell}|2023|LĐTT" for name, cell in zip(("Na", "Mơ"), cells, strict=True)
    )
    assert list_records(preview_import(sqlite_database, text)) == [
        "Vi Thị Na||Hãng phim Nà Pài|bac-kan",
        "Vi Thị Mơ|||bac-kan",
    ]


def test_a_period_with_one_decision_is_guessed_to_be_one_award_of_its_last_year(sqlite_database):
    text = "Họ tên|Năm|Danh hiệu|Quyết định\nLê Văn An|1996 – 2006|Giấy khen|12/QĐ-SYT"
    checked = preview_import(sqlite_database, text)
    assert (list_awards(checked), list_guesses(checked)) == (["An GK 2006 12/QĐ-SYT"], [("year", "1996 – 2006 (1 QĐ)")])
    assert list_open_questions(preview_import(sqlite_database, f"{text}; 34/QĐ-SYT")) == [("year", "1996 – 2006")]


# In English: "revoked by", "corrected in"
@pytest.mark.parametrize(("remark", "numbers"), [("đã thu hồi theo", []), ("đính chính tại", ["22/QĐ-UBND"])])
def test_a_decision_that_revokes_or_corrects_an_award_is_no_second_award(sqlite_database, remark, numbers):
    cell = f"22/QĐ-UBND ngày 10/01/2012 ({remark} QĐ 300/QĐ-UBND)"
    text = ROW.format("Số, ngày quyết định", f"Bằng khen|{cell}") + "\nLê Văn Ba|2011|Bằng khen|7/QĐ-UBND"
    checked = preview_import(sqlite_database, text)
    honours = [
        honour for change in list_changes(checked) if change.subject.name == "Lê Văn An" for honour in change.honours
    ]
    assert [honour.decision_number for honour in honours] == numbers
    assert any("300" in skipped_text for skipped_text in list_skipped_texts(checked))


def test_an_unknown_title_keeps_both_quotation_marks():
    assert trim("Danh hiệu “Nghệ nhân Sơn Hà”") == "Danh hiệu “Nghệ nhân Sơn Hà”"
    assert trim('Danh hiệu "Nghệ nhân Sơn Hà"') == 'Danh hiệu "Nghệ nhân Sơn Hà"'
