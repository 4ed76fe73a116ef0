"""Which column, year and unit the reader chooses when a list of earlier awards offers several.

The lists are previewed for the small province of history_lists.py. In a list, `|` separates cells, and `list_awards`
gives each award as given name, award, year and decision.

Words of the lists. Họ (và) tên: name; STT: row number; Năm: year; Danh hiệu: award; Hình thức: form of award; Thành
tích: achievement; Chức vụ: post; Đơn vị: unit; Xếp loại: rating; Ghi chú: note; Quyết định, QĐ: decision; UBND:
People's Committee; LĐTT: advanced worker; CSTĐCS: grassroots emulation fighter; CSTĐT: provincial emulation fighter;
Bằng khen, BK: certificate of merit; Giấy khen, GK: letter of praise; Sở Y tế: Department of Health.
"""

from dataclasses import replace

import pytest

from suyton.adapters.spreadsheets.read_process import read_worksheets_to_compressed_json
from suyton.adapters.spreadsheets.user_mapping import SavedMapping, SpreadsheetMapping, TableMapping
from suyton.imports.earlier_awards.spreadsheet_check import HistoryCheck, check_history_spreadsheet
from suyton.imports.preview.model import RowFilter
from tests.imports.earlier_awards.history_lists import (
    SETTING,
    build_csv,
    list_awards,
    list_changes,
    list_guesses,
    list_open_questions,
    list_records,
    preview_import,
)

# In English: "People awarded the province's certificate of merit in 2022"
TITLE = "DANH SÁCH CÁ NHÂN ĐƯỢC TẶNG BẰNG KHEN CỦA UBND TỈNH NĂM 2022"
DECISION = "(Kèm theo Quyết định số 31/QĐ-UBND ngày 20/04/2023)"  # "Annex to Decision 31 of 20 April 2023"
DECIDED = "31/QĐ-UBND 2023-04-20"


def build_table(headings, cells, *titles):
    return "\n".join((*titles, f"STT|Họ và tên|{headings}", f"1|Lê Văn An|{cells}"))


def check_with(database, text, setting=SETTING, complete_years=range(0)):
    check = HistoryCheck(
        ctx=setting,
        mapping=SpreadsheetMapping(),
        saved_mappings={},
        complete_years=complete_years,
        row_filter=RowFilter(),
    )
    worksheets = read_worksheets_to_compressed_json(build_csv(text), True)
    return check_history_spreadsheet(check, worksheets, database.history_imports, lambda _: None)


@pytest.mark.parametrize(
    ("headings", "cells"),
    [
        ("Thành tích", "Chiến sĩ thi đua cơ sở năm 2021, 2022"),  # "Grassroots emulation fighter in 2021, 2022"
        # In English: "Achievements and awards", "The province's certificate of merit in 2019"
        ("Thành tích khen thưởng", "Bằng khen của UBND tỉnh năm 2019"),
        # In English: "Emulation title in 2021|Emulation title in 2022"
        ("Danh hiệu thi đua năm 2021|Danh hiệu thi đua năm 2022", "CSTĐCS|CSTĐCS"),
        ("Danh hiệu thi đua|Số quyết định", "CSTĐCS|7/QĐ-SYT"),  # "Emulation title|Decision number"
        ("Kết quả thi đua", "LĐTT"),  # "Emulation result"
        ("CSTĐCS", "2021, 2022"),
        # In English: "Content of the award", "For merit in the elections"
        ("Nội dung khen thưởng", "Có thành tích trong công tác bầu cử"),
        ("Nội dung khen thưởng năm 2022", "Có thành tích trong công tác bầu cử"),  # "Content of the award in 2022"
        ("Thành tích đã đạt\n||Năm|Danh hiệu|Số QĐ", "2021|CSTĐCS|7/QĐ-SYT"),  # "Achievements so far"
        ("Số công văn", "12/SYT-VP"),  # "Letter number"
    ],
)
def test_a_column_of_past_merits_replaces_neither_the_award_nor_the_decision_of_the_title(
    sqlite_database, headings, cells
):
    checked = preview_import(sqlite_database, build_table(headings, cells, TITLE, DECISION))
    assert list_awards(checked) == [f"An BK 2022 {DECIDED}"]
    assert cells.split("|")[0][:15] in checked.preview.warnings[0]
    assert checked.corrections == SavedMapping()


