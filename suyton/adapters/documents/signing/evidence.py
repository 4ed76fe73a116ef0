"""Extracts and verifies the signatures in a PDF, before the signer's trust is evaluated."""

import asyncio
import hashlib
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from io import BytesIO

from asn1crypto import crl, x509
from pyhanko.pdf_utils.misc import PdfError
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.validation import EmbeddedPdfSignature, async_validate_pdf_signature, async_validate_pdf_timestamp
from pyhanko.sign.validation.dss import DocumentSecurityStore
from pyhanko.sign.validation.errors import SignatureValidationError
from pyhanko.sign.validation.generic_cms import extract_tst_data_iter
from pyhanko.sign.validation.settings import KeyUsageConstraints
from pyhanko.sign.validation.status import SignatureCoverageLevel, SignatureStatus

from suyton.adapters.documents.signing.allowed_additions import only_adds
from suyton.adapters.documents.signing.contents import gap_holds_only_signature
from suyton.adapters.documents.signing.number_fields import FILLED_IN, read_proof_field
from suyton.adapters.documents.signing.revocation import is_unrevoked
from suyton.adapters.documents.signing.trust import TrustSnapshot

_ANY_USE = KeyUsageConstraints(key_usage=set())
"""Key usage is checked later, together with the certificate."""

_WEAK_DIGESTS = {"sha1": "SHA-1", "md5": "MD5", "md2": "MD2"}
"""Hash functions with known collisions: a signature over one proves nothing."""


@dataclass(frozen=True)
class SignatureEvidence:
    """The verification results of one signature, without trust in its signer.

    ``signed_at`` comes from a trusted time stamp if ``stamped``, else from the signer's clock.
    """

    field: str
    certificate: x509.Certificate
    others: tuple[x509.Certificate, ...]
    crls: tuple[crl.CertificateList, ...]
    intact: bool
    valid: bool
    covers_file: bool
    signed_at: datetime | None
    stamped: bool
    level: str
    weak_digest: str = ""
    """The name of the hash function with which the document was signed, if it is a broken one."""


def read_proof_and_hashes(pdf: bytes) -> tuple[str, set[str]]:
    """Return a paper's transparency log proof, and the file's hash as of each signature.

    A crafted file can raise PdfError or other errors.
    """
    file = SignedFile(pdf, PdfFileReader(BytesIO(pdf)))
    return read_proof_field(file.reader), set(map(file.hash_through, file.signatures))


