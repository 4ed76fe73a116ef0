"""What certificate authorities answered when the service asked them for revocations."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum

LIST_INTERVAL = timedelta(hours=1)
OCSP_INTERVAL = timedelta(minutes=10)
"""Also the pause after a failure. An answer that names no end is used for 30 minutes."""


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
    """An address that a certificate names, with the last attempt and the last verified answer."""

    id: str
    kind: SourceKind
    address: str
    authority: str
    subject: str = ""
    """Whose certificate an OCSP responder is asked about; empty for a list."""
    fingerprint: str = ""
    tried_at: datetime | None = None
    failure: FetchFailure | None = None
    """Why the last attempt failed. The answer before it stays in use until it expires."""
    http_status: int | None = None
    succeeded_at: datetime | None = None
    sha256: str = ""
    """Of the last verified answer."""
    issued_at: datetime | None = None
    valid_to: datetime | None = None
    revoked_at: datetime | None = None

    def is_due(self, at: datetime) -> bool:
        """Say whether it is time to ask again."""
        if self.tried_at is None:
            return True
        lasts = self.valid_to is not None and self.valid_to > at + OCSP_INTERVAL
        if self.failure is None and not lasts:
            return True  # a short-lived answer is renewed before it leaves a gap
        is_list = self.kind is SourceKind.CRL and self.failure is None
        return at >= self.tried_at + (LIST_INTERVAL if is_list else OCSP_INTERVAL)
