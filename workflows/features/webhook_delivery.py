"""The workflow that sends webhooks to another system for as long as it is subscribed."""

from temporalio import workflow

from activities.features.webhook_delivery import SubscriptionActivities
from workflows.base import timeouts_and_retries
from workflows.base.history_version import MEMO


@workflow.defn
class SubscriptionWorkflow:
    """Sends events to one subscription's receiver. The database stores the position reached."""

    @workflow.run
    async def run(self, subscription_id: str) -> None:
        while await workflow.execute_activity_method(
            SubscriptionActivities.send_events, subscription_id, **timeouts_and_retries.WEBHOOK_ACTIVITY_OPTIONS
        ):
            if workflow.info().is_continue_as_new_suggested():
                workflow.continue_as_new(subscription_id, memo=MEMO)
