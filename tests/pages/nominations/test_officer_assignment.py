"""In an office of several, a dossier is taken or given to a colleague, by page and by API.

The tests start from the cases of tests/seed-data.md, where the flag of `ban-dan-toc` (Ban Dân tộc) for 2023 is awarded
and the nomination of `so-van-hoa` is in appraisal.
"""

from datetime import datetime, timedelta

import pytest

from suyton.domain.working_days import HANOI
from tests.api.callers import read_problem, sign_in_client
from tests.pages.nominations.case_pages import CASE, CASE_ID
from tests.pages.page_reading import open_page, read_page, submit_form
from tests.pages.signing_in import open_as
from tests.support.in_process import build_app, open_http_client

ROLE = {"office": "standing_officer/so-noi-vu", "begins_on": datetime.now(HANOI).date().isoformat()}
COLLEAGUE = "so-xay-dung"


@pytest.fixture
async def client(registrar, tmp_path):
    async with open_http_client(await build_app(registrar.database, tmp_path / "store")) as client:
        yield client


@pytest.fixture
async def admin(client):
    return await sign_in_client(client, "quan-tri")


@pytest.fixture
async def standing_body(client):
    return await sign_in_client(client, "so-noi-vu")


@pytest.fixture
async def colleague(client, admin):
    """Appoint a second officer of the standing body, and return their client."""
    await admin.post_act_ok(f"/people/{COLLEAGUE}/offices", ROLE)
    return await sign_in_client(client, COLLEAGUE)


async def list_ids(caller, whose):
    return [case["id"] for case in await caller.read_list("/nominations", officer=whose)]


def list_notice_codes(registrar, login):
    notices = registrar.database.case_queries.list_notices(
        registrar.actor(login), registrar.now + timedelta(days=1)
    ).items
    return [notice.code for notice in notices if notice.code.startswith("dossier_")]


async def test_a_dossier_is_given_taken_over_and_released(registrar, standing_body, colleague):
    before = await standing_body.read(CASE), await standing_body.read(f"{CASE}/history")
    await standing_body.post_act_ok(f"{CASE}/officer", {"officer_id": COLLEAGUE})
    assert (await list_ids(colleague, "mine"), await list_ids(standing_body, "mine")) == ([CASE_ID], [])
    assert CASE_ID not in await list_ids(standing_body, "unassigned")

    assert read_problem(await standing_body.post_act(f"{CASE}/officer", {})) == (409, "dossier_taken")
    await standing_body.post_act_ok(f"{CASE}/officer", {"instead_of": COLLEAGUE})
    assert list_notice_codes(registrar, COLLEAGUE) == ["dossier_taken_away", "dossier_given"]
    assert list_notice_codes(registrar, "so-noi-vu") == []

    await standing_body.post_act_ok(f"{CASE}/officer-release", {})
    assert CASE_ID in await list_ids(standing_body, "unassigned")
    history = await standing_body.read_list(f"{CASE}/officer/history")
    assert [line["entry"]["facts"].get("officer") for line in history] == [COLLEAGUE, "so-noi-vu", None]
    # Stale forms and undo go by the case's own revision and entries.
    assert (await standing_body.read(CASE), await standing_body.read(f"{CASE}/history")) == before
    assert list(registrar.database.case_queries.find_broken_audit_links()) == []


async def test_only_officers_give_and_get_open_dossiers(client, registrar, standing_body):
    for account in ("van-thu", "nobody"):
        assert read_problem(await standing_body.post_act(f"{CASE}/officer", {"officer_id": account})) == (
            422,
            "not_a_colleague",
        )
    awarded = "/nominations/2023.vhxh.ban-dan-toc.provincial_emulation_flag/officer"
    assert read_problem(await standing_body.post_act(awarded, {})) == (409, "no_work_left")
    unit = await sign_in_client(client, "so-van-hoa")
    assert read_problem(await unit.post_act(f"{CASE}/officer", {})) == (403, "not_authorised")

    await standing_body.post_act_ok(f"{CASE}/officer", {})
    assert "casework" not in str(await unit.read_list("/history"))
    assert "Người thụ lý" not in (await open_as(client, "so-van-hoa", CASE)).words  # "Officer"