def test_a_column_of_past_merits_does_not_replace_the_award_of_a_group_row(sqlite_database):
    # the section is a letter of praise; the summary of merit mentions LĐTT
    text = "STT|Họ và tên|Tóm tắt thành tích\nI|Giấy khen năm 2022\n1|Lê Văn An|LĐTT năm 2021"
    assert list_awards(preview_import(sqlite_database, text)) == ["An GK 2022"]


def test_the_user_can_choose_to_import_a_column_of_past_merits(sqlite_database):
    text = build_table("Thành tích", "LĐTT năm 2021", TITLE)
    assert list_awards(preview_import(sqlite_database, text)) == ["An BK 2022"]
    chosen = (TableMapping(columns={"C": "award"}),)
    assert list_awards(preview_import(sqlite_database, text, tables=chosen)) == ["An LĐTT 2021"]


@pytest.mark.parametrize(
    ("headings", "cells", "title", "awards"),
    [
        ("Thành tích", "LĐTT", "Năm 2022", ["LĐTT 2022"]),
        ("Nội dung khen thưởng", "Giấy khen", "Năm 2022", ["GK 2022"]),  # "Content of the award"
        # In English: "Emulation title|Kind of award"
        ("Danh hiệu thi đua|Loại khen thưởng", "LĐTT|Giấy khen", "Năm 2022", ["LĐTT 2022", "GK 2022"]),
        # In English: "Emulation result|Form of award"
        ("Kết quả thi đua|Hình thức khen thưởng", "LĐTT|Giấy khen", "Năm 2022", ["LĐTT 2022", "GK 2022"]),
        ("Kết quả", "LĐTT", "Năm 2022", ["LĐTT 2022"]),  # "Result"
        ("Danh hiệu năm trước", "LĐTT năm 2021", "Năm 2022", ["LĐTT 2021"]),  # "Last year's title"
        # In English: "Emulation title|Form of award"
        ("Danh hiệu thi đua|Hình thức khen thưởng", "LĐTT|Bằng khen", TITLE, ["LĐTT 2022", "BK 2022"]),
        # In English: "Summary of grassroots emulation fighters"
        ("2021|2022", "LĐTT|CSTĐCS", "Tổng hợp Chiến sĩ thi đua cơ sở", ["LĐTT 2021", "CSTĐCS 2022"]),
        # In English: "List of emulation fighters in 2022"
        ("Danh hiệu", "CSTĐCS", f"Danh sách Chiến sĩ thi đua năm 2022 {DECISION}", [f"CSTĐCS 2022 {DECIDED}"]),
        # In English: "Certificates of merit and titles in 2022"
        ("Danh hiệu", "LĐTT", f"Tặng Bằng khen và danh hiệu năm 2022 {DECISION}", [f"LĐTT 2022 {DECIDED}"]),
        # In English: "List of CSTĐCS and LĐTT in 2022"
        ("Danh hiệu", "LĐTT", f"Danh sách CSTĐCS, LĐTT năm 2022 {DECISION}", [f"LĐTT 2022 {DECIDED}"]),
    ],
)
def test_columns_that_hold_the_lists_own_awards_are_read(sqlite_database, headings, cells, title, awards):
    checked = preview_import(sqlite_database, build_table(headings, cells, title))
    assert list_awards(checked) == [f"An {award}" for award in awards]


