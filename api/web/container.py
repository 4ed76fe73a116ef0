"""The dependency container, and the read transaction that each GET request shares."""

from collections.abc import AsyncIterator, Callable, Mapping
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated, Self, cast

from fastapi import Depends, Request
from jinja2 import Environment
from starlette.concurrency import run_in_threadpool
from starlette.datastructures import UploadFile
from temporalio.client import Client

from api.services.acts.dispatcher import Acts
from api.services.background.live_updates import AuditLogWatcher, ChangeWatcher
from api.services.background.portal_intake import PortalIntake
from api.services.background.revocations import RevocationRefresher
from api.services.background.service_health import ServiceHealth
from api.services.background.tasks import (
    BatchSigner,
    DepartureWatch,
    DraftReturner,
    ManyActsRunner,
    SubscriptionStarter,
    TurnoutRelay,
)
from api.services.files import FileAccess, PublicChecks, take_in
from api.services.imports.context import ImportContext
from api.services.openid_providers import Provider, read_providers
from api.services.papers.sources import PaperSources
from api.services.periodic_task import PeriodicTask
from api.services.rate_limits import ExportSlots, PublicLimits, SignInLimits
from api.services.temporal.lost_updates import ForgottenActs
from api.services.temporal.repairs import Repairs
from api.web.templating import build_environment
from suyton.adapters.documents.configured import build_uploads
from suyton.adapters.documents.drafts.docx_drafts import DocxDrafts
from suyton.adapters.documents.laid_files import MirroredFiles
from suyton.adapters.documents.offices import IssuingOffices
from suyton.adapters.documents.rendering import TypstRenderer
from suyton.adapters.documents.signing.binding import CertificateBinder
from suyton.adapters.documents.signing.sandboxed_checker import SandboxedExaminer
from suyton.adapters.documents.signing.trust import TrustFolder
from suyton.adapters.documents.uploads.intake import Uploads
from suyton.adapters.documents.uploads.previews import PagePreviews
from suyton.adapters.payloads.cipher import Secrets
from suyton.adapters.payloads.keys import read_payload_keys
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.adapters.portal.interface import Access
from suyton.domain.authority import Actor
from suyton.domain.documents import DocumentReference
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import Ground
from suyton.ports import DocumentStore, Paperwork, Rulebooks
from suyton.settings import Settings
from suyton.wording import Language, Wording


