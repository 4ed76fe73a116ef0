"""OpenTelemetry tracing, imported only if configured: one trace per act, from request to transaction."""

import re
from collections.abc import Sequence
from typing import Any
from urllib.parse import quote

from fastapi import FastAPI
from opentelemetry.context import attach, get_current
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.instrumentation.fastapi import FastAPIInstrumentor
from opentelemetry.instrumentation.sqlalchemy import SQLAlchemyInstrumentor
from opentelemetry.propagate import set_global_textmap
from opentelemetry.sdk.resources import SERVICE_NAME, Resource
from opentelemetry.sdk.trace import ReadableSpan, TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor, SpanExporter, SpanExportResult
from opentelemetry.sdk.trace.sampling import ALWAYS_ON
from opentelemetry.trace import Status
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator
from sqlalchemy import Engine
from temporalio.client import Interceptor as ClientInterceptor
from temporalio.contrib.opentelemetry import TracingInterceptor
from temporalio.converter import PayloadConverter
from temporalio.worker import HandleUpdateInput, Interceptor, WorkflowInboundInterceptor, WorkflowInterceptorClassInput

EXPORTED_SPAN_ATTRIBUTES = frozenset(
    {
        *("http.method", "http.route", "http.status_code"),
        *("db.system", "db.statement"),
        # The same by their newer names, with OTEL_SEMCONV_STABILITY_OPT_IN.
        *("http.request.method", "http.response.status_code"),
        *("db.system.name", "db.query.text"),
        *("temporalRunID", "temporalActivityID"),
    }
)
"""The span attributes that may be exported.

SQL statements hold no values, but URLs, error messages, idempotency keys and workflow ids may hold
names, reasons and search terms. The run id is enough to find a case in Temporal.
"""


class Traces:
    def __init__(self, exporter: SpanExporter) -> None:
        # Accept a request's trace id, but not its baggage or its sampling decision.
        set_global_textmap(TraceContextTextMapPropagator())
        self._provider = TracerProvider(ALWAYS_ON, Resource({SERVICE_NAME: "suyton"}))
        self._provider.add_span_processor(BatchSpanProcessor(RedactingExporter(exporter)))
        # The SDK's newer plugin exports a workflow only once it has ended, which here takes months.
        tracing = TracingInterceptor(self._provider.get_tracer("suyton"))
        self.interceptors = (tracing, RequestTracing())

    @classmethod
    def from_collector_url(cls, url: str) -> "Traces":
        """Create traces that are exported by OTLP over HTTP."""
        # The exporter would log a password up to a character that breaks the URL.
        url = re.sub(r"(?<=://)[^/]*:.*@", lambda credentials: quote(credentials[0], safe=":@%"), url)
        return cls(OTLPSpanExporter(f"{url.rstrip('/')}/v1/traces"))

    def trace_sql_statements(self, engine: Engine) -> None:
        # The instrumentor declares SQLAlchemy < 2.1, but works with 2.1 too.
        SQLAlchemyInstrumentor().instrument(engine=engine, tracer_provider=self._provider, skip_dep_check=True)

    def trace_requests(self, app: FastAPI) -> None:
        """Record a span for each HTTP request, named by its route."""
        FastAPIInstrumentor.instrument_app(app, tracer_provider=self._provider, exclude_spans=["receive", "send"])

    def close(self) -> None:
        """Export the buffered spans and stop tracing."""
        SQLAlchemyInstrumentor().uninstrument()
        self._provider.shutdown()


class RequestTracing(ClientInterceptor, Interceptor):
    """Puts an update's spans into its request's trace, not the possibly months-old one that began the workflow."""

    def workflow_interceptor_class(self, _: WorkflowInterceptorClassInput) -> type[WorkflowInboundInterceptor]:
        """Return the interceptor, which must run after the SDK's own."""
        return _UpdateTraceInterceptor


class _UpdateTraceInterceptor(WorkflowInboundInterceptor):
    async def handle_update_handler(self, input: HandleUpdateInput) -> Any:  # noqa: A002
        if header := input.headers.get("_tracer-data"):
            (carrier,) = PayloadConverter.default.from_payloads([header])
            # No detach needed: each update has its own task, and the context ends with it.
            attach(TraceContextTextMapPropagator().extract(carrier, get_current()))
        return await super().handle_update_handler(input)


class RedactingExporter(SpanExporter):
    """Strips the attributes that are not in `EXPORTED_SPAN_ATTRIBUTES` before exporting spans.

    Drops SQL spans without a parent: they come from background polling, several a second.
    """

    def __init__(self, next_exporter: SpanExporter) -> None:
        self._next_exporter = next_exporter

    def export(self, spans: Sequence[ReadableSpan]) -> SpanExportResult:
        redacted_spans = [
            _redact_span(span)
            for span in spans
            if span.parent or not {"db.system", "db.system.name"} & set(span.attributes or {})
        ]
        return self._next_exporter.export(redacted_spans) if redacted_spans else SpanExportResult.SUCCESS

    def shutdown(self) -> None:
        self._next_exporter.shutdown()


def _redact_span(span: ReadableSpan) -> ReadableSpan:
    attributes = span.attributes or {}
    return ReadableSpan(
        name=span.name,
        context=span.context,
        parent=span.parent,
        resource=span.resource,
        attributes={name: value for name, value in attributes.items() if name in EXPORTED_SPAN_ATTRIBUTES},
        links=span.links,
        kind=span.kind,
        status=Status(span.status.status_code),
        start_time=span.start_time,
        end_time=span.end_time,
        instrumentation_scope=span.instrumentation_scope,
    )
