"""Prints the size of each scenario and every violation: `python -m tests.explorer [SCENARIO ...]`."""

import sys
import time

from tests.explorer.case_types import TRANSITIONS_BY_TAG
from tests.explorer.exceptions import EXCEPTED
from tests.explorer.report import Report
from tests.explorer.scenarios import SCENARIOS


def main(names):
    report = Report()
    by_name = {scenario.name: scenario for scenario in SCENARIOS}
    for name in names or by_name:
        began = time.process_time()
        graph = report.add(by_name[name])
        print(f"{name}: {len(graph.states)} states, {len(graph.edges)} moves, {time.process_time() - began:.1f} s")
    print(f"{len(report.rows_reached)} of {len(TRANSITIONS_BY_TAG)} rows reached")
    if not names:
        for noun, tag in sorted(TRANSITIONS_BY_TAG.keys() - report.rows_reached):
            print(f"NOT REACHED: {noun} {tag}")
    for sentence, violation in sorted(report.violations.items()):
        print("excepted:" if sentence in EXCEPTED else "VIOLATION:", violation)


if __name__ == "__main__":
    main(sys.argv[1:])
