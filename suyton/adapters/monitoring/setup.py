"""Set up metrics, tracing and the Temporal SDK's logging for a process."""

import logging
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING

from temporalio import activity, workflow
from temporalio.client import Interceptor
from temporalio.runtime import LogForwardingConfig, LoggingConfig, Runtime, TelemetryConfig, TelemetryFilter

from suyton.adapters.monitoring import metrics
from suyton.adapters.persistence.database import Database

if TYPE_CHECKING:
    from fastapi import FastAPI

    from suyton.adapters.monitoring.traces import Traces


@dataclass(frozen=True)
class Monitor:
    """The monitoring hooks that the Temporal client and the API are built with."""

    runtime: Runtime
    """The Temporal SDK's runtime, which has its own metrics and logging."""
    traces: "Traces | None"

    @property
    def interceptors(self) -> Sequence[Interceptor]:
        """The interceptors for the Temporal client, which hands them to its worker."""
        return () if self.traces is None else self.traces.interceptors

    def trace_requests(self, app: "FastAPI") -> None:
        if self.traces is not None:
            self.traces.trace_requests(app)


@contextmanager
def monitor_process(database: Database, metrics_address: str = "", traces_url: str = "") -> Iterator[Monitor]:
    """Run metrics and tracing, each only if configured; raise CannotStart if the metrics port is in use."""
    with ExitStack() as stack:
        prometheus_config = stack.enter_context(metrics.serve_metrics(metrics_address, database))
        traces = None
        if traces_url:
            from suyton.adapters.monitoring.traces import Traces

            traces = Traces.from_collector_url(traces_url)
            stack.callback(traces.close)
            traces.trace_sql_statements(database.engine)
        yield Monitor(Runtime(telemetry=TelemetryConfig(_build_sdk_logging_config(), prometheus_config)), traces)


def _build_sdk_logging_config() -> LoggingConfig:
    """Forward the SDK core's logs to Python logging, and keep context out of the messages."""
    activity.logger.activity_info_on_message = False
    workflow.logger.workflow_info_on_message = False
    forwarding_config = LogForwardingConfig(
        logging.getLogger("temporalio.core"),
        append_target_to_name=False,
        prepend_target_on_message=False,
        # The fields may contain an exception's message.
        append_log_fields_to_message=False,
    )
    return LoggingConfig(TelemetryFilter(core_level="WARN", other_level="ERROR"), forwarding_config)
