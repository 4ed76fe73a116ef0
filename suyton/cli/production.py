"""The commands against a database or a running service, each returning its exit status."""

import asyncio
import gc
import logging
import socket
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

import uvicorn
import uvloop
from sqlalchemy.exc import SQLAlchemyError

from suyton.adapters.documents.configured import build_document_store
from suyton.adapters.documents.offices import IssuingOffices, read_office, render_sample_papers
from suyton.adapters.documents.paperwork import build_paperwork
from suyton.adapters.documents.rendering import TypstRenderer
from suyton.adapters.monitoring.logs import start_logging
from suyton.adapters.payloads import keys as payload_keys
from suyton.adapters.payloads.keys import KeysFault, PayloadKeys, read_payload_keys
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.migrating import grant_service_role
from suyton.adapters.rules import RulePacks
from suyton.adapters.rules.keeping import KeptRulebooks, archive_rulebooks
from suyton.adapters.toml_reader import DataFileFault
from suyton.cli.invariants import report_violations
from suyton.demo import province
from suyton.demo import story as stories
from suyton.demo.province_file import ProvinceFile, read_province
from suyton.domain.authority import PROCESS, Role
from suyton.domain.calendar import HANOI
from suyton.domain.errors import DomainError, StoreAway
from suyton.domain.person import RenewAccess
from suyton.ports import DocumentStore
from suyton.process import CannotStart, database_url
from suyton.settings import DatabaseSettings, Settings, SettingsFault, StoreSettings
from suyton.transparency.configured import load_log_keys
from suyton.transparency.notes import Checkpoint
from suyton.transparency.tree import ProofFault
from suyton.wording import Language, Wording

log = logging.getLogger("suyton")


def story(name: str, base_url: str) -> int:
    """Play a demo story. Return 0 if all results match its source."""
    if name not in stories.STORIES:
        sys.stderr.write(f"There is no story “{name}”. There is: {', '.join(stories.STORIES)}.\n")
        return 2
    return stories.play(base_url, name=name)


def verify(
    environ: Mapping[str, str], home: Path, sum_file: Path | None, checkpoints: Sequence[Path] = ()
) -> int:
    """Verify the whole audit log. Return 1 if it is broken, 2 if it cannot be checked.

    ``checkpoints`` are transparency log checkpoints that were stored elsewhere. Without settings,
    the embedded service's database is used. Violations of invariants are listed on standard error,
    and do not change the status.
    """
    if sum_file is None and "SUYTON_DATABASE_URL" not in environ:
        sum_file = home / "book-sum"

    def check(database: Database) -> int:
        saved = [Checkpoint.read(file.read_text("utf-8")) for file in checkpoints]
        status = verify_audit_log_and_documents(
            database, build_document_store(_stores(environ, home)), sum_file, saved
        )
        report_violations(database.consistency.find_violations(), sys.stderr)
        return status

    return run_on_database(environ, home, check)


def run_on_database(
    environ: Mapping[str, str], home: Path, command: Callable[[Database], int]
) -> int:
    """Return the status of a command on the service's database, or 2 if it cannot be run."""
    try:
        with _open_ready_database(_stores(environ, home)) as database:
            return command(database)
    except (SettingsFault, CannotStart, ProofFault, OSError, UnicodeError) as error:
        sys.stderr.write(f"{error}\n")
    except SQLAlchemyError as error:
        why = str(error).partition("\n")[0]
        sys.stderr.write(f"The database does not answer, or parts of it are missing ({why}).\n")
    except StoreAway:
        sys.stderr.write("The document store does not answer. Run this check again later.\n")
    return 2


def _stores(environ: Mapping[str, str], home: Path) -> StoreSettings:
    """Find the stores in the settings, else of the service in this folder. Raises CannotStart."""
    if "SUYTON_DATABASE_URL" in environ:
        return StoreSettings.read(environ)
    if (home / "suyton.db").exists():
        return StoreSettings(database_url=database_url(home), store_dir=home / "documents")
    raise CannotStart(
        f"There is no database in {home}. Name its folder with --var, or set SUYTON_DATABASE_URL."
    )


@contextmanager
def _open_ready_database(settings: StoreSettings) -> Iterator[Database]:
    with Database.connect(settings.database_url) as database:
        if not database.records.is_ready():
            raise CannotStart("The database does not answer, or needs `suyton migrate`.")
        yield database


