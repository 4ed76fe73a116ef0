"""A service that fetches the revocation lists of the authorities it trusts."""

import asyncio
from datetime import UTC, datetime, timedelta

from asn1crypto import x509

from suyton.adapters.documents.signing.certificates import require_valid_certificate
from suyton.adapters.documents.signing.revocation_fetching import RevocationFetcher
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.domain.errors import DomainError
from tests.support.papers.pki import write_trust

HOUR = timedelta(hours=1)


class FetchingService:
    """Trusts these authorities, and has none of their lists."""

    def __init__(self, folder, database, *authorities):
        self.folder = write_trust(folder, *authorities)
        self.store = database.revocations
        for file in (folder / "crls").iterdir():
            file.unlink()
        self.trust = TrustFolder(folder, revocation_store=self.store)

    def fetch(self, *issued, everything=True):
        """Return the failure of each kind of source."""
        fetcher = RevocationFetcher(self.trust, self.store)
        asyncio.run(
            fetcher.refresh_revocation_data([certificate.pem for certificate in issued], even_if_not_due=everything)
        )
        return {source.kind: source.failure for source in self.store.list_sources()}

    def judge(self, issued, at=None):
        """Return ``good`` if the certificate is valid at this time, or else the cause of its refusal."""
        try:
            certificate = x509.Certificate.load(issued.der)
            require_valid_certificate(certificate, self.trust.load_snapshot(), at or datetime.now(UTC))
        except DomainError as error:
            return error.facts.get("cause", error.code)
        return "good"
