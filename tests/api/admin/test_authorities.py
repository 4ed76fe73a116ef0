"""Uploaded authorities and revocation lists: how each is filed, what it replaces, and what is remembered.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

from codecs import BOM_UTF8
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from io import BytesIO

import pytest
from asn1crypto import pem
from cryptography import x509
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.organisation import OwnPapersRow
from suyton.domain.units.document_settings import OwnPapers
from tests.api.admin.certificates import upload_authorities
from tests.api.callers import make_unique_key, read_problem
from tests.pages.signing_in import open_as
from tests.support.papers.pki import VALID_FROM, VALID_TO, Authority, name_points, pack_certificates

FIRST, SECOND, THIRD = (VALID_FROM + timedelta(days=days) for days in (1, 2, 3))
REVOKED = "certificate_revoked"


async def upload_authority(admin, content, key=""):
    headers = admin.headers | {"Idempotency-Key": key or make_unique_key()}
    return await admin.client.post("/api/v1/certificates/authorities", files={"file": ("ca", content)}, headers=headers)


async def link_certificate(admin, issued):
    """Link a certificate, and return the refusal's code, the cause of its problem, or "good"."""
    answer = await admin.post_act("/certificates", {"holder": "chu-tich", "certificate": issued.pem.decode()})
    if not answer.is_success:
        return read_problem(answer)[1]
    problem = answer.json()["problem"]
    return problem["facts"]["cause"] if problem else "good"


@pytest.fixture
def places(sqlite_database):
    """Return a function that lists the stored names of the uploaded files in a folder."""
    return lambda folder: [
        name for name in sqlite_database.province_settings.list_uploaded_files() if name.startswith(folder)
    ]


@pytest.fixture
async def authority(admin):
    """Return a root authority whose certificate the administrator has uploaded."""
    root = Authority.root("Gốc")
    await upload_authorities(admin, root.own.der)
    return root


@pytest.mark.parametrize("has_new_root", [False, True])
async def test_a_renewed_authoritys_list_leaves_the_old_keys_list_in_use(admin, authority, places, has_new_root):
    root = Authority.root("Gốc mới") if has_new_root else authority
    old = authority.create_sub_authority("CA")
    new = root.create_sub_authority("CA")
    good = old.issue("A")
    revoked = old.issue("B")
    old.revoke(revoked, VALID_FROM)
    await upload_authorities(
        admin, root.own.der, old.own.der, new.own.der, old.build_crl(FIRST), new.build_crl(THIRD), old.build_crl(SECOND)
    )
    assert (await link_certificate(admin, good), await link_certificate(admin, revoked), len(places("crls/"))) == (
        "good",
        REVOKED,
        2,
    )
    listed = [row["revocations_from"] for row in await admin.read_list("/certificates/authorities")]
    assert sorted(map(datetime.fromisoformat, filter(None, listed))) == [SECOND, THIRD]


async def test_a_revocation_list_replaces_only_an_older_one_of_the_same_scope_and_kind(admin, authority, places):
    of_authorities = x509.IssuingDistributionPoint(
        full_name=None,
        relative_name=None,
        only_contains_user_certs=False,
        only_contains_ca_certs=True,
        only_some_reasons=None,
        indirect_crl=False,
        only_contains_attribute_certs=False,
    )
    for at in FIRST, THIRD:
        await upload_authorities(
            admin,
            authority.build_crl(at),
            authority.build_delta_crl(at),
            authority.build_crl(at, VALID_TO, of_authorities),
        )
        assert len(places("crls/")) == 3
    assert await link_certificate(admin, authority.issue("A")) == "good"
    for older in authority.build_crl(SECOND), authority.build_delta_crl(SECOND):
        assert read_problem(await upload_authority(admin, older)) == (409, "revocations_older")


async def test_of_two_revocation_lists_of_the_same_second_the_higher_number_is_newer(admin, authority):
    older = authority.build_crl()
    authority.revoke(authority.issue("A"), VALID_FROM)
    await upload_authorities(admin, authority.build_crl())
    assert read_problem(await upload_authority(admin, older)) == (409, "revocations_older")


