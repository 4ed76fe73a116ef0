"""The forms of situations that the demonstration lacks. Without Temporal, nothing is sent to a webhook's address.

The tests start from the cases of tests/seed-data.md, where the round `2023.noi-chinh` is being scored by a table and
the draft `d-1` awaits its signature.
"""

from datetime import UTC, datetime, timedelta
from unittest.mock import AsyncMock

import pytest
from sqlalchemy import update

from api.web.auth.authentication import SESSION_COOKIE
from suyton.adapters.persistence.accounts.credentials import hash_secret
from suyton.adapters.persistence.accounts.passkeys import Passkey
from suyton.adapters.persistence.tables.organisation import SessionRow, UnitRow
from tests.api.callers import sign_in_client
from tests.factories.populated import LEADER_LOGIN, ROUND_WITH_TABLE, UNIT_WITH_FILLED_SHEET, UNIT_WITHOUT_SHEET
from tests.pages.admin.new_person import NEW_PERSON
from tests.pages.offered.actions import complete_form
from tests.pages.offered.refusals import assert_kept_on_refusal
from tests.pages.offered.snapshots import complete_and_find_stored
from tests.pages.page_checks import IN_APPRAISAL
from tests.pages.page_reading import fetch_csrf_token, open_page, read_page
from tests.pages.signing_in import open_as, sign_in
from tests.support.in_process import build_app, open_http_client
from tests.support.papers.plain_papers import build_plain_pdf

pytestmark = pytest.mark.slow


@pytest.mark.completes("/account/sessions", "/account/tokens/{token_id}/end")
async def test_a_user_ends_a_token_and_the_other_sessions(app, visitor):
    async with open_http_client(app) as program, open_http_client(app) as elsewhere:
        caller = await sign_in_client(program, "so-lao-dong")
        await sign_in(elsewhere, "so-lao-dong")
        await sign_in(visitor, "so-lao-dong")
        await complete_form(visitor, "/account", "end_token")
        await complete_form(visitor, "/account", "end_sessions")
        assert (await caller.get("/tasks")).status_code == 401
        assert (await elsewhere.get("/tasks")).status_code == 303


@pytest.mark.completes("/account/keys/{key_id}/end")
async def test_a_user_removes_a_passkey(visitor, populated):
    database = populated.database
    await sign_in(visitor, "so-tu-phap")
    session = hash_secret(visitor.cookies[SESSION_COOKIE])
    database.passkeys.add_passkey(
        Passkey(
            id="k", account_id="so-tu-phap", name="Điện thoại", public_key=b"0", sign_count=0, created_at=populated.now
        ),
        session,
    )
    with database.engine.begin() as connection:
        connection.execute(update(SessionRow).values(passkey_confirmed_at=datetime.now(UTC)))
    await complete_form(visitor, "/account", "end_key")
    assert not database.passkeys.has_passkey("so-tu-phap")


@pytest.mark.completes("/links/{link_id}/drop")
async def test_a_saved_page_is_dropped(visitor):
    await sign_in(visitor, "so-y-te")
    await complete_form(visitor, "/nominations?year=2023", "links")
    await complete_form(visitor, "/links", "drop")
    assert "/nominations?year=2023" not in (await open_page(visitor, "/links")).links


@pytest.mark.completes("/history/check")
async def test_the_auditor_starts_a_check_from_the_home_page(visitor, monkeypatch):
    monkeypatch.setattr("api.pages.history.audit_log_page.start_verification_now", start := AsyncMock())
    await sign_in(visitor, "kiem-toan")
    await complete_form(visitor, "/tasks", "check_log")
    start.assert_awaited_once()


@pytest.mark.completes("/verify", status=200)
async def test_anybody_checks_a_file(visitor):
    (form,) = [form for form in (await open_page(visitor, "/verify")).forms if "file" in form.fields]
    answer = await visitor.post(form.action, files={"file": ("quyet-dinh.pdf", build_plain_pdf())})
    assert read_page(answer.text).words != (await open_page(visitor, "/verify")).words


@pytest.mark.completes("/people/invitations/renewal")
async def test_expired_invitations_are_renewed_together(visitor, populated, monkeypatch):
    await (await sign_in_client(visitor, "quan-tri")).post_act_ok("/people", NEW_PERSON, 201)
    credentials = populated.database.credentials
    old = credentials.find_password_link(account_id := credentials.find_id_by_login(NEW_PERSON["login"]))
    monkeypatch.setattr("suyton.adapters.persistence.accounts.credentials.PASSWORD_LINK_LIFETIME", timedelta())
    await sign_in(visitor, "quan-tri")
    await complete_form(visitor, "/people/invitations", "renew_access")
    assert credentials.find_password_link(account_id).code != old.code


