"""The activity for reminders that no case's workflow has a timer for."""

from collections.abc import Callable
from datetime import datetime

from temporalio import activity


class ReminderActivities:
    def __init__(self, remind: Callable[[datetime], None]) -> None:
        self._remind = remind

    @activity.defn(no_thread_cancel_exception=True)
    def remind_of_uptakes(self, at: datetime) -> None:
        """Remind, once, each unit whose report on applying an exemplar is soon due."""
        self._remind(at)
