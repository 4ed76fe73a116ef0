"""The state of certificate revocation checks (CRL and OCSP), and when to refresh them."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum

CRL_REFRESH_INTERVAL = timedelta(hours=1)
OCSP_REFRESH_INTERVAL = timedelta(minutes=10)
"""The refresh interval, also after a failure. A response without an expiry is used for 30 minutes."""


class SourceKind(StrEnum):
    CRL = "crl"
    OCSP = "ocsp"


class FetchFailure(StrEnum):
    UNREACHABLE = "unreachable"
    TIMEOUT = "timeout"
    HTTP_STATUS = "http_status"
    TOO_LARGE = "too_large"
    UNREADABLE = "unreadable"
    NOT_SIGNED = "not_signed"
    OUTDATED = "outdated"
    NO_STATUS = "no_status"


@dataclass(frozen=True)
class RevocationSource:
    """A CRL or OCSP URL from a certificate, with the last attempt and last verified response."""

    id: str
    kind: SourceKind
    address: str
    """The URL."""
    authority: str
    """The name of the certificate authority."""
    subject: str = ""
    """The subject of the certificate that an OCSP query is about; empty for a CRL."""
    fingerprint: str = ""
    """For OCSP, that of the certificate that is asked about."""
    tried_at: datetime | None = None
    failure: FetchFailure | None = None
    """Why the last attempt failed. The previous response stays in use until it expires."""
    http_status: int | None = None
    succeeded_at: datetime | None = None
    sha256: str = ""
    """SHA-256 hash of the last verified response."""
    issued_at: datetime | None = None
    valid_to: datetime | None = None
    revoked_at: datetime | None = None

    def is_refresh_due(self, at: datetime) -> bool:
        if self.tried_at is None:
            return True
        outlasts_next_refresh = self.valid_to is not None and self.valid_to > at + OCSP_REFRESH_INTERVAL
        if self.failure is None and not outlasts_next_refresh:
            return True  # renew a short-lived response before it expires
        is_valid_crl = self.kind is SourceKind.CRL and self.failure is None
        return at >= self.tried_at + (CRL_REFRESH_INTERVAL if is_valid_crl else OCSP_REFRESH_INTERVAL)


@dataclass(frozen=True)
class SeenRevocations:
    """The certificate revocations first seen in one CRL or OCSP response. They are never deleted."""

    id: str
    signer: str
    """A hash of the name and key of the authority."""
    issued_at: datetime
    entries: bytes
    """Consecutive CRL entries, as DER."""
