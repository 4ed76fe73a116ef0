"""The documentation's first API examples work exactly as written."""

import asyncio
import json
import os
import subprocess
import sys

from tests.fixtures.service import Service
from tests.support.documented import ROOT, blocks
from tests.support.not_run import needs_curl

PAGE, HEADING = "README.md", "A first API call"
ADDRESS = "http://127.0.0.1:8080"


async def typed(service: Service, program: list[str], lines: str) -> str:
    """Run the lines against this service, and return their output."""
    assert ADDRESS in lines
    here = lines.replace(ADDRESS, service.base_url)
    done = await asyncio.to_thread(
        subprocess.run,
        [*program, here],
        cwd=ROOT,
        env=os.environ | {"PYTHONPATH": str(ROOT)},
        capture_output=True,
        text=True,
        timeout=90,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


@needs_curl
async def test_a_shell_proposes_and_reads_the_case(service):
    output = await typed(service, ["sh", "-ec"], blocks(PAGE, HEADING)["sh"])
    answers, decoder = [], json.JSONDecoder()
    while output:
        answer, end = decoder.raw_decode(output)
        answers.append(answer)
        output = output[end:].strip()
    receipt, case, history, workflow = answers
    assert receipt["chain"] == f"nomination:{case['id']}"
    assert [one["entry"]["tag"] for one in history["items"]] == ["unit:nomination:proposed"]
    assert workflow["status"]["stage"] == case["stage"] == "in_appraisal"


async def test_python_proposes_and_reads_the_case(service):
    output = await typed(service, [sys.executable, "-c"], blocks(PAGE, HEADING)["python"])
    stage, history, waits_for = output.splitlines()
    assert (stage, history) == ("in_appraisal", "unit:nomination:proposed")
    assert waits_for
