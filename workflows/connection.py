"""The one place where a Temporal client is made, and where one asks who works there."""

import asyncio
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta

from temporalio.api.enums.v1 import WorkerVersioningMode
from temporalio.api.taskqueue.v1 import PollerInfo, TaskQueue
from temporalio.api.workflowservice.v1 import DescribeTaskQueueRequest
from temporalio.client import Client, Interceptor
from temporalio.runtime import Runtime
from temporalio.service import RetryConfig, RPCError, TLSConfig

from suyton.payloads.codec import encrypting
from suyton.payloads.converter import DATA_CONVERTER
from suyton.payloads.keys import PayloadKeys
from suyton.payloads.rules_by_sum import RunQuery, naming_rules
from suyton.ports import RulebookArchive
from suyton.settings import Settings
from workflows.addresses import TASK_QUEUE

IMPATIENT = RetryConfig(max_elapsed_time_millis=3_000)
"""A person waits behind most calls: when Temporal is away they should hear it soon."""


async def connect(
    address: str,
    namespace: str = "default",
    *,
    api_key: str = "",
    tls: bool | TLSConfig | None = None,
    lazy: bool = False,
    keys: PayloadKeys | None = None,
    rules: RulebookArchive | None = None,
    run_query: RunQuery = asyncio.to_thread,
    runtime: Runtime | None = None,
    interceptors: Sequence[Interceptor] = (),
) -> Client:
    """A client for the Temporal server at ``address`` (``host:port``).

    ``lazy`` puts off the connection to the first call, so that the API can start, and answer
    questions, while Temporal is away. With ``keys`` everything that Temporal is given is
    encrypted; all processes of one province need the same keys. Whoever starts or runs cases gives
    ``rules``, where those are kept that cases name by their sum; ``run_query`` runs the queries
    for them. ``runtime`` and ``interceptors`` are what watches over this process
    (``suyton.monitoring``). With an ``api_key`` TLS is on.

    Raises:
        RuntimeError: the server cannot be reached (unless ``lazy``).
    """
    converter = encrypting(DATA_CONVERTER, keys) if keys else DATA_CONVERTER
    return await Client.connect(
        address,
        namespace=namespace,
        api_key=api_key or None,
        tls=tls,
        lazy=lazy,
        data_converter=naming_rules(converter, rules, run_query) if rules else converter,
        retry_config=IMPATIENT,
        runtime=runtime,
        interceptors=interceptors,
    )


async def connect_by(
    settings: Settings,
    keys: PayloadKeys | None = None,
    *,
    rules: RulebookArchive | None = None,
    run_query: RunQuery = asyncio.to_thread,
    lazy: bool = False,
    runtime: Runtime | None = None,
    interceptors: Sequence[Interceptor] = (),
) -> Client:
    """A client as the settings say; see :func:`connect`."""
    return await connect(
        settings.temporal_address,
        settings.temporal_namespace,
        api_key=settings.temporal_api_key,
        tls=_tls(settings),
        lazy=lazy,
        keys=keys,
        rules=rules,
        run_query=run_query,
        runtime=runtime,
        interceptors=interceptors,
    )


def _tls(settings: Settings) -> bool | TLSConfig | None:
    files = (
        settings.temporal_ca_file,
        settings.temporal_certificate_file,
        settings.temporal_certificate_key_file,
    )
    if not any(files):
        return settings.temporal_tls or None
    authority, certificate, key = (one.read_bytes() if one else None for one in files)
    return TLSConfig(server_root_ca_cert=authority, client_cert=certificate, client_private_key=key)


RPC_LIMIT = timedelta(seconds=10)
"""How long one call to Temporal may take."""

AWAY = (RPCError, RuntimeError, TimeoutError)
"""In each of these ways a client may say that Temporal is away."""

ASKS_AGAIN_WITHIN = timedelta(seconds=90)
"""A worker asks for its next task, waits a minute at most, and asks again."""


async def workers(client: Client, *, within: timedelta = RPC_LIMIT) -> Mapping[str, bool]:
    """Tell of each worker on our task queue, as ``process@machine``, whether Temporal gives it
    work. It gives none to another version than the current one. A worker that was killed is still
    listed for :data:`ASKS_AGAIN_WITHIN`.

    Raises:
        AWAY: Temporal is away.
    """
    asked = DescribeTaskQueueRequest(
        namespace=client.namespace, task_queue=TaskQueue(name=TASK_QUEUE)
    )
    # A call's own time limit does not count the connecting, which a silent server draws out to 30 s.
    async with asyncio.timeout(within.total_seconds()):
        found = await client.workflow_service.describe_task_queue(asked)
    since = datetime.now(UTC) - ASKS_AGAIN_WITHIN
    current = found.versioning_info.current_deployment_version.build_id
    return {
        one.identity: _version(one) == current
        for one in found.pollers
        if one.last_access_time.ToDatetime(UTC) > since
    }


def _version(poller: PollerInfo) -> str:
    """Empty for a worker without one, as the current version is where none was chosen."""
    said = poller.deployment_options
    is_versioned = (
        said.worker_versioning_mode == WorkerVersioningMode.WORKER_VERSIONING_MODE_VERSIONED
    )
    return said.build_id if is_versioned else ""
