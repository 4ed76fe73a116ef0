"""Throughput of the ballot box, compared with its upper bound: single-row commits on the same database."""

import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from datetime import UTC, datetime
from pathlib import Path
from statistics import median

from sqlalchemy import Engine, text

from bench.ballots.slates import new_ballot, papers
from bench.measuring import seconds_of, temporary_home
from suyton.adapters.ballot_encryption.key_folder import FolderKeys
from suyton.adapters.persistence.database import Database
from suyton.domain.ballot.ballot import Ballot
from suyton.process import build_sqlite_url
from tests.factories.postgres_cluster import DURABLE, lack_of_cluster, running_cluster

VOTERS = 400
NAMES = 10
ROWS = 2_000
ROUNDS = 3
CLIENTS = (1, 8)


def report() -> None:
    """Print the throughput for each database and number of clients."""
    print("\npapers through the box      ÷ commits   papers/s  commits/s")
    with temporary_home() as home:
        for database in _databases(home):
            for clients in CLIENTS:
                _compare(database, clients)


def _databases(home: Path) -> Iterator[Database]:
    """Yield an empty SQLite database, then PostgreSQL if available, both with durable commits."""
    with migrated(home) as database:
        yield database
    if not lack_of_cluster():
        with running_cluster(DURABLE) as cluster, migrated(home, f"{cluster.url}/postgres") as database:
            yield database


@contextmanager
def migrated(home: Path, url: str = "") -> Iterator[Database]:
    """Yield the migrated database at ``url`` (default: in ``home``, with the ballot keys)."""
    keys = FolderKeys(home / "ballot-keys")
    with Database.connect(url or build_sqlite_url(home), ballot_keys=keys) as database:
        database.migrate()
        yield database


def _compare(database: Database, clients: int) -> None:
    """Alternate the two measurements, so that other load on the machine affects both equally."""
    _make_table(database.engine)
    vote_rates = []
    commit_rates = []
    for _ in range(ROUNDS):
        commit_rates.append(commits_per_second(database.engine, clients))
        vote_rates.append(papers_per_second(database, clients))

    vote_rate = median(vote_rates)
    commit_rate = median(commit_rates)
    print(
        f"{database.engine.dialect.name:<12}{clients:>3} client{'s' if clients > 1 else ' '}     "
        f"{vote_rate / commit_rate:10.3f} {vote_rate:10.0f} {commit_rate:10.0f}"
    )


def papers_per_second(database: Database, clients: int) -> float:
    """Open a ballot and measure how fast its whole roll votes through concurrent clients."""
    ballot = new_ballot(VOTERS, NAMES)
    database.ballot_box.open(ballot, "open", ballot.opens_at)
    return VOTERS / seconds_to_cast(database, ballot, clients)


def seconds_to_cast(
    database: Database, ballot: Ballot, clients: int, on_cast: Callable[[], object] = lambda: None
) -> float:
    """Time every voter on the roll casting a paper, and call ``on_cast`` after each paper."""
    papers_to_cast = list(papers(ballot))

    def cast_share(client: int) -> None:
        for actor, choices in papers_to_cast[client::clients]:
            key = f"{actor.account_id}:k"
            database.ballot_box.cast(ballot.id, actor, choices, key, datetime.now(UTC))
            on_cast()

    return _seconds(cast_share, clients)


def commits_per_second(engine: Engine, clients: int) -> float:
    """Measure single-row commits through the raw driver, with one connection per client."""
    # SQLite allows one writer at a time. Without a lock it polls the file, which is slower.
    write_lock = threading.Lock() if engine.dialect.name == "sqlite" else nullcontext()

    def commit_share(_client: int) -> None:
        with engine.connect() as connection:
            cursor = connection.execution_options(isolation_level="AUTOCOMMIT").connection.cursor()
            for _ in range(ROWS // clients):
                with write_lock:
                    cursor.execute("INSERT INTO bench_rows (what) VALUES ('paper')")

    return ROWS / _seconds(commit_share, clients)


def _make_table(engine: Engine) -> None:
    number = "INTEGER" if engine.dialect.name == "sqlite" else "BIGSERIAL"
    with engine.begin() as connection:
        columns = f"id {number} PRIMARY KEY, what TEXT"
        connection.execute(text(f"CREATE TABLE IF NOT EXISTS bench_rows ({columns})"))


def _seconds(work: Callable[[int], None], clients: int) -> float:
    with ThreadPoolExecutor(clients) as threads:
        return seconds_of(lambda: list(threads.map(work, range(clients))))
