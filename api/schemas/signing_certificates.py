"""Response models for certificates and their revocation."""

from collections.abc import Mapping
from dataclasses import dataclass

from suyton.domain.audit import Receipt
from suyton.domain.decision.certificate_revocation import RevocationSource
from suyton.domain.decision.signing_certificates import BoundCertificate


@dataclass(frozen=True)
class CertificateProblem:
    """The error with which signing with this certificate would be refused now."""

    code: str
    detail: str
    facts: Mapping[str, str]


@dataclass(frozen=True)
class CertificateShown(BoundCertificate):
    """A bound certificate, with the result of validating its path now."""

    problem: CertificateProblem | None = None


@dataclass(frozen=True)
class BindingReceipt(Receipt):
    """The receipt for linking a signing certificate to its holder, with any problem that would stop it signing."""

    problem: CertificateProblem | None = None


@dataclass(frozen=True)
class RevocationFetching:
    """Whether the caller's province fetches revocation data, and each source's status."""

    is_fetching: bool
    sources: tuple[RevocationSource, ...]
