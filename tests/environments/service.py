"""The whole service on a free port: real database, real Temporal, real worker, real HTTP."""

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from fastapi import FastAPI
from temporalio.client import Client

from api.app import create_app
from suyton.adapters.ballot_encryption.from_settings import build_ballot_key_store
from suyton.adapters.documents.from_settings import build_document_store
from suyton.adapters.documents.wiring import build_decision_pdf_adapters
from suyton.adapters.payloads.rules_by_hash import with_rules_by_hash
from suyton.adapters.persistence.database import Database
from suyton.adapters.rules.archived_rulebooks import ArchivedRulebooks
from suyton.ports import DecisionPapers, DocumentStore, Paperwork
from suyton.services.temporal.lost_act_detection import LossWatch
from suyton.services.temporal.reconciler import Reconciler
from suyton.settings import Settings
from tests.environments.browser import serve_app
from tests.environments.province import load_rule_packs
from tests.factories.databases import LOG_KEYS, QUICK_HASHER, set_up_province
from tests.support.papers.plain_papers import bind_plain, build_plain_paperwork
from worker import build_worker

UPLOAD_LIMIT_MB = 1
NO_SERVER = "127.0.0.1:1"
"""Nothing listens here."""


@dataclass(frozen=True)
class Service:
    """A running service and what a test may look at behind its back."""

    base_url: str
    database: Database
    store: DocumentStore
    client: Client
    app: FastAPI


def build_test_settings(folder: Path, **more: Any) -> Settings:
    """Settings of a service whose state lies in one folder; ``more`` sets others."""
    return Settings(
        database_url=f"sqlite:///{folder / 'suyton.db'}",
        temporal_address=NO_SERVER,
        store_dir=folder / "documents",
        ballot_keys_dir=folder / "ballot-keys",
        cookie_secure=False,
        **{"upload_limit_mb": UPLOAD_LIMIT_MB, "public_url": "http://127.0.0.1:8080"} | more,
    )


def build_application(
    settings: Settings,
    database: Database,
    client: Client,
    papers: DecisionPapers | None = None,
    paperwork: Paperwork | None = None,
) -> FastAPI:
    """Build the application as the commands do; ``papers`` renders real papers."""
    paperwork = paperwork or build_plain_paperwork(build_document_store(settings))
    app = create_app(
        settings,
        database=database,
        paperwork=replace(paperwork, papers=papers) if papers else paperwork,
        rulebooks=ArchivedRulebooks(load_rule_packs(), database.rulebooks),
        client=client,
    )
    if not _shared_routes:
        _shared_routes.extend(app.router.routes)
    app.router.routes[:] = _shared_routes
    return app


_shared_routes = []
"""The first application's routes. FastAPI would build them again for each test, which takes up to half a second."""


def set_up_demonstration(database: Database) -> None:
    """The demonstration province, with certificates for those who sign."""
    set_up_province(database)
    bind_plain(database)


@asynccontextmanager
async def run_service(
    client: Client,
    folder: Path,
    follow: Callable[[FastAPI, Database], object] = lambda *_: None,
    fill: Callable[[Database], None] = set_up_demonstration,
    *,
    papers: DecisionPapers | None = None,
    real_papers: bool = False,
) -> AsyncIterator[Service]:
    """Run a service on this Temporal server, with its database filled by ``fill``.

    ``follow`` is given the container before it serves. With ``real_papers`` it renders, signs and checks real PDFs,
    with the keys in ``folder / "keys"``.
    """
    settings = build_test_settings(folder, **({"signing_keys_dir": folder / "keys"} if real_papers else {}))
    with Database.connect(
        settings.database_url, hasher=QUICK_HASHER, ballot_keys=build_ballot_key_store(settings), log_keys=LOG_KEYS
    ) as database:
        fill(database)
        converter = with_rules_by_hash(client.data_converter, database.rulebooks)
        client = Client(**client.config() | {"data_converter": converter})
        store = build_document_store(settings)
        centres = database.province_settings
        real = None
        if real_papers:
            real = build_decision_pdf_adapters(
                settings, store, centres.find_province_and_settings, centres.list_uploaded_files
            )
        app = build_application(settings, database, client, papers, paperwork=real)
        # Tests share the Temporal server, and these two would take the workflows of other tests for their own.
        tasks = tuple(
            task for task in app.state.container.background_tasks if not isinstance(task, Reconciler | LossWatch)
        )
        app.state.container = replace(app.state.container, background_tasks=tasks)
        follow(app, database)
        paperwork = real or build_plain_paperwork(store)
        async with build_worker(client, database, paperwork), serve_app(app) as base_url:
            yield Service(base_url, database, store, client, app)
