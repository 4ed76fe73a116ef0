"""``make run``: Temporal's dev server, SQLite, the worker and the API, supervised as one.

It is the production code on small parts. State lives in one folder, so that a second start goes
on where the first one stopped, with every timer and every waiting person.
"""

import asyncio
import contextlib
import signal
import sys
from collections.abc import Callable, Coroutine, Iterator, Mapping
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import uvicorn
import uvloop
from temporalio.service import RPCError

from api.app import create_app, warm_up
from api.engine.repairs import TO_MEND, Repairs
from suyton.client import NoAnswer
from suyton.commands.production import how_to_begin
from suyton.demo import province, signing, subject_records
from suyton.demo.province_file import read_province
from suyton.demo.site import Site
from suyton.demo.tour import Stopped, Tour, list_pages
from suyton.documents.paperwork import paperwork_of
from suyton.documents.store import FolderStore
from suyton.monitoring.logs import start_logging
from suyton.monitoring.monitor import watch_process
from suyton.payloads.keys import KeysFault, PayloadKeys, new_file
from suyton.persistence.database import Database
from suyton.post import OfficePost
from suyton.process import CannotStart, Instance, check_port
from suyton.rules import RulePacks
from suyton.rules.keeping import KeptRulebooks, keep_rulebooks
from suyton.sealing.key_folder import FolderKeys
from suyton.settings import Settings, SettingsFault
from suyton.temporal_server import TemporalServer
from suyton.transparency.configured import new_key, read_key
from suyton.transparency.witnesses import LogKeys
from suyton.webhooks import Webhooks
from suyton.wording import Language, Wording
from worker import build_worker
from workflows.connection import connect
from workflows.namespace import prepare as prepare_namespace

WORKER_STOPS_WITHIN_SECONDS = 8


@dataclass(frozen=True)
class ServeOptions:
    """What ``suyton serve`` was asked for."""

    home: Path
    host: str
    port: int
    play_story: bool
    metrics_address: str = ""
    is_empty: bool = False
    """Whether somebody begins a province of their own, instead of the demonstration."""
    province_id: str = "bac-kan"
    """The demonstration to begin with, one of ``DEMONSTRATIONS``; a folder keeps the one it has."""
    language: Language = "vi"
    """Of what is said on the console."""

    @property
    def base_url(self) -> str:
        return f"http://{self.host}:{self.port}"

    def say(self, key: str, **facts: object) -> str:
        """A sentence of ``console`` in the console's language."""
        return Wording.load().say(self.language, f"console.{key}", **facts)

    def tell(self, key: str, **facts: object) -> None:
        """Say it on the console at once, whoever reads along."""
        print(self.say(key, **facts), flush=True)  # noqa: T201 (what the command is for)


def serve(wish: ServeOptions) -> int:
    """Run the embedded service until Ctrl-C; the exit status."""
    try:
        check_port(wish.host, wish.port)
        with Instance.claim(wish.home) as instance:
            return uvloop.run(_serve(wish, instance))
    except CannotStart as fault:
        sys.stderr.write(f"{fault.said(wish.language)}\n")
        return 1


