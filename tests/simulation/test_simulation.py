"""Fixed seeds of the simulation, each in a process of its own, since it sets the clock."""

import re
import subprocess
import sys
from datetime import UTC, datetime

import pytest

from suyton.domain.errors import Unknown
from suyton.domain.invariants import Invariant
from suyton.domain.roles_and_permissions import Role
from tests.simulation.checks import Finding
from tests.simulation.coverage import OUT_OF_REACH, is_listed, list_complaints
from tests.simulation.games import Game
from tests.simulation.guards import GUARDS
from tests.simulation.moves import MOVES, ROWS
from tests.simulation.pairs import PAIRS, list_pair_complaints
from tests.simulation.parades import PARADES
from tests.simulation.recoveries import RECOVERIES
from tests.simulation.run import Report
from tests.simulation.shrink import minimise, shrink
from tests.simulation.world import Step
from tests.support.not_run import needs_postgresql


def run_module(name, *options):
    command = [sys.executable, "-m", name, *options]
    ended = subprocess.run(command, capture_output=True, text=True)
    assert ended.returncode == 0, ended.stdout + ended.stderr
    return ended.stdout


def simulate(*options):
    """Run the simulation, and return how many rows it took."""
    printed = run_module("tests.simulation", "--shrink-seconds=60", *options)
    return int(re.search(r"took (\d+) of", printed)[1])


@pytest.mark.slow
@pytest.mark.longest
@pytest.mark.timeout(900)
def test_no_invariant_breaks_in_a_short_run_on_sqlite():
    assert simulate("--seed=1", "--steps=200") >= 50


@needs_postgresql
@pytest.mark.longest
@pytest.mark.timeout(900)
def test_no_invariant_breaks_in_a_short_run_on_postgresql():
    assert simulate("--seed=3", "--steps=150", "--database=postgresql") >= 40


@pytest.mark.exhaustive
@pytest.mark.longest
@needs_postgresql
@pytest.mark.timeout(1800)
def test_no_invariant_breaks_in_a_longer_run_on_postgresql():
    assert simulate("--seed=2", "--steps=600", "--database=postgresql") >= 80


@pytest.mark.exhaustive
@pytest.mark.longest
@pytest.mark.timeout(1800)
def test_every_row_is_taken_and_every_pair_is_met_and_no_invariant_breaks():
    assert simulate("--every-row") == sum(not is_listed(row) for row in ROWS)


@pytest.mark.exhaustive
@pytest.mark.longest
@pytest.mark.timeout(1800)
def test_each_invariant_is_reported_when_its_guard_is_removed():
    assert run_module("tests.simulation.guards").count(" without ") >= len(Invariant)


@pytest.mark.exhaustive
@pytest.mark.longest
@pytest.mark.timeout(900)
def test_chance_finds_the_double_vote_when_its_guard_is_removed():
    program = (
        "from unittest.mock import patch\n"
        "from tests.simulation.__main__ import main\n"
        f"with patch({GUARDS[Invariant.ONE_VOICE].function!r}, return_value=set()): main()"
    )
    command = [sys.executable, "-c", program, "--seed=4", "--steps=40", "--go-on", "--no-damage"]
    printed = subprocess.run(command, capture_output=True, text=True).stdout
    assert "a member has two voices on one item" in printed


@pytest.mark.exhaustive
@pytest.mark.longest
@pytest.mark.timeout(900)
def test_every_case_reaches_its_outcome_after_each_scripted_damage_to_temporal():
    assert run_module("tests.simulation", "--recovery=all", "--go-on").count("with damage") == len(RECOVERIES)


def test_each_invariant_has_a_guard_to_remove():
    assert set(GUARDS) == set(Invariant)


def test_the_gate_names_a_row_that_was_never_taken():
    missed, *taken = (row for row in ROWS if not is_listed(row))
    (complaint,) = list_complaints(taken)
    assert complaint.startswith(f"{missed} was never taken")


def test_the_gate_names_each_row_that_was_taken_although_it_is_out_of_reach():
    named = {complaint.split()[0] for complaint in list_complaints(ROWS)}
    assert named == set(OUT_OF_REACH)


def test_the_gate_names_a_disturbance_that_never_met_a_stage():
    (complaint,) = list_pair_complaints(set(PAIRS) - {("merger", "numbered")})
    assert complaint.startswith("No merger met a case at numbered")


@pytest.mark.parametrize("first_seed", range(8))
def test_any_eight_seeds_in_a_row_play_every_parade_to_its_end(first_seed):
    games = (Game.of_seed(seed, 500) for seed in range(first_seed, first_seed + 8))
    assert {game.opening for game in games if game.opening_steps == 500} >= set(PARADES)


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


async def test_shrinking_keeps_the_step_that_creates_the_account_of_a_later_one(monkeypatch):
    creation, idle, act = (Step(number=number, at=datetime.now(UTC), login="", move="", path="") for number in range(3))
    failure = Report(steps=[creation, idle, act], findings={"fault": (Finding("rule", "fault"), 3)})

    async def replay(steps, _server):
        if act in steps and creation not in steps:
            raise Unknown(noun="account", id="new")
        return failure if act in steps else Report()

    monkeypatch.setattr("tests.simulation.shrink.replay", replay)
    assert await shrink(failure, "fault", seconds=60) == [creation, act]
