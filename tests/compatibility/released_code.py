"""Check out a released version from the repository's history, to run it with today's libraries."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.architecture.source import ROOT

FIRST_RELEASE, SECOND_RELEASE = "7c61bc3c", "f2746246"
RELEASES = (FIRST_RELEASE, SECOND_RELEASE, "a04f0b00")
PATHS = ("activities", "api", "suyton", "workflows", "worker.py", "docs/recount.py", "docs/check-case-file.mjs")


def check_out_release(commit: str, parent: Path) -> Path:
    archive = subprocess.run(["git", "archive", commit, *PATHS], cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.fail(f"This test needs commit {commit}; run `git fetch --unshallow`. {archive.stderr.decode()}")
    folder = parent / commit
    folder.mkdir()
    subprocess.run(["tar", "-x"], input=archive.stdout, cwd=folder, check=True)
    return folder


def build_release_environment(checkout: Path) -> dict[str, str]:
    """Return the variables that make Python, and its child processes, import this checkout."""
    return {"PYTHONPATH": str(checkout), "PYTHONSAFEPATH": "1", "PYTHONDONTWRITEBYTECODE": ""}


def run_released(checkout: Path, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
    """Run Python with this checkout's code."""
    environ = os.environ | build_release_environment(checkout)
    return subprocess.run([sys.executable, *arguments], env=environ, capture_output=True, text=True, check=False)
