"""Move the clock of every Python process that ``python -m tests.clock`` starts.

A Temporal server's clock cannot be set, so the times that it reports are moved as they arrive. Its schedules, the
times of files and sandboxed subprocesses keep the real clock.
"""

import os
import sys
import time
from datetime import timedelta

import time_machine
from google.protobuf.timestamp_pb2 import Timestamp
from temporalio.worker._workflow_instance import _WorkflowInstanceImpl

OFFSET = int(os.environ["TEST_CLOCK_OFFSET"])
to_datetime, workflow_time_ns = Timestamp.ToDatetime, _WorkflowInstanceImpl.workflow_time_ns


def get_moved_workflow_time_ns(instance):
    is_recorded_history = instance.workflow_info().namespace == "ReplayNamespace"
    return workflow_time_ns(instance) + (0 if is_recorded_history else OFFSET * 10**9)


if "tests.simulation" not in sys.orig_argv:  # it has a calendar of its own
    time_machine.travel(time.time() + OFFSET).start()
    time.time()  # the moved clock ticks from its first reading
    Timestamp.ToDatetime = lambda self, tzinfo=None: to_datetime(self, tzinfo) + timedelta(seconds=OFFSET)
    _WorkflowInstanceImpl.workflow_time_ns = get_moved_workflow_time_ns
