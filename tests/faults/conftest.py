"""The service as processes that may be killed, on each kind of database."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.factories.postgres_cluster import DURABLE, Cluster, running_cluster
from tests.support.machine import Machine, running_machine

EVENT = re.compile(r"[-\d]{10}T[:.\d]{12}Z (DEBUG|INFO|WARNING|ERROR) [\w.]+ ")
FAULTS_TOLD = 50


def logs_are_for_reading(folder: Path) -> None:
    """Assert that each log line is an event, and that no error is logged over and over."""
    for name in ("worker", "api"):
        lines = (folder / f"{name}.log").read_text("utf-8").splitlines()
        assert not [line for line in lines if not EVENT.match(line)]
        assert sum(" INFO " not in line for line in lines) < FAULTS_TOLD, "\n".join(lines)


@pytest.fixture
def sqlite_machine(tmp_path: Path) -> Iterator[Machine]:
    with running_machine(tmp_path, f"sqlite:///{tmp_path / 'suyton.db'}") as machine:
        yield machine
    logs_are_for_reading(tmp_path)


@pytest.fixture
def cluster() -> Iterator[Cluster]:
    """A PostgreSQL server of this test's own, which keeps what it has acknowledged."""
    with running_cluster(DURABLE) as running:
        yield running


@pytest.fixture
def postgres_machine(tmp_path: Path, cluster: Cluster) -> Iterator[Machine]:
    with running_machine(tmp_path, f"{cluster.url}/postgres") as machine:
        yield machine
    logs_are_for_reading(tmp_path)
