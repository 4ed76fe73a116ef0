"""The background task that turns the passing of time into events."""

from datetime import UTC, datetime

from suyton.adapters.persistence.cases.task_chain import TaskWatch
from suyton.adapters.threads import run_in_threadpool
from suyton.services.background.periodic_task import PeriodicTask


class DeadlineWatch(PeriodicTask):
    """Records in the audit log each deadline that is missed, and each task whose time has come."""

    name = "deadlines"
    pause_seconds = 30.0

    def __init__(self, task_watch: TaskWatch) -> None:
        super().__init__()
        self._task_watch = task_watch

    async def run_once(self) -> None:
        await run_in_threadpool(self._task_watch.record_time_events, datetime.now(UTC))
