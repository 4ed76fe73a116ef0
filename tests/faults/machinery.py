"""The whole service as real processes, and what may be done to them."""

import os
import shutil
import signal
import sqlite3
import tempfile
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.parse import urlsplit

import psycopg

from suyton.process import find_free_port
from tests.factories.databases import QUICK_HASHER
from tests.factories.postgres_cluster import DURABLE, Cluster, running_cluster
from tests.factories.workload import Workload, prepare, settings
from tests.faults.network_links import Line, Lines
from tests.faults.plan import PROCESSES, SERVICE, Fault
from tests.support import binaries
from tests.support.servers.processes import (
    Processes,
    build_suyton_command,
    copy_in_use,
    manage_processes,
    put_back,
    temporal_server,
    wait_for_answer,
)

SMALL = (*DURABLE, "max_wal_size=96MB", "min_wal_size=32MB")
"""What it has acknowledged is on disk, and the disk is small."""
DISK = "SUYTON_TEST_DISK"
"""Names the small disk that all of this lies on, and that may be filled."""
# How many seconds a clock is off.
RIGHT = "+0"
SLOW = "-600"
ONLY_THE_DATE = {"FAKETIME_CACHE_DURATION": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}
"""Whoever waits for three seconds waits for three seconds all the same."""
UNTIL_DONE = 'for try in 1 2 3 4 5 6 7 8 9; do "$0" "$@" && exit; sleep 5; done'
"""An operator whose command is cut off by the next fault gives it again."""
APIS = tuple(name for name in SERVICE if name.startswith("api"))
WORKERS = tuple(name for name in SERVICE if name.startswith("worker"))


