"""The workflow that e-mails users their tasks and notices."""

from temporalio import workflow

from activities.features.email import LetterActivities
from suyton.domain.calendar import HANOI
from workflows.base import options


@workflow.defn
class LettersWorkflow:
    """Sends the morning e-mails, or the immediate ones. Scheduled in `workflows/schedules.py`."""

    @workflow.run
    async def run(self, at_once: bool = False) -> int:
        today = workflow.now().astimezone(HANOI).date().isoformat()
        send = LetterActivities.send_news if at_once else LetterActivities.send_letters
        return await workflow.execute_activity_method(send, today, **options.LONG_ACTIVITY_OPTIONS)