def renew_access(environ: Mapping[str, str], home: Path, login: str, reason: str) -> int:
    """Print a link to regain access, for a user whom no administrator can give one.

    That is the case when the only administrator has lost their passkey.
    """
    now, renew = datetime.now(UTC), RenewAccess(PROCESS, reason)
    try:
        with _open_ready_database(_stores(environ, home)) as database:
            person = database.people.person(database.credentials.id_of(login) or login)
            rules = RulePacks.load().packs()[-1]
            database.people.do(person, renew, f"command:{now.isoformat()}", now, rules)
            link = database.credentials.link(person.id)
    except (SettingsFault, CannotStart) as error:
        sys.stderr.write(f"{error}\n")
        return 2
    except DomainError as refusal:
        sentence = Wording.load().say("en", f"error.{refusal.code}", **refusal.facts)
        sys.stderr.write(f"{sentence}\n")
        return 2
    if link:
        _say(f"{login} chooses a password at SUYTON_PUBLIC_URL/join/{link.code}")
    return 0


def verify_audit_log_and_documents(
    database: Database,
    documents: DocumentStore,
    sum_file: Path | None = None,
    kept: Sequence[Checkpoint] = (),
) -> int:
    """Verify the whole audit log and the documents. Return 1 if anything is broken."""
    chains = database.records.chains()
    before = sum_file.read_text().strip() if sum_file and sum_file.exists() else ""
    errors = 0
    for link in database.verifications.walk(documents, before, _progress(chains), kept):
        errors += 1
        _say(f"✗ {link.chain}, entry {link.sequence}: {link.fault}")
    log_hash = database.marks.choose_hash_to_store(before)
    if sum_file:
        sum_file.write_text(f"{log_hash}\n")
    if errors:
        _say(f"{errors} faults in {chains} chains.")
        return 1
    _say(f"✓ All {chains} chains hold. Sum of the audit log: {log_hash}")
    return 0


def _progress(chains: int) -> Callable[[int], object]:
    """Return a callback that prints progress if standard error is a terminal."""

    def report(done: int) -> None:
        sys.stderr.write(f"\r{done} of {chains} chains\r")

    return report if sys.stderr.isatty() else int


def load_province(environ: Mapping[str, str], file: Path) -> int:
    """Validate a province file and its office file, and load it into the database."""
    try:
        settings = DatabaseSettings.read(environ)
        province_file = read_province(file)
        _check_names(settings, province_file, file)
        _check_office(settings, province_file.province.id)
        with Database.connect(settings.database_url) as database:
            loaded = province.load(database, path=file)
            own = database.rulebooks.own(loaded.province.id)
            administrators = dict.fromkeys(one.id for one, _ in loaded.holders(Role.ADMINISTRATOR))
            links = [database.credentials.link(one) for one in administrators]
    except (SettingsFault, DataFileFault, OSError) as error:
        sys.stderr.write(f"{error}\n")
        return 2
    _say(f"{loaded.province.name}: {len(loaded.units)} units, {len(loaded.officers)} accounts.")
    if own.rules or own.days:
        _say(f"Its own {len(own.rules)} rules and {len(own.days)} days stay as they were set.")
    for link in filter(None, links):
        _say(f"{link.account.login} chooses a password at SUYTON_PUBLIC_URL/join/{link.code}")
    return 0


def _check_names(settings: DatabaseSettings, wanted: ProvinceFile, file: Path) -> None:
    """Raise DataFileFault for a name that cannot be printed on papers."""
    names = (
        *(wanted.province.name, wanted.province.standing_body_name, wanted.council.name),
        *(name for one in wanted.units for name in (one.name, one.short_name)),
        *(name for one in wanted.later_names for name in (one.name.name, one.name.short_name)),
        *(one.name for one in wanted.blocs),
        *(one.account.name for one in wanted.officers),
    )
    renderer = TypstRenderer(settings.templates_dir)
    for name in names:
        try:
            renderer.check_name(name)
        except DomainError as refusal:
            problem, allowed = f"{name!r} cannot be printed", "one line of printable characters"
            raise DataFileFault(str(file), "name", problem, allowed) from refusal


def _check_office(settings: DatabaseSettings, province_id: str) -> None:
    """Render sample papers with the province's office file, if it has one.

    Raises:
        DataFileFault: papers cannot be rendered with it.
    """
    folder = settings.templates_dir
    if not IssuingOffices(folder).has_file(province_id):
        return
    office, wording = read_office(province_id, folder), Wording.load()
    rulebook = RulePacks.load(overlay=settings.province_overlay).packs()[-1]
    terms = partial(wording.term, "vi")
    try:
        render_sample_papers(office, TypstRenderer(folder), rulebook, datetime.now(UTC), terms)
    except DomainError as refusal:
        message = wording.say("en", f"error.{refusal.code}", **refusal.facts)
        file = f"offices/{province_id}.toml"
        raise DataFileFault(file, "(file)", message, "what a paper can bear") from refusal


def change_keys(action: str, file: Path) -> int:
    """Create the payload key file, add a key to it, or promote its newest key."""
    acts = {
        "new": (payload_keys.create_key_file, "is in use"),
        "add": (
            payload_keys.add_key,
            "decrypts from the next start on, and encrypts once promoted",
        ),
        "promote": (payload_keys.promote_key, "encrypts from the next start on"),
    }
    act, message = acts[action]
    try:
        key_id = act(file)
    except KeysFault as error:
        sys.stderr.write(f"{error}\n")
        return 2
    _say(f"{file}: key {key_id} {message}.")
    return 0


