"""A test run exits with the tests' status, and names what it could not run."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

HOME = Path(__file__).parents[2]

TWO_TESTS = """
from tests.support.not_run import needs_postgresql
def test_anywhere(): pass
@needs_postgresql
def test_on_postgresql(): pass
"""
WITHOUT_POSTGRESQL = """
from tests.factories import postgres_cluster
postgres_cluster.postgresql_folder = lambda: None
"""
"""A plugin, so that each of several processes is without it."""
SIDE_BY_SIDE = ("-p", "xdist", "-n", "2", "--dist", "loadfile")


def run_of(folder: Path, body: str, *arguments: str, **environment: str) -> "subprocess.CompletedProcess[str]":
    """Run a separate pytest session on one file, with only these plugins."""
    test = folder / "test_it.py"
    test.write_text(body, encoding="utf-8")
    (folder / "without_postgresql.py").write_text(WITHOUT_POSTGRESQL)
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("SUYTON_", "PYTEST_"))}
    own = {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "PYTHONPATH": f"{HOME}{os.pathsep}{folder}"}
    # Without a temporary folder of its own, the session would end by deleting the gigabytes of earlier test runs.
    return subprocess.run(
        [sys.executable, "-m", "pytest", "-q", f"--basetemp={folder / 'temp'}", *arguments, str(test)],
        cwd=folder,
        env=inherited | own | environment,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


@pytest.mark.parametrize(
    ("body", "status", "told"),
    [
        ("def test_it(): pass", 0, "1 passed"),
        ("def test_it(): assert 1 == 2", 1, "1 failed"),
        ("def test_it(:", 2, "SyntaxError"),
        ("import atexit, os\natexit.register(os.abort)\ndef test_it(): pass", 0, "1 passed"),
    ],
    ids=["passed", "failed", "broken file", "an abort at the interpreter's exit"],
)
def test_the_session_ends_with_the_status_of_its_tests(tmp_path, body, status, told):
    ended = run_of(tmp_path, body, "-p", "tests.fixtures.exit_status")
    assert ended.returncode == status, ended.stdout + ended.stderr
    assert told in ended.stdout


def run_without_postgresql(folder: Path, *arguments: str, **environment: str) -> "subprocess.CompletedProcess[str]":
    plugins = ("-p", "without_postgresql", "-p", "tests.support.not_run")
    return run_of(folder, TWO_TESTS, *plugins, *arguments, **environment)


@pytest.mark.parametrize("processes", [(), SIDE_BY_SIDE], ids=["alone", "side by side"])
def test_tests_that_cannot_run_here_are_listed_by_name_or_refused(tmp_path, processes):
    run = run_without_postgresql(tmp_path, *processes)
    assert run.returncode == 0, run.stdout + run.stderr
    listed = [line for line in run.stdout.splitlines() if line.startswith("NOT RUN ")]
    assert len(listed) == 1
    assert "test_it.py::test_on_postgresql: no initdb" in listed[0]
    assert "1 passed" in run.stdout

    required = run_without_postgresql(tmp_path, *processes, SUYTON_TEST_REQUIRE="postgresql")
    assert required.returncode == 4
    assert "SUYTON_TEST_REQUIRE asks for postgresql" in required.stdout + required.stderr


def test_a_test_that_needs_more_than_python_counts_as_slow(tmp_path):
    run = run_without_postgresql(tmp_path, "-m", "not slow")
    assert "1 passed, 1 deselected" in run.stdout
    assert "NOT RUN" not in run.stdout, "nothing is missing for what was asked"


def test_the_fixtures_load_no_heavy_library_before_a_test_needs_it():
    script = """
import importlib, sys, tests.conftest
for plugin in tests.conftest.pytest_plugins:
    importlib.import_module(plugin)
print(*{"fastapi", "playwright", "pyhanko", "sqlalchemy", "temporalio"} & set(sys.modules))
"""
    run = subprocess.run([sys.executable, "-c", script], cwd=HOME, capture_output=True, text=True, check=True)
    assert run.stdout.split() == []
