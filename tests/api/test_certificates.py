"""Certificates are the administrator's to bind and to end."""

from datetime import UTC, datetime
from pathlib import Path

from cryptography.hazmat.primitives.serialization import Encoding

from suyton.demo import province
from tests.api.callers import code, program
from tests.support.pki import Authority, Issued


def _pem(issued: Issued) -> str:
    return issued.certificate.public_bytes(Encoding.PEM).decode()


async def test_nobody_is_given_a_key_by_the_administrator_of_another_province(
    without_engine, sqlite_database
):
    province.load(sqlite_database, path=Path("tests/e2e/cao_bang.toml"))
    issued = Authority.root("CA thử nghiệm").issue("Khóa của người khác")
    keeper = await program(without_engine, "quan-tri")
    for holder in ("cb-moi-viec", "seal:cao-bang"):
        wanted = {"holder": holder, "certificate": _pem(issued)}
        assert code(await keeper.act("/certificates", wanted)) == (404, "unknown"), holder
        assert sqlite_database.certificates.bound_to(holder, datetime.now(UTC)) == ()


async def test_only_the_administrator_binds_and_ends_a_certificate_each_once(without_engine):
    issued = Authority.root("CA thử nghiệm").issue("Người ký mới")
    wanted = {"holder": "pho-chu-tich", "certificate": _pem(issued)}
    ending = f"/certificates/{issued.fingerprint}/end"
    for login in ("pho-chu-tich", "so-noi-vu", "chu-tich", "ban-dan-toc"):
        person = await program(without_engine, login)
        assert code(await person.act("/certificates", wanted)) == (403, "not_authorised"), login
        nobody = wanted | {"holder": "nobody"}
        assert code(await person.act("/certificates", nobody)) == (403, "not_authorised"), login
        assert await person.read_list("/certificates") == []
    keeper = await program(without_engine, "quan-tri")
    assert code(await keeper.act("/certificates", wanted | {"holder": "nobody"}))[0] == 404
    unread = wanted | {"certificate": "-----BEGIN CERTIFICATE-----"}
    assert code(await keeper.act("/certificates", unread)) == (422, "certificate_unreadable")
    await keeper.do_twice("/certificates", wanted, 201)
    taken = await keeper.act("/certificates", wanted)
    assert code(taken) == (409, "certificate_taken")
    assert taken.json()["facts"]["holder"] == "pho-chu-tich"
    assert "pho-chu-tich" not in taken.json()["detail"], "people have names"
    listed = await keeper.read_list("/certificates")
    assert issued.fingerprint in {one["certificate"]["fingerprint"] for one in listed}

    why = {"reason": "Mất thiết bị"}
    signer = await program(without_engine, "pho-chu-tich")
    assert code(await signer.act(ending, why)) == (403, "not_authorised")
    assert code(await keeper.act(ending, {"reason": " "})) == (422, "reason_missing")
    await keeper.do(ending, why)
    assert code(await keeper.act(ending, why)) == (409, "wrong_stage")
