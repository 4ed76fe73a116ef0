"""Which certificates may sign, and the cause that a refusal names."""

from asn1crypto import algos, x509

from suyton.documents.signing.certificates import require_good
from suyton.documents.signing.trust import TrustFolder
from tests.documents.signing.desk import AT, refused
from tests.support.pki import VALID_FROM, Authority, government_chain, lay_trust


def check(issued, folder):
    require_good(x509.Certificate.load(issued.der), TrustFolder(folder).now(), AT)


def test_an_entered_authority_is_trusted_although_its_chain_and_lists_use_sha1(tmp_path):
    root, authority = government_chain()
    signer, dismissed = authority.issue("Nông Văn A", "rsa"), authority.issue("Hà Văn B", "rsa")
    authority.revoke(dismissed, VALID_FROM)
    lay_trust(tmp_path, root, authority)
    assert x509.Certificate.load(signer.der).hash_algo == "sha1"
    check(signer, tmp_path)
    assert refused(lambda: check(dismissed, tmp_path)) == "certificate_revoked"


def test_md5_is_refused_even_from_an_entered_authority(tmp_path):
    root = Authority.root("CA cũ", "md5")
    lay_trust(tmp_path, root)
    assert refused(lambda: check(root.issue("Nông Văn A"), tmp_path)) == "certificate_untrusted"


def test_sha1_is_not_allowed_as_the_digest_of_a_document():
    policy = TrustFolder(None).now().context(AT).algorithm_policy
    assert not policy.digest_algorithm_allowed(algos.DigestAlgorithm({"algorithm": "sha1"}), AT)
