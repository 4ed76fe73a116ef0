"""Papers of plain lines below an empty page, for tests that are not about PDF.

A prepared paper says what it is; a signature is one more line, made by a certificate. It is honest:
an altered paper, another's certificate, a wrong secret are noticed as they are with the real ones.
"""

import hashlib
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta

from suyton.adapters.persistence.database import Database
from suyton.domain.decision.signature_check_results import Examination, SignatureFacts
from suyton.domain.decision.signing_certificates import BoundCertificate, Certificate, seal_holder_id
from suyton.domain.decision.state import Decision
from suyton.domain.errors import (
    CertificateExpired,
    CertificateRevoked,
    CertificateUntrusted,
    DocumentAltered,
    KeyMissing,
    NotSigned,
    WrongCertificate,
    WrongSecret,
)
from suyton.domain.rules.rulebook import Rulebook
from suyton.ports import DocumentStore, Paperwork, SignatureSpec
from tests.factories.held_files import HeldFiles
from tests.support.people import ADMINISTRATOR, LONG_AGO

SECRET = "suyton-demo"
HOLDERS = ("pho-chu-tich", "pho-chu-tich-2", "chu-tich", seal_holder_id("bac-kan"))

EMPTY_PAGE = """%PDF-1.4
1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
2 0 obj <</Type/Pages/Kids[3 0 R]/Count 1>> endobj
3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]>> endobj
trailer <</Root 1 0 R>>
%%EOF"""


def build_plain_pdf(said: str = "", *, size: int = 0) -> bytes:
    """Build a small PDF with this text in a comment, padded to ``size`` bytes."""
    start = EMPTY_PAGE.removesuffix("%%EOF").encode()
    end = b"\n%%EOF"
    comment = b"%" + said.encode()
    return start + comment.ljust(size - len(start) - len(end), b"x") + end


def build_certificate_for(holder: str) -> Certificate:
    """The certificate that belongs to a holder."""
    fingerprint = hashlib.sha256(holder.encode()).hexdigest()
    return Certificate(
        fingerprint=fingerprint,
        subject=f"CN={holder}",
        issuer="CN=plain",
        serial="1",
        valid_from=LONG_AGO,
        valid_to=LONG_AGO + timedelta(days=40_000),
    )


def bound_to(holder: str) -> BoundCertificate:
    """Bound in Bắc Kạn since long ago."""
    return BoundCertificate(holder, "bac-kan", build_certificate_for(holder), LONG_AGO)


class PlainPapers:
    """The DecisionPapers port."""

    def prepare(self, decision: Decision, rulebook: Rulebook, refers_on: date | None, at: datetime) -> bytes:
        names = [recipient.corrected_name or recipient.honoured_name for recipient in decision.current_recipients]
        lines = [EMPTY_PAGE, decision.title, decision.award_id, *names]
        return "\n".join([*lines, f"{decision.total_vnd} {refers_on or ''}", ""]).encode()

    def render_signing_test_page(self, bound: BoundCertificate) -> bytes:
        return f"{EMPTY_PAGE}\n{bound.holder}\n".encode()

    def fill(self, decision: Decision, signed: bytes, proof: str = "") -> bytes:
        return signed + f"Số: {decision.number}, ngày {decision.dated_on}\n".encode()


class PlainSigner:
    """The Signer port."""

    def ready(self, holder: str, secret: str, at: datetime) -> Certificate:
        if holder not in HOLDERS:
            raise KeyMissing(holder=holder)
        if secret != SECRET:
            raise WrongSecret(holder=holder)
        return build_certificate_for(holder)

    def sign(self, pdf: bytes, spec: SignatureSpec, secret: str) -> bytes:
        own = self.ready(spec.holder, secret, spec.at)
        return add_signature(pdf, spec.field_name, own.fingerprint)


@dataclass
class PlainChecker:
    """The SignatureChecker port. ``troubles`` names what is wrong with a certificate by fingerprint."""

    troubles: dict[str, type[Exception]] = field(default_factory=dict)

    def check_added(
        self, before: bytes, after: bytes, field_name: str, fingerprints: tuple[str, ...]
    ) -> SignatureFacts:
        if after == before:
            raise NotSigned(field=field_name)
        line = after[len(before) :].decode(errors="replace")
        words = line.split()
        if not after.startswith(before) or len(words) != 3 or words[:2] != ["Signed:", field_name]:
            raise DocumentAltered()
        subject = next((holder for holder in HOLDERS if build_certificate_for(holder).fingerprint == words[2]), "?")
        if words[2] not in fingerprints:
            raise WrongCertificate(subject=subject)
        if trouble := self.troubles.get(words[2]):
            raise _trouble(trouble, build_certificate_for(subject))
        return SignatureFacts(
            field=field_name,
            subject=subject,
            fingerprint=words[2],
            intact=True,
            valid=True,
            trusted=True,
            covers_file=True,
            signed_at=None,
            time_attested=False,
            level="B-B",
        )

    def examine(self, pdf: bytes) -> Examination:
        return Examination(hashlib.sha256(pdf).hexdigest(), readable=True)


def add_signature(pdf: bytes, field_name: str, fingerprint: str) -> bytes:
    """The paper with one more signature."""
    return pdf + f"Signed: {field_name} {fingerprint}\n".encode()


def _trouble(kind: type[Exception], certificate: Certificate) -> Exception:
    subject = certificate.subject
    if kind is CertificateExpired:
        return CertificateExpired(
            subject=subject, valid_from=certificate.valid_from.isoformat(), valid_to=certificate.valid_to.isoformat()
        )
    if kind is CertificateRevoked:
        return CertificateRevoked(subject=subject, revoked_at=certificate.valid_from.isoformat())
    return CertificateUntrusted(
        subject=subject, issuer=certificate.issuer, cause="issuer_unknown", authority=certificate.issuer
    )


def build_plain_paperwork(store: DocumentStore | None = None) -> Paperwork:
    """All of it, over a store of its own unless one is given."""
    return Paperwork(PlainPapers(), PlainSigner(), PlainChecker(), store or HeldFiles())


def bind_plain(database: Database) -> None:
    """Bind the certificates of everyone who signs here. Repeating it changes nothing."""
    for holder in HOLDERS:
        database.certificates.bind(bound_to(holder), ADMINISTRATOR, holder, LONG_AGO)
