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
    read_ocsp_single_response,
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
    snapshot: TrustSnapshot,
    at: datetime,
    other_certificates: Iterable[x509.Certificate] = (),
    crls: Iterable[crl.CertificateList] = (),
) -> None:
    """Raise CertificateRevoked or CertificateUntrusted unless the path is known to be unrevoked at ``at``.

    The last certificate needs a current CRL or OCSP response. An authority above it needs one only if its
    certificate has a URL for it. A revocation from any source counts, however old the source is. Only a certificate
    hold can be lifted by a later source.
    """
    chain = list(path.iter_certs(include_root=True))
    all_crls = (*snapshot.crls, *_parse_embedded_crls(crls))
    usable_crls = [revocation_list for revocation_list in all_crls if not is_dated_ahead(revocation_list.this_update)]
    known_certificates = (*chain, *other_certificates)

    for issuer, certificate in pairwise(chain):
        check = _CertificateCheck(
            certificate=certificate,
            issuer=issuer,
            path=path,
            snapshot=snapshot,
            crls=usable_crls,
            other_certificates=known_certificates,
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
    path: ValidationPath, snapshot: TrustSnapshot, at: datetime, crls: Iterable[crl.CertificateList]
) -> bool:
    """Return whether the certificate path is known to be unrevoked at ``at``; not for use in an event loop."""
    try:
        asyncio.run(require_unrevoked(path, snapshot, at, crls=crls))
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

    base_crl: RevocationList
    issued_at: datetime
    entry: bytes
    """The certificate's entry as DER; empty if it is not listed."""

    @property
    def lists_hold(self) -> bool:
        if not self.entry:
            return False
        _, reason = _read_entry(self.entry)
        return reason == _HOLD


@dataclass(frozen=True)
class _CertificateCheck:
    """The revocation data for one certificate of a path. pyHanko judges a list's scope, signer and validity period."""

    certificate: x509.Certificate
    issuer: x509.Certificate
    path: ValidationPath
    snapshot: TrustSnapshot
    crls: Sequence[RevocationList]
    other_certificates: Sequence[x509.Certificate]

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
            merged_crls = [merged_crl for merged_crl in merged_crls if not merged_crl.lists_hold]
        if await self._is_cleared_by_crls(merged_crls, at):
            return True

        validity_ends = (
            source.revoked_at or source.valid_to for source, _ in self.snapshot.list_ocsp_responses(self.certificate)
        )
        return any(end and at <= end for end in validity_ends)

    def explain_unusable_crls(self, at: datetime) -> str:
        crls_naming_issuer = [
            base_crl for base_crl in self.crls if base_crl.issuer == self.certificate.issuer and not base_crl.is_delta
        ]
        signed_crls = [base_crl for base_crl in crls_naming_issuer if self._is_signed_by_issuer(base_crl)]
        if not signed_crls:
            return "list_invalid" if crls_naming_issuer else "list_missing"
        current_crls = [base_crl for base_crl in signed_crls if base_crl.is_current(at)]
        if not current_crls:
            return "list_expired"
        return "delta_missing" if any(self._lacks_delta(base_crl, at) for base_crl in current_crls) else "list_invalid"

    def _is_signed_by_issuer(self, revocation_list: RevocationList) -> bool:
        """Return whether the certificate's issuer signed this CRL. pyHanko accepts any key with the issuer's name."""
        return find_crl_signer(revocation_list, [self.issuer]) is not None

    def _iter_revocations(self) -> Iterator[_Revocation]:
        serial = get_serial_bytes(self.certificate)
        signer = identify_signer(self.issuer)
        for remembered_list in self.snapshot.remembered_lists:
            if remembered_list.signer == signer and (entry := remembered_list.entries.get(serial)):
                yield _Revocation(remembered_list.issued_at, *_read_entry(entry))

        for revocation_list in self.crls:
            if (entry := revocation_list.find_entry(self.certificate)) and self._is_signed_by_issuer(revocation_list):
                yield _Revocation(revocation_list.this_update, *_read_entry(entry))

        for _, response in self.snapshot.list_ocsp_responses(self.certificate):
            single_response = read_ocsp_single_response(response)
            for entry in to_crl_entries(single_response).values():
                yield _Revocation(single_response["this_update"].native, *_read_entry(entry))

    async def _is_lifted(self, hold: _Revocation) -> bool:
        """Return whether a later OCSP response or CRL no longer lists the certificate as on hold."""
        for source, _ in self.snapshot.list_ocsp_responses(self.certificate):
            if source.issued_at and source.issued_at > hold.issued_at:
                return True  # A hold in this later response is checked separately.

        # Judge as of the hold, so that it stays lifted after the later list has expired.
        at = max(hold.issued_at, hold.revoked_at) + timedelta(seconds=1)
        later_crls = [
            merged_crl
            for merged_crl in self._merge_base_and_delta_crls(at)
            if merged_crl.issued_at > hold.issued_at and self._is_signed_by_issuer(merged_crl.base_crl)
        ]
        return await self._is_cleared_by_crls(later_crls, at)

    def _merge_base_and_delta_crls(self, at: datetime) -> Iterator[_MergedCrl]:
        """Yield each usable base CRL merged with its latest delta CRL (RFC 5280, 5.2.4)."""
        for base_crl in self.crls:
            is_of_namesake = base_crl.issuer == self.certificate.issuer and not self._is_signed_by_issuer(base_crl)
            if base_crl.is_delta or is_of_namesake or self._lacks_delta(base_crl, at):
                continue
            delta_crls = (delta_crl for delta_crl in self._list_deltas(base_crl) if delta_crl.can_update(base_crl))
            latest_crl = max(
                delta_crls, key=lambda delta_crl: (delta_crl.this_update, delta_crl.number), default=base_crl
            )
            entry = latest_crl.find_entry(self.certificate) or base_crl.find_entry(self.certificate)
            yield _MergedCrl(base_crl, latest_crl.this_update, entry)

    def _lacks_delta(self, base_crl: RevocationList, at: datetime) -> bool:
        if not (base_crl.names_delta or self.certificate.freshest_crl_value):
            return False
        return not any(delta_crl.completes(base_crl, at) for delta_crl in self._list_deltas(base_crl))

    def _list_deltas(self, base_crl: RevocationList) -> list[RevocationList]:
        delta_crls = [
            delta_crl
            for delta_crl in self.crls
            if delta_crl.is_delta and (delta_crl.issuer, delta_crl.scope) == (base_crl.issuer, base_crl.scope)
        ]
        signer = (
            find_crl_signer(base_crl, [*self.other_certificates, *self.snapshot.authorities]) if delta_crls else None
        )
        return [delta_crl for delta_crl in delta_crls if signer and find_crl_signer(delta_crl, [signer])]

    async def _is_cleared_by_crls(self, merged_crls: Iterable[_MergedCrl], at: datetime) -> bool:
        context = self.snapshot.build_crl_context(
            at, self.other_certificates, [(merged_crl.base_crl, merged_crl.entry) for merged_crl in merged_crls]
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
