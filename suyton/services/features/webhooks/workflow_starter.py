"""Starts the workflow of each subscription that has events to deliver."""

from temporalio.client import Client
from temporalio.common import WorkflowIDConflictPolicy

from suyton.adapters.features.webhooks.store import Subscriptions
from suyton.adapters.temporal import TASK_QUEUE
from suyton.adapters.temporal.connection import RPC_LIMIT
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.case_references import parse_chain
from workflows.base.history_version import MEMO
from workflows.features.webhook_delivery import SubscriptionWorkflow


async def start_subscription_workflows(subscriptions: Subscriptions, client: Client) -> None:
    for chain in await run_in_threadpool(subscriptions.list_active_chains):
        await client.start_workflow(
            SubscriptionWorkflow.run,
            parse_chain(chain).id,
            id=chain,
            task_queue=TASK_QUEUE,
            memo=MEMO,
            id_conflict_policy=WorkflowIDConflictPolicy.USE_EXISTING,
            rpc_timeout=RPC_LIMIT,
        )
