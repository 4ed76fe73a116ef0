"""Units that apply an exemplary model are reminded of the day that they have named."""

from temporalio import workflow

from activities.reminders import ReminderActivities
from workflows import options


@workflow.defn
class RemindersWorkflow:
    """The reminders of one morning. A schedule starts it, see ``workflows/namespace.py``."""

    @workflow.run
    async def run(self) -> None:
        await workflow.execute_activity_method(
            ReminderActivities.remind_of_uptakes, workflow.now(), **options.AT_LENGTH
        )