async def test_a_revocation_list_from_an_unknown_authority_replaces_and_revokes_nothing(admin, authority):
    issued = authority.issue("A")
    namesake = Authority.root("Gốc")
    namesake.revoke(issued, VALID_FROM)
    await upload_authorities(admin, authority.build_crl(FIRST), namesake.build_crl(THIRD), authority.build_crl(SECOND))
    assert await link_certificate(admin, issued) == "good"


async def test_a_revocation_list_uploaded_before_its_authority_can_be_replaced_afterwards(admin, places):
    authority = Authority.root("Gốc")
    await upload_authorities(admin, authority.build_crl(FIRST), authority.own.der, authority.build_crl(SECOND))
    assert len(places("crls/")) == 1


@pytest.mark.parametrize("leaves_by", ["replacement", "removal"])
async def test_a_revocation_outlasts_its_uploaded_list(admin, authority, places, leaves_by):
    issued = authority.issue("A")
    without_entry = authority.build_crl(SECOND)
    authority.revoke(issued, VALID_FROM)
    await upload_authorities(admin, authority.build_crl(FIRST))
    if leaves_by == "removal":
        await admin.post_act_ok("/provinces/bac-kan/files/end", {"place": places("crls/")[0], "reason": "Nhầm tệp"})
    await upload_authorities(admin, without_entry)
    assert (await link_certificate(admin, issued), len(places("crls/"))) == (REVOKED, 1)


async def test_a_revocation_list_stored_by_an_earlier_release_counts_until_replaced(admin, sqlite_database, places):
    old = Authority.root("CA")
    new = Authority.root("CA")
    good = old.issue("A")
    revoked = old.issue("B")
    successor = old.build_crl(THIRD)
    old.revoke(revoked, VALID_FROM)
    store = admin.client._transport.app.state.container.paper_sources.store
    file = store.put(BytesIO(old.build_crl(SECOND)), "application/octet-stream", "ca.crl", "authority")
    place = f"crls/{sha256(old.own.certificate.subject.public_bytes()).hexdigest()[:16]}.{SECOND:%Y%m%d%H%M%S}.crl"
    with Session(sqlite_database.engine) as session, session.begin():
        session.merge(OwnPapersRow(province_id="bac-kan", settings=OwnPapers(files={place: file})))

    await upload_authorities(admin, old.own.der, new.own.der, new.build_crl(datetime.now(UTC)))
    assert (await link_certificate(admin, good), place in places("crls/")) == ("good", True)
    assert read_problem(await upload_authority(admin, old.build_crl(FIRST))) == (409, "revocations_older")
    await upload_authorities(admin, successor)
    assert (await link_certificate(admin, revoked), place in places("crls/"), len(places("crls/"))) == (
        REVOKED,
        False,
        2,
    )


async def test_an_authority_that_came_only_in_a_linked_file_has_its_lists_replaced_too(admin, authority, places):
    below = authority.create_sub_authority("CA")
    chain = pack_certificates("PEM bundle", below.issue("A"), below.own)
    await admin.post_act_ok("/certificates", {"holder": "chu-tich", "certificate": chain.decode()}, 201)
    await upload_authorities(admin, below.build_crl(FIRST), below.build_crl(SECOND))
    assert len(places("crls/")) == 1


@pytest.mark.parametrize("form", ["DER p7b", "PEM p7b", "PEM bundle"])
async def test_each_authority_of_a_bundle_is_filed_by_itself(admin, places, form):
    root = Authority.root("Gốc")
    below = root.create_sub_authority("CA")
    issued = below.issue("A")
    bundle = pack_certificates(form, below.own, root.own, issued)
    first, again = [await upload_authority(admin, bundle, "same-key") for _ in range(2)]
    assert (first.status_code, again.json()["hash"]) == (201, first.json()["hash"])
    assert sorted(places("")) == [
        f"intermediates/{below.own.fingerprint[:16]}.cer",
        f"roots/{root.own.fingerprint[:16]}.cer",
    ]
    listed = await admin.read_list("/certificates/authorities")
    assert {row["name"]: row["certified_by"] for row in listed} == {"Gốc": "", "CA": ""}
    await upload_authorities(admin, below.build_crl())
    assert await link_certificate(admin, issued) == "good"


async def test_a_bundle_without_an_authority_or_with_a_damaged_part_is_refused_whole(admin, places):
    root = Authority.root("Gốc")
    for content in (
        pack_certificates("DER p7b", root.issue("A")),
        pack_certificates("DER p7b", root.own)[:-9],
        root.own.pem + root.own.key_pem(),
    ):
        assert read_problem(await upload_authority(admin, content)) == (422, "authority_unreadable")
    assert places("") == []


