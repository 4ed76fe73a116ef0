"""Simulate a province: ``python -m tests.simulation --seed 1 --minutes 10``."""

import argparse
import math
import os
import sys
import time
from contextlib import ExitStack
from itertools import count

import uvloop

from bench.postgres_cluster import running_cluster
from tests.simulation.coverage import LONG_RUN, OUT_OF_REACH, list_missed
from tests.simulation.moves import ROWS
from tests.simulation.run import Report, explore
from tests.simulation.shrink import shrink
from tests.support.binaries import POSTGRES_URL

STEPS_A_SEED = 1_000
"""Then the next seed starts in a new province, so that a failure is quick to play again."""


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.simulation", description=__doc__)
    add = parser.add_argument
    add("--seed", type=int, default=1)
    length = parser.add_mutually_exclusive_group(required=True)
    length.add_argument("--minutes", type=float, default=math.inf)
    length.add_argument("--steps", type=int, default=math.inf)
    add("--database", choices=("sqlite", "postgresql"), default="sqlite")
    add("--shrink-seconds", type=float, default=300, help="how long to shrink a failure")
    add("--go-on", action="store_true", help="collect one finding of each kind; shrink none")
    return parser.parse_args()


async def print_failure(report: Report, seed: int, options, postgres_server: str) -> None:
    for finding, played in report.findings.values():
        print(f"FAILED at step {played} of seed {seed}: {finding}")
    print(f"To play it again: make simulate SEED={seed} DATABASE={options.database}", flush=True)
    if not options.go_on:
        kind = next(iter(report.findings))
        steps = await shrink(report, kind, options.shrink_seconds, postgres_server)
        print(f"These {len(steps)} steps lead to it:", *steps, sep="\n")


async def simulate(options: argparse.Namespace, postgres_server: str) -> int:
    """Play seed after seed until the steps or the time are used up; return the exit status."""
    ends_at = time.monotonic() + options.minutes * 60
    played, taken, has_failed = 0, set(), False
    for seed in count(options.seed):
        steps = min(STEPS_A_SEED, options.steps - played)
        if steps <= 0 or time.monotonic() > ends_at:
            break
        report = await explore(seed, steps, postgres_server, ends_at=ends_at, go_on=options.go_on)
        played += len(report.steps)
        taken |= report.taken
        done = list(report.answers.values()).count("done")
        print(f"Seed {seed}: {len(report.steps)} steps, {done} of them accepted.", flush=True)
        if report.findings:
            has_failed = True
            await print_failure(report, seed, options, postgres_server)
            if not options.go_on:
                return 1
    missed = list_missed(taken)
    print(f"{played} steps took {len(taken)} of {len(ROWS)} rows.")
    print(f"Out of reach: {', '.join(OUT_OF_REACH)}.")
    print(f"Not taken: {', '.join(map(str, missed)) or 'none'}.")
    if missed and played >= LONG_RUN:
        print("FAILED: a run of this length must take every row. See tests/simulation/coverage.py.")
        return 1
    return int(has_failed)


def main() -> int:
    os.environ.setdefault("TEMPORAL_DEBUG", "1")  # as tests/conftest.py has it
    options, server = parse_options(), ""
    with ExitStack() as stack:
        if options.database == "postgresql":
            server = os.environ.get(POSTGRES_URL) or stack.enter_context(running_cluster()).url
        return uvloop.run(simulate(options, server.rstrip("/")))


if __name__ == "__main__":
    sys.exit(main())