@pytest.mark.parametrize(
    ("headings", "cells"),
    [
        ("Số tờ trình", "45/TTr-SYT"),  # "Submission number"
        ("Số công văn", "45/SYT-VP"),  # "Letter number"
        ("Văn bản của đơn vị", "45/BC-SYT"),  # "The unit's document"
        # In English: "Content of the award", "For merit in the elections"
        ("Nội dung khen thưởng", "Có thành tích trong công tác bầu cử"),
        ("Thành tích", "CSTĐCS năm 2020, 2021"),
        ("Loại khen thưởng", "Thường xuyên"),  # "Kind of award", "Regular"
        ("Người ký", "Lý Thái Sơn"),  # "Signer"
        ("Danh hiệu năm liền kề trước", "CSTĐCS"),  # "Title of the preceding year"
        ("Danh hiệu năm trước|Số QĐ", "CSTĐCS|7/QĐ-SYT"),  # "Last year's title|Decision no."
        ("Xếp loại năm trước", "HTXSNV"),  # "Last year's rating"
        ("Xếp loại đảng viên", "HTXSNV"),  # "Rating as a Party member"
    ],
)
def test_a_further_column_does_not_take_a_field_from_a_better_one(sqlite_database, headings, cells):
    text = build_table(
        f"{headings}|Hình thức khen thưởng|Số quyết định|Cơ quan ban hành|Xếp loại",
        f"{cells}|Bằng khen|31/QĐ-UBND|UBND tỉnh|HTTNV",
        "Năm 2022",
    )
    checked = preview_import(sqlite_database, text)
    assert (list_awards(checked), list_guesses(checked)) == (["An BK 2022 31/QĐ-UBND"], [])
    assert [rating.level for rating in list_changes(checked)[0].ratings] == ["good"]


@pytest.mark.parametrize(
    ("post", "unit"),
    [
        ("Chánh Thanh tra", "y-te"),  # "Chief inspector"
        ("Chuyên viên thanh tra", "y-te"),  # "Inspection officer"
        ("Trưởng phòng Tài chính", "y-te"),  # "Head of the finance division"
        ("Chánh Thanh tra tỉnh", "tt"),  # "The province's chief inspector"
        ("Chuyên viên Sở TC", "tai-chinh"),  # "Officer of the Department of Finance"
    ],
)
def test_a_short_name_inside_a_post_is_no_unit(sqlite_database, post, unit):
    # In English: "Finance", "Dept of Finance"
    names = {"tt": ["Thanh tra tỉnh", "Thanh tra"], "tai-chinh": ["Sở Tài chính", "Tài chính", "Sở TC"]}
    setting = replace(SETTING, unit_names={**SETTING.unit_names, **names})
    checked = check_with(sqlite_database, build_table("Chức vụ", post, "SỞ Y TẾ", TITLE), setting)
    assert list_records(checked) == [f"Lê Văn An|||{unit}"]


@pytest.mark.parametrize(
    ("title", "grounds", "year"),
    [
        # In English: "Decision 31 of 20 April 2023 on awards for the work of 2022"
        ("Quyết định số 31/QĐ-UBND ngày 20/4/2023 về việc khen thưởng thành tích công tác năm 2022", "", 2022),
        # In English: "Annex to Decision 31 on awards for the school year 2021-2022"
        ("(Kèm theo Quyết định số 31/QĐ-UBND ngày 20/4/2023 về khen thưởng năm học 2021-2022)", "", 2022),
        (DECISION, "Dẫn đầu phong trào thi đua năm 2022", 2022),  # "Led the emulation movement in 2022"
        (DECISION, "Có thành tích từ năm 2017 đến năm 2021", 2021),  # "Merit from 2017 to 2021"
        (DECISION, "Thực hiện tốt Luật Đất đai năm 2013", 2023),  # "Implemented the Land Law of 2013 well"
        (DECISION, "Xây dựng nông thôn mới giai đoạn 2021-2025", 2023),  # "Rural development in 2021-2025"
    ],
)
def test_a_stated_year_beats_the_date_of_the_decision(sqlite_database, title, grounds, year):
    checked = preview_import(sqlite_database, build_table("Danh hiệu|Thành tích", f"Giấy khen|{grounds}", title))
    assert list_awards(checked) == [f"An GK {year} {DECIDED}"]


