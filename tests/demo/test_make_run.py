"""``make run`` as a newcomer has it: in a copy of its own, on the runtime lock alone.

Whatever the product takes from a library that only the tests bring is missing there, and this
fails.
"""

import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any
from urllib.request import ProxyHandler, build_opener

import pytest

from suyton.process import find_free_port

pytestmark = [pytest.mark.exhaustive, pytest.mark.longest]

ROOT = Path(__file__).parents[2]
MADE_HERE = shutil.ignore_patterns(".git", ".venv", "var", "*.egg-info", "__pycache__", ".hypothesis", ".*_cache")
"""What is no part of the sources, but made from them; some of it while this runs."""

PLAYED_WITHIN_SECONDS = 300
STOPS_WITHIN_SECONDS = 30
ANSWERS_WITHIN_SECONDS = 20
LOOKS_EVERY_SECONDS = 0.5
LINES_TOLD = 40


class Failed(Exception):
    """What was promised did not happen; the message says what."""


@pytest.mark.timeout(900)
def test_make_run_installs_plays_and_stops_on_the_runtime_lock_alone(tmp_path):
    product = tmp_path / "product"
    shutil.copytree(ROOT, product, ignore=MADE_HERE)
    installing = ("make", "--silent", "-C", str(product), ".venv/runtime")
    subprocess.run(installing, check=True, env=_plain_environment())
    output_file = tmp_path / "said.txt"
    try:
        with _running(product, output_file) as url:
            _look_at(url)
    except Failed as failure:
        pytest.fail("\n".join((str(failure), *output_file.read_text().splitlines()[-LINES_TOLD:])))


@contextmanager
def _running(product: Path, output_file: Path) -> Iterator[str]:
    """Yield the service's URL once its demonstration has been played, then stop it."""
    port = find_free_port()
    with output_file.open("wb") as output:
        service = subprocess.Popen(
            ("make", "--silent", "-C", str(product), "run", f"PORT={port}"),
            stdout=output,
            stderr=subprocess.STDOUT,
            env=_plain_environment(),
            start_new_session=True,  # so that all of it can be stopped at once
        )
    try:
        _wait_for(product / "var" / "story-played", service)
        yield f"http://127.0.0.1:{port}"
        os.killpg(service.pid, signal.SIGINT)
        _stopped(service)
    finally:
        with suppress(ProcessLookupError):
            os.killpg(service.pid, signal.SIGKILL)


def _wait_for(sign: Path, service: "subprocess.Popen[bytes]") -> None:
    until = time.monotonic() + PLAYED_WITHIN_SECONDS
    while not sign.exists():
        if service.poll() is not None:
            raise Failed(f"the service ended by itself with status {service.returncode}")
        if time.monotonic() > until:
            raise Failed(f"the story was not played within {PLAYED_WITHIN_SECONDS} s")
        time.sleep(LOOKS_EVERY_SECONDS)


def _look_at(url: str) -> None:
    """Fetch the public list, and the signed paper of a decision on it."""
    page = _fetched(f"{url}/published", "text/html")
    published: list[dict[str, Any]] = json.loads(_fetched(f"{url}/api/v1/published", "application/json"))["items"]
    if not published:
        raise Failed("nothing is on the public list")
    for decision in published:
        if f"/verify/{decision['code']}".encode() not in page:
            raise Failed(f"the page of published decisions does not lead to {decision['code']}")
    code = published[0]["code"]
    _fetched(f"{url}/verify/{code}", "text/html")
    paper = _fetched(f"{url}/api/v1/published/{code}/paper", "application/pdf")
    if not paper.startswith(b"%PDF-") or paper.count(b"/ByteRange") < 2:
        raise Failed(f"the paper of {code} is no PDF with a signature and a seal")


def _fetched(url: str, media_type: str) -> bytes:
    direct = build_opener(ProxyHandler({}))
    try:
        with direct.open(url, timeout=ANSWERS_WITHIN_SECONDS) as answer:
            content: bytes = answer.read()
            content_type = answer.headers.get_content_type()
    except OSError as error:
        raise Failed(f"{url}: {error}") from error
    if content_type != media_type:
        raise Failed(f"{url} answers with {content_type}, not {media_type}")
    return content


def _stopped(service: "subprocess.Popen[bytes]") -> None:
    try:
        service.wait(STOPS_WITHIN_SECONDS)
    except subprocess.TimeoutExpired:
        raise Failed(f"the service did not stop within {STOPS_WITHIN_SECONDS} s") from None


def _plain_environment() -> dict[str, str]:
    """Nobody's settings, and not the interpreter of whoever calls."""
    left_out = ("SUYTON_", "VIRTUAL_ENV", "PYTHONPATH", "MAKE")
    return {name: value for name, value in os.environ.items() if not name.startswith(left_out)}
