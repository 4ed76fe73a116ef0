"""Fetches, verifies and stores revocation lists (CRLs) and OCSP responses (RFC 6960).

Only this module fetches revocation data, and only from URLs in certificates that an administrator
entered and that chain to a trusted root, or in their authorities' lists. Signature verification reads the stored results.
"""

import asyncio
import logging
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from hashlib import sha256
from itertools import pairwise

import httpx
from asn1crypto import ocsp, x509
from pyhanko_certvalidator.errors import OCSPValidationError, RevokedError
from pyhanko_certvalidator.fetchers.common_utils import format_ocsp_request
from pyhanko_certvalidator.path import ValidationPath
from pyhanko_certvalidator.policy_decl import FRESHNESS_FALLBACK_VALIDITY_DEFAULT
from pyhanko_certvalidator.revinfo.validate_ocsp import verify_ocsp_response

from suyton.adapters.documents.signing.bundles import split_der_objects
from suyton.adapters.documents.signing.certificates import (
    build_trusted_paths,
    compute_fingerprint,
    parse_x509_certificates,
)
from suyton.adapters.documents.signing.revocation_lists import is_dated_ahead, parse_crl_cached
from suyton.adapters.documents.signing.revocation_memory import remember_revocations
from suyton.adapters.documents.signing.trust import TrustFolder, TrustSnapshot, find_crl_signer, get_common_name
from suyton.domain.decision.revocation import FetchFailure, RevocationSource, SourceKind
from suyton.domain.errors import CertificateUntrusted
from suyton.domain.hashing import hash_text
from suyton.ports.documents import RevocationStore

TIMEOUT_SECONDS = {SourceKind.CRL: 30.0, SourceKind.OCSP: 10.0}
"""The time limit for the whole response, however slowly it arrives."""
MAX_BYTES = {SourceKind.CRL: 20 * 2**20, SourceKind.OCSP: 2**16}
MAX_PARALLEL = 8

_log = logging.getLogger("suyton.revocations")


class _FetchFailed(Exception):
    def __init__(self, failure: FetchFailure, http_status: int | None = None) -> None:
        self.failure = failure
        self.http_status = http_status


@dataclass(frozen=True)
class _FetchTarget:
    """A CRL or OCSP source, with the certificate that contains its URL."""

    source: RevocationSource
    certificate: x509.Certificate
    issuer: x509.Certificate
    path: ValidationPath


class RevocationFetcher:
    """Fetches and stores CRLs and OCSP responses. Concurrent processes are safe: at worst they repeat a request."""

    def __init__(self, trust: TrustFolder, store: RevocationStore) -> None:
        self._trust = trust
        self._store = store

    async def refresh_revocation_data(self, files: Sequence[bytes], *, everything: bool = False) -> None:
        """Fetch revocation data for the entered authorities and the certificates in ``files``.

        Only sources that are due are fetched, unless ``everything`` is set. A failure is stored
        with its source, not raised.
        """
        trusted = await asyncio.to_thread(self._trust.load_snapshot)
        await asyncio.to_thread(remember_revocations, trusted, self._store, files)
        paths = []
        for certificate, *others in [*([one] for one in trusted.intermediates), *map(parse_x509_certificates, files)]:
            with suppress(CertificateUntrusted, ValueError, TypeError):
                paths.append((await build_trusted_paths(certificate, trusted, datetime.now(UTC), others))[0])
        targets = await asyncio.to_thread(_map_fetch_targets, paths, trusted)
        await self._refresh_sources(targets.values(), trusted, everything=everything)
        # A list that has just arrived may name a delta list.
        trusted = await asyncio.to_thread(self._trust.load_snapshot)
        named = await asyncio.to_thread(_map_fetch_targets, paths, trusted)
        await self._refresh_sources([named[id_] for id_ in named.keys() - targets], trusted, everything=everything)

    async def _refresh_sources(
        self, targets: Iterable[_FetchTarget], trusted: TrustSnapshot, *, everything: bool
    ) -> None:
        now = datetime.now(UTC)
        known = {one.id: one for one in await asyncio.to_thread(self._store.list_sources)}
        slots = asyncio.Semaphore(MAX_PARALLEL)

        async def refresh_if_due(target: _FetchTarget) -> None:
            source = known.get(target.source.id, target.source)
            if everything or source.is_refresh_due(now):
                async with slots:
                    await self._refresh_source(replace(target, source=source), trusted)

        await asyncio.gather(*map(refresh_if_due, targets))

    async def _refresh_source(self, target: _FetchTarget, trusted: TrustSnapshot) -> None:
        try:
            verified, content = await _fetch_verified_revocation_data(target, trusted)
        except _FetchFailed as error:
            _log.warning("revocations.failed %s %s", target.source.address, error.failure)
            failed = replace(
                target.source, tried_at=datetime.now(UTC), failure=error.failure, http_status=error.http_status
            )
            await asyncio.to_thread(self._store.save_fetch_failure, failed)
        else:
            await asyncio.to_thread(self._store.save_fetched_content, verified, content)