async def _serve(wish: ServeOptions, instance: Instance) -> int:
    start_logging("INFO", instance.home / "log" / "suyton.log")
    stop = _stop_on_signals()
    async with contextlib.AsyncExitStack() as closing:
        keys_of_ballots = FolderKeys(instance.ballot_keys)
        database = Database.connect(
            instance.database_url, ballot_keys=keys_of_ballots, log_keys=_log_keys(instance, wish)
        )
        closing.callback(database.close)
        store = FolderStore(instance.store, limit_mb=50)
        wanted = "" if wish.is_empty else wish.province_id
        rulebooks = await asyncio.to_thread(prepare, database, store, wanted)
        demonstration = find_demonstration(database)
        if demonstration:
            await asyncio.to_thread(_give_keys, database, instance, demonstration)
        keys = _payload_keys(instance, database)
        temporal = TemporalServer(instance.temporal_file, instance.home / "log" / "temporal.log")
        closing.push_async_callback(temporal.stop)
        await temporal.start()
        watching = asyncio.create_task(temporal.watch())
        closing.callback(watching.cancel)
        monitor = closing.enter_context(watch_process(database, wish.metrics_address))
        client = await connect(
            temporal.address, keys=keys, rules=database.rulebooks, runtime=monitor.runtime
        )
        await prepare_namespace(client)
        settings = _settings(wish, instance, temporal, _overlay(demonstration))
        paperwork = paperwork_of(
            settings,
            store,
            database.centres.heading,
            database.centres.laid_files,
            database.revocations,
        )
        post, courier = OfficePost.of(settings, database), Webhooks.of(settings, database)
        worker = build_worker(client, database, paperwork, post, courier)
        working = asyncio.create_task(worker.run())
        closing.push_async_callback(_end_worker, working, worker.shutdown)
        app = create_app(
            settings,
            database=database,
            paperwork=paperwork,
            rulebooks=rulebooks,
            client=client,
        )
        server = ApiServer(
            uvicorn.Config(app, wish.host, wish.port, log_config=None, access_log=False)
        )
        await server.begin()
        closing.push_async_callback(server.end)
        warming = asyncio.create_task(warm_up(app))
        closing.callback(warming.cancel)
        mending = asyncio.create_task(_mend(app.state.parts.repairs))
        closing.callback(mending.cancel)
        # Whoever only listens for changes would keep the server from ending.
        closing.callback(app.state.parts.let_go)
        pages = _pages(wish, temporal, is_encrypted=keys is not None)
        if demonstration:
            greet = partial(_demonstrate, wish, instance, pages, demonstration, stop.is_set)
        else:
            greet = partial(_begin, wish, pages, database)
        return await _serve_until(stop, wish, greet, {"worker": working, "api": server.serving})


async def _serve_until(
    stop: asyncio.Event,
    wish: ServeOptions,
    greet: Callable[[], None],
    parts: dict[str, "asyncio.Task[None]"],
) -> int:
    """Tell people how to begin, then serve until stopped or a part fails."""
    wish.tell("ready", address=wish.base_url)
    stopping = asyncio.create_task(stop.wait())
    playing = asyncio.create_task(asyncio.to_thread(greet))
    everything = {stopping, *parts.values()}
    await asyncio.wait({playing, *everything}, return_when=asyncio.FIRST_COMPLETED)
    await asyncio.wait(everything, return_when=asyncio.FIRST_COMPLETED)
    for name, part in parts.items():
        if part.done():
            sys.stderr.write(f"The {name} ended unexpectedly: {part.exception()}\n")
            return 1
    wish.tell("ending")
    return 0


async def _mend(repairs: Repairs) -> None:
    """Begin anew what the engine has lost, as after `suyton restore`; people are served meanwhile."""
    with contextlib.suppress(RPCError):
        found = await repairs.compare()
        await repairs.mend(one for one in found if one.gap in TO_MEND)


def prepare(database: Database, store: FolderStore, wanted: str = "bac-kan") -> KeptRulebooks:
    """Bring an embedded service's register up to this version; raises CannotStart.

    The ``wanted`` demonstration, if any, is loaded unless somebody has begun another province.
    """
    database.migrate()
    begun = find_demonstration(database) or ("" if database.records.provinces() else wanted)
    if begun:
        loaded = province.load(database, path=province.DEMONSTRATIONS[begun])
        if begun == "bac-kan":
            subject_records.load(database, store, loaded)
    try:
        packs = RulePacks.load(overlay=_overlay(begun))
        return keep_rulebooks(packs, database.rulebooks)
    except CannotStart as fault:
        raise CannotStart(f"{fault} Or begin a new demonstration: --var ANOTHER_FOLDER.") from fault


def find_demonstration(database: Database) -> str:
    """The id of the demonstration's province; empty where somebody has begun one of their own."""
    there = (one.id for one in database.records.provinces() if one.id in province.DEMONSTRATIONS)
    return next(there, "")


def _overlay(demonstration: str) -> str:
    """Bắc Kạn has rules of its own. Those of Sơn Hà show all that a province may set, and ask for more
    proofs than its units have: there the rules of the State hold."""
    return demonstration if demonstration == "bac-kan" else ""


def _give_keys(database: Database, instance: Instance, demonstration: str) -> None:
    """The demonstration signs with keys of its own."""
    signing.give_keys(
        read_province(province.DEMONSTRATIONS[demonstration]),
        database.accounts,
        database.certificates,
        keys=instance.signing_keys,
        trust=instance.trust,
    )


