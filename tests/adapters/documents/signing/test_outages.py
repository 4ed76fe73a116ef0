"""A check that cannot load the trust store gives no verdict on the file.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from unittest.mock import Mock

import pytest
from sqlalchemy.exc import OperationalError

from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.sandboxed_checker import SandboxedExaminer
from suyton.adapters.documents.signing.signer import PadesSigner
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.domain.errors import CheckerBusy, StoreUnavailable
from suyton.ports.documents import SIGNATURE
from tests.adapters.documents.signing.kit import APPEARANCES, CHAIRMAN, SECRET, SIGNED_AT

OUTAGES = [OperationalError("SELECT", None, ConnectionError()), StoreUnavailable()]


@pytest.mark.parametrize("outage", OUTAGES, ids=["database", "store"])
def test_an_outage_is_no_finding_about_the_file(kit, outage):
    checker = PadesChecker(TrustFolder(kit.folder / "trust", Mock(side_effect=outage)))
    with pytest.raises(type(outage)):
        checker.examine(kit.signed)


def test_an_outage_that_begins_during_the_check_breaks_no_signature(kit):
    checker = PadesChecker(TrustFolder(kit.folder / "trust", Mock(side_effect=[None, *OUTAGES])))
    assert checker.check_added(kit.paper, kit.signed, SIGNATURE, (kit.chairman.fingerprint,)).trusted


def test_with_an_unreadable_authority_every_check_asks_to_try_again(kit, tmp_path):
    (tmp_path / "roots").mkdir()
    (tmp_path / "roots" / "half.crt").write_bytes(b"0\x03abc")
    (file := tmp_path / "signed.pdf").write_bytes(kit.signed)
    trust = TrustFolder(tmp_path)
    for check in (
        lambda: SandboxedExaminer(tmp_path).examine_signatures(file),
        lambda: PadesChecker(trust).examine(kit.signed),
        lambda: PadesChecker(trust).check_added(kit.paper, kit.signed, SIGNATURE, ()),
        lambda: PadesSigner(kit.keys, trust, APPEARANCES).ready(CHAIRMAN, SECRET, SIGNED_AT),
    ):
        with pytest.raises(CheckerBusy, match="signatures_unchecked"):
            check()
