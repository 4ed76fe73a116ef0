"""Checks a validated certificate path against revocation lists and stored OCSP responses."""

import asyncio
from collections.abc import Iterable
from datetime import datetime

from asn1crypto import crl, x509
from pyhanko_certvalidator import ValidationContext
from pyhanko_certvalidator.errors import CRLValidationError, RevokedError
from pyhanko_certvalidator.path import ValidationPath
from pyhanko_certvalidator.revinfo.validate_crl import verify_crl
from pyhanko_certvalidator.util import get_declared_revinfo

from suyton.adapters.documents.signing.revocation_lists import RevocationList, parse_crl_cached
from suyton.adapters.documents.signing.trust import TrustSnapshot, get_common_name
from suyton.domain.errors import CertificateRevoked, CertificateUntrusted


async def require_unrevoked(
    path: ValidationPath,
    trusted: TrustSnapshot,
    at: datetime,
    others: Iterable[x509.Certificate] = (),
    crls: Iterable[crl.CertificateList] = (),
) -> None:
    """Raise CertificateRevoked or CertificateUntrusted unless the path was good at ``at``.

    The last certificate needs a current CRL or OCSP response. An authority above it needs one only
    if its certificate has a URL for it. A revocation by either source counts.
    """
    chain = list(path.iter_certs(include_root=False))
    lists = (*trusted.crls, *_parse_embedded_crls(crls))
    context = trusted.build_crl_context(at, others, lists, chain)
    for certificate in chain:
        answers = trusted.list_ocsp_answers(certificate)
        latest = max(answers, key=lambda one: one.issued_at or at, default=None)
        if latest and latest.revoked_at and latest.revoked_at <= at:
            raise _make_revoked_error(certificate, latest.revoked_at)
        if await _is_cleared_by_crl(certificate, path, context):
            continue
        if latest and (until := latest.revoked_at or latest.valid_to) and at <= until:
            continue
        if certificate is chain[-1] or any(get_declared_revinfo(certificate)):
            raise CertificateUntrusted(
                subject=get_common_name(chain[-1].subject),
                issuer=get_common_name(chain[-1].issuer),
                cause=_explain_unusable_crls([one for one in lists if one.issuer == certificate.issuer], at),
                authority=get_common_name(certificate.issuer),
            )


def is_unrevoked(
    path: ValidationPath, trusted: TrustSnapshot, at: datetime, crls: Iterable[crl.CertificateList]
) -> bool:
    """Return whether the certificate path is known to be unrevoked at ``at``; not for use in an event loop."""
    try:
        asyncio.run(require_unrevoked(path, trusted, at, crls=crls))
    except (CertificateRevoked, CertificateUntrusted):
        return False
    return True


async def _is_cleared_by_crl(certificate: x509.Certificate, path: ValidationPath, context: ValidationContext) -> bool:
    try:
        await verify_crl(certificate, path, context)
    except RevokedError as error:
        raise _make_revoked_error(certificate, error.revocation_dt) from None
    except CRLValidationError:
        return False
    return True


def _make_revoked_error(certificate: x509.Certificate, at: datetime) -> CertificateRevoked:
    return CertificateRevoked(subject=get_common_name(certificate.subject), revoked_at=at.isoformat())


def _explain_unusable_crls(crls: list[RevocationList], at: datetime) -> str:
    if not crls:
        return "list_missing"
    is_any_current = any(one.next_update and at <= one.next_update for one in crls)
    return "list_invalid" if is_any_current else "list_expired"


def _parse_embedded_crls(crls: Iterable[crl.CertificateList]) -> Iterable[RevocationList]:
    for one in crls:
        try:
            yield parse_crl_cached(one.dump())
        except (ValueError, TypeError):
            continue  # a broken list in a signed file proves nothing either way
