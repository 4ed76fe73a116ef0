"""Who may sign in, and in which offices: kept by the administrator, each act in the book."""

from datetime import UTC, datetime, timedelta

import httpx
import pytest

from suyton.__main__ import run
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.domain.names import slugify_name
from suyton.domain.person import midnight
from tests.api.callers import API, Program, code, program

LAN = {
    "login": "nguyen.thi.lan",
    "name": "Nguyễn Thị Lan",
    "office": "unit_officer/ban-dan-toc",
    "begins_on": "2026-01-01",
}
HERE = "/people/nguyen.thi.lan"
PASSWORD = "con mèo ngủ trên mái nhà"
WHY = {"reason": "Chuyển công tác"}


async def joins(client: httpx.AsyncClient, address: str, password: str = PASSWORD) -> int:
    """The status that whoever opens the link and chooses this password is answered."""
    path = address[address.index("/join/") :]
    assert (await client.get(path)).status_code == 200
    typed = {"act": "join", "password": password, "again": password}
    return (await client.post(path, data=typed)).status_code


async def token(client: httpx.AsyncClient, password: str) -> httpx.Response:
    asked = {"login": LAN["login"], "password": password, "name": "t", "days": 1}
    return await client.post(f"{API}/tokens", json=asked)


async def link(keeper: Program) -> str:
    return (await keeper.read(f"{HERE}/link"))["address"]


async def test_somebody_new_chooses_a_password_and_acts_in_the_office_given(
    without_engine, keeper, sqlite_database
):
    await keeper.do_twice("/people", LAN, 201)
    assert code(await keeper.act("/people", LAN)) == (409, "login_taken")
    assert (await token(without_engine, "")).status_code == 401

    address = await link(keeper)
    assert await joins(without_engine, address, "ngắn quá") == 422
    assert await joins(without_engine, address) == 303
    path = address[address.index("/join/") :]
    again = {"act": "join", "password": PASSWORD * 2, "again": PASSWORD * 2}
    assert (await without_engine.post(path, data=again)).status_code == 409, "a link works once"
    assert code(await keeper.ask(f"{HERE}/link")) == (404, "unknown")

    without_engine.cookies.clear()
    me = await program(without_engine, LAN["login"], PASSWORD)
    (office,) = (await me.read("/me"))["appointments"]
    assert (office["role"], office["scope_id"]) == ("unit_officer", "ban-dan-toc")
    assert list(sqlite_database.records.broken_links()) == []


async def test_a_renewed_password_ends_the_old_one_and_every_session(without_engine, keeper):
    await keeper.act("/people", LAN)
    await joins(without_engine, await link(keeper))
    without_engine.cookies.clear()
    me = await program(without_engine, LAN["login"], PASSWORD)
    await keeper.do(f"{HERE}/access", WHY)
    assert code(await me.ask("/me")) == (401, "not_signed_in")
    assert code(await token(without_engine, PASSWORD)) == (401, "sign_in_refused")
    assert await joins(without_engine, await link(keeper), PASSWORD + " mới") == 303


async def test_offices_are_given_and_end_and_who_has_left_does_nothing(without_engine, keeper):
    await keeper.act("/people", LAN)
    clerk = {"office": "records_clerk/bac-kan", "begins_on": "2026-01-01"}
    await keeper.do(f"{HERE}/offices", clerk)
    assert code(await keeper.act(f"{HERE}/offices", clerk)) == (409, "office_held")
    unknown = {**clerk, "office": "records_clerk/ca-mau"}
    assert code(await keeper.act(f"{HERE}/offices", unknown)) == (422, "office_unknown")
    process = {**clerk, "office": "process/bac-kan"}
    assert code(await keeper.act(f"{HERE}/offices", process)) == (422, "office_unknown")
    ended = {"office": clerk["office"], **WHY}
    await keeper.do(f"{HERE}/relief", ended)
    assert code(await keeper.act(f"{HERE}/relief", ended)) == (409, "office_not_held")

    await joins(without_engine, await link(keeper))
    without_engine.cookies.clear()
    me = await program(without_engine, LAN["login"], PASSWORD)
    assert (await keeper.act(f"{HERE}/dismissal", WHY)).json()["stage"] == "gone"
    assert code(await me.ask("/me")) == (401, "not_signed_in")
    assert code(await keeper.act(f"{HERE}/offices", clerk)) == (409, "wrong_stage")
    assert (await keeper.act(f"{HERE}/return", WHY)).json()["stage"] == "at_work"
    people = await keeper.read_list("/people")
    (lan,) = (one for one in people if one["id"] == LAN["login"])
    assert not lan["has_password"]


