"""Which certificates may sign, and the cause that a refusal names.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from datetime import timedelta

import pytest
from asn1crypto import algos, crl, x509

from suyton.adapters.documents.signing.certificates import require_valid_certificate
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.domain.errors import CertificateUntrusted
from suyton.wording import LANGUAGES, Wording
from tests.adapters.documents.signing.kit import CHAIRMAN, SECRET, SIGNED_AT, catch_refusal_code
from tests.support.papers.pki import (
    VALID_FROM,
    VALID_TO,
    Authority,
    alter_certificate,
    build_government_chain,
    write_trust,
)

pytestmark = pytest.mark.slow

YESTERDAY = SIGNED_AT - timedelta(days=1)


def check(issued, folder, crls=()):
    require_valid_certificate(
        x509.Certificate.load(issued.der), TrustFolder(folder).load_snapshot(), SIGNED_AT, crls=crls
    )


def find_cause(issued, folder, crls=()):
    with pytest.raises(CertificateUntrusted) as refusal:
        check(issued, folder, crls)
    facts = refusal.value.facts
    assert all(Wording.load().has_message(language, f"distrust.{facts['cause']}") for language in LANGUAGES)
    return facts["cause"], facts["authority"]


@pytest.fixture
def root():
    return Authority.root("Gốc")


@pytest.fixture
def authority(root, tmp_path):
    """Return a certificate authority below `root`; both are in the trust folder ``tmp_path``."""
    below = root.create_sub_authority("CA")
    write_trust(tmp_path, root, below)
    return below


def test_an_entered_authority_is_trusted_although_its_chain_and_lists_use_sha1(tmp_path):
    root, authority = build_government_chain()
    signer = authority.issue("Nông Văn A", "rsa")
    dismissed = authority.issue("Hà Văn B", "rsa")
    authority.revoke(dismissed, VALID_FROM)
    write_trust(tmp_path, root, authority)
    assert x509.Certificate.load(signer.der).hash_algo == "sha1"
    check(signer, tmp_path)
    assert catch_refusal_code(lambda: check(dismissed, tmp_path)) == "certificate_revoked"


def test_md5_is_refused_even_from_an_entered_authority(tmp_path):
    root = Authority.root("CA cũ", "md5")
    write_trust(tmp_path, root)
    assert find_cause(root.issue("A"), tmp_path) == ("weak_algorithm", "CA cũ")  # old CA
    root.digest = "sha1"
    assert find_cause(root.issue("A"), tmp_path) == ("list_invalid", "CA cũ")


def test_sha1_is_not_allowed_as_the_digest_of_a_document():
    policy = TrustFolder(None).load_snapshot().build_path_context(SIGNED_AT).algorithm_policy
    assert not policy.digest_algorithm_allowed(algos.DigestAlgorithm({"algorithm": "sha1"}), SIGNED_AT)


@pytest.mark.parametrize(
    ("missing", "cause"),
    [
        ("intermediates/1.pem", ("issuer_unknown", "CA")),
        ("roots/0.pem", ("chain_incomplete", "Gốc")),  # root
        ("crls/1.crl", ("list_missing", "CA")),
    ],
)
def test_a_missing_file_is_named(authority, tmp_path, missing, cause):
    (tmp_path / missing).unlink()
    assert find_cause(authority.issue("A"), tmp_path) == cause


def test_an_authority_of_the_same_name_with_another_key_is_named(root, authority, tmp_path):
    assert find_cause(root.create_sub_authority("CA").issue("A"), tmp_path) == ("other_key", "CA")


def test_an_altered_certificate_is_named(authority, tmp_path):
    forged = alter_certificate(authority.issue("A"), serial_number=7)
    assert find_cause(forged, tmp_path) == ("bad_signature", "CA")


def test_an_expired_authority_is_named(root, tmp_path):
    expired = Authority(root.issue("CA", valid_to=YESTERDAY, is_ca=True))
    write_trust(tmp_path, root, expired)
    assert find_cause(expired.issue("A"), tmp_path) == ("authority_expired", "CA")


def test_a_certificate_that_is_not_for_signing_is_named(authority, tmp_path):
    assert find_cause(authority.issue("A", is_ca=True), tmp_path) == ("key_usage", "CA")


def test_a_signer_cannot_act_as_an_authority(root, tmp_path):
    signer = Authority(root.issue("Người ký"))
    write_trust(tmp_path, root, signer)
    assert find_cause(signer.issue("A"), tmp_path) == ("path_invalid", "Người ký")  # signer


def test_an_expired_or_foreign_list_is_named(root, authority, tmp_path):
    issued = authority.issue("A")
    file = tmp_path / "crls" / "1.crl"
    file.write_bytes(authority.build_crl(until=YESTERDAY))
    assert find_cause(issued, tmp_path) == ("list_expired", "CA")
    file.write_bytes(root.create_sub_authority("CA").build_crl())
    assert find_cause(issued, tmp_path) == ("list_invalid", "CA")


def test_a_list_from_which_an_entry_was_removed_is_not_believed(authority, tmp_path):
    issued = authority.issue("A")
    other = authority.issue("B")
    authority.revoke(issued, VALID_FROM)
    forged = crl.CertificateList.load(authority.build_crl())
    (entry,) = forged["tbs_cert_list"]["revoked_certificates"]
    entry["user_certificate"] = other.certificate.serial_number
    (tmp_path / "crls" / "1.crl").write_bytes(forged.dump(force=True))
    assert find_cause(issued, tmp_path) == ("list_invalid", "CA")


def test_a_list_in_a_signed_file_cannot_borrow_the_signature_of_an_expired_one(authority, tmp_path):
    expired = authority.build_crl(VALID_FROM + timedelta(days=1), YESTERDAY)
    (tmp_path / "crls" / "1.crl").write_bytes(expired)
    forged = crl.CertificateList.load(authority.build_crl(until=VALID_TO))
    forged["signature"] = crl.CertificateList.load(expired).signature
    assert find_cause(authority.issue("A"), tmp_path, [forged])[1] == "CA"


def test_a_revoked_authority_takes_its_certificates_with_it(root, authority, tmp_path):
    root.revoke(authority.own, YESTERDAY)
    write_trust(tmp_path, root, authority)
    assert catch_refusal_code(lambda: check(authority.issue("A"), tmp_path)) == "certificate_revoked"


def test_a_refusal_to_sign_names_the_missing_revocation_list_as_its_cause(own_kit):
    (own_kit.folder / "trust" / "crls" / "1.crl").unlink()
    with pytest.raises(CertificateUntrusted) as refusal:
        own_kit.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)
    assert refusal.value.facts["cause"] == "list_missing"
