"""A province is created once, and its council's posts follow from its members.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

from datetime import UTC, datetime
from io import BytesIO

import pytest
from docx import Document

from suyton.adapters.persistence.decisions.number_series import NumberSeries, allocate_number
from suyton.adapters.persistence.transactions import Transactions
from suyton.demo.province_loading import find_demo_province_id
from suyton.domain.working_days import HANOI
from tests.api.callers import Json, read_problem, sign_in_client
from tests.factories.databases import set_up_province
from tests.support.in_process import build_app, open_http_client

pytestmark = pytest.mark.slow

NEW = {
    "name": "Tỉnh Sơn Hà",
    "standing_body_name": "Sở Nội vụ",
    "council_name": "Hội đồng Thi đua - Khen thưởng tỉnh Sơn Hà",
    "keeper_name": "Đinh Quang Minh",
}
COUNCIL = "/provinces/bac-kan/council"
POSTS = {
    "founding_decision": "12/QĐ-UBND",
    "chair": "uy-vien-03",
    "vice_chairs": ["uy-vien-01"],
    "committee": ["uy-vien-03"],
}


async def test_the_first_setup_link_creates_the_province_only_once(sqlite_database, tmp_path):
    sqlite_database.migrate()
    now = datetime.now(UTC)
    link = sqlite_database.credentials.get_or_create_first_admin_link(now)
    assert link is not None
    assert link == sqlite_database.credentials.get_or_create_first_admin_link(now), "every process tells the same"
    sqlite_database.credentials.set_password_by_link(link.code, "con mèo ngủ trên mái nhà", now)
    app = await build_app(sqlite_database, tmp_path)
    async with open_http_client(app) as client:
        first = await sign_in_client(client, "quan-tri", "con mèo ngủ trên mái nhà")
        await first.post_act_ok_twice("/provinces", NEW, 201)
        assert read_problem(await first.post_act("/provinces", NEW | {"name": "Tỉnh Khác"}))[0] == 403
        (office,) = (await first.read("/me"))["appointments"]
        assert (office["role"], office["scope_id"]) == ("administrator", "tinh-son-ha")
    assert sqlite_database.credentials.get_or_create_first_admin_link(now) is None
    assert list(sqlite_database.case_queries.find_broken_audit_links()) == []


async def test_a_second_province_cannot_be_created(admin):
    assert read_problem(await admin.post_act("/provinces", NEW)) == (403, "not_authorised")


async def test_council_posts_go_to_members_and_are_lost_with_the_seat(admin):
    outsider = POSTS | {"chair": "van-thu"}
    assert read_problem(await admin.post_act(COUNCIL, outsider)) == (422, "not_a_council_member")
    await admin.post_act_ok(COUNCIL, POSTS)
    seats = (await admin.read("/councils/hoi-dong-tdkt"))["seats"]
    assert [(seat["account_id"], seat["post"]) for seat in seats[:2]] == [
        ("uy-vien-03", "chair"),
        ("uy-vien-01", "vice_chair"),
    ]
    assert [seat["account_id"] for seat in seats if seat["on_committee"]] == ["uy-vien-03"]
    leaves = {"office": "council_member/hoi-dong-tdkt", "reason": "Nghỉ hưu"}
    await admin.post_act_ok("/people/uy-vien-03/relief", leaves)
    left = (await admin.read("/councils/hoi-dong-tdkt"))["seats"]
    assert "uy-vien-03" not in {seat["account_id"] for seat in left}
    assert len(left) == len(seats) - 1


OFFICE_PATH, TEMPLATES_PATH, NUMBERS_PATH = (
    f"/provinces/bac-kan/{part}" for part in ("office", "templates", "numbers")
)
NAMED = {"standing_name": "Ban Thi đua - Khen thưởng"}
CONTINUED = {"symbol": "QĐ-UBND", "number": 948, "reason": "Sổ giấy đã đến số 947"}
ACTS: dict[str, Json] = {OFFICE_PATH: NAMED, f"{TEMPLATES_PATH}/end": {"draft": "decision"}, NUMBERS_PATH: CONTINUED}


async def test_an_administrator_sets_the_office_details_printed_on_papers(admin, sqlite_database):
    before = await admin.read(OFFICE_PATH)
    assert (before["today"]["standing_name"], before["own"]["standing_name"]) == ("Sở Nội vụ", "")
    await admin.post_act_ok_twice(OFFICE_PATH, NAMED)
    after = await admin.read(OFFICE_PATH)
    assert after["own"] == before["own"] | NAMED
    assert after["today"]["standing_symbol"] == "BTĐKT"
    for wrong, why in (({"standing_symbol": "b t"}, "symbol_faulty"), ({"standing_name": "Sở 漢"}, "sign_unprintable")):
        assert read_problem(await admin.post_act(OFFICE_PATH, wrong)) == (422, why)
    assert await admin.read(OFFICE_PATH) == after
    assert list(sqlite_database.case_queries.find_broken_audit_links()) == []


async def test_decision_numbers_continue_from_the_paper_register(admin, sqlite_database):
    assert (await admin.read(NUMBERS_PATH))["QĐ-UBND"] == 1
    assert read_problem(await admin.post_act(NUMBERS_PATH, CONTINUED | {"reason": ""})) == (422, "reason_missing")
    assert read_problem(await admin.post_act(NUMBERS_PATH, CONTINUED | {"symbol": "QĐ-CT"})) == (404, "unknown")
    await admin.post_act_ok(NUMBERS_PATH, CONTINUED)
    assert await admin.read(NUMBERS_PATH) == {"QĐ-UBND": 948, "TTr-UBND": 1, "Sổ vàng": 1}  # "Golden book"
    series = NumberSeries("bac-kan", datetime.now(HANOI).year, "QĐ-UBND")
    with Transactions(sqlite_database.engine).open_write_session() as session:
        assert [allocate_number(session, series, decision_id) for decision_id in ("d-1", "d-2")] == [948, 949]
    assert read_problem(await admin.post_act(NUMBERS_PATH, CONTINUED)) == (409, "number_taken")
    await admin.post_act_ok(NUMBERS_PATH, CONTINUED | {"number": 947})
    with Transactions(sqlite_database.engine).open_write_session() as session:
        assert [allocate_number(session, series, decision_id) for decision_id in ("d-3", "d-4")] == [947, 950]


@pytest.mark.parametrize(
    "login", ["so-noi-vu", "thu-ky", "chu-tich", "pho-chu-tich", "kiem-toan", "so-y-te", "van-thu"]
)
async def test_other_roles_cannot_change_office_details_and_the_clerk_changes_only_the_numbering(
    client_without_temporal, login
):
    other = await sign_in_client(client_without_temporal, login)
    for path, body in ACTS.items():
        answer = await other.post_act(path, body)
        if (login, path) == ("van-thu", NUMBERS_PATH):
            assert answer.status_code == 200, answer.text
        else:
            assert read_problem(answer) == (403, "not_authorised"), path


async def test_drafts_are_made_from_the_provinces_own_template(admin):
    template_file = BytesIO()
    document = Document()
    document.add_paragraph("Mẫu của tỉnh: {{ summary }}")
    document.save(template_file)
    stored = await admin.upload("mau.docx", "draft_template", template_file.getvalue())
    body = {"draft": "submission_letter", "template": stored.json()}
    await admin.post_act_ok(TEMPLATES_PATH, body)
    # A decision has no summary: the same file is no template for it.
    refused = await admin.post_act(TEMPLATES_PATH, body | {"draft": "decision"})
    assert read_problem(refused) == (409, "template_failed")
    assert "summary" in refused.json()["facts"]["problem"]
    await admin.post_act_ok(f"{TEMPLATES_PATH}/end", {"draft": "submission_letter"})


async def test_a_real_province_with_the_demonstrations_name_is_not_a_demonstration(sqlite_database, tmp_path):
    now = datetime.now(UTC)
    link = sqlite_database.credentials.get_or_create_first_admin_link(now)
    sqlite_database.credentials.set_password_by_link(link.code, "con mèo ngủ trên mái nhà", now)
    async with open_http_client(await build_app(sqlite_database, tmp_path)) as client:
        first = await sign_in_client(client, "quan-tri", "con mèo ngủ trên mái nhà")
        assert await first.open_case("/provinces", NEW | {"name": "Bắc Kạn"}) == "bac-kan"
    assert find_demo_province_id(sqlite_database) == ""


def test_a_demonstration_is_recognised(sqlite_database):
    set_up_province(sqlite_database)
    assert find_demo_province_id(sqlite_database) == "bac-kan"