def run_production_command(
    command: str, environ: Mapping[str, str], *, is_restored: bool = False
) -> int:
    """Run ``api`` or ``migrate``; each requires only the settings that it uses.

    ``is_restored`` means that the database was restored by external tools before the migration.
    """
    try:
        if command == "migrate":
            return _migrate(DatabaseSettings.read(environ), is_restored)
        settings = Settings.read(environ)
        start_logging(settings.log_level, form=settings.log_format)
        return uvloop.run(_api(settings, read_payload_keys(settings)))
    except (SettingsFault, CannotStart, DataFileFault) as error:
        sys.stderr.write(f"{error}\n")
        return 2 if isinstance(error, SettingsFault) else 1


def _migrate(settings: DatabaseSettings, is_restored: bool) -> int:
    """Migrate the schema, then store the rule packs, to detect a changed pack before serving."""
    start_logging(settings.log_level, form=settings.log_format)
    with Database.connect(settings.owner_database_url or settings.database_url) as database:
        database.migrate()
        if is_restored:
            database.order.skip_positions_after_restore()
        if settings.owner_database_url:
            grant_service_role(database.engine, settings.database_url)
        load_and_store_rulebooks(settings, database)
    return 0


def load_and_store_rulebooks(settings: DatabaseSettings, database: Database) -> KeptRulebooks:
    """Load the rule packs with the province's overlay, and store them. Raises CannotStart."""
    packs = RulePacks.load(overlay=settings.province_overlay)
    try:
        rulebooks = archive_rulebooks(packs, database.rulebooks)
        for province in database.records.provinces():
            for rule, why in (
                rulebooks.in_force(province.id).left_out(datetime.now(HANOI).date()).items()
            ):
                log.warning("rules.left_out %s %s: %s", province.id, rule.rule, why)
        return rulebooks
    except SQLAlchemyError as error:
        raise CannotStart(
            "The database could not be read for the rule packs in use. Is the one of "
            f"SUYTON_DATABASE_URL there, and was `suyton migrate` run? {type(error).__name__}."
        ) from error


def build_first_run_message(database: Database, public_url: str, language: Language = "en") -> str:
    """Return the first-run message with its sign-up link; empty once a province exists."""
    link = database.credentials.first_link(datetime.now(UTC))
    if link is None:
        return ""
    url = f"{public_url}/join/{link.code}"
    return Wording.load().say(language, "console.no_province", address=url)


async def _api(settings: Settings, keys: PayloadKeys | None) -> int:
    from api.app import create_app, warm_up
    from suyton.adapters.monitoring.monitor import monitor_process
    from workflows.connection import connect_from_settings

    with (
        Database.connect(
            settings.database_url,
            log_keys=load_log_keys(settings),
            connections=settings.database_connections,
            wait_seconds=settings.database_wait_seconds,
        ) as database,
        monitor_process(database, settings.metrics_address, settings.traces_url) as monitor,
    ):
        rulebooks = await asyncio.to_thread(load_and_store_rulebooks, settings, database)
        if begin := await asyncio.to_thread(build_first_run_message, database, settings.public_url):
            log.warning(begin)
        client = await connect_from_settings(
            settings,
            keys,
            rules=database.rulebooks,
            lazy=True,
            runtime=monitor.runtime,
            interceptors=monitor.interceptors,
        )
        app = create_app(
            settings,
            database=database,
            paperwork=build_paperwork(
                settings,
                build_document_store(settings),
                database.centres.heading,
                database.centres.list_uploaded_files,
                database.revocations,
            ),
            rulebooks=rulebooks,
            client=client,
        )
        monitor.follow(app)
        gc.freeze()  # objects created at startup are permanent, so the collector can skip them
        config = uvicorn.Config(
            app,
            settings.api_host,
            settings.api_port,
            log_config=None,
            access_log=False,  # the application logs each request itself
            forwarded_allow_ips=settings.trusted_proxies,
        )
        await asyncio.gather(
            ProductionServer(config, app.state.container.close_streams).serve(), warm_up(app)
        )
    return 0


class ProductionServer(uvicorn.Server):
    """A uvicorn server that closes event streams and long polls before shutting down."""

    def __init__(self, config: uvicorn.Config, close_streams: Callable[[], None]) -> None:
        super().__init__(config)
        self._let_go = close_streams

    async def shutdown(self, sockets: list[socket.socket] | None = None) -> None:
        self._let_go()
        await super().shutdown(sockets)


def _say(line: str) -> None:
    sys.stdout.write(f"{line}\n")
