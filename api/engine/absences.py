"""Temporal's faults as the API tells them apart: it is away, or there is no such workflow."""

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from temporalio.client import Client, RPCError, WorkflowUpdateRPCTimeoutOrCancelledError
from temporalio.service import RPCStatusCode

from suyton.domain.errors import EngineAway
from workflows.connection import RPC_LIMIT

ASKED_WRONGLY = frozenset(
    {
        RPCStatusCode.INVALID_ARGUMENT,
        RPCStatusCode.ALREADY_EXISTS,
        RPCStatusCode.OUT_OF_RANGE,
        RPCStatusCode.UNIMPLEMENTED,
        RPCStatusCode.UNAUTHENTICATED,
        RPCStatusCode.PERMISSION_DENIED,
    }
)
"""No waiting mends these. After any other status nothing can be said of an act: the server died in
the middle of a call, or lost the workflow's task with a worker."""


class NotRunning(Exception):
    """No workflow heard it: there is none of this id, or it has ended."""


@contextmanager
def absences() -> Iterator[None]:
    """Turn every way in which Temporal can be away into EngineAway; raises NotRunning too."""
    try:
        with missing_workflow(), cancellable():
            yield
    except WorkflowUpdateRPCTimeoutOrCancelledError as fault:
        raise EngineAway() from fault
    except RPCError as fault:
        if fault.status in ASKED_WRONGLY:
            raise
        raise EngineAway() from fault
    except RuntimeError as fault:
        # A lazy client that cannot connect says so in no other way.
        if "client connect" not in str(fault):
            raise
        raise EngineAway() from fault


@contextmanager
def missing_workflow() -> Iterator[None]:
    """Raise NotRunning where Temporal does not find the workflow, or the update, that is asked."""
    try:
        yield
    except RPCError as fault:
        if fault.status is RPCStatusCode.NOT_FOUND:
            raise NotRunning from fault
        raise


@contextmanager
def cancellable() -> Iterator[None]:
    """Let a task end that is cancelled while it waits for an update.

    Temporal's client says the same of that as of a time-out, after which the task would go on.
    """
    try:
        yield
    except WorkflowUpdateRPCTimeoutOrCancelledError as fault:
        if (task := asyncio.current_task()) and task.cancelling():
            raise asyncio.CancelledError from fault
        raise


async def send_signal(client: Client, chain: str, name: str, word: object) -> bool:
    """Signal the workflow of a case; whether there is one."""
    with suppress(NotRunning), missing_workflow():
        await client.get_workflow_handle(chain).signal(name, word, rpc_timeout=RPC_LIMIT)
        return True
    return False
