"""Every run of 1.1.0 or later that never needed a repair replays on today's code.

``histories-N.tar.xz`` holds what ``tests.replay.record`` recorded with the code of the Nth of ``RELEASES``. Never
regenerate these files.
"""

import tarfile
from pathlib import Path

import pytest
from temporalio.client import WorkflowHistory
from temporalio.worker import Replayer, UnsandboxedWorkflowRunner

from suyton.adapters.payloads.converter import DATA_CONVERTER
from worker import WORKFLOWS

CAUGHT_UP_AFTER_DATA_LOSS = {f"{act}-and-forgotten.3-decision.json" for act in ("signed", "numbered", "issued")}
"""Before 1.3.0, these runs sent their signals again from a stored state. The upgrade restarts such a run."""


async def read_histories(archive_name):
    with tarfile.open(Path(__file__).with_name(f"{archive_name}.tar.xz")) as archive:
        for member in archive:
            yield WorkflowHistory.from_json(member.name, archive.extractfile(member).read().decode())


@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.parametrize("archive_name", ["histories-3", "histories-4", "histories-5", "histories-6"])
async def test_a_released_run_replays_unless_it_was_repaired(archive_name):
    replayer = Replayer(
        workflows=WORKFLOWS,
        data_converter=DATA_CONVERTER,
        workflow_runner=UnsandboxedWorkflowRunner(),
        build_id="today",
    )
    async with replayer.workflow_replay_iterator(read_histories(archive_name)) as results:
        failed = {result.history.workflow_id async for result in results if result.replay_failure}
    assert failed == (CAUGHT_UP_AFTER_DATA_LOSS if archive_name in {"histories-3", "histories-4"} else set())
