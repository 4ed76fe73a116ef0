"""Revocation lists and OCSP answers that are fetched from an authority on 127.0.0.1.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from io import BytesIO

import pytest
from asn1crypto import x509
from pyhanko.pdf_utils.reader import PdfFileReader

from suyton.adapters.documents.signing import revocation_fetching
from suyton.adapters.documents.signing.certificate_authority_status import iter_authorities
from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.sandboxed_checker import SandboxedExaminer
from suyton.adapters.documents.signing.signer import PadesLevel
from suyton.ports.documents import SIGNATURE, SignatureSpec
from tests.adapters.documents.signing.fetching_service import HOUR, FetchingService
from tests.adapters.documents.signing.kit import CHAIRMAN, SECRET, SIGNED_AT
from tests.adapters.documents.signing.sealed_papers import build_signer
from tests.support.papers.online_authority import serve_online_authority
from tests.support.papers.pki import (
    VALID_FROM,
    Authority,
    IssuedCertificate,
    alter_certificate,
    build_government_chain,
    write_trust,
)
from tests.support.papers.time_stamps import serve_time_stamps

pytestmark = pytest.mark.exhaustive


@pytest.fixture
def online():
    """Yield a certificate authority that a local HTTP server publishes."""
    with serve_online_authority() as serving:
        yield serving


@pytest.fixture
def service(online, sqlite_database, tmp_path):
    return FetchingService(tmp_path / "entered", sqlite_database, online.authority)


@pytest.fixture
def issued(online):
    """Return a signer's certificate from the online authority."""
    return online.issue("Nông Văn A")


@pytest.mark.parametrize(("broken", "working"), [("crl", "ocsp"), ("ocsp", "crl")])
def test_one_working_download_source_is_enough(online, database, tmp_path, issued, broken, working):
    service = FetchingService(tmp_path / "entered", database, online.authority)
    online.replies[f"/{broken}"] = 404, b""
    assert service.judge(issued) == "list_missing"
    assert service.fetch(issued) == {broken: "http_status", working: None}
    assert service.judge(issued) == "good"
    assert not any(
        authority.needs_issuer_or_fresh_crl(datetime.now(UTC)) for authority in iter_authorities(service.trust)
    )

    online.authority.revoke(issued, SIGNED_AT)
    service.fetch(issued)
    assert service.judge(issued) == "certificate_revoked"
    assert service.judge(issued, SIGNED_AT - HOUR) == "good", "what was signed before stays valid"


@pytest.mark.parametrize("broken", ["/crl", "/ocsp"])
def test_each_level_of_a_sha1_chain_is_checked_for_revocation(sqlite_database, tmp_path, broken):
    with serve_online_authority(build_government_chain()[0]) as root:
        below = Authority(root.issue("CA", kind="rsa", is_ca=True), digest="sha1")
        with serve_online_authority(below) as online:
            root.replies[broken] = online.replies[broken] = 404, b""
            online.delegate()
            issued = online.issue("Nông Văn A")
            service = FetchingService(tmp_path / "entered", sqlite_database, root.authority, below)
            service.fetch(issued)
            assert service.judge(issued) == "good"
            root.authority.revoke(below.own, SIGNED_AT)
            service.fetch(issued)
            assert service.judge(issued) == "certificate_revoked"


def test_a_new_responder_speaks_for_an_old_signature(online, service, issued):
    signed_at = SIGNED_AT
    responder_valid_from = datetime.now(UTC) - HOUR
    assert signed_at < responder_valid_from
    online.replies["/crl"] = 404, b""  # so that only the OCSP responder can vouch for the certificate
    online.delegate(valid_from=responder_valid_from)
    assert service.fetch(issued)["ocsp"] is None, "the responder's answer is fetched without a failure"
    assert service.judge(issued, at=signed_at) == "good"


def test_an_uploaded_list_revokes_despite_a_good_answer(online, service, issued):
    service.fetch(issued)
    online.authority.revoke(issued, VALID_FROM)
    write_trust(service.folder, online.authority)
    assert service.judge(issued) == "certificate_revoked"


def test_a_revocation_outlasts_its_answer_and_an_older_list(online, service, issued):
    write_trust(service.folder, online.authority)
    online.replies["/crl"] = 404, b""
    online.authority.revoke(issued, VALID_FROM)
    service.fetch(issued)
    assert service.judge(issued, datetime.now(UTC) + 2 * HOUR) == "certificate_revoked"


def test_while_the_server_is_down_the_last_answer_counts_until_it_expires(sqlite_database, tmp_path):
    with serve_online_authority() as online:
        issued = online.issue("Nông Văn A")
        service = FetchingService(tmp_path / "entered", sqlite_database, online.authority)
        online.replies["/crl"] = 404, b""
        service.fetch(issued)
    assert service.fetch(issued) == {"crl": "unreachable", "ocsp": "unreachable"}
    assert [bool(source.succeeded_at) for source in service.store.list_sources()] == [False, True]
    assert service.judge(issued) == "good"
    assert service.judge(issued, datetime.now(UTC) + 2 * HOUR) == "list_missing"


