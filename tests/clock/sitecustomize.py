"""Move the clock of every Python process that ``python -m tests.clock`` starts.

A Temporal server's clock cannot be set, so the times that it reports are moved as they arrive. Its schedules, the
timers that it has stored before, the times of files and sandboxed subprocesses keep the real clock.
"""

import os
import sys
import time
from datetime import timedelta

import time_machine
from google.protobuf.timestamp_pb2 import Timestamp
from temporalio.worker._workflow_instance import _WorkflowInstanceImpl

OFFSET = int(os.environ["TEST_CLOCK_OFFSET"])
MOVES = [tuple(map(int, line.split())) for line in os.environ["TEST_CLOCK_MOVES"].splitlines()]
to_datetime = Timestamp.ToDatetime
workflow_time_ns = _WorkflowInstanceImpl.workflow_time_ns


def get_moved_workflow_time_ns(instance):
    """Move an event's time as it was moved when it happened, so that every history replays as it ran."""
    now = workflow_time_ns(instance)
    offsets = [offset for moved_at_ns, offset in MOVES if moved_at_ns <= now]
    if not offsets or instance.workflow_info().namespace == "ReplayNamespace":
        return now
    return now + offsets[-1] * 10**9


if "tests.simulation" not in sys.orig_argv:  # it has a calendar of its own
    time_machine.travel(time.time() + OFFSET).start()
    time.time()  # the moved clock ticks from its first reading
    Timestamp.ToDatetime = lambda self, tzinfo=None: to_datetime(self, tzinfo) + timedelta(seconds=OFFSET)
    _WorkflowInstanceImpl.workflow_time_ns = get_moved_workflow_time_ns