async def test_an_authority_may_renew_with_another_kind_of_key(admin, authority, places):
    old, new = (Authority(authority.issue("CA", kind, is_ca=True)) for kind in ("rsa", "p256"))
    await upload_authorities(admin, old.own.der, new.own.der, old.build_crl(FIRST), new.build_crl(SECOND))
    assert (await link_certificate(admin, old.issue("A")), await link_certificate(admin, new.issue("B"))) == (
        "good",
        "good",
    )
    assert len(places("crls/")) == 2


async def test_the_revocation_list_of_another_key_neither_clears_nor_revokes_a_certificate(admin, authority):
    old = authority.create_sub_authority("CA")
    new = authority.create_sub_authority("CA")
    same_serial = old.issue("A")
    new.revoke(same_serial, VALID_FROM)
    await upload_authorities(admin, old.own.der, new.own.der, new.build_crl(FIRST))
    assert await link_certificate(admin, old.issue("B")) == "list_invalid"
    await upload_authorities(admin, old.build_crl(FIRST, SECOND))
    assert await link_certificate(admin, old.issue("C")) == "list_expired"
    await upload_authorities(admin, old.build_crl(THIRD))
    assert await link_certificate(admin, same_serial) == "good"


@pytest.mark.parametrize("arrives", ["with its successor", "after its successor"])
async def test_a_revocation_list_that_never_becomes_current_still_revokes(admin, arrives):
    root = Authority.root("Gốc")
    issued = root.issue("A")
    bundle = root.own.pem + pem.armor("X509 CRL", root.build_crl(SECOND))
    root.revoke(issued, VALID_FROM)
    if arrives == "with its successor":
        await upload_authorities(admin, bundle + pem.armor("X509 CRL", root.build_crl(FIRST)))
    else:
        await upload_authorities(admin, bundle)
        assert read_problem(await upload_authority(admin, root.build_crl(FIRST))) == (409, "revocations_older")
    assert await link_certificate(admin, issued) == REVOKED


async def test_a_bundle_that_was_cut_short_is_refused_whole(admin, places):
    root = Authority.root("Gốc")
    assert read_problem(
        await upload_authority(admin, root.own.pem + root.create_sub_authority("CA").own.pem[:-99])
    ) == (
        422,
        "authority_unreadable",
    )
    assert places("") == []


async def test_a_file_may_begin_with_a_byte_order_mark(admin):
    root = Authority.root("Gốc")
    await upload_authorities(admin, BOM_UTF8 + root.own.pem, root.build_crl())
    assert await link_certificate(admin, root.issue("A")) == "good"


async def test_a_revocation_list_dated_in_the_future_is_refused(admin, authority, places):
    answer = await upload_authority(admin, authority.build_crl(datetime.now(UTC) + timedelta(hours=2)))
    assert (read_problem(answer), places("crls/")) == ((422, "authority_unreadable"), [])
    assert "tương lai" in answer.json()["detail"]  # "future"


@pytest.mark.slow
async def test_an_authority_under_which_nobody_can_sign_is_listed_with_the_cause(admin, authority):
    revoked = authority.create_sub_authority("A")
    halved = authority.create_sub_authority("B")
    below = revoked.create_sub_authority("C")
    expired = Authority(authority.issue("D", valid_to=FIRST, is_ca=True))
    authority.revoke(revoked.own, VALID_FROM)
    await upload_authorities(
        admin,
        *(file for issuer in (authority, revoked, below, expired) for file in (issuer.own.der, issuer.build_crl())),
    )
    await upload_authorities(
        admin, halved.own.der, halved.build_crl(FIRST, VALID_TO, x509.FreshestCRL(name_points("ldap:///delta")))
    )
    problems = {row["name"]: row["problem"] for row in await admin.read_list("/certificates/authorities")}
    assert problems == {"Gốc": "", "A": "revoked", "B": "delta_missing", "C": "revoked", "D": "expired"}
    page = await open_as(admin.client, "quan-tri", "/provinces/bac-kan/authorities")
    assert page.words.count("đã bị thu hồi hoặc tạm dừng") == 2  # "has been revoked or suspended"
