"""Check out a released version from the repository's history, to run it with today's libraries."""

import os
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from tests.architecture.source import ROOT

RELEASES = {
    "1.0.0-first": "7c61bc3c",
    "1.0.0": "f2746246",
    "1.1.0": "a04f0b00",
    "1.2.0": "c43c46d5",
    "1.3.0": "bf03d0b9",
    "1.4.0": "1bdef968",
    "1.5.0": "99601d96",
    "1.6.0": "496a42bc",
    "1.7.0": "d6f54a275",
    "2.0.0": "09d50ff59",
}
"""The commit of each version, oldest first. The first two both call themselves 1.0.0."""
LAST_RELEASE = list(RELEASES)[-1]
SNAPSHOTS = Path(__file__).with_name("releases")
"""A folder for each version, with the files that its own code recorded."""
PATHS = ("activities", "api", "suyton", "workflows", "worker.py", "docs/recount.py", "docs/check-case-file.mjs")


def check_out_release(version: str, parent: Path) -> Path:
    commit = RELEASES[version]
    command = ["git", "archive", commit, "pyproject.toml", *PATHS]
    archive = subprocess.run(command, cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.fail(f"This test needs commit {commit}; run `git fetch --unshallow`. {archive.stderr.decode()}")
    folder = parent / commit
    folder.mkdir()
    subprocess.run(["tar", "-x"], input=archive.stdout, cwd=folder, check=True)
    _write_package_metadata(folder)
    return folder


def _write_package_metadata(checkout: Path) -> None:
    """Make the release report its own version, instead of that of the installed package."""
    version = tomllib.loads((checkout / "pyproject.toml").read_text("utf-8"))["project"]["version"]
    folder = checkout / f"suyton-{version}.dist-info"
    folder.mkdir()
    (folder / "METADATA").write_text(f"Metadata-Version: 2.1\nName: suyton\nVersion: {version}\n", "utf-8")


def build_release_environment(checkout: Path) -> dict[str, str]:
    """Return the variables that make Python, and its child processes, import this checkout."""
    path = os.pathsep.join(filter(None, (str(checkout), os.environ.get("PYTHONPATH"))))  # tests.clock sets it too
    return {"PYTHONPATH": path, "PYTHONSAFEPATH": "1", "PYTHONDONTWRITEBYTECODE": ""}


def run_released(checkout: Path, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
    """Run Python with this checkout's code."""
    environ = os.environ | build_release_environment(checkout)
    return subprocess.run([sys.executable, *arguments], env=environ, capture_output=True, text=True, check=False)


def mark_all_but_latest(values):
    """Make parameters of one value for each release, oldest first. Only the latest is tested for each commit."""
    *older, latest = values
    return [*(pytest.param(value, marks=pytest.mark.exhaustive) for value in older), latest]
