"""Which revocation counts when lists, delta lists and OCSP answers follow one another.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from datetime import UTC, datetime, timedelta

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding

from suyton.adapters.documents.signing.revocation_archive import remember_revocations
from suyton.adapters.documents.signing.sandboxed_checker import SandboxedExaminer
from suyton.adapters.documents.signing.trust_store import TrustFolder
from tests.adapters.documents.signing.fetching_service import HOUR, FetchingService
from tests.adapters.documents.signing.kit import SIGNED_AT
from tests.support.papers.online_authority import serve_online_authority
from tests.support.papers.pki import VALID_FROM, VALID_TO, Authority, name_points, pack_certificates, write_trust

FIRST, SECOND, THIRD = (SIGNED_AT + timedelta(days=days) for days in (1, 2, 3))
HOLD = "certificate_hold"
REVOKED = "certificate_revoked"


@pytest.fixture
def online():
    """Yield a certificate authority that a local HTTP server publishes."""
    with serve_online_authority() as serving:
        yield serving


@pytest.fixture
def authority(online):
    return online.authority


@pytest.fixture
def service(authority, sqlite_database, tmp_path):
    return FetchingService(tmp_path / "entered", sqlite_database, authority)


def install_revocation_lists(service, **lists):
    for name, content in lists.items():
        (service.folder / "crls" / f"{name}.crl").write_bytes(content)


@pytest.mark.parametrize("named_in", ["certificate", "base list", "uploaded base list"])
def test_a_delta_list_is_fetched_and_applied_wherever_it_is_named(online, authority, service, named_in):
    freshest = [x509.FreshestCRL(name_points(f"{online.url}/delta"))]
    in_certificate, in_list = (freshest, []) if named_in == "certificate" else ([], freshest)
    base = authority.build_crl(FIRST, VALID_TO, *in_list)
    if named_in == "uploaded base list":
        install_revocation_lists(service, base=base)
    else:
        in_certificate.append(x509.CRLDistributionPoints(name_points(f"{online.url}/crl")))
    good, revoked = (authority.issue(name, extensions=in_certificate) for name in "AB")
    authority.revoke(revoked, SIGNED_AT)
    online.replies |= {"/crl": (200, base), "/delta": (200, authority.build_delta_crl(SECOND))}
    assert service.fetch(good, revoked) == {"crl": None}
    assert online.asked.count("/delta") == 1
    assert (service.judge(good), service.judge(revoked)) == ("good", REVOKED)


def test_an_address_in_a_list_that_the_authority_did_not_sign_is_never_contacted(online, authority, service):
    freshest = x509.FreshestCRL(name_points(f"{online.url}/delta"))
    install_revocation_lists(service, forged=Authority.root("CA trực tuyến").build_crl(FIRST, VALID_TO, freshest))
    service.fetch(authority.issue("A"))
    assert online.asked == []


def test_the_missing_half_of_a_base_and_delta_list_is_named(online, authority, service):
    issued = authority.issue("A")
    freshest = x509.FreshestCRL(name_points(f"{online.url}/delta"))
    install_revocation_lists(service, only=authority.build_delta_crl(SECOND))
    assert service.judge(issued) == "list_missing"
    install_revocation_lists(service, only=authority.build_crl(FIRST, VALID_TO, freshest))
    assert service.judge(issued) == "delta_missing"


@pytest.mark.parametrize("named_in", ["certificate", "base list"])
def test_a_named_delta_list_must_be_current_and_fit_the_base_list(online, authority, service, named_in):
    freshest = [x509.FreshestCRL(name_points(f"{online.url}/delta"))]
    in_certificate, in_list = (freshest, []) if named_in == "certificate" else ([], freshest)
    issued = authority.issue("A", extensions=in_certificate)
    install_revocation_lists(service, base=authority.build_crl(FIRST, VALID_TO, *in_list))
    assert service.judge(issued) == "delta_missing"
    for unusable in authority.build_crl(SECOND, THIRD, x509.DeltaCRLIndicator(1)), authority.build_delta_crl(SECOND, 9):
        install_revocation_lists(service, delta=unusable)
        assert service.judge(issued) == "delta_missing"
    install_revocation_lists(service, delta=authority.build_delta_crl(SECOND))
    assert service.judge(issued) == "good"


def test_a_hold_yields_to_a_later_list_but_not_to_an_earlier_one(authority, service):
    issued = authority.issue("A")
    earlier = authority.build_crl(FIRST)
    later = authority.build_crl(THIRD)
    authority.revoke(issued, SIGNED_AT, HOLD)
    install_revocation_lists(service, earlier=earlier, holding=authority.build_crl(SECOND))
    assert service.judge(issued) == REVOKED
    install_revocation_lists(service, later=later)
    assert service.judge(issued) == "good"


def test_only_the_right_delta_list_lifts_a_hold(authority, service):
    issued = authority.issue("A")
    namesake = Authority.root("CA trực tuyến")
    silent = authority.build_delta_crl(THIRD)
    authority.revoke(issued, SECOND, HOLD)
    install_revocation_lists(service, base=authority.build_crl(SECOND))
    for issuer in authority, namesake:
        issuer.revoke(issued, SECOND, "remove_from_crl")
    for delta in (
        silent,
        authority.build_delta_crl(FIRST),
        authority.build_delta_crl(THIRD, 9),
        namesake.build_delta_crl(THIRD),
    ):
        install_revocation_lists(service, delta=delta)
        assert service.judge(issued) == REVOKED
    install_revocation_lists(service, delta=authority.build_delta_crl(THIRD))
    assert service.judge(issued) == "good"


def test_a_list_of_the_authoritys_next_key_lifts_no_hold(sqlite_database, tmp_path):
    root = Authority.root("Gốc")
    old = root.create_sub_authority("CA")
    new = root.create_sub_authority("CA")
    service = FetchingService(tmp_path / "entered", sqlite_database, root, old, new)
    issued = old.issue("A")
    old.revoke(issued, SIGNED_AT, HOLD)
    install_revocation_lists(service, old=old.build_crl(FIRST), new=new.build_crl(SECOND))
    assert service.judge(issued) == REVOKED


def test_a_lifted_hold_does_not_return_when_the_lists_expire(authority, service):
    issued = authority.issue("A")
    lifting = authority.build_crl(SECOND, THIRD)
    authority.revoke(issued, SIGNED_AT, HOLD)
    install_revocation_lists(service, holding=authority.build_crl(FIRST, SECOND), lifting=lifting)
    assert service.judge(issued) == "list_expired"


@pytest.mark.parametrize("source", ["/crl", "/ocsp"])
@pytest.mark.parametrize(("reason", "afterwards"), [("key_compromise", REVOKED), ("", REVOKED), (HOLD, "good")])
def test_a_fetched_revocation_outlasts_its_entry_unless_it_was_a_hold(online, service, source, reason, afterwards):
    issued = online.issue("A")
    authority = online.authority
    online.replies |= {"/crl": (404, b""), "/ocsp": (404, b"")}
    authority.revoke(issued, SIGNED_AT, reason)
    bodies_by_path = {"/crl": authority.build_crl(datetime.now(UTC) - HOUR), "/ocsp": online.answer(issued, HOUR / 2)}
    online.replies[source] = 200, bodies_by_path[source]
    service.fetch(issued)
    assert service.judge(issued) == REVOKED

    authority.revoked.clear()
    del online.replies[source]
    assert service.fetch(issued)[source[1:]] is None
    assert (service.judge(issued), service.judge(issued, VALID_FROM + HOUR)) == (afterwards, "good")


def test_an_expired_list_still_revokes(online, authority, service):
    issued = online.issue("A")
    service.fetch(issued)
    authority.revoke(issued, SIGNED_AT)
    install_revocation_lists(service, expired=authority.build_crl(FIRST, SECOND))
    assert service.judge(issued) == REVOKED


@pytest.mark.slow
def test_the_public_check_remembers_a_revocation_too(own_kit, sqlite_database, tmp_path):
    file = tmp_path / "signed.pdf"
    store = sqlite_database.revocations
    file.write_bytes(own_kit.signed)
    own_kit.revoke(own_kit.chairman, VALID_FROM)
    for _ in range(2):
        remember_revocations(
            TrustFolder(tmp_path / "trust", revocation_store=store).load_snapshot(), store, certificate_files=()
        )
    assert store.count_seen_revocations() == 1
    own_kit.authority.revoked.clear()
    write_trust(tmp_path / "trust", own_kit.root, own_kit.authority)
    (facts,) = SandboxedExaminer(tmp_path / "trust", revocation_store=store).examine_signatures(file).signatures
    assert facts.fault == REVOKED


def test_an_indirect_list_revokes_only_for_the_issuer_that_it_names(authority, service):
    below = authority.create_sub_authority("CA")
    write_trust(service.folder, authority, below)
    issuer = [x509.DirectoryName(below.own.certificate.subject)]
    point = x509.CRLDistributionPoints([x509.DistributionPoint(None, None, None, issuer)])
    good, revoked = (authority.issue(name, extensions=[point]) for name in "AB")
    naming = x509.CertificateIssuer([x509.DirectoryName(authority.own.certificate.subject)])
    entries = [
        x509.RevokedCertificateBuilder(good.certificate.serial_number, SIGNED_AT).build(),
        x509.RevokedCertificateBuilder(7, SIGNED_AT).add_extension(naming, critical=True).build(),
        x509.RevokedCertificateBuilder(revoked.certificate.serial_number, SIGNED_AT).build(),
    ]
    scope = x509.IssuingDistributionPoint(
        full_name=None,
        relative_name=None,
        only_contains_user_certs=False,
        only_contains_ca_certs=False,
        only_some_reasons=None,
        indirect_crl=True,
        only_contains_attribute_certs=False,
    )
    listed = x509.CertificateRevocationListBuilder(issuer[0].value, FIRST, VALID_TO, revoked_certificates=entries)
    signed = listed.add_extension(scope, critical=True).sign(below.own.key, SHA256())
    install_revocation_lists(service, indirect=signed.public_bytes(Encoding.DER))
    assert (service.judge(good), service.judge(revoked)) == ("good", REVOKED)


@pytest.mark.parametrize("form", ["DER p7b", "PEM bundle"])
def test_a_bundle_in_the_folder_of_roots_makes_no_root_of_an_intermediate(authority, service, form):
    below = authority.create_sub_authority("CA")
    (service.folder / "roots" / "0.pem").write_bytes(pack_certificates(form, below.own, authority.own))
    authority.revoke(below.own, SIGNED_AT)
    install_revocation_lists(service, root=authority.build_crl(), below=below.build_crl())
    assert service.judge(below.issue("A")) == REVOKED


def test_a_list_that_is_dated_ahead_clears_nothing_and_is_not_fetched(online, authority, service):
    issued = online.issue("A")
    ahead = authority.build_crl(datetime.now(UTC) + 2 * HOUR)
    online.replies |= {"/crl": (200, ahead), "/ocsp": (404, b"")}
    assert service.fetch(issued)["crl"] == "outdated"
    install_revocation_lists(service, ahead=ahead)
    assert service.judge(issued) == "list_missing"
    authority.revoke(issued, SIGNED_AT, HOLD)
    install_revocation_lists(service, holding=authority.build_crl(FIRST))
    assert service.judge(issued) == REVOKED
