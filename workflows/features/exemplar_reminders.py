"""The workflow that reminds units of their own deadline for applying an exemplary model."""

from temporalio import workflow

from activities.features.exemplar_reminders import ReminderActivities
from workflows.base import timeouts_and_retries


@workflow.defn
class RemindersWorkflow:
    """Creates one morning's reminders. Scheduled in `workflows/namespace_setup.py`."""

    @workflow.run
    async def run(self) -> None:
        await workflow.execute_activity_method(
            ReminderActivities.remind_of_exemplar_reports, workflow.now(), **timeouts_and_retries.SLOW_ACTIVITY_OPTIONS
        )
