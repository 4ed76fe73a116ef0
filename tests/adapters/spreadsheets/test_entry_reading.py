"""A list is read by the words of its choices, also by those that an earlier version offered."""

from io import BytesIO

import pytest

from suyton.adapters.spreadsheets import entry_reading
from suyton.adapters.spreadsheets.import_templates import build_import_template_xlsx
from suyton.adapters.spreadsheets.spreadsheet_format import RENAMED, Column, SpreadsheetFormat
from suyton.wording import LANGUAGES, Wording

WORDING = Wording.load()

OFFERED_AT_THE_FIRST_RELEASE = """
subject_kind.collective | Tập thể | Collective
subject_kind.enterprise | Doanh nghiệp, tổ chức kinh tế | Enterprise
subject_kind.individual | Cá nhân | Individual
subject_kind.household | Hộ gia đình | Household
occupation.province_leader | Lãnh đạo cấp bộ, cấp tỉnh trở lên | Leader of a ministry or province, or above
occupation.department_leader | Lãnh đạo cấp vụ, sở, ngành | Leader of a department
occupation.entrepreneur | Doanh nhân | Entrepreneur
occupation.other_leader | Lãnh đạo khác, từ phó phòng trở lên | Other leader, from deputy head of division up
occupation.worker | Người trực tiếp công tác, lao động, học tập, chiến đấu | Works, studies or fights directly
page.bloc_page.leader | Khối trưởng | Leader
page.bloc_page.deputy | Khối phó | Deputy leader
role.chairman | Chủ tịch UBND tỉnh | Chairman of the People's Committee
role.vice_chairman | Phó Chủ tịch UBND tỉnh | Vice-chairman of the People's Committee
role.records_clerk | Văn thư | Records clerk
role.standing_officer | Cán bộ cơ quan thường trực | Standing body officer
role.council_secretary | Thư ký Hội đồng | Council secretary
role.council_member | Thành viên Hội đồng | Council member
role.unit_officer | Cán bộ đơn vị | Unit officer
role.agency_officer | Cán bộ cơ quan được lấy ý kiến | Officer of a consulted agency
role.auditor | Người kiểm tra | Auditor
role.administrator | Người quản trị | Administrator
"""
"""Each choice by its key, in Vietnamese and in English. Never changed: people keep such lists."""
OFFERED = [[cell.strip() for cell in line.split("|")] for line in OFFERED_AT_THE_FIRST_RELEASE.strip().splitlines()]


def build_choice_column(words: str, key: str) -> Column:
    """One that offers this choice; a role stands there with the body at which it is held."""
    return Column("asked", heading="", is_needed=True, choices={_listed(words, key): key})


def _listed(words: str, key: str) -> str:
    return f"{words}, Tỉnh Sơn Hà" if key.startswith("role.") else words


@pytest.mark.parametrize("offered", OFFERED, ids=lambda offered: str(offered[0]))
def test_a_list_filled_before_its_choices_were_renamed_is_still_read(offered):
    key, *words = offered
    for language, then in zip(LANGUAGES, words, strict=True):
        filled = [{"asked": _listed(then, key)}]
        earlier = build_import_template_xlsx(
            ("Danh sách", "Lựa chọn"), hint="", columns=[build_choice_column(then, key)], rows=filled
        )
        today = build_choice_column(WORDING.format_message(language, key), key)
        (row,) = entry_reading.parse_spreadsheet(BytesIO(earlier), SpreadsheetFormat([today])).rows
        assert (row.values, row.errors) == ({"asked": key}, [])


def test_the_wording_has_the_current_label_of_each_renamed_choice_and_not_its_old_one():
    sentences = {sentence for language in LANGUAGES for sentence in WORDING.sentences[language].values()}
    assert set(RENAMED.values()) <= sentences
    assert sentences.isdisjoint(RENAMED)


def test_a_word_that_was_never_a_choice_is_named_by_its_cell():
    column = build_choice_column("Auditor", "role.auditor")
    filled = build_import_template_xlsx(
        ("List", "Options"), hint="", columns=[column], rows=[{"asked": "Người kiểm tra sổ"}]
    )
    (row,) = entry_reading.parse_spreadsheet(BytesIO(filled), SpreadsheetFormat([column])).rows
    assert [(fault.place, fault.sentence) for fault in row.errors] == [("List!A4", "cell_fault.no_choice")]
