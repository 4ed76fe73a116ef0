"""Fixed seeds of the simulation, each in a process of its own, since it sets the clock."""

import re
import subprocess
import sys

import pytest

from suyton.domain.authority import Role
from tests.simulation.coverage import OUT_OF_REACH, is_listed
from tests.simulation.moves import MOVES, ROWS
from tests.simulation.shrink import minimise
from tests.support.not_run import needs_postgresql


def simulate(*options):
    """Run the simulation, and return how many rows it took."""
    command = [sys.executable, "-m", "tests.simulation", "--shrink-seconds=60", *options]
    ended = subprocess.run(command, capture_output=True, text=True)
    assert ended.returncode == 0, ended.stdout + ended.stderr
    return int(re.search(r"took (\d+) of", ended.stdout)[1])


@pytest.mark.timeout(900)
def test_no_invariant_breaks_in_a_short_run_on_sqlite():
    assert simulate("--seed=1", "--steps=250") >= 50


@needs_postgresql
@pytest.mark.timeout(1800)
def test_no_invariant_breaks_in_a_longer_run_on_postgresql():
    assert simulate("--seed=2", "--steps=600", "--database=postgresql") >= 80


def test_every_row_that_people_take_has_a_move_or_is_listed_as_out_of_reach():
    played = {row for move in MOVES.values() for row in move.rows}
    by_people = [row for row in ROWS if row.transition.roles != (Role.PROCESS,)]
    assert [str(row) for row in by_people if row not in played and not is_listed(row)] == []


def test_only_acts_that_exist_are_listed_as_out_of_reach():
    assert set(OUT_OF_REACH) <= {f"{row.noun}.{row.transition.act}" for row in ROWS}


async def test_a_failure_shrinks_to_the_steps_that_it_needs():
    async def fails(steps):
        return {3, 41, 42, 97} <= set(steps)

    assert await minimise(range(100), fails, seconds=60) == [3, 41, 42, 97]
