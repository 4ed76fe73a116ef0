"""Run a command with its clock set to a time in Hanoi: python -m tests.clock 2027-01-05T09:00 make test"""

import argparse
import os
import time
from datetime import datetime
from pathlib import Path

from suyton.domain.working_days import HANOI

parser = argparse.ArgumentParser(prog="python -m tests.clock", description=__doc__)
parser.add_argument(
    "--moves", type=Path, help="a file that remembers each move, for a folder that runs at several dates"
)
parser.add_argument("time", type=datetime.fromisoformat)
parser.add_argument("program")
parser.add_argument("arguments", nargs=argparse.REMAINDER)
options = parser.parse_args()
real_time = time.time() - int(os.environ.get("TEST_CLOCK_OFFSET", "0"))  # this process may have a moved clock too
offset = options.time.replace(tzinfo=options.time.tzinfo or HANOI).timestamp() - real_time

moves = f"{int(real_time * 10**9)} {round(offset)}\n"  # from which real nanosecond, by how many seconds
if options.moves:
    with options.moves.open("a") as moves_file:
        moves_file.write(moves)
    moves = options.moves.read_text()

path = os.pathsep.join(filter(None, (str(Path(__file__).parent), os.environ.get("PYTHONPATH"))))
environ = os.environ | {"PYTHONPATH": path, "TEST_CLOCK_OFFSET": str(round(offset)), "TEST_CLOCK_MOVES": moves}
# time_machine is also a pytest plugin, and pytest warns that it was imported early.
environ["PYTEST_ADDOPTS"] = environ.get("PYTEST_ADDOPTS", "") + " -W ignore::pytest.PytestAssertRewriteWarning"
os.execvpe(options.program, [options.program, *options.arguments], environ)
