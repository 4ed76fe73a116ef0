"""Which tests are run where, and which cannot be run here.

``make test`` runs what needs nothing but Python. The rest is left to ``make proof``: whatever needs
PostgreSQL, Chromium, SoftHSM, pdfsig, a current Poppler, iText, veraPDF, Node.js or curl, and what ``tests/slow.toml`` lists. Such a test gets
the mark ``proof``. A single slow test may also carry ``@pytest.mark.proof`` itself.

Mark a test (or a fixture's parameter) with ``needs_postgresql``, ``needs_chromium``,
``needs_softhsm``, ``needs_pdfsig``, ``needs_poppler``, ``needs_itext``, ``needs_verapdf``, ``needs_node`` or ``needs_curl``. Where the thing is missing, the test is taken out of the
run and named at the end of the report with the reason, never skipped.
``SUYTON_TEST_REQUIRE=postgresql,chromium,softhsm,pdfsig,poppler,itext,node,curl`` turns that into an error, as the full run
does.
"""

import os
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from tests.support import binaries
from tests.support.slow_tests import has_only_slow_tests, is_slow

REQUIRE = "SUYTON_TEST_REQUIRE"

needs_postgresql = pytest.mark.needs_postgresql
needs_chromium = pytest.mark.needs_chromium
needs_softhsm = pytest.mark.needs_softhsm
needs_pdfsig = pytest.mark.needs_pdfsig
needs_poppler = pytest.mark.needs_poppler
needs_itext = pytest.mark.needs_itext
needs_verapdf = pytest.mark.needs_verapdf
needs_node = pytest.mark.needs_node
needs_curl = pytest.mark.needs_curl


@dataclass(frozen=True)
class Need:
    """Something outside Python. ``lack`` says in one sentence why it is not there, or nothing."""

    name: str
    lack: Callable[[], str]

    @property
    def marker(self) -> str:
        return f"needs_{self.name}"


NEEDS = (
    Need("postgresql", binaries.lack_of_postgresql),
    Need("chromium", binaries.lack_of_chromium),
    Need("softhsm", binaries.lack_of_softhsm),
    Need("pdfsig", binaries.lack_of_pdfsig),
    Need("poppler", binaries.lack_of_poppler),
    Need("itext", binaries.lack_of_itext),
    Need("verapdf", binaries.lack_of_verapdf),
    Need("node", binaries.lack_of_node),
    Need("curl", binaries.lack_of_curl),
)

_not_run = pytest.StashKey[list[tuple[str, str]]]()


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "proof: left to `make proof`; see tests.support.not_run")
    for need in NEEDS:
        config.addinivalue_line("markers", f"{need.marker}: the test needs {need.name}")
    config.stash[_not_run] = []
    # Several processes side by side: theirs is too late to refuse, so that this one does.
    if config.getoption("numprocesses", None):
        for need in NEEDS:
            if _is_required(need) and (lack := need.lack()):
                raise _refusal(need, lack)


def _is_required(need: Need) -> bool:
    return need.name in os.environ.get(REQUIRE, "").split(",")


def _refusal(need: Need, lack: str) -> pytest.UsageError:
    return pytest.UsageError(f"{REQUIRE} asks for {need.name}, but {lack}")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Do not import, for ``make test``, a file of which it would run no test."""
    if config.getoption("markexpr") != "not proof" or not collection_path.match("test_*.py"):
        return None
    return has_only_slow_tests(collection_path.relative_to(config.rootpath).as_posix()) or None


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> Iterator[None]:
    """Mark what is left to the proof; once ``-m`` has chosen, take out what cannot be run here."""
    for item in items:
        needy = any(item.get_closest_marker(need.marker) for need in NEEDS)
        if needy or is_slow(item.nodeid):
            item.add_marker("proof")
    yield
    for need in NEEDS:
        concerned = [item for item in items if item.get_closest_marker(need.marker)]
        lack = need.lack() if concerned else ""
        if not lack:
            continue
        if _is_required(need):
            raise _refusal(need, lack)
        config.stash[_not_run].extend((item.nodeid, lack) for item in concerned)
        config.hook.pytest_deselected(items=concerned)
        items[:] = [item for item in items if item not in concerned]


def pytest_sessionfinish(session: pytest.Session) -> None:
    """Pass an xdist worker's list to the process that reports."""
    if (worker_output := getattr(session.config, "workeroutput", None)) is not None:
        worker_output["not_run"] = session.config.stash[_not_run]


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: Any) -> None:
    """Take one worker's list as complete, because each worker collects every test."""
    reported = getattr(node, "workeroutput", {}).get("not_run", [])
    node.config.stash[_not_run] = [(name, lack) for name, lack in reported]


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    not_run = config.stash[_not_run]
    if not not_run:
        return
    terminalreporter.section(f"not run: {len(not_run)}", yellow=True)
    for name, lack in not_run:
        terminalreporter.line(f"NOT RUN {name}: {lack}")
