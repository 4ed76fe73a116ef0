"""The benchmark's counting and waiting, on which its results depend."""

import os
import subprocess
import sys
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from multiprocessing import Pipe

import pytest
from temporalio.api.enums.v1 import EventType
from temporalio.api.history.v1 import HistoryEvent
from temporalio.client import WorkflowHistory

from bench import launcher
from bench.against import checked_out
from bench.ballots.casting import migrated, seconds_to_cast
from bench.ballots.slates import new_ballot
from bench.counts import Histories, count_writes
from bench.load import LEFT_BY, EventFeed
from suyton.domain.event import EVENT_TYPES

A_VERSION = """
import sys, time
from sqlalchemy import create_engine
with create_engine("sqlite://").begin() as connection:
    connection.exec_driver_sql("SELECT 1")
    connection.exec_driver_sql("SELECT 1")
print(sys.argv[1], flush=True)
time.sleep(60)
"""


@pytest.mark.slow
def test_the_launcher_counts_the_sql_of_the_version_on_the_path(tmp_path):
    (tmp_path / "suyton.py").write_text(A_VERSION)
    ours, theirs = Pipe()
    with subprocess.Popen(
        [sys.executable, "-P", launcher.__file__, "worker"],
        env=os.environ | {"PYTHONPATH": str(tmp_path)},
        stdin=theirs.fileno(),
        stdout=subprocess.PIPE,
    ) as process:
        try:
            assert process.stdout.readline() == b"worker\n"
            ours.send("count")
            assert ours.recv() == {("background", "SELECT 1"): 2, ("background", "COMMIT"): 1}
        finally:
            process.kill()


def test_a_task_is_timed_from_its_start_and_one_that_never_started_is_no_timeout():
    seconds = [
        *(("SCHEDULED", 10), ("STARTED", 40), ("COMPLETED", 42)),
        *(("SCHEDULED", 100), ("TIMED_OUT", 110)),  # in the sticky queue
        *(("SCHEDULED", 110), ("STARTED", 111), ("TIMED_OUT", 121)),
    ]
    events = [
        HistoryEvent(event_type=EventType.Value(f"EVENT_TYPE_WORKFLOW_TASK_{kind}"), event_time={"seconds": at})
        for kind, at in seconds
    ]
    histories = Histories()
    histories.add(WorkflowHistory("w", events))
    assert (histories.counts["history events"], histories.counts["workflow tasks"]) == (8, 2)
    assert (histories.longest_task, histories.longest_wait, histories.timeouts) == (10, 30, 1)


def test_reads_are_not_counted_as_writes():
    metrics = (
        'visibility_persistence_requests{operation="UpsertWorkflowExecution"} 7\n'
        'visibility_persistence_requests{operation="RecordWorkflowExecutionClosed"} 1\n'
        'visibility_persistence_requests{operation="ListWorkflowExecutions"} 50\n'
        'persistence_requests{operation="UpdateWorkflowExecution"} 3\n'
        'persistence_requests{operation="GetWorkflowExecution"} 50\n'
    )
    assert count_writes(metrics) == Counter({"visibility writes": 8, "workflow state writes": 3})


def test_players_wait_for_events_that_exist():
    known = {event_type for types in EVENT_TYPES.values() for event_type in types}
    assert set(LEFT_BY.values()) <= known


def test_waiting_players_share_one_long_poll():
    class Reader:
        def __init__(self):
            self.asked_after = []
            self.has_events = threading.Event()

        def fetch_json(self, path, *, after, **_):
            self.asked_after.append(after)
            self.has_events.wait()
            return {"items": [{"case": f"round:{after}", "type": "t"}], "reached": after + 1}

    reader = Reader()
    feed = EventFeed(reader)
    with ThreadPoolExecutor(3) as threads:
        waits = [threads.submit(feed.wait_for, f"round:{number}", "t") for number in (2, 1, 0)]
        reader.has_events.set()
        for wait in waits:
            wait.result()
    feed.wait_for("round:1", "t")
    assert reader.asked_after == [0, 1, 2]


def test_a_version_that_does_not_exist_is_named():
    with pytest.raises(SystemExit, match="nowhere is neither"), checked_out("nowhere"):
        pass


@pytest.mark.slow
def test_the_last_voter_of_a_benchmarks_ballot_waits_for_no_count(tmp_path):
    ballot = new_ballot(3, 1)
    with migrated(tmp_path) as database:
        database.ballot_box.open(ballot, "open", ballot.opens_at)
        seconds_to_cast(database, ballot, clients=1)
        assert database.progress.count_pending_effects_of_votes(ballot.id) == 0
