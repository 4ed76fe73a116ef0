"""Record what the last release answers in the scripted season: ``python -m tests.compatibility.answers.record``."""

import json
import lzma
import sys
import tempfile
from pathlib import Path

import httpx

from suyton.process import find_free_port
from tests.architecture.source import ROOT
from tests.compatibility.answers.program import WAIT_SECONDS, Program
from tests.compatibility.answers.season import play_season
from tests.compatibility.released_code import LAST_RELEASE, SNAPSHOTS, build_release_environment, check_out_release
from tests.support.servers.processes import build_suyton_command, manage_processes, wait_for_answer

ANSWERS_FILE = SNAPSHOTS / LAST_RELEASE / "answers.json.xz"
START = "2026-12-22T09:00"
"""The time in Hanoi at which every season starts, whatever the real date is."""


def collect_answers(folder, environ):
    """Play the season on a new embedded service, whose code ``environ`` may select."""
    port = find_free_port()
    url = f"http://127.0.0.1:{port}"
    home = folder / "var"
    set_clock = [sys.executable, str(ROOT / "tests/clock/__main__.py"), START]
    serve = build_suyton_command("serve", "--var", str(home), "--port", str(port), "--no-story")

    with manage_processes(folder, environ) as processes:
        processes.start("serve", set_clock + serve)
        wait_for_answer(f"{url}/health/ready", expected={"engine": "ok"})
        with httpx.Client(base_url=f"{url}/api/v1", timeout=WAIT_SECONDS) as http:
            program = Program(http, home / "suyton.db")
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