@dataclass(frozen=True)
class SignedFile:
    """A PDF's bytes together with its parser. Methods raise PdfError for an invalid PDF."""

    pdf: bytes
    reader: PdfFileReader

    @property
    def signatures(self) -> list[EmbeddedPdfSignature]:
        """The signatures of people and offices, oldest first, without document time stamps."""
        return list(self.reader.embedded_regular_signatures)

    def is_whole(self) -> bool:
        """Return whether the last signature or document time stamp covers every byte."""
        every = self.reader.embedded_signatures
        if not every:
            return False
        last = every[-1]
        covers = last.evaluate_signature_coverage() is SignatureCoverageLevel.ENTIRE_FILE
        return covers and gap_holds_only_signature(self.pdf, last)

    def hash_through(self, signature: EmbeddedPdfSignature) -> str:
        """Return the SHA-256 of the file up to the end of this signature's revision."""
        _, _, after, rest = (int(number) for number in signature.byte_range)
        return hashlib.sha256(self.pdf[: after + rest]).hexdigest()

    def evidence(self, signature: EmbeddedPdfSignature, trusted: TrustSnapshot) -> SignatureEvidence:
        """Verify one signature. Raises ValueError if it is too broken to identify a signer."""
        intact, valid, stamped_at = self._validate(signature, trusted)
        crls = self._crls()
        return SignatureEvidence(
            field=signature.field_name,
            certificate=signature.signer_cert,
            others=tuple(signature.other_embedded_certs),
            crls=crls,
            intact=intact and gap_holds_only_signature(self.pdf, signature),
            valid=valid,
            covers_file=self._covers(signature),
            signed_at=stamped_at or signature.self_reported_timestamp,
            stamped=stamped_at is not None,
            level=self._level(signature, trusted, stamped=stamped_at is not None, proven=bool(crls)),
            weak_digest=_find_weak_digest(signature),
        )

    def _validate(self, signature: EmbeddedPdfSignature, trusted: TrustSnapshot) -> tuple[bool, bool, datetime | None]:
        """Return whether the signature is intact and valid, and its trusted time stamp if any."""
        at = _stamp_of(signature) or signature.self_reported_timestamp
        if at is None:
            return False, False, None
        context = trusted.context(at, signature.other_embedded_certs)
        try:
            status = asyncio.run(
                async_validate_pdf_signature(signature, context, skip_diff=True, key_usage_settings=_ANY_USE)
            )
        except (SignatureValidationError, PdfError):
            return False, False, None
        stamp = status.timestamp_validity
        attested = stamp is not None and self._is_trusted_stamp(stamp, trusted, at)
        return status.intact, status.valid, stamp.timestamp if stamp and attested else None

    def _covers(self, signature: EmbeddedPdfSignature) -> bool:
        """Return whether only the number, date, signatures and time stamps were added later."""
        coverage = signature.evaluate_signature_coverage()
        if coverage is SignatureCoverageLevel.ENTIRE_FILE:
            return True
        if coverage is not SignatureCoverageLevel.ENTIRE_REVISION:
            return False
        revision = signature.signed_revision
        return only_adds(
            self.reader, revision, self._fillable_after(revision), signature.fieldmdp, signature.docmdp_level
        )

    def _fillable_after(self, revision: int) -> set[str]:
        """Return the fillable fields still empty at a revision; not all tools honour locks."""
        root = self.reader.get_historical_root(revision)
        # The form exists: the signature was found in one of its fields.
        fields = [reference.get_object() for reference in root["/AcroForm"]["/Fields"]]
        return {str(field.get("/T")) for field in fields if "/V" not in field} & set(FILLED_IN)

    def _crls(self) -> tuple[crl.CertificateList, ...]:
        store = DocumentSecurityStore.read_dss(self.reader) if "/DSS" in self.reader.root else None
        streams = store.crls if store is not None else ()
        return tuple(crl.CertificateList.load(one.get_object().data) for one in streams)

    def _level(self, signature: EmbeddedPdfSignature, trusted: TrustSnapshot, *, stamped: bool, proven: bool) -> str:
        if not stamped:
            return "B-B"
        if not proven:
            return "B-T"
        later = [
            proof
            for proof in self.reader.embedded_timestamp_signatures
            if proof.signed_revision > signature.signed_revision
        ]
        return "B-LTA" if any(self._attests(proof, trusted) for proof in later) else "B-LT"

    def _attests(self, stamp: EmbeddedPdfSignature, trusted: TrustSnapshot) -> bool:
        """Return whether a document time stamp is valid and from a trusted authority."""
        content = stamp.signed_data["encap_content_info"]["content"]
        at = content.parsed["gen_time"].native
        context = trusted.context(at, stamp.other_embedded_certs)
        try:
            status = asyncio.run(async_validate_pdf_timestamp(stamp, context, skip_diff=True))
        except (SignatureValidationError, PdfError):
            return False
        return self._is_trusted_stamp(status, trusted, at) and gap_holds_only_signature(self.pdf, stamp)

    def _is_trusted_stamp(self, stamp: SignatureStatus, trusted: TrustSnapshot, at: datetime) -> bool:
        """Return whether a time stamp is valid, and its authority trusted and not revoked."""
        path = stamp.validation_path
        if not (stamp.intact and stamp.valid and stamp.trusted and path):
            return False
        return is_unrevoked(path, trusted, at, self._crls())


def _find_weak_digest(signature: EmbeddedPdfSignature) -> str:
    """Return the name of a broken hash function that the signature uses, or "".

    The hash functions of its certificates are not checked here.
    """
    used = [signature.md_algorithm]
    with suppress(ValueError):  # plain RSA names no hash function of its own
        used.append(signature.signer_info["signature_algorithm"].hash_algo)
    if signature.sig_object.get("/SubFilter") == "/adbe.pkcs7.sha1":
        used.append("sha1")
    return next((_WEAK_DIGESTS[one] for one in used if one in _WEAK_DIGESTS), "")


def _stamp_of(signature: EmbeddedPdfSignature) -> datetime | None:
    """Return the unverified time in the signature's time stamp."""
    for stamp in extract_tst_data_iter(signature.signer_info, signed=False):
        at = stamp["encap_content_info"]["content"].parsed["gen_time"].native
        if isinstance(at, datetime):
            return at
    return None
