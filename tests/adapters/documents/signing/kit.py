"""A signing kit for tests: a certificate authority, two keys, and a paper at each stage."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import cached_property
from pathlib import Path
from unittest.mock import patch

import pytest
from pyhanko.sign.fields import FieldMDPAction, FieldMDPSpec

from suyton.adapters.documents.signing.appearance import AppearanceRenderer
from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.keys import KeyRing
from suyton.adapters.documents.signing.number_fields import FILLABLE_FIELDS, SIGNATURE_FIELD_LOCKS, NumberFields
from suyton.adapters.documents.signing.signer import PadesSigner
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.adapters.documents.typst_rendering import RenderedPdf, TypstRenderer
from suyton.domain.decision.signature_check_results import SignatureFacts
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import DomainError
from suyton.ports.documents import SEAL, SIGNATURE, SignatureSpec
from tests.papers.samples import GRANT, build_paper_content
from tests.support.papers.pki import Authority, IssuedCertificate, write_keys, write_trust

CHAIRMAN = "chu-tich"
"""The holder of the signer's key."""
SEAL_HOLDER = "seal:bac-kan"
"""The holder of the province's seal."""
SECRET = "mật khẩu 2024"
"""The password of both keys."""
ON_TOKEN = "pho-chu-tich"
"""The holder of a key on a hardware token."""
SIGNED_AT = datetime(2024, 1, 5, 2, 30, tzinfo=UTC)
NUMBER_GIVEN = "2051/QĐ-UBND"
DATE_LINE = "Bắc Kạn, ngày 05 tháng 01 năm 2024"

APPEARANCES = AppearanceRenderer(system_fonts=False)
FIELDS = NumberFields(APPEARANCES)


def render_decision() -> RenderedPdf:
    return TypstRenderer(system_fonts=False).render(DocumentKind.DECISION, build_paper_content(GRANT), SIGNED_AT)


def add_fields_as_released() -> bytes:
    """Add the fields as version 1.0 did: the signature field locks all that it does not name."""
    lock = FieldMDPSpec(FieldMDPAction.EXCLUDE, [*FILLABLE_FIELDS, SEAL])
    with patch.dict(SIGNATURE_FIELD_LOCKS, {SIGNATURE: lock}):
        return FIELDS.add_empty_fields(render_decision())


def catch_refusal_code(act: Callable[[], object]) -> str:
    """Call the function, which must be refused, and return the refusal's code."""
    with pytest.raises(DomainError) as refusal:
        act()
    return refusal.value.code


@dataclass
class SigningKit:
    """``keys`` and ``trust`` are subfolders of ``folder``; certificates chain to ``root``."""

    folder: Path

    def __post_init__(self) -> None:
        self.root = Authority.root("CA gốc thử nghiệm")
        self.authority = self.root.create_sub_authority("CA thử nghiệm")
        self.chairman = self.authority.issue("Nông Văn A")
        self.office = self.authority.issue("Ủy ban nhân dân tỉnh Bắc Kạn", "rsa")
        self.trust = TrustFolder(write_trust(self.folder / "trust", self.root, self.authority))
        self.save_key(CHAIRMAN, self.chairman)
        self.save_key(SEAL_HOLDER, self.office)
        self.keys = KeyRing(self.folder / "keys")
        self.signer = PadesSigner(self.keys, self.trust, APPEARANCES)
        self.checker = PadesChecker(self.trust)

    def save_key(self, holder: str, issued: IssuedCertificate) -> None:
        write_keys(self.folder / "keys", {holder: issued}, SECRET)

    def sign_as(self, holder: str, pdf: bytes, at: datetime = SIGNED_AT) -> bytes:
        """Sign the PDF with the holder's key, in the field of the seal or of the signature."""
        field = SEAL if holder == SEAL_HOLDER else SIGNATURE
        return self.signer.sign(pdf, SignatureSpec(holder, field, at), SECRET)

    def sign_as_any_holder(self, holder: str, pdf: bytes, secret: str) -> bytes:
        """By any holder in the person's place."""
        return self.signer.sign(pdf, SignatureSpec(holder, SIGNATURE, SIGNED_AT), secret)

    def check(self, after: bytes, by: IssuedCertificate | None = None) -> SignatureFacts:
        """As for the person's signature on the prepared paper."""
        fingerprint = (by or self.chairman).fingerprint
        return self.checker.check_added(self.paper, after, SIGNATURE, (fingerprint,))

    def revoke(self, issued: IssuedCertificate, at: datetime) -> None:
        """The authority's new list is in the folder."""
        self.authority.revoke(issued, at)
        write_trust(self.folder / "trust", self.root, self.authority)

    @cached_property
    def paper(self) -> bytes:
        """A decision's unsigned PDF, with empty fields for its number and date."""
        return FIELDS.add_empty_fields(render_decision())

    @cached_property
    def signed(self) -> bytes:
        """`paper` with the chairman's signature."""
        return self.sign_as(CHAIRMAN, self.paper)

    @cached_property
    def numbered(self) -> bytes:
        """`signed` with its number and date filled in."""
        return FIELDS.fill_number_and_date(self.signed, NUMBER_GIVEN, DATE_LINE)

    @cached_property
    def sealed(self) -> bytes:
        """`numbered` with the province's seal, as it is issued."""
        return self.sign_as(SEAL_HOLDER, self.numbered)
