"""The workflow that verifies the audit log every night."""

from temporalio import workflow

from activities.audit_verification import VerificationActivities
from suyton.domain.audit import Verification
from workflows.base import timeouts_and_retries


@workflow.defn
class VerificationWorkflow:
    """Verifies the whole audit log once. Scheduled in `workflows/namespace_setup.py`."""

    @workflow.run
    async def run(self) -> Verification:
        # Temporal keeps the audit log's last hash (`book_sum`), which reveals a database that was rolled back.
        last_verification: Verification | None = workflow.get_last_completion_result(Verification)
        return await workflow.execute_activity_method(
            VerificationActivities.verify_audit_log,
            args=[workflow.info().run_id, last_verification.book_sum if last_verification else ""],
            **timeouts_and_retries.LONG_ACTIVITY_OPTIONS,
        )