@dataclass(frozen=True)
class Container:
    settings: Settings
    database: Database
    rulebooks: Rulebooks
    client: Client
    """May connect lazily: reads do not need Temporal."""
    store: DocumentStore
    has_key: Callable[[str], bool]
    """Whether the service holds the signing key of an account or a seal."""
    checks: PublicChecks
    uploads: Uploads
    previews: PagePreviews
    file_access: FileAccess
    papers: PaperSources
    acts: Acts
    batch_signer: BatchSigner
    many_acts: ManyActsRunner
    repairs: Repairs
    changes: ChangeWatcher
    audit_log_watcher: AuditLogWatcher
    health: ServiceHealth
    background_tasks: tuple[PeriodicTask | ServiceHealth | ChangeWatcher | AuditLogWatcher, ...]
    """Background tasks that run for the application's lifespan."""
    secrets: Secrets
    """Encrypts and decrypts the secrets stored in the database."""
    wording: Wording
    """Translations, including the names of awards and grounds from the rule packs."""
    environment: Environment = field(default_factory=build_environment)
    sign_in_limits: SignInLimits = field(default_factory=SignInLimits)
    public_limits: PublicLimits = field(default_factory=PublicLimits)
    exports: ExportSlots = field(default_factory=ExportSlots)
    providers: Mapping[str, Provider] = field(default_factory=dict)
    """OpenID Connect providers by id."""

    @classmethod
    def build(
        cls,
        settings: Settings,
        database: Database,
        paperwork: Paperwork,
        rulebooks: Rulebooks,
        client: Client,
    ) -> Self:
        """Build and wire all services."""
        repairs = Repairs(client, database, rulebooks)
        relay = TurnoutRelay(database.outbox, client, repairs.restart_if_lost)
        file_access = FileAccess(paperwork.store, database)
        uploads = build_uploads(settings, paperwork.store)
        wording = Wording.load().with_terms(_rule_names(rulebooks))
        papers = PaperSources(
            database.records,
            database.subject_records,
            rulebooks,
            TypstRenderer(settings.templates_dir),
            paperwork.papers,
            DocxDrafts(settings.templates_dir),
            IssuingOffices(settings.templates_dir, database.centres.heading),
            paperwork.store,
            wording,
            database.register.recipients_on,
            database.accounts,
            settings.public_url,
            database.paper_entries,
            database.personal,
        )
        subscribed = SubscriptionStarter(database.subscriptions, client)
        nudges = relay.nudge, subscribed.nudge
        secrets = Secrets(read_payload_keys(settings))
        uploaded_folder = MirroredFiles(
            paperwork.store, database.centres.list_uploaded_files
        ).folder
        trust = TrustFolder(settings.trust_dir, uploaded_folder, database.revocations)
        binder = CertificateBinder(trust, database.certificates, database.revocations)
        refresher = RevocationRefresher(trust, database)
        examiner = SandboxedExaminer(settings.trust_dir, uploaded_folder, database.revocations)
        acts = Acts(
            client,
            database,
            paperwork,
            rulebooks,
            file_access,
            repairs,
            papers,
            *nudges,
            secrets,
            binder,
            refresher.nudge,
        )
        forgotten = ForgottenActs(database.records, client, repairs.restart_if_lost)
        returner = DraftReturner(database.laid_drafts)
        departures = DepartureWatch(database.records, client)
        changes = ChangeWatcher(database.watching)
        audit_log_watcher = AuditLogWatcher(database.order)
        portal_intake = PortalIntake(Access.of(settings), acts, database, uploads, wording)
        health = ServiceHealth(
            settings, database, client, lambda: portal_intake.waiting, uploaded_folder
        )
        return cls(
            settings=settings,
            database=database,
            rulebooks=rulebooks,
            client=client,
            store=paperwork.store,
            has_key=paperwork.has_key,
            checks=PublicChecks(database, examiner),
            uploads=uploads,
            previews=PagePreviews(paperwork.store),
            file_access=file_access,
            papers=papers,
            acts=acts,
            batch_signer=BatchSigner(database, acts.signing),
            many_acts=ManyActsRunner(database.personal),
            repairs=repairs,
            changes=changes,
            audit_log_watcher=audit_log_watcher,
            health=health,
            background_tasks=(
                *(
                    relay,
                    subscribed,
                    forgotten,
                    returner,
                    departures,
                    changes,
                    audit_log_watcher,
                    portal_intake,
                ),
                refresher,
                health,
            ),
            secrets=secrets,
            wording=wording,
            providers=read_providers(settings.sign_in_providers),
        )

    @property
    def records(self) -> RegisterQueries:
        return self.database.records

    async def take_in(
        self, file: UploadFile, kind: str, account_id: str, at: datetime
    ) -> DocumentReference:
        """Store an upload; raise as :func:`api.services.files.take_in` does."""
        upload_log, given = (
            self.database.handed_in,
            (file.file, file.filename or "", file.size or 0),
        )
        return await run_in_threadpool(
            take_in, self.uploads, upload_log, *given, kind, account_id, at
        )

    def build_import_context(
        self, actor: Actor, now: datetime, language: Language
    ) -> ImportContext:
        return ImportContext(
            actor=actor,
            now=now,
            language=language,
            database=self.database,
            rulebooks=self.rulebooks,
            wording=self.wording,
            acts=self.acts,
            many_acts=self.many_acts,
            file_access=self.file_access,
            check_name=self.papers.renderer.check_name,
        )

    def close_streams(self) -> None:
        """End event streams and long polls, so that the server can shut down."""
        self.changes.close()
        self.audit_log_watcher.close()


def _rule_names(rulebooks: Rulebooks) -> dict[Language, dict[str, str]]:
    named: dict[str, AwardRule | Ground] = {}
    for award in (award for pack in rulebooks.packs() for award in pack.awards):
        named[f"award.{award.id}"] = award
        named |= {f"ground.{ground.id}": ground for ground in award.grounds}
    return {
        "vi": {key: one.name_vi for key, one in named.items()},
        "en": {key: one.name_en for key, one in named.items()},
    }


def container_of(request: Request) -> Container:
    """Return the container of the request's application."""
    return cast(Container, request.app.state.container)


async def _get_container(request: Request) -> Container:
    """Return the container. Async, so that FastAPI does not use its thread pool."""
    return container_of(request)


AppContainer = Annotated[Container, Depends(_get_container)]

READING = frozenset({"GET", "HEAD"})


_end_moment: ContextVar[list[Callable[[], None]]] = ContextVar("end_moment")
"""Holds the callback that ends the request's read transaction, until it is called."""


async def _use_read_snapshot(request: Request) -> AsyncIterator[None]:
    if request.method not in READING:
        yield
        return
    with container_of(request).database.read_snapshot() as end:
        _end_moment.set(pending := [end])
        yield
        if pending:  # ending the transaction blocks, so use a thread
            await run_in_threadpool(end)


def end_moment() -> None:
    """End the request's read transaction, if any. Blocks, so call it in a thread."""
    if pending := _end_moment.get(None):
        pending.pop()()


READ_SNAPSHOT = Depends(_use_read_snapshot, scope="function")
"""Serves each GET or HEAD request from one read transaction."""
