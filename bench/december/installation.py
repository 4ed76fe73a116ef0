"""A province of 510 units in one folder: PostgreSQL, Temporal, documents and payload keys."""

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from suyton.adapters.payloads.keys import create_key_file
from suyton.adapters.persistence.database import Database
from suyton.process import find_free_port
from tests.factories.databases import QUICK_HASHER
from tests.factories.postgres_cluster import Cluster
from tests.factories.workload import Workload, prepare, settings

SHAPE = Workload(blocs=17, units=30, members=15)
KEYS_FILE = "payload.keys"


@dataclass(frozen=True)
class Installation:
    """A running PostgreSQL server, and the settings of a service that uses it."""

    home: Path
    cluster: Cluster
    environ: dict[str, str]


@contextmanager
def installed(home: Path, postgres_settings: tuple[str, ...]) -> Iterator[Installation]:
    """Start and migrate the folder's PostgreSQL, and set up the province on first use."""
    keys_file = home / KEYS_FILE
    if not keys_file.exists():  # written last, so anything else is from an interrupted attempt
        for folder in ("postgres", "templates", "signing-keys", "trust"):
            shutil.rmtree(home / folder, ignore_errors=True)
        (home / "postgres").mkdir()

    cluster = Cluster(home / "postgres", postgres_settings)
    cluster.start()
    try:
        url = f"{cluster.url}/postgres"
        if keys_file.exists():
            with Database.connect(url) as database:
                database.migrate()
        else:
            prepare(home, SHAPE, url, QUICK_HASHER)
            create_key_file(keys_file)

        overrides = {
            "SUYTON_DATABASE_URL": url,
            "SUYTON_PAYLOAD_KEYS_FILE": str(keys_file),
            "SUYTON_PROVINCE_OVERLAY": "",
            "SUYTON_METRICS_ADDRESS": f"127.0.0.1:{find_free_port()}",
        }
        yield Installation(home, cluster, settings(home) | overrides)
    finally:
        cluster.stop()
