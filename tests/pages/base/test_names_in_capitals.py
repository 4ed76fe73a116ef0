"""A name typed in capitals comes back with its usual writing, wherever it is entered."""

from io import BytesIO

import pytest
from openpyxl import load_workbook

from tests.pages.admin.new_person import NEW_PERSON
from tests.pages.files import save_to_bytes
from tests.pages.page_reading import read_page, submit_form
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

UNIT = "ban-dan-toc"
MEDAL = f"/proposals?year=2024&unit_id={UNIT}&award_id=commemorative_medal&kind=long_service"
PERSON = {"occupation": "worker", "summary": "Giỏi", "subject_kind": "individual"}
FOUNDED = {"decision_number": "1/QĐ-UBND", "kind": "department"}
RENAMED = {"decision_number": "1/QĐ-UBND", "effective_on": "2025-03-01"}


@pytest.mark.parametrize(
    ("login", "address", "act", "field", "typed", "better"),
    [
        ("so-noi-vu", "/units", "found_unit", "name", "SỞ NGOẠI VỤ", "Sở Ngoại vụ"),
        (
            *("so-noi-vu", f"/units/{UNIT}", "rename_unit", "name"),
            *("SỞ DÂN TỘC VÀ TÔN GIÁO", "Sở Dân tộc và Tôn giáo"),
        ),
        ("so-noi-vu", "/blocs", "found_bloc", "name", "KHỐI THI ĐUA SỐ MỘT", "Khối thi đua Số một"),
        ("quan-tri", "/people", "admit_person", "name", "NGUYỄN VĂN AN", "Nguyễn Văn An"),
        (UNIT, MEDAL, "propose", "subject_name", "NGUYỄN VĂN AN", "Nguyễn Văn An"),
    ],
)
async def test_a_form_refuses_a_name_in_capitals(client_without_temporal, login, address, act, field, typed, better):
    client = client_without_temporal
    form = (await open_as(client, login, address)).form(act)
    known = {"found_unit": FOUNDED, "rename_unit": RENAMED, "admit_person": NEW_PERSON, "propose": PERSON}.get(act, {})
    answer = await submit_form(client, form, {**known, field: typed})
    assert answer.status_code == 422, answer.text
    assert f"ví dụ “{better}”" in answer.text  # "for example"
    answer = await submit_form(client, form, {**known, field: better})
    assert "viết hoa toàn bộ" not in answer.text  # "all in capitals"


async def test_an_abbreviation_in_capitals_is_accepted(client_without_temporal):
    form = (await open_as(client_without_temporal, "so-noi-vu", "/units")).form("found_unit")
    answer = await submit_form(client_without_temporal, form, FOUNDED | {"name": "VNPT CMC"})
    assert answer.status_code == 303, answer.text


async def test_a_list_names_each_cell_if_capitals_are_not_converted(recording_visitor):
    form = (await open_as(recording_visitor, "quan-tri", "/lists/people")).form("enter_people")
    workbook = load_workbook(BytesIO((await recording_visitor.get("/lists/people.xlsx")).content))
    page = workbook.worksheets[0]
    page["A4"] = "TRẦN THỊ BÌNH"
    page["C4"] = page["C4"].value or "Cán bộ đơn vị, Ban Dân tộc"  # "Unit officer, Ethnic Affairs"
    sent = {"paper:people_list": ("people.xlsx", save_to_bytes(workbook))}
    answer = await submit_form(recording_visitor, form, {"fix_capitals.guess": "yes"}, sent)
    assert answer.status_code == 422
    assert "A4: Tên đang viết hoa toàn bộ" in read_page(answer.text).words  # "The name is all in capitals"