def _map_fetch_targets(paths: Iterable[ValidationPath], trusted: TrustSnapshot) -> Mapping[str, _FetchTarget]:
    targets = {}
    for path in paths:
        for issuer, certificate in pairwise(path.iter_certs(include_root=True)):
            with suppress(ValueError, TypeError):  # a malformed extension
                for source in _list_revocation_sources(certificate, issuer, trusted):
                    if source.address.lower().startswith(("http://", "https://")):
                        targets[source.id] = _FetchTarget(source, certificate, issuer, path)
    return targets


def _list_revocation_sources(
    certificate: x509.Certificate, issuer: x509.Certificate, trusted: TrustSnapshot
) -> Iterator[RevocationSource]:
    authority = get_common_name(issuer.subject)
    fingerprint = compute_fingerprint(certificate)
    points = [*(certificate.crl_distribution_points_value or ()), *(certificate.freshest_crl_value or ())]
    for listed in trusted.crls:
        if listed.names_delta and find_crl_signer(listed, [issuer]):
            points += listed.build_excerpt().freshest_crl_value
    for names in (one["distribution_point"] for one in points):
        for name in names.chosen if names and names.name == "full_name" else ():
            if name.name == "uniform_resource_identifier":
                id_ = _hash_revocation_source_id(SourceKind.CRL, name.native, compute_fingerprint(issuer))
                yield RevocationSource(id_, SourceKind.CRL, name.native, authority)
    for url in certificate.ocsp_urls:
        id_ = _hash_revocation_source_id(SourceKind.OCSP, url, fingerprint)
        subject = get_common_name(certificate.subject)
        yield RevocationSource(
            id=id_, kind=SourceKind.OCSP, address=url, authority=authority, subject=subject, fingerprint=fingerprint
        )


def _hash_revocation_source_id(*parts: str) -> str:
    return hash_text(" ".join(parts))


async def _fetch_verified_revocation_data(
    target: _FetchTarget, trusted: TrustSnapshot
) -> tuple[RevocationSource, bytes]:
    """Return the updated source and its verified CRL or OCSP response as DER."""
    previous = target.source
    try:
        if previous.kind is SourceKind.CRL:
            content = split_der_objects(await _download_revocation_data(previous))[0]
            verified = await asyncio.to_thread(_verify_crl, target, content)
        else:
            authority = target.path.find_issuing_authority(target.certificate)
            request = format_ocsp_request(target.certificate, authority, certid_hash_algo="sha1", request_nonces=False)
            content = await _download_revocation_data(previous, request.dump())
            verified = await _verify_ocsp_answer(target, content, trusted)
    except (ValueError, TypeError, LookupError):
        raise _FetchFailed(FetchFailure.UNREADABLE) from None
    if previous.issued_at and verified.issued_at and verified.issued_at < previous.issued_at:
        raise _FetchFailed(FetchFailure.OUTDATED)  # an old answer must not undo a revocation
    now = datetime.now(UTC)
    digest = sha256(content).hexdigest()
    done = replace(verified, tried_at=now, succeeded_at=now, failure=None, http_status=None)
    return replace(done, sha256=digest), content


