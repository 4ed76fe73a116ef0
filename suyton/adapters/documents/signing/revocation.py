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
from suyton.adapters.documents.signing.trust import TrustSnapshot, find_crl_signer, get_common_name, identify_signer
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
    lists = [one for one in (*trusted.crls, *_parse_embedded_crls(crls)) if not is_dated_ahead(one.this_update)]
    known = (*chain, *others)
    for issuer, certificate in pairwise(chain):
        check = _CertificateCheck(
            certificate=certificate, issuer=issuer, path=path, trusted=trusted, lists=lists, others=known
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
        revocations = [one for one in self._iter_revocations() if one.revoked_at <= at and one.reason != _REMOVED]
        lists = list(self._merge_base_and_delta_crls(at))
        for one in revocations:
            if one.reason != _HOLD or not await self._is_lifted(one):
                raise self._make_revoked_error(one.revoked_at)
        if revocations:  # all are lifted holds, which an earlier list may still have
            lists = [one for one in lists if not one.entry or _read_entry(one.entry)[1] != _HOLD]
        if await self._is_cleared_by_crls(lists, at):
            return True
        ends = (one.revoked_at or one.valid_to for one, _ in self.trusted.list_ocsp_answers(self.certificate))
        return any(until and at <= until for until in ends)

    def explain_unusable_crls(self, at: datetime) -> str:
        named = [one for one in self.lists if one.issuer == self.certificate.issuer and not one.is_delta]
        bases = [one for one in named if self._is_signed_by_issuer(one)]
        if not bases:
            return "list_invalid" if named else "list_missing"
        current = [one for one in bases if one.is_current(at)]
        if not current:
            return "list_expired"
        return "delta_missing" if any(self._lacks_delta(one, at) for one in current) else "list_invalid"

    def _is_signed_by_issuer(self, listed: RevocationList) -> bool:
        """Return whether the certificate's issuer signed this CRL. pyHanko accepts any key with the issuer's name."""
        return find_crl_signer(listed, [self.issuer]) is not None

    def _iter_revocations(self) -> Iterator[_Revocation]:
        serial = get_serial_bytes(self.certificate)
        signer = identify_signer(self.issuer)
        for seen in self.trusted.remembered:
            if seen.signer == signer and (entry := seen.entries.get(serial)):
                yield _Revocation(seen.issued_at, *_read_entry(entry))
        for listed in self.lists:
            if (entry := listed.find_entry(self.certificate)) and self._is_signed_by_issuer(listed):
                yield _Revocation(listed.this_update, *_read_entry(entry))
        for _, response in self.trusted.list_ocsp_answers(self.certificate):
            answer = read_ocsp_answer(response)
            for entry in to_crl_entries(answer).values():
                yield _Revocation(answer["this_update"].native, *_read_entry(entry))

    async def _is_lifted(self, hold: _Revocation) -> bool:
        """Return whether a later OCSP response or CRL no longer lists the certificate as on hold."""
        for answer, _ in self.trusted.list_ocsp_answers(self.certificate):
            if answer.issued_at and answer.issued_at > hold.issued_at:
                return True  # if it has a hold too, that one is judged by itself
        # Judge as of the hold, so that it stays lifted after the later list has expired.
        at = max(hold.issued_at, hold.revoked_at) + timedelta(seconds=1)
        later = (one for one in self._merge_base_and_delta_crls(at) if one.issued_at > hold.issued_at)
        return await self._is_cleared_by_crls([one for one in later if self._is_signed_by_issuer(one.base)], at)

    def _merge_base_and_delta_crls(self, at: datetime) -> Iterator[_MergedCrl]:
        """Yield each usable base CRL merged with its latest delta CRL (RFC 5280, 5.2.4)."""
        for base in self.lists:
            is_of_namesake = base.issuer == self.certificate.issuer and not self._is_signed_by_issuer(base)
            if base.is_delta or is_of_namesake or self._lacks_delta(base, at):
                continue
            deltas = (one for one in self._list_deltas(base) if one.can_update(base))
            latest = max(deltas, key=lambda one: (one.this_update, one.number), default=base)
            entry = latest.find_entry(self.certificate) or base.find_entry(self.certificate)
            yield _MergedCrl(base, latest.this_update, entry)

    def _lacks_delta(self, base: RevocationList, at: datetime) -> bool:
        if not (base.names_delta or self.certificate.freshest_crl_value):
            return False
        return not any(one.completes(base, at) for one in self._list_deltas(base))

    def _list_deltas(self, base: RevocationList) -> list[RevocationList]:
        deltas = [one for one in self.lists if one.is_delta and (one.issuer, one.scope) == (base.issuer, base.scope)]
        signer = find_crl_signer(base, [*self.others, *self.trusted.authorities]) if deltas else None
        return [one for one in deltas if signer and find_crl_signer(one, [signer])]

    async def _is_cleared_by_crls(self, lists: Iterable[_MergedCrl], at: datetime) -> bool:
        context = self.trusted.build_crl_context(at, self.others, [(one.base, one.entry) for one in lists])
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
    for one in crls:
        try:
            yield parse_crl_cached(one.dump())
        except (ValueError, TypeError):
            continue  # a broken list in a signed file proves nothing either way