def _payload_keys(instance: Instance, database: Database) -> PayloadKeys | None:
    """A province's own cases are encrypted, with keys made on the first start. Those of the
    demonstration can be read on Temporal's page, unless an earlier version has begun them."""
    file = instance.payload_keys
    try:
        if not file.exists():
            if find_demonstration(database):
                return None
            new_file(file)
        return PayloadKeys.read(file)
    except KeysFault as fault:
        raise CannotStart(str(fault)) from fault


def _log_keys(instance: Instance, wish: ServeOptions) -> LogKeys:
    """Read the transparency log's keys, or make them. It keeps the name that it is given here."""
    try:
        if not instance.log_key.exists():
            new_key(instance.log_key, f"{wish.host}:{wish.port}/log")
        return LogKeys(read_key(instance.log_key))
    except SettingsFault as fault:
        raise CannotStart(str(fault)) from fault


def _settings(
    wish: ServeOptions, instance: Instance, temporal: TemporalServer, overlay: str
) -> Settings:
    keys = instance.payload_keys
    return Settings(
        database_url=instance.database_url,
        temporal_address=temporal.address,
        temporal_ui_url=temporal.page,
        province_overlay=overlay,
        store_dir=instance.store,
        signing_keys_dir=instance.signing_keys,
        trust_dir=instance.trust,
        payload_keys_file=keys if keys.exists() else None,
        public_url=wish.base_url,
        api_host=wish.host,
        api_port=wish.port,
        cookie_secure=False,  # plain HTTP on this machine
    )


def _pages(
    wish: ServeOptions, temporal: TemporalServer, *, is_encrypted: bool
) -> Mapping[str, str]:
    """What can be opened in a browser, by its name in ``console.page``."""
    note = f"  ({wish.say('encrypted')})" if is_encrypted else ""
    return {
        "product": wish.base_url,
        "api": f"{wish.base_url}/api/v1/docs",
        "temporal": f"{temporal.page}{note}",
    }


def _demonstrate(
    wish: ServeOptions,
    instance: Instance,
    pages: Mapping[str, str],
    demonstration: str,
    is_stopped: Callable[[], bool],
) -> None:
    """Play the conference of 2023 once, where it took place, and show what there is to do."""
    password = read_province(province.DEMONSTRATIONS[demonstration]).initial_password
    has_story = wish.play_story and demonstration == "bac-kan"
    with contextlib.suppress(Stopped, NoAnswer), Site(wish.base_url, password) as site:
        tour = Tour(site, pages, wish.language, is_stopped=is_stopped)
        if has_story and not instance.story_played.exists() and tour.play():
            instance.story_played.touch()
        tour.look_around(has_cases=demonstration == "bac-kan")


def _begin(wish: ServeOptions, pages: Mapping[str, str], database: Database) -> None:
    """Show where everything is, and where somebody sets up a province of their own."""
    begin = how_to_begin(database, wish.base_url, wish.language)
    lines = (*list_pages(pages, wish.say), *(("", begin) if begin else ()), "", wish.say("to_end"))
    print("\n".join(lines), flush=True)  # noqa: T201


def _stop_on_signals() -> asyncio.Event:
    stop = asyncio.Event()
    for name in (signal.SIGINT, signal.SIGTERM):
        asyncio.get_running_loop().add_signal_handler(name, stop.set)
    return stop


async def _end_worker(
    task: "asyncio.Task[None]", shutdown: Callable[[], Coroutine[None, None, None]]
) -> None:
    """Ask a worker to stop; one that does not listen is left behind with the process."""
    asked = asyncio.create_task(shutdown())
    await asyncio.wait({asked, task}, timeout=WORKER_STOPS_WITHIN_SECONDS)
    task.cancel()


STOPS_WITHIN_SECONDS = 5


class ApiServer(uvicorn.Server):
    """uvicorn without its own signal handlers: the supervisor decides when to stop."""

    serving: "asyncio.Task[None]"

    @contextlib.contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Leave signals to the supervisor."""
        yield

    async def begin(self) -> None:
        """Start serving; returns once requests are taken."""
        self.serving = asyncio.create_task(self.serve())
        while not self.started and not self.serving.done():  # noqa: ASYNC110 (uvicorn offers a flag, no event)
            await asyncio.sleep(0.01)

    async def end(self) -> None:
        """Finish the requests under way, for some seconds at most."""
        self.should_exit = True
        done, _ = await asyncio.wait({self.serving}, timeout=STOPS_WITHIN_SECONDS)
        if not done:
            self.force_exit = True
            self.serving.cancel()
