"""The code of docs/temporal.md queries, updates and replays a case of the embedded service."""

import os
import re
import subprocess
import sys

import pytest

from suyton.client import Suyton
from tests.api.callers import MERIT
from tests.environments.province import PASSWORD
from tests.support.documented import ROOT, read_code_blocks
from tests.support.servers.processes import serve_demonstration

pytestmark = [pytest.mark.slow, pytest.mark.longest, pytest.mark.timeout(300)]

HEADINGS = ("Query it", "Send an update", "Replay its history")


def paste_into_console(code, folder):
    console = subprocess.run(
        [sys.executable, "-m", "asyncio"],
        input=code,
        cwd=folder,
        env=os.environ | {"PYTHONPATH": os.pathsep.join([str(ROOT), os.environ.get("PYTHONPATH", "")])},
        capture_output=True,
        text=True,
        check=True,
    )
    assert "Traceback" not in console.stderr, console.stderr
    return console.stdout


def test_a_reader_queries_a_case_returns_its_dossier_and_replays_its_history(tmp_path):
    query, update, replay = (read_code_blocks("docs/temporal.md", heading)["python"] for heading in HEADINGS)
    with serve_demonstration(tmp_path) as url, Suyton.by_password(url, "so-y-te", PASSWORD) as unit:
        dossier = sorted((ROOT / "docs/dossier").iterdir())
        receipt = unit.nominations.propose(award_id=MERIT, kind="sudden", achievement="Flood rescue", dossier=dossier)
        [address] = re.findall(r"clients connect to (\S+:\d+)", (tmp_path / "serve.log").read_text("utf-8"))

        output = paste_into_console(query.replace("127.0.0.1:7233", address) + update + update + replay, tmp_path)

        nomination = unit.nominations.get(receipt["id"])
    assert f"nomination:{receipt['id']} waits for the standing body" in output
    assert output.count("The stage is now returned") == 2
    assert re.search(r"Replayed \d\d events", output)
    assert "WorkflowReplayResult" not in output
    assert (nomination["stage"], nomination["revision"]) == ("returned", 2)
