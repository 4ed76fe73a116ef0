"""Starts the workflow of each subscription that has events to deliver."""

from temporalio.client import Client
from temporalio.common import WorkflowIDConflictPolicy

from suyton.adapters.features.webhooks.store import Subscriptions
from suyton.adapters.temporal import TASK_QUEUE
from suyton.adapters.temporal.connection import RPC_LIMIT
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.case_references import parse_chain
from suyton.services.background.periodic_task import PeriodicTask
from workflows.base.history_version import MEMO
from workflows.features.webhook_delivery import SubscriptionWorkflow


class SubscriptionStarter(PeriodicTask):
    """Starts missing subscription workflows, also after a Temporal outage or restore."""

    name = "subscriptions"
    pause_seconds = 600.0
    retry_seconds = 8.0

    def __init__(self, subscriptions: Subscriptions, client: Client) -> None:
        super().__init__()
        self._subscriptions = subscriptions
        self._client = client

    async def run_once(self) -> None:
        for chain in await run_in_threadpool(self._subscriptions.list_active_chains):
            await self._client.start_workflow(
                SubscriptionWorkflow.run,
                parse_chain(chain).id,
                id=chain,
                task_queue=TASK_QUEUE,
                memo=MEMO,
                id_conflict_policy=WorkflowIDConflictPolicy.USE_EXISTING,
                rpc_timeout=RPC_LIMIT,
            )
