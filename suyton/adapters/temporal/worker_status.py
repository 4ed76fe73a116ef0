"""Find the workers that poll Temporal but cannot work.

A worker reports its version and the ids of its payload keys in its Temporal identity, so reading
them needs no database. Workers of release 1.0.0 report nothing.
"""

import asyncio
import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Literal

from temporalio.api.taskqueue.v1 import TaskQueue
from temporalio.api.workflowservice.v1 import (
    GetWorkflowExecutionHistoryRequest,
    ListWorkflowExecutionsRequest,
    PollWorkflowTaskQueueRequest,
)
from temporalio.client import Client
from temporalio.common import VersioningBehavior, WorkerDeploymentVersion
from temporalio.worker import WorkerDeploymentConfig

from suyton.adapters.payloads.codec import KEY_ID, AesGcmCodec
from suyton.adapters.payloads.rules_by_hash import RulesByHashCodec
from suyton.adapters.temporal import DEPLOYMENT, TASK_QUEUE
from suyton.adapters.temporal.connection import RPC_LIMIT, TEMPORAL_UNAVAILABLE_ERRORS, Poller, list_pollers
from suyton.version import VERSION, parse_version

MIGRATION_QUEUE = f"{TASK_QUEUE}-waiting-for-migration"
"""Never gets a task. A worker polls it instead of the real queue, to show why it does not work."""
MIGRATION_POLL_TIMEOUT = timedelta(seconds=4)
SAMPLED_WORKFLOWS = 3

WorkerProblem = Literal["worker_schema", "worker_keys", "worker_outdated"]
"""Its message has the wording key ``condition.CODE``."""


@dataclass(frozen=True)
class WorkerStatus:
    name: str
    """``process@machine``"""
    polled_at: datetime
    gets_tasks: bool = True
    version: str = ""
    key_ids: tuple[str, ...] | None = None
    """The key that encrypts comes first. Empty without encryption, None if not reported."""
    waits_for_migration: bool = False

    def find_problem(self, own_key_ids: Sequence[str], keys_in_use: Collection[str] = ()) -> WorkerProblem | None:
        """Return why this worker is incompatible with our process (schema, version or payload keys), or None."""
        if self.waits_for_migration:
            return "worker_schema"
        if parse_version(self.version) < parse_version(VERSION):
            return "worker_outdated"
        if self.key_ids is not None:
            # The first key of each list is the one that encrypts.
            can_worker_read_ours = {*own_key_ids[:1], *keys_in_use} <= {*self.key_ids}
            can_we_read_its = {*self.key_ids[:1]} <= {*own_key_ids}
            if not can_worker_read_ours or not can_we_read_its:
                return "worker_keys"
        return None


def list_key_ids(client: Client) -> tuple[str, ...]:
    """List the ids of the client's payload keys, starting with the key that encrypts."""
    codec = client.data_converter.payload_codec
    if isinstance(codec, RulesByHashCodec):
        codec = codec.next_codec
    return codec.key_ids if isinstance(codec, AesGcmCodec) else ()


def build_worker_identity(client: Client) -> str:
    return f"v{VERSION} [{' '.join(list_key_ids(client))}] {client.identity}"


def _parse_worker_identity(poller: Poller) -> WorkerStatus:
    match = re.fullmatch(r"v(\S+) \[(.*)\] (.+)", poller.identity)
    if match is None:
        return WorkerStatus(poller.identity, poller.polled_at, poller.gets_tasks)
    version, key_ids, name = match.groups()
    return WorkerStatus(
        name=name,
        polled_at=poller.polled_at,
        gets_tasks=poller.gets_tasks,
        version=version,
        key_ids=tuple(key_ids.split()),
    )


async def list_worker_statuses(client: Client, *, within: timedelta = RPC_LIMIT) -> list[WorkerStatus]:
    """List the workers that poll or wait for a migration. Raises one of `TEMPORAL_UNAVAILABLE_ERRORS`."""
    active_workers = map(_parse_worker_identity, await list_pollers(client, TASK_QUEUE, within))
    waiting_workers = [
        replace(_parse_worker_identity(poller), gets_tasks=False, waits_for_migration=True)
        for poller in await list_pollers(client, MIGRATION_QUEUE, within)
    ]

    # A name can recur: a worker stops waiting, or restarts in a container with the same process id.
    workers = sorted((*waiting_workers, *active_workers), key=lambda worker: worker.polled_at)
    workers_by_name = {worker.name: worker for worker in workers}
    return list(workers_by_name.values())


async def announce_waiting_for_migration(client: Client) -> None:
    """Poll the migration queue once, so that Temporal lists this worker as waiting. Takes a few seconds."""
    request = PollWorkflowTaskQueueRequest(
        namespace=client.namespace, task_queue=TaskQueue(name=MIGRATION_QUEUE), identity=build_worker_identity(client)
    )
    await client.workflow_service.poll_workflow_task_queue(request, timeout=MIGRATION_POLL_TIMEOUT)


async def sample_keys_in_use(client: Client, started_before: datetime, *, within: timedelta = RPC_LIMIT) -> set[str]:
    """Return the ids of the keys that encrypt the newest open workflows; incomplete if Temporal does not answer.

    Comparing them with the key file reveals a wrong file even if all processes use that same file.
    """
    service = client.workflow_service
    key_ids = set[str]()
    query = f'ExecutionStatus = "Running" AND StartTime < "{started_before.isoformat()}"'
    with suppress(*TEMPORAL_UNAVAILABLE_ERRORS):
        async with asyncio.timeout(within.total_seconds()):
            newest_runs = await service.list_workflow_executions(
                ListWorkflowExecutionsRequest(namespace=client.namespace, page_size=SAMPLED_WORKFLOWS, query=query)
            )
            for run in newest_runs.executions:
                first_page = await service.get_workflow_execution_history(
                    GetWorkflowExecutionHistoryRequest(
                        namespace=client.namespace, execution=run.execution, maximum_page_size=1
                    )
                )
                for event in first_page.history.events[:1]:
                    inputs = event.workflow_execution_started_event_attributes.input.payloads
                    key_ids |= {payload.metadata[KEY_ID].decode() for payload in inputs if KEY_ID in payload.metadata}
    return key_ids


def build_deployment_config(version: str) -> WorkerDeploymentConfig:
    if not version:
        # Each workflow task then records which release ran it.
        return WorkerDeploymentConfig(WorkerDeploymentVersion(DEPLOYMENT, VERSION), use_worker_versioning=False)
    return WorkerDeploymentConfig(
        WorkerDeploymentVersion(DEPLOYMENT, version),
        use_worker_versioning=True,
        # A case outlives many versions, so it upgrades to each new one.
        default_versioning_behavior=VersioningBehavior.AUTO_UPGRADE,
    )
