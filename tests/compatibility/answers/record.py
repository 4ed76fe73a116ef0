"""Record what the last release answers in the scripted season: ``python -m tests.compatibility.answers.record``."""

import json
import lzma
import tempfile
from pathlib import Path

from tests.compatibility.answers.program import run_program
from tests.compatibility.answers.season import play_season
from tests.compatibility.released_code import LAST_RELEASE, SNAPSHOTS, build_release_environment, check_out_release

ANSWERS_FILE = SNAPSHOTS / LAST_RELEASE / "answers.json.xz"


def collect_answers(folder, environ):
    """Play the season on a new embedded service, whose code ``environ`` may select."""
    with run_program(folder, environ) as program:
        play_season(program)
    return program.answers


def read_released_answers():
    return json.loads(lzma.decompress(ANSWERS_FILE.read_bytes()))


def main():
    with tempfile.TemporaryDirectory() as folder:
        checkout = check_out_release(LAST_RELEASE, Path(folder))
        answers = collect_answers(Path(folder), build_release_environment(checkout))
    ANSWERS_FILE.write_bytes(lzma.compress(json.dumps(answers, ensure_ascii=False, indent=1).encode()))


if __name__ == "__main__":
    main()
