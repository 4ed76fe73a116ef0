"""Classifies Temporal errors: the server is unavailable, or the workflow does not exist."""

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from temporalio.client import Client, RPCError, WorkflowUpdateRPCTimeoutOrCancelledError
from temporalio.service import RPCStatusCode

from suyton.adapters.temporal.connection import RPC_LIMIT
from suyton.domain.errors import TemporalUnavailable
from workflows.base.signals import A, Signal

NON_RETRYABLE_STATUSES = frozenset(
    {
        RPCStatusCode.INVALID_ARGUMENT,
        RPCStatusCode.ALREADY_EXISTS,
        RPCStatusCode.OUT_OF_RANGE,
        RPCStatusCode.UNIMPLEMENTED,
    }
)
"""Statuses that no retry fixes. Any other is an outage, such as a server crash or an expired API key."""


class NotRunning(Exception):
    """The workflow does not exist or has ended."""


@contextmanager
def translate_temporal_errors() -> Iterator[None]:
    """Translate Temporal outages into TemporalUnavailable, and a missing workflow into NotRunning."""
    try:
        with translate_workflow_not_found(), propagate_cancellation():
            yield
    except WorkflowUpdateRPCTimeoutOrCancelledError as error:
        raise TemporalUnavailable() from error
    except RPCError as error:
        if error.status in NON_RETRYABLE_STATUSES:
            raise
        raise TemporalUnavailable() from error
    except RuntimeError as error:
        # A lazy client reports a failed connection only by this message.
        if "client connect" not in str(error):
            raise
        raise TemporalUnavailable() from error


@contextmanager
def translate_workflow_not_found() -> Iterator[None]:
    """Raise NotRunning if Temporal does not find the workflow or update."""
    try:
        yield
    except RPCError as error:
        if error.status is RPCStatusCode.NOT_FOUND:
            raise NotRunning from error
        raise


@contextmanager
def propagate_cancellation() -> Iterator[None]:
    """Propagate a waiting task's cancellation, which Temporal's client reports like an update's timeout."""
    try:
        yield
    except WorkflowUpdateRPCTimeoutOrCancelledError as error:
        if (task := asyncio.current_task()) and task.cancelling():
            raise asyncio.CancelledError from error
        raise


async def send_signal(client: Client, chain: str, signal: Signal[A] | str, message: A) -> bool:
    """Signal a case's workflow, and return whether it is running."""
    with suppress(NotRunning), translate_workflow_not_found():
        await client.get_workflow_handle(chain).signal(signal, message, rpc_timeout=RPC_LIMIT)
        return True
    return False
