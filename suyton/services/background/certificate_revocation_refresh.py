"""Stores certificate revocations permanently, and refreshes CRLs and OCSP responses if an administrator enabled it."""

from contextlib import suppress
from datetime import UTC, datetime

from suyton.adapters.documents.signing.revocation_archive import remember_revocations
from suyton.adapters.documents.signing.revocation_fetching import RevocationFetcher
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.services.background.periodic_task import PeriodicTask


class RevocationRefresher(PeriodicTask):
    """Fetches from the sources that are due, or from all of them on a triggered run."""

    name = "revocations"
    pause_seconds = 60.0

    def __init__(self, trust: TrustFolder, database: Database) -> None:
        super().__init__()
        self._trust = trust
        self._database = database
        self._fetcher = RevocationFetcher(trust, database.revocations)
        self._is_everything_due = False

    def trigger_run_now(self) -> None:
        self._is_everything_due = True
        super().trigger_run_now()

    async def run_once(self) -> None:
        is_everything_due = self._is_everything_due
        self._is_everything_due = False
        await run_in_threadpool(self._remember_revocations)
        if province_ids := await run_in_threadpool(self._database.revocations.list_fetching_provinces):
            certificate_files = await run_in_threadpool(self._load_unexpired_certificates, province_ids)
            await self._fetcher.refresh_revocation_data(certificate_files, even_if_not_due=is_everything_due)

    def _remember_revocations(self) -> None:
        """Store the known revocations, even if fetching is off: the operator may overwrite a CRL file at any time."""
        with suppress(ValueError, OSError):  # the service status names the unreadable file
            files = self._database.certificates.list_files()
            remember_revocations(self._trust.load_snapshot(), self._database.revocations, files)

    def _load_unexpired_certificates(self, province_ids: tuple[str, ...]) -> list[bytes]:
        """Load unexpired certificates, including unlinked ones.

        A lost token's certificate may be revoked with a date before the signatures that it made.
        """
        certificates = self._database.certificates
        now = datetime.now(UTC)

        files = []
        for province_id in province_ids:
            for binding in certificates.all_bound(province_id):
                if binding.certificate.valid_to > now and (file := certificates.file(binding.certificate.fingerprint)):
                    files.append(file)
        return files