async def _download_revocation_data(source: RevocationSource, ocsp_request: bytes | None = None) -> bytes:
    """Download from the source's own URL, without following redirects or decompressing."""
    method = "GET"
    headers = {"Accept-Encoding": "identity"}
    if ocsp_request is not None:
        method = "POST"
        headers = headers | {"Content-Type": "application/ocsp-request"}
    content = bytearray()
    try:
        async with (
            asyncio.timeout(TIMEOUT_SECONDS[source.kind]),
            httpx.AsyncClient(timeout=None) as client,  # noqa: S113 (`asyncio.timeout` limits the whole request)
            client.stream(method, source.address, headers=headers, content=ocsp_request) as response,
        ):
            if response.status_code != httpx.codes.OK:
                raise _FetchFailed(FetchFailure.HTTP_STATUS, response.status_code)
            async for chunk in response.aiter_raw():
                content += chunk
                if len(content) > MAX_BYTES[source.kind]:
                    raise _FetchFailed(FetchFailure.TOO_LARGE)
    except TimeoutError:
        raise _FetchFailed(FetchFailure.TIMEOUT) from None
    except (httpx.HTTPError, httpx.InvalidURL):
        raise _FetchFailed(FetchFailure.UNREACHABLE) from None
    return bytes(content)


def _verify_crl(target: _FetchTarget, content: bytes) -> RevocationSource:
    parsed = parse_crl_cached(content)
    if not find_crl_signer(parsed, [target.issuer]):
        raise _FetchFailed(FetchFailure.NOT_SIGNED)
    valid_to = _require_unexpired_valid_to(parsed.this_update, parsed.next_update)
    return replace(target.source, issued_at=parsed.this_update, valid_to=valid_to)


async def _verify_ocsp_answer(target: _FetchTarget, content: bytes, trusted: TrustSnapshot) -> RevocationSource:
    """Verify an OCSP response as of now, since its responder's certificate may be newer than the PDF's signature."""
    response = ocsp.OCSPResponse.load(content, strict=True)
    if response["response_status"].native != "successful":
        raise _FetchFailed(FetchFailure.NO_STATUS)
    basic = response.basic_ocsp_response
    (answer,) = basic["tbs_response_data"]["responses"]
    status = answer["cert_status"]
    if status.name == "unknown":
        raise _FetchFailed(FetchFailure.NO_STATUS)
    issued_at = answer["this_update"].native
    valid_to = _require_unexpired_valid_to(issued_at, answer["next_update"].native)
    # pyHanko recognizes the authority by serial number and signature, without comparing keys.
    issuer = target.issuer
    if any(one.issuer_serial == issuer.issuer_serial and one.sha256 != issuer.sha256 for one in basic["certs"] or ()):
        raise _FetchFailed(FetchFailure.NOT_SIGNED)
    revoked_at = None
    try:
        context = trusted.build_ocsp_context(datetime.now(UTC), issuer, response)
        await verify_ocsp_response(target.certificate, target.path, context)
    except RevokedError as error:
        revoked_at = error.revocation_dt
    except OCSPValidationError:
        raise _FetchFailed(FetchFailure.NOT_SIGNED) from None
    return replace(target.source, issued_at=issued_at, valid_to=valid_to, revoked_at=revoked_at)


def _require_unexpired_valid_to(this_update: datetime, next_update: datetime | None) -> datetime:
    valid_to = next_update or this_update + FRESHNESS_FALLBACK_VALIDITY_DEFAULT
    if valid_to < datetime.now(UTC) or is_dated_ahead(this_update):
        raise _FetchFailed(FetchFailure.OUTDATED)
    return valid_to
