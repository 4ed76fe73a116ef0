"""The results of verifying the digital signatures in a PDF."""

from dataclasses import dataclass
from datetime import datetime

from suyton.domain import errors


@dataclass(frozen=True)
class SignatureFacts:
    """One signature in a PDF."""

    field: str
    """``Signature`` for the person, ``Seal`` for the office. Other tools may use any name."""
    subject: str
    """The distinguished name of the certificate's owner."""
    fingerprint: str
    intact: bool
    """Whether the signed bytes are unchanged (the digest matches)."""
    valid: bool
    """Whether the signature verifies against the certificate and uses a secure digest algorithm."""
    trusted: bool
    """Whether the certificate chains to a trusted root, and was valid and not revoked."""
    covers_file: bool
    """Whether only allowed changes follow it: the number, later signatures and time stamps."""
    signed_at: datetime | None
    """The signer's local time or, if ``time_attested``, that of a time-stamp authority."""
    time_attested: bool
    level: str
    """``B-B``, ``B-T``, ``B-LT`` or ``B-LTA`` (ETSI EN 319 142-1)."""
    fault: str = ""
    """The error code of the first failed check, such as ``certificate_revoked``."""
    sha256: str = ""
    """SHA-256 hash of the file up to this signature, as the audit log records it."""


@dataclass(frozen=True)
class Examination:
    """The result of verifying a PDF's digital signatures; ``readable`` is False if it is not a PDF."""

    sha256: str
    readable: bool
    signatures: tuple[SignatureFacts, ...] = ()
    whole: bool = False
    """Whether the last signature covers every byte of the file."""
    proof: str = ""
    """The transparency log proof embedded in the file, not yet verified."""

    def check_signatures(self) -> None:
        for signature in self.signatures:
            if signature.fault:
                raise errors.EarlierSignatureInvalid(subject=signature.subject, cause=signature.fault)