@pytest.mark.parametrize(
    ("reply", "failure"),
    [
        (None, "timeout"),
        ((302, b""), "http_status"),
        ((200, b""), "unreadable"),
        ((200, b"<html>Bao tri</html>"), "unreadable"),
        ((200, bytes(21 * 2**20)), "too_large"),
    ],
    ids=["silent", "redirect", "empty", "page", "huge"],
)
def test_a_bad_reply_is_recorded_and_not_used(online, service, issued, monkeypatch, reply, failure):
    if reply is None:
        monkeypatch.setattr(revocation_fetching, "TIMEOUT_SECONDS", {"crl": 0.2, "ocsp": 0.2})
    online.replies |= {"/crl": reply, "/ocsp": reply}
    assert service.fetch(issued) == {"crl": failure, "ocsp": failure}
    assert "/elsewhere" not in online.asked
    assert service.judge(issued) == "list_missing"


def test_a_download_that_the_authority_did_not_sign_is_not_used(online, service, issued):
    namesake = Authority.root("CA trực tuyến")
    online.replies["/crl"] = 200, namesake.build_crl()
    its_key = x509.Certificate.load(namesake.own.der).public_key
    copy = alter_certificate(online.authority.own, subject_public_key_info=its_key)
    for responder in (namesake.own, issued, IssuedCertificate(copy.certificate, namesake.own.key)):
        online.responder = responder
        assert service.fetch(issued) == {"crl": "not_signed", "ocsp": "not_signed"}
    assert service.judge(issued) == "list_missing"


def test_an_answer_must_be_current_and_know_this_certificate(online, service, issued):
    online.replies["/crl"] = 200, online.authority.build_crl(until=SIGNED_AT)
    for answer, failure in {
        online.answer(issued, 2 * HOUR): "outdated",
        online.answer(issued, known=False): "no_status",
        online.answer(online.issue("Hà Văn B")): "not_signed",
    }.items():
        online.replies["/ocsp"] = 200, answer
        assert service.fetch(issued) == {"crl": "outdated", "ocsp": failure}


def test_an_older_answer_does_not_undo_a_revocation(online, service, issued):
    old = {"/crl": (200, online.authority.build_crl()), "/ocsp": (200, online.answer(issued, HOUR / 2))}
    online.authority.revoke(issued, VALID_FROM)
    service.fetch(issued)
    online.replies |= old
    assert service.fetch(issued) == {"crl": "outdated", "ocsp": "outdated"}
    assert service.judge(issued) == "certificate_revoked"


def test_a_source_is_fetched_again_only_when_it_is_due(online, service, issued):
    service.fetch(issued, online.issue("Hà Văn B"), everything=False)
    service.fetch(issued, everything=False)
    assert sorted(online.asked) == ["/crl", "/ocsp", "/ocsp"]
    listed, answer, _ = service.store.list_sources()
    soon = datetime.now(UTC) + timedelta(minutes=11)
    assert (listed.is_refresh_due(soon), answer.is_refresh_due(soon)) == (False, True)
    assert listed.is_refresh_due(soon + HOUR)
    assert replace(listed, failure="timeout").is_refresh_due(soon)


def test_nobody_is_asked_to_upload_a_list_that_is_being_fetched(online, service, issued):
    now = datetime.now(UTC)
    daily = online.authority.build_crl(now - 20 * HOUR, now + 4 * HOUR)
    online.replies |= {"/crl": (200, daily), "/ocsp": (404, b"")}
    service.fetch(issued)
    (authority,) = iter_authorities(service.trust)
    assert (authority.needs_issuer_or_fresh_crl(now), authority.needs_issuer_or_fresh_crl(now + 3 * HOUR)) == (
        False,
        True,
    )


def test_urls_in_a_certificate_of_an_unknown_authority_are_never_contacted(service):
    with serve_online_authority() as namesake:
        assert service.fetch(namesake.issue("Người lạ")) == {}  # a stranger
    assert namesake.asked == []


def test_a_paper_is_signed_and_checked_by_stored_answers_alone(own_kit, sqlite_database, tmp_path):
    with serve_online_authority(own_kit.authority) as online:
        online.replies["/crl"] = 404, b""
        online.delegate()
        issued = online.issue("Nông Văn A")
        stamping = online.issue("TSA", kind="rsa", stamps_time=True)
        own_kit.save_key(CHAIRMAN, issued)
        service = FetchingService(tmp_path / "entered", sqlite_database, own_kit.root, own_kit.authority)
        own_kit.trust = service.trust
        service.fetch(issued, stamping)
        online.asked.clear()

        with serve_time_stamps(stamping, SIGNED_AT) as stamps:
            signer = build_signer(own_kit, stamps, PadesLevel.LONG_TERM)
            signed = signer.sign(own_kit.paper, SignatureSpec(CHAIRMAN, SIGNATURE, SIGNED_AT), SECRET)
        assert PdfFileReader(BytesIO(signed)).root["/DSS"]["/OCSPs"]
        checker = PadesChecker(service.trust)
        checker.check_added(own_kit.paper, signed, SIGNATURE, (issued.fingerprint,))
        (tmp_path / "signed.pdf").write_bytes(signed)
        for store, error in ((service.store, ""), (None, "certificate_untrusted")):
            examiner = SandboxedExaminer(service.folder, revocation_store=store)
            (facts,) = examiner.examine_signatures(tmp_path / "signed.pdf").signatures
            assert (facts.fault, facts.time_attested) == (error, not error)
        assert online.asked == []