async def test_whoever_leaves_on_a_day_hands_each_office_over_to_somebody(keeper, sqlite_database):
    """The book says it on both accounts; a mistake is taken back before and after that day."""
    await keeper.act("/people", LAN)
    now = datetime.now(UTC)
    last, after = now.astimezone(HANOI).date() + timedelta(3), now + timedelta(5)
    heir = {"office": LAN["office"], "account_id": "van-thu"}
    leaves = {**WHY, "last_day": f"{last}", "successors": [heir]}
    foreign = {**leaves, "successors": [{**heir, "account_id": "nobody"}]}
    assert code(await keeper.act(f"{HERE}/dismissal", foreign)) == (404, "unknown")
    not_theirs = {**leaves, "successors": [{**heir, "office": "chairman/bac-kan"}]}
    assert code(await keeper.act(f"{HERE}/dismissal", not_theirs)) == (409, "office_not_held")
    await keeper.do_twice(f"{HERE}/dismissal", leaves)

    def holds(account_id: str, at: datetime) -> bool:
        actor = sqlite_database.accounts.actor(account_id)
        return actor.holds(Role.UNIT_OFFICER, "ban-dan-toc", at)

    assert [holds(one, now) for one in (LAN["login"], "van-thu")] == [True, False]
    assert [holds(one, after) for one in (LAN["login"], "van-thu")] == [False, True]
    assert sqlite_database.people.person(LAN["login"]).closes_at == midnight(last + timedelta(1))
    assert list(sqlite_database.records.broken_links()) == []
    assert (await keeper.act(f"{HERE}/return", WHY)).is_success
    assert sqlite_database.people.person(LAN["login"]).closes_at is None


async def test_a_new_chairman_takes_the_place_of_the_one_before(keeper, sqlite_database):
    today = datetime.now(HANOI).date()
    chairs = {**LAN, "office": "chairman/bac-kan", "begins_on": f"{today}", "replaces": "chu-tich"}
    await keeper.do("/people", chairs, 201)
    held = sqlite_database.accounts.holders({Role.CHAIRMAN}, "bac-kan", datetime.now(UTC))
    assert [account.id for account, _ in held] == [LAN["login"]]


async def test_an_auditor_stands_in_for_nobody(keeper):
    away = {"begins_on": "2026-01-01", "ends_on": "2099-01-01", **WHY}
    auditor = await keeper.act("/people/van-thu/absences", {**away, "substitute": "kiem-toan"})
    assert code(auditor) == (422, "substitute_unfit")


async def test_nobody_keeps_their_own_account(keeper):
    office = {"office": "chairman/bac-kan", "begins_on": "2026-01-01"}
    assert code(await keeper.act("/people/quan-tri/offices", office)) == (403, "own_account")
    assert code(await keeper.act("/people/quan-tri/dismissal", WHY)) == (403, "own_account")


READERS = ("so-noi-vu", "thu-ky", "uy-vien-01", "chu-tich", "pho-chu-tich", "van-thu", "kiem-toan")


@pytest.mark.parametrize("login", ["ban-dan-toc", "truong-khoi", "y-kien-bao-hiem", *READERS])
async def test_only_an_administrator_keeps_accounts(without_engine, keeper, login):
    """At the centre it is no secret who holds what; the link is."""
    await keeper.act("/people", LAN)
    other = await program(without_engine, login)
    assert (await other.ask("/people")).status_code == (200 if login in READERS else 404)
    assert code(await other.ask(f"{HERE}/link")) == (404, "unknown")
    assert code(await other.act("/people", LAN)) == (403, "not_authorised")
    assert code(await other.act(f"{HERE}/access", WHY)) == (404, "unknown")


