"""A proposal's line and kind of year reach its decision as the unit meant them, by the API and from a list."""

import pytest

from tests.api.callers import MERIT, read_problem, sign_in_client
from tests.api.nominations.stages import STANDING_BODY, UNIT, advance_nomination, create_nomination_at
from tests.environments.province import get_this_year
from tests.support.papers.paper_office import do_act, send_with_retries
from tests.support.papers.plain_papers import SECRET
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
REASON = {"reason": "Lỗi đánh máy"}
YEAR = get_this_year()
SCHOOL_YEAR = f"{YEAR - 1}-{YEAR}"
HEADINGS = "Họ và tên\tChức vụ\tĐơn vị công tác\tHình thức khen thưởng\tThành tích\tNội dung in sau tên"


async def read_recipient(office, decision_id):
    (recipient,) = (await office.read(f"/decisions/{decision_id}"))["recipients"]
    return recipient


async def preview_rows(client, rows, *, title="", **fields):
    """Preview proposals of Sở Y tế, and return the rows that are taken."""
    unit = await sign_in_client(client, "so-y-te")
    pasted = "\n".join(filter(None, (title, HEADINGS, *rows)))
    answer = await unit.post_act("/lists/proposals/preview", {"pasted": pasted, "year": YEAR} | fields)
    (table,) = answer.json()["tables"]
    return [row for row in table["rows"] if row["is_taken"]]


async def test_the_words_before_the_units_name_reach_the_decision(anonymous_client):
    office = await sign_in_client(anonymous_client, STANDING_BODY)
    case = await create_nomination_at(anonymous_client, "in_signing", subject_name="Cán bộ, công chức Sở Tư pháp")

    assert (case["subject_name"], case["subject_id"]) == ("", "")
    recipient = await read_recipient(office, case["decision_id"])
    assert recipient["printed_line"] == {"name": "Cán bộ, công chức Sở Tư pháp", "details": ""}


async def test_a_resubmission_a_slip_and_a_correction_each_change_the_units_own_words(anonymous_client):
    office = await sign_in_client(anonymous_client, STANDING_BODY)
    unit = await sign_in_client(anonymous_client, UNIT)
    person = {"subject_kind": "individual", "subject_name": "Lường Thị Én", "post": "Thừa phát lại"}
    case = await create_nomination_at(anonymous_client, "in_appraisal", **person, printed_details="-")
    path = f"/nominations/{case['id']}"

    await do_act(office, f"{path}/return", REASON)
    await do_act(unit, f"{path}/resubmission", {"printed_details": "Văn phòng An Bìh"})
    unprinted_post = await send_with_retries(office, f"{path}/spelling", {"post": "Thư ký"} | REASON)
    assert read_problem(unprinted_post)[1] == "printed_details_outdated"
    await do_act(office, f"{path}/spelling", {"printed_details": "Văn phòng An Bình"} | REASON)
    case = await advance_nomination(anonymous_client, case["id"], "awarded")
    assert (await read_recipient(office, case["decision_id"]))["printed_line"]["details"] == "Văn phòng An Bình"

    corrections_path = f"/decisions/{case['decision_id']}/corrections"
    draft = {"title": "Đính chính", "signer_id": "pho-chu-tich"} | REASON
    unprinted_post = draft | {"corrections": {case["id"]: {"post": "Thư ký"}}}
    assert read_problem(await send_with_retries(office, corrections_path, unprinted_post))[1] == "name_unchanged"
    new_words = draft | {"corrections": {case["id"]: {"printed_details": "Văn phòng Bình An"}}}
    correction_id = await do_act(office, corrections_path, new_words)
    for login, act in (("pho-chu-tich", "signature"), ("van-thu", "issue")):
        await do_act(
            await sign_in_client(anonymous_client, login), f"/decisions/{correction_id}/{act}", {"secret": SECRET}
        )

    case = await wait_until(lambda: office.read(path), lambda found: found["outcome"] == "corrected")
    assert case["particulars"]["printed_details"] == "Văn phòng Bình An"


async def test_a_proposal_says_that_its_year_is_a_school_year(anonymous_client):
    unit = await sign_in_client(anonymous_client, UNIT)
    teacher = {"subject_kind": "individual", "subject_name": "Triệu Đức Thịnh", "is_school_year": True}
    proposal = {"award_id": MERIT, "year": YEAR, "dossier": await unit.upload_dossier()} | teacher

    case = await unit.read(f"/nominations/{await unit.open_case('/nominations', proposal)}")
    assert (case["is_school_year"], case["achieved_from"]) == (True, f"{YEAR}-01-01")


async def test_a_list_keeps_a_typed_unit_and_takes_the_units_own_words(client_without_temporal):
    rows = await preview_rows(
        client_without_temporal,
        [
            "Bệnh viện Mắt tỉnh\t\tSở Y tế\tBằng khen của Chủ tịch UBND tỉnh\tKhám tốt\t",
            "Phòng khám An Bình\t\t\tBằng khen của Chủ tịch UBND tỉnh\tKhám tốt\t-",
            "Lý Thị Hoa\tBác sĩ\t\tBằng khen của Chủ tịch UBND tỉnh\tKhám tốt\tBác sĩ, Phòng khám An Bình",
        ],
    )
    assert [row["printed_lines"] for row in rows] == [
        ["Bệnh viện Mắt tỉnh, Sở Y tế"],
        ["Phòng khám An Bình"],
        ["Lý Thị Hoa, Bác sĩ, Phòng khám An Bình"],
    ]


@pytest.mark.parametrize(
    ("title", "fields", "printed_year"),
    [
        (f"DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG NĂM HỌC {SCHOOL_YEAR}", {}, f"School year {SCHOOL_YEAR}"),
        (f"DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG\nNăm học {YEAR - 1} – {YEAR}", {}, f"School year {SCHOOL_YEAR}"),
        (f"DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG NĂM HỌC {SCHOOL_YEAR}", {"is_school_year": False}, f"Year {YEAR}"),
        (f"DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG NĂM HỌC {YEAR}-{YEAR + 1}", {}, f"Year {YEAR}"),
        (f"DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG NH {YEAR - 1}-{YEAR % 100}", {}, f"School year {SCHOOL_YEAR}"),
        (f"DANH SÁCH ĐỀ NGHỊ KHEN THƯỞNG NĂM {YEAR} VÀ NĂM HỌC {SCHOOL_YEAR}", {}, f"Year {YEAR}"),
        ("", {"is_school_year": True}, f"School year {SCHOOL_YEAR}"),
        ("", {}, f"Year {YEAR}"),
    ],
    ids=[
        "title",
        "title of two rows",
        "field against the title",
        "another school year",
        "short title",
        "both kinds",
        "field",
        "default",
    ],
)
async def test_a_lists_preview_shows_the_kind_of_year(client_without_temporal, title, fields, printed_year):
    teacher = "Ma Thị Hường\tGiáo viên\tTrường THPT Bình Lãng\tBằng khen của Chủ tịch UBND tỉnh\tDạy giỏi\t"
    (row,) = await preview_rows(client_without_temporal, [teacher], title=title, **fields)
    assert row["printed_years"] == [printed_year]
