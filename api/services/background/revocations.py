"""Keeps fetched revocation lists and OCSP answers current, where an administrator turned that on."""

from datetime import UTC, datetime

from api.services.periodic_task import PeriodicTask
from suyton.adapters.documents.signing.fetching import RevocationFetcher
from suyton.adapters.documents.signing.trust import TrustFolder
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool


class RevocationRefresher(PeriodicTask):
    """Fetches from the sources that are due, or from all of them after a nudge."""

    name = "revocations"
    pause_seconds = 60.0

    def __init__(self, trust: TrustFolder, database: Database) -> None:
        super().__init__()
        self._database = database
        self._fetcher = RevocationFetcher(trust, database.revocations)
        self._is_everything_due = False

    def nudge(self) -> None:
        self._is_everything_due = True
        super().nudge()

    async def run_once(self) -> None:
        everything, self._is_everything_due = self._is_everything_due, False
        if provinces := await run_in_threadpool(self._database.revocations.fetching_provinces):
            files = await run_in_threadpool(self._read_files, provinces)
            await self._fetcher.refresh(files, everything=everything)

    def _read_files(self, provinces: tuple[str, ...]) -> list[bytes]:
        """Load the bound certificates that have not expired.

        Ended bindings count too: a lost token's revocation may predate its signatures.
        """
        certificates, now = self._database.certificates, datetime.now(UTC)
        files = (
            certificates.file(bound.certificate.fingerprint)
            for province_id in provinces
            for bound in certificates.all_bound(province_id)
            if bound.certificate.valid_to > now
        )
        return [one for one in files if one]
