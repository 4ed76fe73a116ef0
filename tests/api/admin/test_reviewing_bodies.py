"""The role of a draft reviewer, a province's list of reviewing bodies, and what a listed body's reviewers read.

Words of the lists. Họ tên: name; Vai trò: role; Đơn vị: unit; Người soát xét dự thảo: draft reviewer.
"""

from dataclasses import replace
from datetime import UTC, datetime

import pytest
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.bodies import ProvinceRow
from suyton.domain.authority import ROLE_PROPERTIES, Role
from suyton.domain.calendar import to_local_date
from suyton.domain.units.province_settings import is_passkey_required
from tests.api.callers import sign_in_client
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

STANDING_BODY = "so-noi-vu"
UNIT = "so-y-te"
REVIEWER = "so-van-hoa"


def format_today():
    return to_local_date(datetime.now(UTC)).isoformat()


async def appoint_reviewer(admin, login, body_id):
    office = {"office": f"draft_reviewer/{body_id}", "begins_on": format_today()}
    await admin.post_act_ok(f"/people/{login}/offices", office)


def list_reviewer_scopes(database, login):
    return database.accounts.get_actor(login).scopes(Role.DRAFT_REVIEWER, datetime.now(UTC))


def test_every_role_has_a_row_of_properties():
    assert set(ROLE_PROPERTIES) == set(Role)


async def test_a_reviewer_is_appointed_at_the_standing_body_or_a_unit_and_nowhere_else(
    client_without_temporal, admin, sqlite_database
):
    for body_id in (STANDING_BODY, UNIT):
        await appoint_reviewer(admin, REVIEWER, body_id)
    assert list_reviewer_scopes(sqlite_database, REVIEWER) == (STANDING_BODY, UNIT)

    office = {"office": "draft_reviewer/bac-kan", "begins_on": format_today()}
    assert (await admin.post_act(f"/people/{REVIEWER}/offices", office)).json()["code"] == "office_unknown"
    page = await open_as(client_without_temporal, "quan-tri", f"/people/{REVIEWER}")
    assert "Người soát xét dự thảo, Sở Y tế" in page.text


@pytest.mark.parametrize("standing_body_id", [STANDING_BODY, "not-a-unit"])
async def test_a_list_of_people_gives_the_role_at_the_body_that_it_names(admin, sqlite_database, standing_body_id):
    with Session(sqlite_database.engine) as session, session.begin():
        session.get_one(ProvinceRow, "bac-kan").standing_body_id = standing_body_id
    rows = (
        "Họ tên\tVai trò\tĐơn vị",
        "Lò Văn An\tNgười soát xét dự thảo\tSở Y tế",
        "Lò Văn Ba\tNgười soát xét dự thảo, Sở Nội vụ",
    )
    await admin.post_act_ok("/lists/people", {"pasted": "\n".join(rows)})

    assert list_reviewer_scopes(sqlite_database, "lo.van.an") == (UNIT,)
    assert list_reviewer_scopes(sqlite_database, "lo.van.ba") == (standing_body_id,)


async def test_a_reviewer_names_a_substitute(client_without_temporal, admin, sqlite_database):
    await appoint_reviewer(admin, REVIEWER, UNIT)
    absence = {"substitute": "ban-dan-toc", "begins_on": format_today(), "ends_on": "2199-01-01", "reason": "Nghỉ phép"}
    reviewer = await sign_in_client(client_without_temporal, REVIEWER)
    await reviewer.post_act_ok(f"/people/{REVIEWER}/absences", absence)
    assert list_reviewer_scopes(sqlite_database, "ban-dan-toc") == (UNIT,)


async def test_a_province_may_require_a_passkey_of_a_units_reviewer(admin, sqlite_database):
    await appoint_reviewer(admin, REVIEWER, UNIT)
    reviewer = sqlite_database.accounts.get_actor(REVIEWER)
    province = sqlite_database.case_queries.get_province("bac-kan")
    now = datetime.now(UTC)

    assert not is_passkey_required(reviewer, [province], now)
    assert is_passkey_required(reviewer, [replace(province, keyed_roles=(Role.DRAFT_REVIEWER,))], now)
