"""Temporal's errors are distinguished by their status, whatever their message."""

import pytest
from temporalio.service import RPCError, RPCStatusCode

from suyton.domain.errors import TemporalUnavailable
from suyton.services.temporal.errors import NotRunning, translate_temporal_errors


@pytest.mark.parametrize(
    ("status", "told"),
    [
        (RPCStatusCode.UNAVAILABLE, TemporalUnavailable),
        (RPCStatusCode.RESOURCE_EXHAUSTED, TemporalUnavailable),
        (RPCStatusCode.UNKNOWN, TemporalUnavailable),
        (RPCStatusCode.INTERNAL, TemporalUnavailable),
        (RPCStatusCode.FAILED_PRECONDITION, TemporalUnavailable),
        (RPCStatusCode.NOT_FOUND, NotRunning),
        (RPCStatusCode.INVALID_ARGUMENT, RPCError),
        (RPCStatusCode.PERMISSION_DENIED, TemporalUnavailable),
    ],
)
def test_only_a_transient_temporal_error_is_answered_with_try_again(status, told):
    with pytest.raises(told), translate_temporal_errors():
        raise RPCError("words of another version of the server", status, b"")
