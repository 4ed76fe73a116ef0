"""Validates a certificate's path and binds it to its holder, for pages, the API and the CLI."""

import asyncio
from contextlib import suppress
from datetime import UTC, datetime

from suyton.adapters.documents.signing.certificates import (
    dump_certificates_as_pem,
    make_untrusted_error,
    parse_x509_certificates,
    require_valid_certificate,
)
from suyton.adapters.documents.signing.revocation_fetching import RevocationFetcher
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.domain.audit import Receipt
from suyton.domain.decision.signing_certificates import (
    BoundCertificate,
    bind_certificate_to_holder,
    check_certificate_bindable,
)
from suyton.domain.errors import DomainError
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import Actor
from suyton.ports import Certificates
from suyton.ports.documents import RevocationStore


class CertificateBinder:
    def __init__(self, trust: TrustFolder, certificates: Certificates, revocations: RevocationStore) -> None:
        self._trust = trust
        self._certificates = certificates
        self._revocations = revocations
        self._fetcher = RevocationFetcher(trust, revocations)

    async def validate_and_bind(
        self, new_binding: BoundCertificate, content: bytes, actor: Actor, idempotency_key: str
    ) -> Receipt:
        """Bind the certificate in the file ``content``, unless it could never sign.

        A certificate that only lacks a trusted authority or a revocation list is bound;
        :func:`find_signing_certificate_problem` explains why it cannot sign yet.

        Raises CertificateExpired, CertificateRevoked, CertificateUntrusted, and the repository's errors.
        """
        at = new_binding.bound_at
        pem_file = dump_certificates_as_pem(parse_x509_certificates(content))
        # Check permission before any network request.
        bind_certificate_to_holder(new_binding, Act(idempotency_key, actor, at))

        bindings = await asyncio.to_thread(self._certificates.all_bound, new_binding.province_id)
        # A repeated request gets its receipt, even if the certificate was revoked since.
        if all(binding.certificate != new_binding.certificate for binding in bindings):
            if new_binding.province_id in await asyncio.to_thread(self._revocations.list_fetching_provinces):
                with suppress(ValueError, OSError):  # the check below names an unreadable folder
                    await self._fetcher.refresh_revocation_data([pem_file])
            problem = await asyncio.to_thread(find_signing_certificate_problem, pem_file, self._trust)
            check_certificate_bindable(new_binding, problem)

        return await asyncio.to_thread(self._certificates.bind, new_binding, actor, idempotency_key, at, pem_file)


def find_signing_certificate_problem(file: bytes, trust: TrustFolder) -> DomainError | None:
    """Return the error with which signing with the certificate in ``file`` would be refused now, if any."""
    certificate, *other_certificates = parse_x509_certificates(file)
    try:
        snapshot = trust.load_snapshot()
    except (ValueError, OSError):
        return make_untrusted_error(certificate, "folder_unreadable", certificate.issuer)

    try:
        require_valid_certificate(certificate, snapshot, datetime.now(UTC), other_certificates)
    except DomainError as problem:
        return problem
    except (ValueError, TypeError):  # a malformed extension
        return make_untrusted_error(certificate, "path_invalid", certificate.issuer)
    return None
