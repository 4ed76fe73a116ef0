"""Classifies Temporal errors: the server is unavailable, or the workflow does not exist."""

import asyncio
import logging
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from sqlalchemy.exc import SQLAlchemyError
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

log = logging.getLogger("suyton.repairs")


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
def skip_case_if_it_fails(chain: str) -> Iterator[None]:
    """Log a lasting error of one case, such as missing rules, so that it holds up no other case. Raise an outage."""
    try:
        with translate_temporal_errors():
            yield
    except (TemporalUnavailable, SQLAlchemyError):
        raise
    except Exception as error:
        cause = error.message if isinstance(error, RPCError) else type(error).__name__
        log.warning("case.skipped", extra={"chain": chain, "error": cause})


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
