"""The state of each trusted certificate authority, for the administrator and the health checks."""

import asyncio
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from asn1crypto import x509

from suyton.adapters.documents.signing.certificates import require_unrevoked_path
from suyton.adapters.documents.signing.revocation_lists import is_dated_ahead
from suyton.adapters.documents.signing.trust import TrustFolder, TrustSnapshot, find_crl_signer, get_common_name
from suyton.domain.decision.revocation import CRL_REFRESH_INTERVAL, SourceKind
from suyton.domain.errors import CertificateRevoked, CertificateUntrusted

CRL_EXPIRY_WARNING = timedelta(days=7)


@dataclass(frozen=True)
class Authority:
    """A trusted certificate authority and the state of its revocation data."""

    name: str
    valid_to: datetime
    revocations_from: datetime | None
    """The issue time of its latest revocation list; None if it has no list."""
    revocations_to: datetime | None
    certified_by: str = ""
    """The name of a missing authority above it; empty if the chain reaches a root."""
    ocsp_to: datetime | None = None
    """The earliest expiry of its current OCSP responses. An authority that has one needs no list."""
    fetched_at: datetime | None = None
    """The time of the last successful fetch of its list. While fetching works, nobody has to upload the next one."""
    problem: str = ""
    """The cause that blocks signing although it has a list: `revoked`, `expired` or `delta_missing`; else empty."""

    def needs_issuer_or_fresh_crl(self, at: datetime) -> bool:
        """Return whether the authority's issuer or CRL is missing, or the CRL expires soon after ``at``.

        A short-lived CRL counts as expiring soon once half its validity has passed. An automatically fetched CRL is
        reported only once it has expired.
        """
        if self.ocsp_to and self.ocsp_to > at and not self.certified_by:
            return False
        if self.certified_by or self.revocations_from is None:
            return True
        if self.revocations_to is None:
            return False
        if self.fetched_at and at - self.fetched_at < 2 * CRL_REFRESH_INTERVAL:
            return self.revocations_to <= at
        notice = min(CRL_EXPIRY_WARNING, (self.revocations_to - self.revocations_from) / 2)
        return self.revocations_to - notice <= at


def iter_authorities(trust: TrustFolder) -> Iterator[Authority]:
    """Describe each authority as of now; not for use in an event loop."""
    trusted = trust.load_snapshot()
    now = datetime.now(UTC)
    sources = [one for one in trust.list_fetched_sources() if one.kind is SourceKind.CRL]
    for authority in trusted.authorities:
        name = get_common_name(authority.subject)
        ocsp_to = trusted.find_next_ocsp_expiry(authority.subject)
        own = [one for one in trusted.crls if not is_dated_ahead(one.this_update) and find_crl_signer(one, [authority])]
        base = max((one for one in own if not one.is_delta), key=lambda one: one.this_update, default=None)
        lacks_delta = base and base.names_delta and not ocsp_to and not any(one.completes(base, now) for one in own)
        yield Authority(
            name,
            authority.not_valid_after,
            revocations_from=base.this_update if base else None,
            revocations_to=base.next_update if base else None,
            certified_by=trusted.find_missing_issuer(authority),
            ocsp_to=ocsp_to,
            fetched_at=max(
                (one.succeeded_at for one in sources if one.authority == name and one.succeeded_at), default=None
            ),
            problem=_find_certificate_problem(authority, trusted, now) or ("delta_missing" if lacks_delta else ""),
        )


def _find_certificate_problem(authority: x509.Certificate, trusted: TrustSnapshot, at: datetime) -> str:
    if authority.not_valid_after < at:
        return "expired"
    try:
        with suppress(CertificateUntrusted):  # a missing issuer or list has a field of its own
            asyncio.run(require_unrevoked_path(authority, trusted, at, (), ()))
    except CertificateRevoked:
        return "revoked"
    return ""