async def test_one_changes_ones_own_password_with_the_present_one(without_engine, unit):
    wrong = {"password": "không phải", "new_password": PASSWORD}
    assert code(await unit.act("/me/password", wrong)) == (401, "sign_in_refused")
    present = {"password": "suyton-demo", "new_password": "ban-dan-toc-2026"}
    assert code(await unit.act("/me/password", present)) == (422, "password_known")
    stolen = await program(without_engine, "ban-dan-toc")
    await unit.do("/me/password", {**present, "new_password": PASSWORD}, 204)
    assert code(await stolen.ask("/me")) == (401, "not_signed_in")
    assert (await unit.ask("/me")).status_code == 200, "whoever changes it goes on"
    await program(without_engine, "ban-dan-toc", PASSWORD)  # the new one opens


async def test_a_new_bloc_of_new_units_opens_its_first_year_without_a_file(
    unit, office, keeper, sqlite_database
):
    """Units, bloc, members, leaders and the leader's officer are all entered through the API."""
    communes = [f"Ủy ban nhân dân xã {name}" for name in ("Ba Bể", "Chợ Rã", "Nam Mẫu")]
    for name in communes:
        founded = {"name": name, "decision_number": "1654/NQ-UBTVQH15"}
        await office.do("/units", founded, 201)
        assert code(await office.act("/units", founded)) == (409, "name_taken")
    bloc = {"name": "Khối thi đua các xã"}
    await office.do("/blocs", bloc, 201)
    assert code(await office.act("/blocs", bloc)) == (409, "name_taken")
    ids = [slugify_name(name) for name in communes]
    leaders = {"leader_unit_id": ids[0], "deputy_unit_id": ids[1], "member_unit_ids": ids}
    path = "/blocs/khoi-thi-dua-cac-xa/years/2026/leaders"
    taken = {**leaders, "member_unit_ids": [*ids, "ban-dan-toc"]}
    await office.do(path, leaders)
    assert code(await office.act(path.replace("2026", "2023"), taken)) == (409, "member_elsewhere")

    assert (await keeper.act("/people", {**LAN, "office": f"unit_officer/{ids[0]}"})).is_success
    lan = sqlite_database.accounts.actor(LAN["login"])
    assert lan.holds(Role.BLOC_LEADER, "khoi-thi-dua-cac-xa/2026", datetime.now(UTC))
    assert code(await unit.act("/units", {"name": "x", "decision_number": "1"}))[0] == 403
    assert code(await unit.act("/blocs", {"name": "x"}))[0] == 403


async def test_the_only_administrator_who_lost_everything_gets_in_by_a_command(
    without_engine, sqlite_url, tmp_path, capsys
):
    asked = {"SUYTON_DATABASE_URL": sqlite_url, "SUYTON_STORE_DIR": str(tmp_path)}
    assert run(["access", "nobody", "--reason", "Mất điện thoại"], asked) == 2
    assert run(["access", "quan-tri", "--reason", "Mất điện thoại"], asked) == 0
    code_ = capsys.readouterr().out.strip().rpartition("/")[2]
    await joins(without_engine, f"/join/{code_}")


async def test_a_name_that_nobody_can_read_is_refused(office, keeper):
    for name in (" ", "\u2028", "\u200b\ufeff", "\u202e"):
        answers = [
            await keeper.act("/people/van-thu/name", {"name": name}),
            await office.act("/blocs", {"name": name}),
            await office.act("/units", {"name": name, "decision_number": "1"}),
        ]
        assert [code(one) for one in answers] == [(422, "request_invalid")] * 3
    await keeper.do("/people/van-thu/name", {"name": " Lan\u202e "})
    people = await keeper.read_list("/people")
    assert "Lan" in {one["name"] for one in people}
