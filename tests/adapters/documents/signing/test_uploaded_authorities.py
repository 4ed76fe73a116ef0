"""Uploaded authorities and revocation lists take effect at once, on every machine.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

from io import BytesIO

import pytest

from suyton.adapters.documents.decision_pdf_rendering import DecisionRenderer
from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.letterheads import IssuingOffices
from suyton.adapters.documents.mirrored_files import MirroredFiles
from suyton.adapters.documents.signing.certificate_authority_status import iter_authorities
from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.signer import PadesSigner
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.adapters.documents.signing.trust_store_uploads import split_authority_file
from suyton.domain.decision.signing_certificates import BoundCertificate
from suyton.domain.documents import DocumentReference
from suyton.ports.documents import SEAL, SIGNATURE, SignatureSpec
from tests.adapters.documents.samples import RENDERER
from tests.adapters.documents.signing.kit import (
    APPEARANCES,
    CHAIRMAN,
    FIELDS,
    SEAL_HOLDER,
    SECRET,
    SIGNED_AT,
    catch_refusal_code,
)


@pytest.mark.slow
def test_a_test_page_is_signed_once_its_authority_is_handed_in(kit, tmp_path):
    store = FolderStore(tmp_path / "documents", 5)
    named = dict[str, DocumentReference]()
    trust = TrustFolder(None, MirroredFiles(store, lambda: named).sync_folder)
    signer = PadesSigner(kit.keys, trust, APPEARANCES)
    checker = PadesChecker(trust)
    papers = DecisionRenderer(RENDERER, FIELDS, IssuingOffices(None), "https://thidua.example.vn")
    assert catch_refusal_code(lambda: signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "certificate_untrusted"

    own = kit.authority.own.der, kit.authority.build_crl()
    for number, content in enumerate((*own, kit.root.own.der)):
        lacking = {authority.name: authority.certified_by for authority in iter_authorities(trust)}
        assert lacking == ({"CA thử nghiệm": "CA gốc thử nghiệm"} if number else {})  # test CA; test root CA
        path = split_authority_file(content, "x")[0].path
        named[path] = store.put(BytesIO(content), "application/octet-stream", "x", "authority")
    for holder, issued, field in ((CHAIRMAN, kit.chairman, SIGNATURE), (SEAL_HOLDER, kit.office, SEAL)):
        page = papers.render_signing_test_page(BoundCertificate(holder, "bac-kan", issued.described, SIGNED_AT))
        signed = signer.sign(page, SignatureSpec(holder, field, SIGNED_AT), SECRET)
        checker.check_added(page, signed, field, (issued.fingerprint,))

    named.clear()
    assert catch_refusal_code(lambda: signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "certificate_untrusted"
