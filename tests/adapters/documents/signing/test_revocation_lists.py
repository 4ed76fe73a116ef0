"""A revocation list is parsed once, however often and by whichever process it is used.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

import os

import pytest
from pyhanko_certvalidator.revinfo import validate_crl

from suyton.adapters.documents.signing import revocation_lists
from suyton.adapters.documents.signing.sandboxed_checker import SandboxedExaminer
from suyton.adapters.documents.signing.trust_store import TrustFolder
from tests.adapters.documents.signing.kit import SEAL_HOLDER, SECRET, SIGNED_AT
from tests.support.papers.pki import VALID_FROM

pytestmark = pytest.mark.slow


@pytest.fixture
def parsed(monkeypatch):
    """The number of entries in each list that this process parses."""
    sizes = []
    parse = revocation_lists._parse_crl

    def counting(der):
        crl = parse(der)
        sizes.append(len(crl.entries))
        return crl

    monkeypatch.setattr(revocation_lists, "_parse_crl", counting)
    return sizes


@pytest.fixture
def signed(own_kit, parsed):
    """A signed paper whose certificate is the last of 2,001 on the list."""
    pdf = own_kit.signed
    own_kit.authority.revoked |= dict.fromkeys(range(1, 2001), VALID_FROM)
    own_kit.revoke(own_kit.chairman, VALID_FROM)
    return pdf


def test_checks_neither_parse_nor_walk_a_list_again(own_kit, signed, parsed, monkeypatch):
    walked = []
    find = validate_crl.find_cert_in_list

    def counting(certificate, issuer, listed, authority):
        walked.append(len(listed["tbs_cert_list"]["revoked_certificates"]))
        return find(certificate, issuer, listed, authority)

    monkeypatch.setattr(validate_crl, "find_cert_in_list", counting)
    for number in range(3):
        (facts,) = own_kit.checker.examine(signed).signatures
        assert facts.fault == "certificate_revoked"
        (own_kit.folder / "trust" / "crls" / f"root{number}.crl").write_bytes(own_kit.root.build_crl())
    TrustFolder(own_kit.folder / "trust").load_snapshot()
    own_kit.signer.ready(SEAL_HOLDER, SECRET, SIGNED_AT)  # not on the list
    assert (parsed.count(2001), max(walked)) == (1, 0)


def test_the_sandboxed_process_is_given_the_parsed_list(own_kit, signed, parsed, tmp_path):
    file = tmp_path / "signed.pdf"
    folder = own_kit.folder / "trust"
    file.write_bytes(signed)
    examiner = SandboxedExaminer(folder)
    assert examiner.examine_signatures(file).signatures[0].fault == "certificate_revoked"

    # The same size and time hide this from the parent. A child that read it would fail.
    listed = folder / "crls" / "1.crl"
    before = listed.stat()
    listed.write_bytes(bytes(before.st_size))
    os.utime(listed, ns=(before.st_atime_ns, before.st_mtime_ns))
    assert examiner.examine_signatures(file).signatures[0].fault == "certificate_revoked"
    assert parsed.count(2001) == 1