async def test_a_dossier_passes_to_a_substitute_and_back_to_the_office(client, registrar, standing_body):
    await standing_body.post_act_ok(f"{CASE}/officer", {})
    today = registrar.now.astimezone(HANOI).date()
    days = {"begins_on": today.isoformat(), "ends_on": (today + timedelta(days=2)).isoformat()}
    admin = await sign_in_client(client, "quan-tri")
    await admin.post_act_ok("/people/so-noi-vu/absences", {"substitute": "so-y-te", "reason": "Nghỉ phép"} | days)
    substitute = await sign_in_client(client, "so-y-te")
    assert await list_ids(substitute, "mine") == [CASE_ID]

    await substitute.post_act_ok(f"{CASE}/officer", {"instead_of": "so-noi-vu"})
    await standing_body.post_act_ok("/people/so-noi-vu/absences/end", {})
    assert CASE_ID in await list_ids(standing_body, "unassigned")
    await standing_body.post_act_ok(f"{CASE}/officer", {})


async def test_the_dossier_of_an_officer_who_leaves_is_unassigned(admin, standing_body, colleague):
    await colleague.post_act_ok(f"{CASE}/officer", {})
    await admin.post_act_ok(f"/people/{COLLEAGUE}/dismissal", {"reason": "Chuyển công tác"})
    assert (await standing_body.read(f"{CASE}/officer"))["officer"] is None
    assert CASE_ID in await list_ids(standing_body, "unassigned")


async def test_an_office_with_one_officer_is_not_asked_to_assign_dossiers(client):
    assert "take_dossier" not in (await open_as(client, "so-noi-vu", CASE)).acts


@pytest.mark.slow
async def test_a_dossier_is_taken_on_its_page_and_filters_the_lists(client, registrar, colleague):
    page = await open_as(client, "so-noi-vu", CASE)
    for _ in range(2):
        assert (await submit_form(client, page.form("take_dossier"), {})).status_code == 303
    assert len(registrar.database.case_queries.list_chain_entries(f"casework:{CASE_ID}")) == 1
    # In English: "Dossier assigned to an officer"
    assert "Phân công người thụ lý hồ sơ: " in (await open_page(client, f"{CASE}/history")).words
    assert "Người thụ lý: " in (await open_page(client, "/tasks")).words  # "Officer"
    lists = ("/tasks?only=named", "/nominations?officer=mine", "/tasks?only=unassigned")
    for url, is_listed in zip(lists, (True, True, False), strict=True):
        assert any(link.startswith(CASE) for link in (await open_page(client, url)).links) is is_listed, url

    await colleague.post_act_ok(f"{CASE}/officer", {"instead_of": "so-noi-vu"})
    refused = await submit_form(client, page.form("assign_officer"), {"officer_id": "so-noi-vu"})
    assert refused.status_code == 409
    assert "đang thụ lý hồ sơ này" in refused.text  # "is handling this case"
    assert (
        await submit_form(client, read_page(refused.text).form("assign_officer"), {"officer_id": ""})
    ).status_code == 303
    assert CASE_ID in await list_ids(colleague, "unassigned")
    assert "Sở Văn hóa" in (await open_as(client, "kiem-toan", f"/history?chain=casework:{CASE_ID}")).words


async def test_a_dossier_of_a_colleague_is_not_said_to_be_with_the_reader(client, standing_body, colleague):
    await colleague.post_act_ok(f"{CASE}/officer", {})
    assert "chờ tôi xử lý" not in (await open_as(client, "so-noi-vu", CASE)).words  # "waiting for me"
    assert "chờ tôi xử lý" in (await open_as(client, COLLEAGUE, CASE)).words


async def test_the_administrators_recent_steps_name_the_person(client, registrar, colleague):
    assert registrar.actor(COLLEAGUE).name in (await open_as(client, "quan-tri", "/recent")).words
