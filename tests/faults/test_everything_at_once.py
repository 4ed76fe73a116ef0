"""During a minute of every kind of fault, each acknowledged act is done exactly once."""

import subprocess
import sys

import pytest

from tests.support.not_run import needs_postgresql

pytestmark = [pytest.mark.exhaustive, pytest.mark.longest]

SEED = "1"
"""Its plan has API and database killed, the disk full, a clock and the engine set back."""


@needs_postgresql
@pytest.mark.timeout(900)
def test_people_at_work_lose_nothing_and_do_nothing_twice_while_everything_fails(tmp_path):
    command = [sys.executable, "-m", "tests.faults", SEED, "1", str(tmp_path / "faults")]
    ended = subprocess.run(command, capture_output=True, text=True)
    assert ended.returncode == 0, ended.stdout + ended.stderr