@pytest.mark.parametrize(
    "headings",
    [
        "Hoàn thành xuất sắc nhiệm vụ|Hoàn thành tốt nhiệm vụ|Không hoàn thành nhiệm vụ",  # "Excellent|Good|Failed"
        "Mức xếp loại\n||Xuất sắc|Tốt|Không hoàn thành",  # "Rating: Excellent|Good|Failed"
        "HTXSNV năm 2022|HTTNV năm 2022|KHTNV năm 2022",  # the ratings excellent, good and failed, abbreviated
        "Xếp loại xuất sắc|Xếp loại tốt|Xếp loại không hoàn thành",  # "Rated excellent|Rated good|Rated failed"
    ],
)
def test_a_tick_under_a_rating_means_that_rating(sqlite_database, headings):
    text = build_table(headings, "X", "Năm 2022") + "\n2|Lê Văn Ba|-|✓\n3|Lê Văn Tư|||x"
    changes = list_changes(preview_import(sqlite_database, text, {"rating": {"X": "good"}}))
    assert [rating.level for change in changes for rating in change.ratings] == ["excellent", "good", "not_completed"]


# In English: "Yes", "1 initiative at grassroots level", "No initiative", "Not required"
@pytest.mark.parametrize("cell", ["x", "Có", "02", "01 sáng kiến cấp cơ sở", "Không có sáng kiến", "Không yêu cầu"])
def test_a_tick_a_count_or_a_denial_is_not_the_name_of_an_initiative(sqlite_database, cell):
    text = build_table("Danh hiệu|Sáng kiến|Phạm vi", f"LĐTT|{cell}", "Năm 2022")  # "Title|Initiative|Scope"
    checked = preview_import(sqlite_database, f"{text}\n2|Lê Văn Ba||Không gian đọc xanh|Cơ sở")
    # an initiative's name, which begins with the word for "no"
    assert [initiative.name for change in list_changes(checked) for initiative in change.initiatives] == [
        "Không gian đọc xanh"
    ]
    assert checked.preview.tables[0].rows[2].left_out == [cell]


@pytest.mark.parametrize(
    # In English: "Discipline", "Reprimand", "Disciplined", "Was given a warning in May"
    ("heading", "cell"),
    [("Kỷ luật", "Khiển trách"), ("Bị kỷ luật", "x"), ("Ghi chú", "Đã bị cảnh cáo tháng 5")],
)
def test_a_year_with_a_sign_of_discipline_cannot_be_closed(sqlite_database, heading, cell):
    # In English: "Nobody was disciplined"
    text = build_table(f"Năm|Khen thưởng|{heading}", "2020|LĐTT|Không có ai bị kỷ luật") + f"\n2|Lê Văn An|2021||{cell}"
    [error] = check_with(sqlite_database, text, complete_years=range(2020, 2022)).preview.errors
    assert "E3" in error
    assert cell in error
    [change] = list_changes(check_with(sqlite_database, text, complete_years=range(2020, 2021)))
    assert change.closed_years == (2020,)


# In English: "Grassroots emulation fighter", "Lowered to grassroots emulation fighter"
@pytest.mark.parametrize("result", ["Chiến sĩ thi đua cơ sở", "Hạ xuống Chiến sĩ thi đua cơ sở"])
@pytest.mark.parametrize("is_in_title", [False, True])
def test_an_award_in_a_column_of_results_is_guessed_to_be_that_rows_award(sqlite_database, result, is_in_title):
    proposed = "Chiến sĩ thi đua cấp tỉnh"  # "Provincial emulation fighter"
    title, heading, cell = (proposed, "Đơn vị", "Sở Y tế") if is_in_title else ("khen thưởng", "Danh hiệu", proposed)
    text = build_table(f"{heading}|Kết quả", f"{cell}|{result}", f"Danh sách {title} năm 2022")
    text += f"\n2|Lê Văn Ba|{cell}|Đạt\n3|Lê Văn Tư|{cell}|Không đạt\n4|Lê Văn Sáu|{cell}|{proposed}"
    text += f"\n5|Lê Văn Bảy|{cell}|{proposed}"
    assert list_open_questions(preview_import(sqlite_database, text)) == [("remark", "Không đạt")]  # "Not passed"
    checked = preview_import(sqlite_database, text, {"remark": {"Không đạt": "-"}})
    assert list_awards(checked) == ["An CSTĐCS 2022", "Ba CSTĐT 2022", "Sáu CSTĐT 2022", "Bảy CSTĐT 2022"]
    assert [text for field, text in list_guesses(checked) if field == "award"] == ["Chiến sĩ thi đua cơ sở"]
