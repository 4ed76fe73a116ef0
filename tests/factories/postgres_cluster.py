"""A private PostgreSQL server for tests and benchmarks, by default in a temporary folder."""

import os
import pwd
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import psycopg

from suyton.process import find_free_port
from tests.factories.process_tree import children_of

SERVER_ACCOUNT = "postgres"
"""PostgreSQL refuses to run as root, so root starts it as this account."""

START_LIMIT_S = 30
STOP_LIMIT_S = 20

QUICK = ("fsync=off", "synchronous_commit=off", "full_page_writes=off")
"""For tests that never kill the server: no data must survive, so it need not wait for the disk."""

DURABLE: tuple[str, ...] = ()
"""PostgreSQL's defaults: every acknowledged commit is on disk."""

WHO_GETS_IN = "host all suyton 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n"
"""pg_hba.conf: roles that a test creates need their password, as in production."""


def postgresql_folder() -> Path | None:
    """Find the folder of initdb and postgres: on the PATH, or else the newest version."""
    initdb_path = shutil.which("initdb")
    folders = [Path(initdb_path).resolve().parent] if initdb_path else []
    versions = Path("/usr/lib/postgresql")
    if versions.is_dir():
        numbered = (folder for folder in versions.iterdir() if folder.name.isdigit())
        newest_first = sorted(numbered, key=lambda folder: -int(folder.name))
        folders.extend(folder / "bin" for folder in newest_first)
    return next((folder for folder in folders if (folder / "postgres").exists()), None)


def lack_of_cluster() -> str:
    """Return why no server can be started here, or an empty string if one can."""
    if postgresql_folder() is None:
        return "no initdb is installed here"
    if os.geteuid() == 0 and not _has_account(SERVER_ACCOUNT):
        return f"PostgreSQL does not run as root and there is no account {SERVER_ACCOUNT}"
    return ""


def _has_account(name: str) -> bool:
    try:
        pwd.getpwnam(name)
    except KeyError:
        return False
    return True


class Cluster:
    """A server on a free local port that can be killed and restarted with the same data."""

    def __init__(self, home: Path, settings: tuple[str, ...]) -> None:
        folder = postgresql_folder()
        if folder is None:
            raise RuntimeError(lack_of_cluster())
        self._folder = folder
        self._data = home / "data"
        self._settings = settings
        self._account = SERVER_ACCOUNT if os.geteuid() == 0 else None
        if self._account is not None:
            owner = pwd.getpwnam(self._account)
            os.chown(home, owner.pw_uid, owner.pw_gid)
        self._port = find_free_port()
        self.url = f"postgresql://suyton@127.0.0.1:{self._port}"
        """The server's URL, without a database name."""
        if not self._data.exists():
            self._run_initdb()

    @property
    def pid(self) -> int:
        return self._server.pid

    def _run_initdb(self) -> None:
        access = ("-U", "suyton", "-A", "trust")
        subprocess.run(
            [*(self._folder / "initdb", "-D", self._data, *access), *("-E", "UTF8", "--locale=C", "--no-sync")],
            check=True,
            capture_output=True,
            user=self._account,
            group=self._account,
            cwd=self._data.parent,
        )
        (self._data / "pg_hba.conf").write_text(WHO_GETS_IN)

    def start(self) -> None:
        """Start or restart the server, and wait until it accepts connections."""
        settings = (
            f"port={self._port}",
            "listen_addresses=127.0.0.1",
            "unix_socket_directories=",
            "max_connections=200",
            *self._settings,
        )
        options = [word for setting in settings for word in ("-c", setting)]
        with (self._data.parent / "server.log").open("ab") as log:
            self._server = subprocess.Popen(
                [self._folder / "postgres", "-D", self._data, *options],
                stdout=log,
                stderr=subprocess.STDOUT,
                user=self._account,
                group=self._account,
                cwd=self._data.parent,
            )
        self._wait_until_ready()

    def _wait_until_ready(self) -> None:
        deadline = time.monotonic() + START_LIMIT_S
        while True:
            try:
                psycopg.connect(f"{self.url}/postgres", connect_timeout=2).close()
            except psycopg.OperationalError:
                if self._server.poll() is not None or time.monotonic() > deadline:
                    log = (self._data.parent / "server.log").read_text(errors="replace")
                    raise RuntimeError(f"PostgreSQL did not start:\n{log}") from None
                time.sleep(0.05)
            else:
                return

    def kill(self) -> None:
        """Send SIGKILL to the server and its children, each of which has its own session."""
        self.send(signal.SIGKILL)
        self._server.wait(STOP_LIMIT_S)

    def send(self, number: signal.Signals) -> None:
        """Send a signal to the server and its children."""
        self._server.send_signal(signal.SIGSTOP)  # so that it forks no child meanwhile
        for pid in (*children_of(self._server.pid), self._server.pid):
            with suppress(ProcessLookupError):
                os.kill(pid, number)

    def copy_to_standby(self) -> None:
        """Copy the data as it is now. The server is killed meanwhile."""
        self.kill()
        subprocess.run(["cp", "-a", self._data, self._data.with_name("standby")], check=True)
        self.start()

    def fail_over(self) -> None:
        """Kill the server, and go on with the standby's copy at the same address."""
        self.kill()
        shutil.rmtree(self._data)
        self._data.with_name("standby").rename(self._data)
        self.start()

    def has_ended(self) -> bool:
        return self._server.poll() is not None

    def dump(self, to: Path) -> None:
        """Dump the ``postgres`` database to a file as SQL."""
        program = str(self._folder / "pg_dump")
        subprocess.run([program, f"--file={to}", f"{self.url}/postgres"], check=True)

    def stop(self) -> None:
        """Do a fast shutdown, which closes connections that a failed test left open."""
        self._server.send_signal(signal.SIGINT)
        try:
            self._server.wait(STOP_LIMIT_S)
        except subprocess.TimeoutExpired:
            self._server.kill()
            self._server.wait()


@contextmanager
def running_cluster(settings: tuple[str, ...] = QUICK) -> Iterator[Cluster]:
    """Run a server in a temporary folder until the block ends."""
    home = Path(tempfile.mkdtemp(prefix="suyton-pg-"))
    try:
        cluster = Cluster(home, settings)
        cluster.start()
        try:
            yield cluster
        finally:
            cluster.stop()
    finally:
        shutil.rmtree(home, ignore_errors=True)
