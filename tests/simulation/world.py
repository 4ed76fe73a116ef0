"""The service under simulation: API, worker, Temporal and database, called over HTTP in process."""

import asyncio
import hashlib
import io
import json
import logging
from collections.abc import AsyncIterator
from contextlib import ExitStack, asynccontextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from logging.handlers import BufferingHandler
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import httpx
from PIL import Image
from temporalio.client import Client

from api.services.background.tasks import TurnoutRelay, send_signal
from suyton.adapters.ballot_encryption.configured import build_ballot_key_store
from suyton.adapters.documents.configured import build_document_store
from suyton.adapters.payloads.converter import DATA_CONVERTER
from suyton.adapters.payloads.rules_by_hash import with_rules_by_hash
from suyton.adapters.persistence.database import Database
from suyton.demo import province
from tests.factories.databases import LOG_KEYS, QUICK_HASHER
from tests.fixtures.database import new_postgres_database
from tests.fixtures.province import rule_packs
from tests.fixtures.service import application, settings_for
from tests.fixtures.temporal import running_dev_server
from tests.simulation.clock import START, Clock, simulated_time
from tests.simulation.moves import MOVES
from tests.simulation.traffic import TIME_PASSED, Traffic
from tests.support.papers.plain_papers import bind_plain, pdf, plain_paperwork
from worker import build_worker

PROVINCE_FILE = Path(__file__).with_name("province.toml")
PROVINCE, COUNCIL, BLOC = "bac-kan", "hoi-dong-tdkt", "vhxh"
UNITS = ("so-y-te", "ban-dan-toc", "so-van-hoa", "so-xay-dung")
MEMBERS = [f"uy-vien-0{number}" for number in range(1, 6)]
OUTSIDER = "thanh-tra"
"""A unit, and its officer, that has no part in any case."""

LOSE_KEYS = "lose_keys"
"""The move by which the keys of all open ballots are lost."""

PROPOSE_LIST = "propose_list"
"""The move by which a unit proposes the people of a pasted list."""

PATIENCE_SECONDS = 60
"""In real time. A request or a workflow that takes longer is stuck."""


@dataclass(frozen=True)
class Step:
    """One request, complete in itself, so that any selection of steps can be played again."""

    number: int
    at: datetime
    login: str
    move: str
    """``noun.route``, ``read`` for a request that changes no case, ``wait``, ``LOSE_KEYS`` or ``PROPOSE_LIST``."""
    path: str
    body: dict[str, Any] | None = None
    """None for a GET."""
    chain: str = ""
    """The case that it is about, if that exists."""
    revision: int | None = None
    """Of that case when the form was filled in, if the form was then left open."""
    files: tuple[bytes, ...] = field(default=(), repr=False)
    is_sent_twice: bool = False
    filled_in: int = 0
    """The number that its reasons bear."""

    @classmethod
    def wait(cls, number: int, now: datetime, days: int) -> "Step":
        return cls(number, now + timedelta(days=days), "", "wait", f"{days} days later")

    def __str__(self) -> str:
        body = "" if self.body is None else json.dumps(_without_files(self.body), ensure_ascii=False)
        stale = "" if self.revision is None else f" (filled in at revision {self.revision})"
        return f"{self.number:5} {self.at:%Y-%m-%d %H:%M} {self.login}: {self.path} {body}{stale}"


def _without_files(value: Any) -> Any:
    if isinstance(value, dict):
        is_file = "sha256" in value
        return "<file>" if is_file else {key: _without_files(one) for key, one in value.items()}
    return [_without_files(one) for one in value] if isinstance(value, list) else value


def make_file(label: str, kind: str, media_type: str) -> tuple[bytes, dict[str, Any]]:
    """Return a small file, and the reference by which a request names it."""
    content = pdf(label)
    if media_type == "image/png":
        Image.new("RGB", (60, 30), "navy").save(picture := io.BytesIO(), "PNG")
        content = picture.getvalue()
    return content, refer_to(content, kind, media_type)


def refer_to(content: bytes, kind: str, media_type: str) -> dict[str, Any]:
    name = f"{kind}.{media_type.partition('/')[2]}"
    known = {"size": len(content), "media_type": media_type, "name": name, "kind": kind}
    return {"sha256": hashlib.sha256(content).hexdigest(), **known}


