"""The workflow that reminds units of their own deadline for applying an exemplary model."""

from temporalio import workflow

from activities.features.exemplars import ReminderActivities
from workflows.base import options


@workflow.defn
class RemindersWorkflow:
    """Creates one morning's reminders. Scheduled in `workflows/schedules.py`."""

    @workflow.run
    async def run(self) -> None:
        await workflow.execute_activity_method(
            ReminderActivities.remind_of_exemplar_reports, workflow.now(), **options.SLOW_ACTIVITY_OPTIONS
        )
