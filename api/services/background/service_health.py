"""Health checks of the database, Temporal, audit log, certificates, portal and disk.

Results are cached for a few seconds.
"""

import asyncio
import math
import shutil
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path

from sqlalchemy import make_url
from sqlalchemy.exc import SQLAlchemyError
from temporalio.client import Client

from suyton.adapters.documents.laid_files import no_mirrored_folder
from suyton.adapters.documents.signing.binding import find_problem
from suyton.adapters.documents.signing.certificates import is_by_known_authority
from suyton.adapters.documents.signing.trust import Authority, TrustFolder
from suyton.adapters.monitoring.metrics import TROUBLE
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.decision.certificates import Certificate
from suyton.domain.errors import CertificateExpired, CertificateUntrusted, DomainError
from suyton.settings import Settings
from workflows.connection import TEMPORAL_UNAVAILABLE_ERRORS, list_temporal_workers

KEPT_SECONDS = 5
COUNTED_SECONDS = 30
TEMPORAL_CHECK_TIMEOUT = timedelta(seconds=2)
"""Timeout for Temporal's response."""

ROOM_MB = 1024
"""Warn below this much free disk space, before uploads start to fail."""
ENDS_SOON = timedelta(days=30)
"""An office needs some weeks to get a new certificate."""
VERIFIED_WITHIN = timedelta(days=2)
"""The audit log is verified nightly; one missed night is tolerated."""


@dataclass(frozen=True)
class Trouble:
    """A failed health check. Its message has the wording key ``condition.CODE``."""

    code: str
    facts: Mapping[str, object] = field(default_factory=dict)
    named: tuple[str, ...] = ()
    """What is affected. Shown only to those who operate the service."""


REGISTER_AWAY = "register_away"
"""The database is unavailable: the only trouble that stops this process serving anyone."""


