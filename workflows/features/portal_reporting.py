"""The workflow that reports the progress of dossiers to the public-service portal."""

from temporalio import workflow

from activities.features.portal_reporting import PortalActivities
from workflows.base import timeouts_and_retries


@workflow.defn
class PortalWorkflow:
    """Reports the audit entries added since the last run. Scheduled in `workflows/namespace_setup.py`.

    It returns the audit log position that it reached, and the next run starts from that last
    completion result. While the portal is unavailable this run waits and no other starts, so
    nothing is skipped or reordered. A dossier that the portal rejects goes to a backlog and is
    retried later.
    """

    @workflow.run
    async def run(self) -> int:
        """Report the audit entries since the last run to the portal, and return the position reached in the log."""
        last_position = workflow.get_last_completion_result(int) or 0
        while True:
            new_position = await workflow.execute_activity_method(
                PortalActivities.report_to_portal, last_position, **timeouts_and_retries.SLOW_ACTIVITY_OPTIONS
            )
            if new_position == last_position:
                return last_position
            last_position = new_position
            if workflow.info().is_continue_as_new_suggested():
                return last_position