class World:
    """A running service that takes steps."""

    def __init__(self, app, http: httpx.AsyncClient, clock: Clock, traffic: Traffic) -> None:
        self.container = app.state.container
        self.database: Database = self.container.database
        self.records = self.database.records
        self._http = http
        self._clock = clock
        self._traffic = traffic
        self.repairs = BufferingHandler(capacity=1000)
        """What the API logs when it finds a case without its workflow."""
        self.lost_keys: set[str] = set()
        """By the ids of their ballots."""
        self._tokens: dict[str, str] = {}
        self._relay = next(one for one in self.container.background_tasks if isinstance(one, TurnoutRelay))
        self._relaying: list[asyncio.Task] = []
        self.container.acts.votes.wake_turnout_relay = self._start_relay

    def _start_relay(self) -> None:
        self._relaying.append(asyncio.create_task(self._relay.run_once()))

    async def wait_for_workflows(self) -> None:
        """Let the workflows finish their work, while no time passes. Raises TimeoutError if one is stuck."""
        async with asyncio.timeout(PATIENCE_SECONDS):
            while self._relaying:
                await self._relaying.pop()
            await self._traffic.wait_until_quiet(self.container.client)

    async def advance_to(self, timestamp: datetime) -> None:
        """Let the workflows finish, then let time pass and fire the deadlines on the way.

        Raises TimeoutError if a workflow is stuck.
        """
        temporal, deadlines = self.container.client, self._clock.deadlines
        await self._relay.run_once()
        await self._finish_history_imports()
        while True:
            await self.wait_for_workflows()
            waiting = dict(deadlines)
            token = min(waiting, key=waiting.get, default=None)
            if token is None or waiting[token][0] > timestamp:
                break
            until, workflow_id = deadlines.pop(token)
            self._clock.set(max(until, datetime.now(UTC)))
            await send_signal(temporal, workflow_id, TIME_PASSED, None)
        self._clock.set(timestamp)

    async def _finish_history_imports(self) -> None:
        async with asyncio.timeout(PATIENCE_SECONDS):
            while self.database.history_imports.list_running_imports():
                await self.container.acts.history.starter.run_once()
                await asyncio.sleep(0.05)

    def lose_ballot_keys(self) -> None:
        for key in self.container.settings.ballot_keys_dir.glob("*.key"):
            self.lost_keys.add(key.stem)
            key.unlink()

    async def send(self, step: Step) -> httpx.Response:
        """Upload the step's files and send its request. Raises TimeoutError."""
        key = f"step-{step.number}"
        if step.move in MOVES and MOVES[step.move].takes_upload:
            return await self.request(step.login, step.path, {}, key, {"file": step.files[0]})
        for content in step.files:
            stored = self.container.store.put(io.BytesIO(content), "application/pdf", "file", "other")
            self.database.handed_in.record_upload(stored, step.login, stored.name, datetime.now(UTC))
        answer = await self.request(step.login, step.path, step.body, key)
        async with asyncio.timeout(PATIENCE_SECONDS):
            while step.move == PROPOSE_LIST and answer.is_success and not answer.json()["is_finished"]:
                await asyncio.sleep(0.1)
                answer = await self.request(step.login, f"/list-imports/{answer.json()['id']}")
        return answer

    async def request(self, login: str, path: str, body=None, key="", files=None) -> httpx.Response:
        """POST the body below the API's prefix, or GET without one. Raises TimeoutError."""
        if login not in self._tokens:
            issued = self.database.credentials.issue_token(login, "simulation", START, None)
            self._tokens[login] = issued[0]
        headers = {"Authorization": f"Bearer {self._tokens[login]}", "Idempotency-Key": key}
        async with asyncio.timeout(PATIENCE_SECONDS):
            method = "GET" if body is None else "POST"
            answer = await self._http.request(method, path, json=body, files=files, headers=headers)
        if answer.status_code == httpx.codes.UNAUTHORIZED:  # a password reset ends tokens
            del self._tokens[login]
        return answer


@asynccontextmanager
async def new_world(postgres_server: str = "") -> AsyncIterator[World]:
    """Start a service with an empty province, on SQLite unless a PostgreSQL server is given.

    Of the API's background work only the turnout relay runs, so nothing is sent or fetched.
    """
    async with running_dev_server() as server:
        with ExitStack() as stack:
            clock, traffic = stack.enter_context(simulated_time()), Traffic()
            settings = settings_for(Path(stack.enter_context(TemporaryDirectory())))
            url = settings.database_url
            if postgres_server:
                url = stack.enter_context(new_postgres_database(postgres_server))
            keys = {"ballot_keys": build_ballot_key_store(settings), "log_keys": LOG_KEYS}
            database = stack.enter_context(Database.connect(url, hasher=QUICK_HASHER, **keys))
            database.migrate()
            province.load_province_file(database, path=PROVINCE_FILE)
            bind_plain(database)
            database.rulebooks.save_rulebooks(rule_packs().packs(), START)
            converter = with_rules_by_hash(DATA_CONVERTER, database.rulebooks)
            client = Client(**server.client.config() | {"data_converter": converter, "interceptors": [traffic]})
            app = application(settings, database, client)
            transport = httpx.ASGITransport(app, raise_app_exceptions=False)
            async with (
                build_worker(client, database, plain_paperwork(build_document_store(settings))),
                httpx.AsyncClient(transport=transport, base_url="http://service.test/api/v1") as http,
            ):
                world, log = World(app, http, clock, traffic), logging.getLogger("suyton.repairs")
                log.addHandler(world.repairs)
                stack.callback(log.removeHandler, world.repairs)
                yield world
