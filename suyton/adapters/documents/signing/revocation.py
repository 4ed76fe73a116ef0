"""Checks a validated certificate path against revocation lists, stored OCSP responses and remembered revocations."""

import asyncio
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from itertools import pairwise

from asn1crypto import crl, x509
from pyhanko_certvalidator.errors import CRLValidationError, RevokedError
from pyhanko_certvalidator.path import ValidationPath
from pyhanko_certvalidator.revinfo.validate_crl import verify_crl
from pyhanko_certvalidator.util import get_declared_revinfo

from suyton.adapters.documents.signing.revocation_lists import (
    RevocationList,
    get_serial_bytes,
    is_dated_ahead,
    parse_crl_cached,
    read_ocsp_answer,
    to_crl_entries,
)
from suyton.adapters.documents.signing.trust_store import (
    TrustSnapshot,
    find_crl_signer,
    get_common_name,
    identify_signer,
)
from suyton.domain.errors import CertificateRevoked, CertificateUntrusted

_HOLD = "certificate_hold"
_REMOVED = "remove_from_crl"


async def require_unrevoked(
    path: ValidationPath,
    trusted: TrustSnapshot,
    at: datetime,
    others: Iterable[x509.Certificate] = (),
    crls: Iterable[crl.CertificateList] = (),
) -> None:
    """Raise CertificateRevoked or CertificateUntrusted unless the path is known to be unrevoked at ``at``.

    The last certificate needs a current CRL or OCSP response. An authority above it needs one only if its
    certificate has a URL for it. A revocation from any source counts, however old the source is. Only a certificate
    hold can be lifted by a later source.
    """
    chain = list(path.iter_certs(include_root=True))
    all_crls = (*trusted.crls, *_parse_embedded_crls(crls))
    usable_crls = [revocation_list for revocation_list in all_crls if not is_dated_ahead(revocation_list.this_update)]
    known_certificates = (*chain, *others)

    for issuer, certificate in pairwise(chain):
        check = _CertificateCheck(
            certificate=certificate,
            issuer=issuer,
            path=path,
            trusted=trusted,
            lists=usable_crls,
            others=known_certificates,
        )
        if await check.is_known_good(at):
            continue
        if certificate is chain[-1] or any(get_declared_revinfo(certificate)):
            raise CertificateUntrusted(
                subject=get_common_name(chain[-1].subject),
                issuer=get_common_name(chain[-1].issuer),
                cause=check.explain_unusable_crls(at),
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


@dataclass(frozen=True)
class _Revocation:
    issued_at: datetime
    """The issue time of the list or OCSP response that reports the revocation."""
    revoked_at: datetime
    reason: str


@dataclass(frozen=True)
class _MergedCrl:
    """A base list with its delta list applied, reduced to one certificate's entry."""

    base: RevocationList
    issued_at: datetime
    entry: bytes


@dataclass(frozen=True)
class _CertificateCheck:
    """The revocation data for one certificate of a path. pyHanko judges a list's scope, signer and validity period."""

    certificate: x509.Certificate
    issuer: x509.Certificate
    path: ValidationPath
    trusted: TrustSnapshot
    lists: Sequence[RevocationList]
    others: Sequence[x509.Certificate]

    async def is_known_good(self, at: datetime) -> bool:
        """Return whether a current CRL or OCSP response covers the certificate; raise CertificateRevoked if revoked."""
        revocations = [
            revocation
            for revocation in self._iter_revocations()
            if revocation.revoked_at <= at and revocation.reason != _REMOVED
        ]
        merged_crls = list(self._merge_base_and_delta_crls(at))
        for revocation in revocations:
            if revocation.reason != _HOLD or not await self._is_lifted(revocation):
                raise self._make_revoked_error(revocation.revoked_at)

        if revocations:  # Only lifted holds get here, so the CRLs that still list a hold are ignored.
            merged_crls = [
                merged_crl
                for merged_crl in merged_crls
                if not merged_crl.entry or _read_entry(merged_crl.entry)[1] != _HOLD
            ]
        if await self._is_cleared_by_crls(merged_crls, at):
            return True

        validity_ends = (
            answer.revoked_at or answer.valid_to for answer, _ in self.trusted.list_ocsp_answers(self.certificate)
        )
        return any(end and at <= end for end in validity_ends)

    def explain_unusable_crls(self, at: datetime) -> str:
        crls_naming_issuer = [
            base for base in self.lists if base.issuer == self.certificate.issuer and not base.is_delta
        ]
        signed_crls = [base for base in crls_naming_issuer if self._is_signed_by_issuer(base)]
        if not signed_crls:
            return "list_invalid" if crls_naming_issuer else "list_missing"
        current_crls = [base for base in signed_crls if base.is_current(at)]
        if not current_crls:
            return "list_expired"
        return "delta_missing" if any(self._lacks_delta(base, at) for base in current_crls) else "list_invalid"

    def _is_signed_by_issuer(self, listed: RevocationList) -> bool:
        """Return whether the certificate's issuer signed this CRL. pyHanko accepts any key with the issuer's name."""
        return find_crl_signer(listed, [self.issuer]) is not None

    def _iter_revocations(self) -> Iterator[_Revocation]:
        serial = get_serial_bytes(self.certificate)
        signer = identify_signer(self.issuer)
        for remembered_list in self.trusted.remembered:
            if remembered_list.signer == signer and (entry := remembered_list.entries.get(serial)):
                yield _Revocation(remembered_list.issued_at, *_read_entry(entry))

        for revocation_list in self.lists:
            if (entry := revocation_list.find_entry(self.certificate)) and self._is_signed_by_issuer(revocation_list):
                yield _Revocation(revocation_list.this_update, *_read_entry(entry))

        for _, response in self.trusted.list_ocsp_answers(self.certificate):
            answer = read_ocsp_answer(response)
            for entry in to_crl_entries(answer).values():
                yield _Revocation(answer["this_update"].native, *_read_entry(entry))

    async def _is_lifted(self, hold: _Revocation) -> bool:
        """Return whether a later OCSP response or CRL no longer lists the certificate as on hold."""
        for answer, _ in self.trusted.list_ocsp_answers(self.certificate):
            if answer.issued_at and answer.issued_at > hold.issued_at:
                return True  # A hold in this later response is checked separately.

        # Judge as of the hold, so that it stays lifted after the later list has expired.
        at = max(hold.issued_at, hold.revoked_at) + timedelta(seconds=1)
        later_crls = [
            merged_crl
            for merged_crl in self._merge_base_and_delta_crls(at)
            if merged_crl.issued_at > hold.issued_at and self._is_signed_by_issuer(merged_crl.base)
        ]
        return await self._is_cleared_by_crls(later_crls, at)

    def _merge_base_and_delta_crls(self, at: datetime) -> Iterator[_MergedCrl]:
        """Yield each usable base CRL merged with its latest delta CRL (RFC 5280, 5.2.4)."""
        for base in self.lists:
            is_of_namesake = base.issuer == self.certificate.issuer and not self._is_signed_by_issuer(base)
            if base.is_delta or is_of_namesake or self._lacks_delta(base, at):
                continue
            deltas = (delta for delta in self._list_deltas(base) if delta.can_update(base))
            latest_crl = max(deltas, key=lambda delta: (delta.this_update, delta.number), default=base)
            entry = latest_crl.find_entry(self.certificate) or base.find_entry(self.certificate)
            yield _MergedCrl(base, latest_crl.this_update, entry)

    def _lacks_delta(self, base: RevocationList, at: datetime) -> bool:
        if not (base.names_delta or self.certificate.freshest_crl_value):
            return False
        return not any(delta.completes(base, at) for delta in self._list_deltas(base))

    def _list_deltas(self, base: RevocationList) -> list[RevocationList]:
        deltas = [
            delta for delta in self.lists if delta.is_delta and (delta.issuer, delta.scope) == (base.issuer, base.scope)
        ]
        signer = find_crl_signer(base, [*self.others, *self.trusted.authorities]) if deltas else None
        return [delta for delta in deltas if signer and find_crl_signer(delta, [signer])]

    async def _is_cleared_by_crls(self, merged_crls: Iterable[_MergedCrl], at: datetime) -> bool:
        context = self.trusted.build_crl_context(
            at, self.others, [(merged_crl.base, merged_crl.entry) for merged_crl in merged_crls]
        )
        try:
            await verify_crl(self.certificate, self.path, context, use_deltas=False)
        except RevokedError as error:
            raise self._make_revoked_error(error.revocation_dt) from None
        except CRLValidationError:
            return False
        return True

    def _make_revoked_error(self, at: datetime) -> CertificateRevoked:
        return CertificateRevoked(subject=get_common_name(self.certificate.subject), revoked_at=at.isoformat())


def _read_entry(der: bytes) -> tuple[datetime, str]:
    """Return the revocation date and reason of a CRL entry."""
    entry = crl.RevokedCertificate.load(der)
    return entry["revocation_date"].native, entry.crl_reason_value.native if entry.crl_reason_value else ""


def _parse_embedded_crls(crls: Iterable[crl.CertificateList]) -> Iterable[RevocationList]:
    for embedded_crl in crls:
        try:
            yield parse_crl_cached(embedded_crl.dump())
        except (ValueError, TypeError):
            continue  # a broken list in a signed file proves nothing either way