class ServiceUnderFaults:
    """Two APIs, two workers, Temporal and PostgreSQL, connected by links that can be cut."""

    def __init__(self, home: Path, started: Processes, cluster: Cluster, ports: dict[str, int]) -> None:
        self._started = started
        self._cluster = cluster
        self._ports = ports
        self._lines = Lines(ports)
        self._engine = home / "temporal.db"
        self._backup = home / "backup.db"
        self._backups = str(started.folder / "backups")
        self._ballast = home / "ballast"
        self._down: set[str] = set()
        """What has been killed and is not to run yet."""
        self.ended: Counter[str] = Counter()
        """What ended by itself, and was started again as an operator's system does it."""
        self.doors = [f"http://127.0.0.1:{self._lines.port('people', name)}" for name in APIS]
        """Where people call."""
        self.database_url = started.environ["SUYTON_DATABASE_URL"]
        self.folder = home
        self.run = started.run

    def start(self) -> None:
        """Start everything and wait until it serves."""
        for name in SERVICE:
            self._set_clock(name, RIGHT)
        for name in PROCESSES:
            if name != "database":
                self._start(name)
        for name in APIS:
            ready = f"http://127.0.0.1:{self._ports[name]}/health/ready"
            wait_for_answer(ready, expected={"engine": "ok"})

    def begin(self, fault: Fault) -> None:
        """Inject the fault."""
        name = fault.target
        match fault.kind:
            case "kill":
                self._down.add(name)
                self._kill(name)
            case "pause":
                self._send(name, signal.SIGSTOP)
            case "fill" if DISK in os.environ:
                fill(self._ballast)
            case "backdate":
                self._set_clock(name, SLOW)
            case "rewind":
                with suppress(sqlite3.OperationalError):
                    copy_in_use(self._engine, self._backup)
            case "backup":
                self._start_until_done("backup", self._backups)
            case "restore":
                self._restore_everything()
            case "cut" | "hang" | "deafen" as what:
                self._lines.do(name, getattr(Line, what))

    def end(self, fault: Fault) -> None:
        """Remove the fault."""
        name = fault.target
        match fault.kind:
            case "kill":
                self._down.discard(name)
                self._start(name)
            case "pause":
                self._send(name, signal.SIGCONT)
            case "fill":
                self._ballast.unlink(missing_ok=True)
            case "backdate":
                self._set_clock(name, RIGHT)
            case "rewind":
                self._restore_temporal()
            case "cut" | "hang" | "deafen":
                self._lines.do(name, Line.reconnect)

    def keep_up(self) -> None:
        """Start again what has ended by itself."""
        for name in PROCESSES:
            if name not in self._down and self._has_ended(name):
                if not self._could_not_start_on_full_disk(name):
                    self.ended[name] += 1
                self._start(name)

    def _could_not_start_on_full_disk(self, name: str) -> bool:
        """Whether the process found no room for the templates, which it copies once, before it serves."""
        last_line = self._started.log(name).rstrip().rpartition("\n")[2] if name in SERVICE else ""
        return "suyton-templates-" in last_line and "No space left on device" in last_line

    def _start(self, name: str) -> None:
        if name == "database":
            with suppress(RuntimeError):  # on a full disk it ends again; it is kept up
                self._cluster.start()
            return
        if name == "engine":
            self._started.start(name, temporal_server(self._ports[name], self._engine))
            return
        database, temporal_port = (self._lines.port(name, store) for store in ("database", "engine"))
        environ = reaching(database, temporal_port) | {"SUYTON_API_PORT": str(self._ports[name])}
        if library := binaries.faketime():
            environ |= {"LD_PRELOAD": str(library), "FAKETIME_TIMESTAMP_FILE": self._clock(name)}
        self._started.start(name, build_suyton_command(name.partition("-")[0]), environ | ONLY_THE_DATE)

    def _kill(self, name: str) -> None:
        if name == "database":
            self._cluster.kill()
        else:
            self._started.kill(name)

    def _send(self, name: str, number: signal.Signals) -> None:
        if name == "database":
            self._cluster.send(number)
        else:
            self._started.send(name, number)

    def _has_ended(self, name: str) -> bool:
        return self._cluster.has_ended() if name == "database" else self._started.has_ended(name)

    def _clock(self, name: str) -> str:
        """The file that says how far a process's clock is off; on a disk that is never full."""
        return str(self._started.folder / f"{name}.clock")

    def _set_clock(self, name: str, to: str) -> None:
        Path(self._clock(name)).write_text(to)

    def leave(self, folder: Path) -> None:
        """Put a copy of both stores there, for whoever looks into what was found."""
        self._cluster.dump(folder / "register.sql")
        copy_in_use(self._engine, folder / "temporal.db")

    def copy_database(self) -> None:
        self._cluster.copy_to_standby()

    def put_database_back(self) -> None:
        self._cluster.fail_over()

    def accept_loss(self) -> str:
        """Repair as ``docs/the-service-is-down.md`` says for a failover, and return what the command printed."""
        self._expect(1, "repair")
        return self._expect(0, "repair", "--by-register")

    def _restore_temporal(self) -> None:
        """Restore Temporal's backup and compare the stores: ``docs/the-service-is-down.md``."""
        if not self._backup.exists():  # on a full disk there was none
            return
        stopped = ["engine", *(name for name in WORKERS if name not in self._down)]
        for name in stopped:
            self._kill(name)
        put_back(self._backup, self._engine)
        for name in stopped:
            self._start(name)
        self._start_until_done("repair")

    def _restore_everything(self) -> None:
        """Cut the power amid users' acts, lose all stores, and continue from their last state.

        Before that, the backup that was taken amid the faults must prove complete, and must be refused while the
        service runs.
        """
        self._expect(0, "backup", "--check", self._backups)
        self._expect(2, "restore", self._backups)
        for name in (*SERVICE, "engine"):
            self._kill(name)
        self._expect(0, "backup", self._backups)
        with psycopg.connect(self.database_url) as connection:
            connection.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
        shutil.rmtree(self.folder / "documents")
        for file in self.folder.glob(f"{self._engine.name}*"):
            file.unlink()
        self._expect(0, "restore", self._backups)
        self.start()
        self._start_until_done("repair")

    def _start_until_done(self, command: str, *arguments: str) -> None:
        self._started.start(command, ["sh", "-c", UNTIL_DONE, *build_suyton_command(command, *arguments)])

    def _expect(self, status: int, *arguments: str) -> str:
        ended = self.run(*arguments)
        assert ended.returncode == status, f"{arguments}: {ended.stdout}{ended.stderr}"
        return ended.stdout


def fill(ballast: Path) -> None:
    """Leave not a byte on the disk where this file lies."""
    with ballast.open("wb", buffering=0) as heavy, suppress(OSError):
        while True:
            heavy.write(bytes(1 << 20))


def reaching(database: int, temporal_port: int) -> dict[str, str]:
    """Return settings that reach the database and Temporal through these ports."""
    return {
        "SUYTON_DATABASE_URL": f"postgresql://suyton@127.0.0.1:{database}/postgres",
        "SUYTON_TEMPORAL_ADDRESS": f"127.0.0.1:{temporal_port}",
    }


@contextmanager
def service_under_faults(shape: Workload, logs: Path) -> Iterator[ServiceUnderFaults]:
    """The service over a province of this shape; its state lies in the temporary folder."""
    with tempfile.TemporaryDirectory(prefix="suyton-") as folder, running_cluster(SMALL) as cluster:
        home = Path(folder)
        ports = {name: find_free_port() for name in (*SERVICE, "engine")}
        ports["database"] = urlsplit(cluster.url).port or 0
        environ = settings(home) | reaching(ports["database"], ports["engine"])
        environ["SUYTON_ENGINE_DATABASE_URLS"] = f"sqlite:///{home / 'temporal.db'}"
        prepare(home, shape, environ["SUYTON_DATABASE_URL"], QUICK_HASHER)
        with manage_processes(logs, environ) as started:
            service = ServiceUnderFaults(home, started, cluster, ports)
            service.start()
            yield service
