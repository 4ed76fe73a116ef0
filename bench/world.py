"""The service as it runs on one machine: Temporal's server, a worker and the API, each a process.

State is on disk as in ``make run``: Temporal's SQLite and the register's, both WAL and FULL.
"""

import asyncio
import contextlib
import os
import subprocess
import sys
from collections import Counter
from collections.abc import AsyncIterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import httpx
from argon2 import PasswordHasher

from bench.bare import Workload
from bench.load import PROVINCE, province_toml
from bench.measuring import temporary_home
from suyton.demo import province, signing
from suyton.demo.province_file import read_province
from suyton.documents.offices import OFFICES
from suyton.persistence.database import Database
from suyton.process import free_port
from suyton.temporal_server import TemporalServer

READY_WITHIN_SECONDS = 300
STOPS_WITHIN_SECONDS = 15
AT_REST_SECONDS = 0.03
"""Of processor time in a second: what a process that waits for work still takes."""


@dataclass(frozen=True)
class World:
    home: Path
    base_url: str
    temporal_address: str
    pids: Mapping[str, int]
    """The processes that make the service."""

    def worked(self) -> Counter[str]:
        """Seconds that a processor worked so far for each of them, for the bench, and for others."""
        tick = os.sysconf("SC_CLK_TCK")
        # After the name, which may hold blanks, user and system time are the 12th and 13th field.
        stats = {
            name: Path(f"/proc/{pid}/stat").read_text("utf-8").rpartition(")")[2].split()
            for name, pid in {**self.pids, "bench": os.getpid()}.items()
        }
        ticks = {name: sum(map(int, one[11:13])) for name, one in stats.items()}
        user, nice, system, _, _, hard, soft, stolen = map(
            int, Path("/proc/stat").read_text("utf-8").split()[1:9]
        )
        ticks["others"] = user + nice + system + hard + soft + stolen - sum(ticks.values())
        return Counter({name: count / tick for name, count in ticks.items()})

    async def come_to_rest(self) -> None:
        """Wait until worker and API have done what they do at their start."""
        before, now = Counter[str](), self.worked()
        while any(now[name] - before[name] > AT_REST_SECONDS for name in ("worker", "api")):
            await asyncio.sleep(1)
            before, now = now, self.worked()

    def resident(self) -> dict[str, int]:
        """Bytes of memory that each of them holds now."""
        page = os.sysconf("SC_PAGE_SIZE")
        return {
            name: page * int(Path(f"/proc/{pid}/statm").read_text("utf-8").split()[1])
            for name, pid in self.pids.items()
        }


@contextlib.asynccontextmanager
async def running(shape: Workload) -> AsyncIterator[World]:
    """The service over a province of this shape; everything ends with the block."""
    with temporary_home() as home:
        environ = settings(home)
        await asyncio.to_thread(prepare, home, shape, environ["SUYTON_DATABASE_URL"])
        async with running_temporal(home) as temporal:
            environ["SUYTON_TEMPORAL_ADDRESS"] = temporal.address
            async with serving(home, environ, ("worker", "api"), "/health/ready") as (url, pids):
                yield World(home, url, temporal.address, {"engine": temporal.pid, **pids})


@contextlib.asynccontextmanager
async def running_temporal(home: Path) -> AsyncIterator[TemporalServer]:
    """A server that takes requests until the block ends, with its state in ``home``."""
    temporal = TemporalServer(home / "temporal.db", home / "temporal.log")
    await temporal.start()
    try:
        yield temporal
    finally:
        await temporal.stop()


@contextlib.asynccontextmanager
async def serving(
    home: Path, environ: Mapping[str, str], commands: Sequence[str], sign: str
) -> AsyncIterator[tuple[str, dict[str, int]]]:
    """Run these commands, each a process; their address and ids, once the API answers at ``sign``."""
    with (home / "processes.log").open("ab") as log:
        started = {
            name: subprocess.Popen(  # noqa: ASYNC220 (returns at once)
                [sys.executable, "-m", "suyton", name],
                env=os.environ | environ,
                stdout=log,
                stderr=log,
            )
            for name in commands
        }
        base_url = f"http://127.0.0.1:{environ['SUYTON_API_PORT']}"
        try:
            await _wait_until_ready(base_url + sign, home / "processes.log")
            yield base_url, {name: process.pid for name, process in started.items()}
        finally:
            await asyncio.to_thread(_stop, list(started.values()))


def settings(home: Path) -> dict[str, str]:
    """Settings of a service whose state lies in ``home``; all of it, unless told otherwise."""
    return {
        "SUYTON_DATABASE_URL": f"sqlite:///{home / 'suyton.db'}",
        "SUYTON_STORE_DIR": str(home / "documents"),
        "SUYTON_PROVINCE_OVERLAY": "bac-kan",
        "SUYTON_BALLOT_KEYS_DIR": str(home / "ballot-keys"),
        "SUYTON_SIGNING_KEYS_DIR": str(home / "signing-keys"),
        "SUYTON_TRUST_DIR": str(home / "trust"),
        "SUYTON_TEMPLATES_DIR": str(home / "templates"),
        "SUYTON_API_PORT": str(free_port()),
        "SUYTON_COOKIE_SECURE": "false",
        "SUYTON_LOG_LEVEL": "WARNING",
    }


def prepare(
    home: Path, shape: Workload, database_url: str, hasher: PasswordHasher | None = None
) -> None:
    """Migrate, and load a province of this shape with keys for everyone who signs."""
    file = home / "province.toml"
    file.write_text(province_toml(shape), "utf-8")
    office = home / "templates" / "offices" / f"{PROVINCE}.toml"
    office.parent.mkdir(parents=True)
    ours = (OFFICES / "bac-kan.toml").read_text("utf-8")
    office.write_text(
        ours.replace('province_id = "bac-kan"', f'province_id = "{PROVINCE}"'), "utf-8"
    )
    with Database.connect(database_url, hasher=hasher) as database:
        database.migrate()
        province.load(database, path=file)
        signing.give_keys(
            read_province(file),
            database.accounts,
            database.certificates,
            keys=home / "signing-keys",
            trust=home / "trust",
        )


async def _wait_until_ready(address: str, log: Path) -> None:
    """Wait until the API serves; raises RuntimeError with the end of its log."""
    async with httpx.AsyncClient() as http:
        for _ in range(READY_WITHIN_SECONDS * 10):
            with contextlib.suppress(httpx.TransportError):
                if (await http.get(address)).is_success:
                    return
            await asyncio.sleep(0.1)
    said = await asyncio.to_thread(log.read_text, "utf-8")
    message = f"the API did not start:\n{said[-2000:]}"
    raise RuntimeError(message)


def _stop(started: list["subprocess.Popen[bytes]"]) -> None:
    """End them: politely, then not."""
    for process in started:
        process.terminate()
    for process in started:
        try:
            process.wait(STOPS_WITHIN_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