class ServiceHealth:
    """Runs the health checks for this process and caches the result."""

    def __init__(
        self,
        settings: Settings,
        database: Database,
        client: Client,
        unreceived: Callable[[], Mapping[str, str]] = dict,
        laid: Callable[[], Path | None] = no_mirrored_folder,
    ) -> None:
        """Set up the checks.

        ``unreceived`` returns the dossiers stuck at the public-service portal, with reasons.
        ``laid`` is passed to :class:`TrustFolder`.
        """
        self._database = database
        self._unreceived = unreceived
        self._client = client
        self._trust = TrustFolder(settings.trust_dir, laid, database.revocations)
        self._folders = tuple(_folders(settings))
        self._began_at = datetime.now(UTC)
        self._one_at_a_time = asyncio.Lock()
        self._found: tuple[Trouble, ...] = ()
        self._looked_at = -math.inf
        self._counted: set[str] = set()

    async def troubles(self) -> tuple[Trouble, ...]:
        """Return all current troubles, those affecting the most users first."""
        async with self._one_at_a_time:
            if time.monotonic() - self._looked_at >= KEPT_SECONDS:
                database, temporal, disk = await asyncio.gather(
                    run_in_threadpool(self._check_database),
                    self._check_temporal(),
                    run_in_threadpool(self._disk),
                )
                self._found = (*database, *temporal, *disk)
                self._looked_at = time.monotonic()
                self._count_troubles()
            return self._found

    async def run(self) -> None:
        """Run the checks until cancelled, to keep the metrics current without requests."""
        while True:
            await asyncio.sleep(COUNTED_SECONDS)
            with suppress(Exception):  # callers of troubles() get the error
                await self.troubles()

    def _count_troubles(self) -> None:
        found = {one.code for one in self._found}
        self._counted |= found
        for kind in self._counted:
            TROUBLE.labels(kind).set(kind in found)

    async def _check_temporal(self) -> tuple[Trouble, ...]:
        try:
            at_work = await list_temporal_workers(self._client, within=TEMPORAL_CHECK_TIMEOUT)
        except TEMPORAL_UNAVAILABLE_ERRORS:
            return (Trouble("engine_away"),)
        if any(at_work.values()):
            return ()
        return (Trouble("version_not_current" if at_work else "worker_away", named=tuple(at_work)),)

    def _check_database(self) -> tuple[Trouble, ...]:
        try:
            if self._database.records.is_ready():
                return (*self._check_audit_log(), *self._certificates(), *self._portal())
        except SQLAlchemyError:
            pass  # the database went down between two queries
        return (Trouble(REGISTER_AWAY),)

    def _check_audit_log(self) -> Iterator[Trouble]:
        since = self._began_at
        for last in self._database.verifications.latest():
            since = last.began_at
            if last.broken:
                facts = {"broken": last.broken, "chains": last.chains, "at": last.ended_at}
                yield Trouble("book_broken", facts, tuple(link.chain for link in last.links))
            if last.violated:
                yield Trouble("invariants_violated", {"count": last.violated, "at": last.ended_at})
            if last.undestroyed:
                yield Trouble("files_undestroyed", named=last.undestroyed)
        if since < datetime.now(UTC) - VERIFIED_WITHIN:
            yield Trouble("book_unverified", {"since": since})

    def _certificates(self) -> Iterator[Trouble]:
        """Report expiring or expired revocation lists and certificates, and unknown issuers."""
        now = datetime.now(UTC)
        try:
            trusted = self._trust.now()
        except (ValueError, OSError) as error:
            yield Trouble("trust_unreadable", named=(str(error),))
            return
        certificates = {
            f"{bound.holder}: {bound.certificate.subject}": bound.certificate
            for province in self._database.records.provinces()
            for bound in self._database.certificates.all_bound(province.id)
            if bound.is_live(now)
        }
        problems = {one: self.find_problem(one) for one in certificates.values()}
        # Expiry has its own trouble below.
        if unknown := [
            one for one, why in problems.items() if why and not isinstance(why, CertificateExpired)
        ]:
            issuers = tuple(dict.fromkeys(one.issuer for one in unknown))
            yield Trouble("authority_unknown", {"count": len(unknown)}, issuers)
        ends = trusted.revocations_end()
        ended = {name: at for name, at in ends.items() if at <= now}
        if ended:
            yield Trouble("revocations_ended", {"since": min(ended.values())}, tuple(ended))
        lapsing = {
            one.name: one.revocations_to
            for one in self.authorities()
            if one.revocations_to and one.revocations_to > now and one.lapses_by(now)
        }
        if lapsing:
            yield Trouble("revocations_end", {"first": min(lapsing.values())}, tuple(lapsing))
        ends = trusted.authorities_end() | {
            name: one.valid_to for name, one in certificates.items()
        }
        soon = {name: at for name, at in ends.items() if at <= now + ENDS_SOON}
        if soon:
            facts = {"count": len(soon), "first": min(soon.values())}
            yield Trouble("certificates_end", facts, tuple(soon))

    def authorities(self) -> tuple[Authority, ...]:
        """Return the trusted certificate authorities; none if their files are unreadable."""
        try:
            return self._trust.list_authorities()
        except (ValueError, OSError):
            return ()

    def is_accepted(self, certificate: Certificate) -> bool:
        """Return whether signatures with this bound certificate are accepted now."""
        return self.find_problem(certificate) is None

    def find_problem(self, certificate: Certificate) -> DomainError | None:
        """Return the refusal that a signature with this bound certificate would get now."""
        if file := self._database.certificates.file(certificate.fingerprint):
            return find_problem(file, self._trust)
        with suppress(ValueError, OSError):
            if is_by_known_authority(certificate, self._trust.now()):
                return None
        subject, issuer = certificate.subject, certificate.issuer
        return CertificateUntrusted(
            subject=subject, issuer=issuer, cause="file_missing", authority=issuer
        )

    def _portal(self) -> Iterator[Trouble]:
        """Report dossiers stuck on the way to or from the public-service portal."""
        untold = {one.chain: one.reason for one in self._database.untold.all().values()}
        if waiting := {**untold, **self._unreceived()}:
            named = tuple(f"{dossier}: {reason}" for dossier, reason in waiting.items())
            yield Trouble("portal_waits", {"count": len(waiting)}, named)

    def _disk(self) -> tuple[Trouble, ...]:
        return tuple(trouble for folder in self._folders for trouble in _check_free_space(folder))


def _folders(settings: Settings) -> Iterator[Path]:
    """Yield the folders written to: the document store and the SQLite database's."""
    if settings.store_dir is not None:
        yield settings.store_dir
    url = make_url(settings.database_url)
    if url.get_backend_name() == "sqlite" and url.database:
        yield Path(url.database).parent


def _check_free_space(folder: Path) -> Iterator[Trouble]:
    # The folder is created with its first file, so it may not exist yet.
    existing = next(one for one in (folder, *folder.absolute().parents) if one.exists())
    free_mb = shutil.disk_usage(existing).free // 2**20
    if free_mb < ROOM_MB:
        yield Trouble("disk_full", {"free": free_mb}, (str(folder),))
