"""Simulate a province: ``python -m tests.simulation --seed 1 --minutes 10``."""

import argparse
import asyncio
import gc
import logging
import math
import os
import sys
import time
import warnings
from collections.abc import AsyncIterator
from contextlib import ExitStack
from dataclasses import replace
from itertools import count

import uvloop
from temporalio.runtime import Runtime, TelemetryConfig

from tests.factories.postgres_cluster import running_cluster
from tests.simulation.coverage import list_complaints, list_missed, take_every_row
from tests.simulation.games import Game, explore_game
from tests.simulation.moves import ROWS
from tests.simulation.openings import OPENINGS
from tests.simulation.pairs import PAIRS, list_pair_complaints
from tests.simulation.recoveries import RECOVERIES
from tests.simulation.run import Report
from tests.simulation.shrink import shrink
from tests.simulation.traffic import Stalled
from tests.support.binaries import POSTGRES_URL

OPENINGS_BY_NAME = {opening.__name__: opening for opening in OPENINGS}
STEPS_A_SEED = 500
"""Then the next seed starts in a new province, so that a failure is quick to play again."""
LONG_RUN_MINUTES = 30
"""A run of this length fails unless it has met every pair."""


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.simulation", description=__doc__)
    add = parser.add_argument
    add("--seed", type=int, default=1)
    length = parser.add_mutually_exclusive_group(required=True)
    length.add_argument("--minutes", type=float, default=math.inf)
    length.add_argument("--steps", type=int, default=math.inf)
    length.add_argument("--every-row", action="store_true", help="fail if a row or a pair is missed")
    length.add_argument("--recovery", choices=("all", *RECOVERIES), help="play scripted damage to Temporal")
    length.add_argument("--opening", choices=OPENINGS_BY_NAME, metavar="NAME", help="play one script of openings.py")
    add("--no-damage", action="store_true", help="let no seed damage Temporal")
    add("--database", choices=("sqlite", "postgresql"), default="sqlite")
    add("--shrink-seconds", type=float, default=300, help="how long to shrink a failure")
    add("--go-on", action="store_true", help="collect one finding of each kind; shrink none")
    return parser.parse_args()


async def print_failure(report: Report, options, postgres_server: str) -> None:
    for finding, played in report.findings.values():
        print(f"FAILED at step {played} of {report.title}: {finding}", flush=True)
    kind, (finding, _) = next(iter(report.findings.items()))
    if not options.go_on and finding.rule != "opening":
        steps = await shrink(report, kind, options.shrink_seconds, postgres_server)
        print(f"These {len(steps)} steps lead to it:", *steps, sep="\n")


async def play_seeds(options: argparse.Namespace, postgres_server: str) -> AsyncIterator[Report]:
    """Play seed after seed until the steps or the time are used up."""
    ends_at = time.monotonic() + options.minutes * 60
    left = options.steps
    for seed in count(options.seed):
        if left <= 0 or time.monotonic() > ends_at:
            return
        game = replace(Game.of_seed(seed, min(STEPS_A_SEED, left)), has_damage=not options.no_damage)
        report = await explore_game(game, postgres_server, ends_at=ends_at, go_on=options.go_on)
        report.title = f"seed {seed} ({report.title})"
        left -= len(report.steps)
        if report.findings:
            print(f"To play it again: make simulate SEED={seed} DATABASE={options.database}")
        yield report


async def play_scripts(options: argparse.Namespace, postgres_server: str) -> AsyncIterator[Report]:
    if options.opening:
        yield await explore_game(Game(opening=OPENINGS_BY_NAME[options.opening]), postgres_server, go_on=options.go_on)
    for name, opening in RECOVERIES.items():
        if options.recovery in {"all", name}:
            yield await explore_game(Game(opening=opening), postgres_server, go_on=options.go_on)


async def simulate(options: argparse.Namespace, server: str) -> int:
    """Play and report; return the exit status."""
    played = 0
    taken = set()
    met = set()
    has_failed = False
    play = play_scripts if options.recovery or options.opening else play_seeds
    async for report in take_every_row(server) if options.every_row else play(options, server):
        played += len(report.steps)
        taken |= report.taken
        met |= report.met
        done = list(report.answers.values()).count("done")
        damaged = sum(step.damage is not None for step in report.steps)
        print(f"{report.title}: {len(report.steps)} steps, {done} of them accepted, {damaged} with damage.", flush=True)
        if report.findings:
            has_failed = True
            await print_failure(report, options, server)
            if not options.go_on:
                return 1
    print(f"{played} steps took {len(taken)} of {len(ROWS)} rows, and met {len(met)} of {len(PAIRS)} pairs.")
    complaints = list_complaints(taken) if options.every_row else []
    if not (options.every_row or options.recovery or options.opening):
        print(f"Not taken: {', '.join(map(str, list_missed(taken))) or 'none'}.")
    if options.every_row or LONG_RUN_MINUTES <= options.minutes < math.inf:
        complaints += list_pair_complaints(met)
    for complaint in complaints:
        print(f"FAILED: {complaint}")
    return int(has_failed or bool(complaints))


def _is_worth_logging(record: logging.LogRecord) -> bool:
    """Leave out what Temporal logs when a request is given up at damage, or a worker is made to stall."""
    return not (record.exc_info and isinstance(record.exc_info[1], asyncio.CancelledError | Stalled))


def main() -> int:
    for name in ("asyncio", "temporalio.worker._workflow_instance"):
        logging.getLogger(name).addFilter(_is_worth_logging)
    Runtime.set_default(Runtime(telemetry=TelemetryConfig(logging=None)))  # Python logs a failed task too
    gc.set_threshold(50_000)  # as the command `suyton` has it
    warnings.filterwarnings("error", "Missing text")
    options = parse_options()
    server = ""
    with ExitStack() as stack:
        if options.database == "postgresql":
            server = os.environ.get(POSTGRES_URL) or stack.enter_context(running_cluster()).url
        return uvloop.run(simulate(options, server.rstrip("/")))


if __name__ == "__main__":
    sys.exit(main())
