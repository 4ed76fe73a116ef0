"""The state of each trusted certificate authority, for the administrator and the health checks."""

import asyncio
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from asn1crypto import x509

from suyton.adapters.documents.signing.certificates import require_unrevoked_path
from suyton.adapters.documents.signing.revocation_lists import RevocationList, is_dated_ahead
from suyton.adapters.documents.signing.trust_store import TrustFolder, TrustSnapshot, find_crl_signer, get_common_name
from suyton.domain.decision.certificate_revocation import CRL_REFRESH_INTERVAL, SourceKind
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
        lacks_issuer = bool(self.certified_by)
        has_current_ocsp_response = self.ocsp_to and self.ocsp_to > at
        if has_current_ocsp_response and not lacks_issuer:
            return False

        # The newest CRL is valid from `revocations_from` (None without a CRL) to `revocations_to` (None if unlimited).
        if lacks_issuer or self.revocations_from is None:
            return True
        if self.revocations_to is None:
            return False
        if self.fetched_at and at - self.fetched_at < 2 * CRL_REFRESH_INTERVAL:
            return self.revocations_to <= at
        warning_period = min(CRL_EXPIRY_WARNING, (self.revocations_to - self.revocations_from) / 2)
        return self.revocations_to - warning_period <= at


def iter_authorities(trust: TrustFolder) -> Iterator[Authority]:
    """Describe each authority as of now; not for use in an event loop."""
    snapshot = trust.load_snapshot()
    now = datetime.now(UTC)
    crl_sources = [source for source in trust.list_fetched_sources() if source.kind is SourceKind.CRL]

    for authority in snapshot.authorities:
        name = get_common_name(authority.subject)
        ocsp_to = snapshot.find_next_ocsp_expiry(authority.subject)
        crls = _list_crls_signed_by(authority, snapshot)
        base_crl = _find_newest_base_crl(crls)
        lacks_delta = base_crl and not ocsp_to and _is_delta_missing(base_crl, crls, now)
        fetch_times = [
            source.succeeded_at for source in crl_sources if source.authority == name and source.succeeded_at
        ]

        yield Authority(
            name,
            authority.not_valid_after,
            revocations_from=base_crl.this_update if base_crl else None,
            revocations_to=base_crl.next_update if base_crl else None,
            certified_by=snapshot.find_missing_issuer(authority),
            ocsp_to=ocsp_to,
            fetched_at=max(fetch_times, default=None),
            problem=_find_certificate_problem(authority, snapshot, now) or ("delta_missing" if lacks_delta else ""),
        )


def _list_crls_signed_by(authority: x509.Certificate, snapshot: TrustSnapshot) -> list[RevocationList]:
    return [crl for crl in snapshot.crls if not is_dated_ahead(crl.this_update) and find_crl_signer(crl, [authority])]


def _find_newest_base_crl(crls: Sequence[RevocationList]) -> RevocationList | None:
    base_crls = [crl for crl in crls if not crl.is_delta]
    return max(base_crls, key=lambda crl: crl.this_update, default=None)


def _is_delta_missing(base_crl: RevocationList, crls: Sequence[RevocationList], now: datetime) -> bool:
    return base_crl.names_delta and not any(crl.completes(base_crl, now) for crl in crls)


def _find_certificate_problem(authority: x509.Certificate, snapshot: TrustSnapshot, at: datetime) -> str:
    if authority.not_valid_after < at:
        return "expired"
    try:
        with suppress(CertificateUntrusted):  # a missing issuer or list has a field of its own
            asyncio.run(require_unrevoked_path(authority, snapshot, at, other_certificates=(), crls=()))
    except CertificateRevoked:
        return "revoked"
    return ""
