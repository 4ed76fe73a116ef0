"""Assignments are the Chairman's alone."""

from datetime import UTC, datetime

from suyton.domain.authority import Appointment, Role
from suyton.domain.units.organisation import Province
from suyton.persistence.accounts import Account
from tests.api.callers import API, code, fresh_key, in_days, program

WANTED = {"signer_id": "pho-chu-tich", "valid_from": in_days(-1), "valid_to": in_days(30)}


async def test_only_the_chairman_gives_and_ends_an_assignment_each_once(
    without_engine, sqlite_database
):
    for login in ("pho-chu-tich", "so-noi-vu", "quan-tri", "ban-dan-toc"):
        person = await program(without_engine, login)
        assert code(await person.act("/assignments", WANTED)) == (403, "not_authorised"), login
        nobody = WANTED | {"signer_id": "nobody"}
        assert code(await person.act("/assignments", nobody)) == (403, "not_authorised"), login
    chairman = await program(without_engine, "chu-tich")
    assert code(await chairman.act("/assignments", nobody)) == (404, "unknown")
    neighbour = Province("cao-bang", "Cao Bằng", "snv-cb", "Sở Nội vụ Cao Bằng", "hd-cb")
    sqlite_database.organisation.save_province(neighbour)
    sqlite_database.accounts.save_account(Account("lan", "lan", "Lan"), None)
    signs = Appointment(Role.VICE_CHAIRMAN, "cao-bang", datetime(2020, 1, 1, tzinfo=UTC))
    sqlite_database.accounts.appoint("lan", signs)
    elsewhere = await chairman.act("/assignments", WANTED | {"signer_id": "lan"})
    assert code(elsewhere) == (404, "unknown"), "as if there were no such account"
    before = len(await chairman.read_list("/assignments"))
    given = await chairman.do_twice("/assignments", WANTED, 201)
    assert len(await chairman.read_list("/assignments")) == before + 1
    address = f"/assignments/{given['chain'].removeprefix('assignment:')}/revocation"
    why = {"reason": "Đi học dài hạn"}
    other = await program(without_engine, "pho-chu-tich")
    assert code(await other.act(address, why)) == (403, "not_authorised")
    assert code(await chairman.act(address, {"reason": " "})) == (422, "reason_missing")
    await chairman.do(address, why)
    assert code(await chairman.act(address, why)) == (409, "wrong_stage")


async def test_programs_of_before_end_one_without_a_reason(without_engine):
    chairman = await program(without_engine, "chu-tich")
    address = f"{API}/assignments/{await chairman.open_case('/assignments', WANTED)}"
    headers = chairman.headers | {"Idempotency-Key": fresh_key()}
    ended = await without_engine.delete(address, headers=headers)
    assert (ended.status_code, ended.json()["stage"]) == (200, "revoked")
    assert (await without_engine.delete(address, headers=headers)).json() == ended.json()


async def test_the_office_enters_what_the_chairman_has_signed_on_paper(without_engine):
    paper = {"number": "15/QĐ-UBND", "decided_on": in_days(-40)[:10]}
    past = {"valid_from": in_days(-40), "valid_to": in_days(-10)}
    wanted = WANTED | past | {"paper": paper}
    for login in ("pho-chu-tich", "quan-tri", "ban-dan-toc"):
        person = await program(without_engine, login)
        assert code(await person.act("/assignments", wanted)) == (403, "not_authorised"), login
    clerk = await program(without_engine, "van-thu")
    ahead = wanted | {"paper": paper | {"decided_on": in_days(3)[:10]}}
    assert code(await clerk.act("/assignments", ahead)) == (422, "day_ahead")
    await clerk.do("/assignments", wanted, 201)
    id_ = await clerk.open_case("/assignments", WANTED | {"paper": paper})
    kept = await clerk.read_list("/assignments")
    entered = next(one for one in kept if one["id"] == id_)
    assert (entered["chairman_id"], entered["paper"]["number"]) == ("chu-tich", "15/QĐ-UBND")
    standing = await program(without_engine, "so-noi-vu")
    await standing.do(f"/assignments/{id_}/revocation", {"reason": "Ghi nhầm người"})