@pytest.mark.completes("/nominations/{nomination_id}/officer")
async def test_a_dossier_is_given_to_a_colleague(visitor, populated):
    office = {"office": "standing_officer/so-noi-vu", "begins_on": NEW_PERSON["begins_on"]}
    await (await sign_in_client(visitor, "quan-tri")).post_act_ok("/people/so-xay-dung/offices", office)
    await sign_in(visitor, "so-noi-vu")
    await complete_and_find_stored(visitor, populated.database, IN_APPRAISAL, "assign_officer")


@pytest.mark.completes("/units/kinds")
async def test_units_without_a_kind_are_given_one_together(visitor, populated):
    with populated.database.engine.begin() as connection:
        connection.execute(update(UnitRow).where(UnitRow.id.in_(["so-y-te", "cao-dang"])).values(kind=None))
    await sign_in(visitor, "so-noi-vu")
    await complete_and_find_stored(visitor, populated.database, "/units", "classify_units")


@pytest.mark.completes("/subscriptions/acts/subscribe", "/subscriptions/{subscription_id}/acts/end_subscription")
async def test_a_subscription_is_begun_and_another_ended(visitor, populated):
    await sign_in(visitor, "quan-tri")
    await complete_and_find_stored(visitor, populated.database, "/subscriptions", "subscribe")
    await complete_and_find_stored(visitor, populated.database, "/subscriptions/s-vanthu", "end_subscription")


@pytest.mark.completes("/signing/{batch_id}/stop")
async def test_a_signer_stops_a_batch(visitor, populated):
    await sign_in(visitor, "pho-chu-tich")
    await complete_form(visitor, "/signing/running", "stop")
    assert populated.database.signing_batches.record_heartbeat("running", populated.now), "it is asked to stop"


@pytest.mark.completes("/signing/all")
async def test_the_button_for_all_papers_leads_to_their_review_without_the_pin(visitor):
    await sign_in(visitor, "van-thu")
    typed = {"csrf": await fetch_csrf_token(visitor), "key": "k", "act": "issue", "publish": "yes", "secret": "1234"}
    assert (await visitor.post("/signing/all", data=typed)).headers["location"] == "/signing/all?act=issue&publish=yes"


@pytest.mark.completes(
    "/rounds/{round_id}/score-table/sum",
    "/rounds/{round_id}/sheets/{unit_id}/sum",
    "/rounds/{round_id}/scores/sum",
    status=200,
)
async def test_each_grid_adds_up_what_is_typed(visitor):
    for page, act, typed, output, total in (
        ("score-table", "adopt_score_table", {"maximum:0": "57"}, "total", "97"),
        (
            f"sheets/{UNIT_WITHOUT_SHEET}",
            "submit_self_sheet",
            {"points:I.1": "41,5", "points:I.2": "2"},
            "total",
            "43,5",
        ),
        (
            "scores?missing=1",  # missing=1 offers the adoption although scores are missing
            "adopt_scores",
            {f"points:{UNIT_WITH_FILLED_SHEET}:I.1": "59"},
            f"total:{UNIT_WITH_FILLED_SHEET}",
            "100",
        ),
    ):
        form = (await open_as(visitor, LEADER_LOGIN, f"/rounds/{ROUND_WITH_TABLE}/{page}")).form(act)
        answer = await visitor.post(form.attributes["data-sum"], data=form.untouched | typed)
        assert answer.json()[output] == total


@pytest.mark.completes("/rounds/{round_id}/sheets/{unit_id}/reading", status=200)
async def test_a_downloaded_sheet_is_read_back_into_its_form(visitor):
    url = f"/rounds/{ROUND_WITH_TABLE}/sheets/{UNIT_WITH_FILLED_SHEET}"
    page = await open_as(visitor, UNIT_WITH_FILLED_SHEET, url)
    form = page.form("read_sheet")
    file = await visitor.get(f"{url}/file")
    answer = await visitor.post(form.action, data=form.untouched, files={"file": ("phieu.xlsx", file.content)})
    read, shown = (
        sheet_page.form("submit_self_sheet").value("points:I.1") for sheet_page in (read_page(answer.text), page)
    )
    assert read == shown != ""


async def test_the_form_that_founds_a_province_keeps_its_values(sqlite_database, tmp_path):
    now = datetime.now(UTC)
    link = sqlite_database.credentials.get_or_create_first_admin_link(now)
    password = "con mèo ngủ trên mái nhà"
    sqlite_database.credentials.set_password_by_link(link.code, password, now)
    async with open_http_client(await build_app(sqlite_database, tmp_path)) as browser:
        await browser.post("/sign-in", data={"login": "quan-tri", "password": password})
        await assert_kept_on_refusal(browser, "/tasks", "found_province")
