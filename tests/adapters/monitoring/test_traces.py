"""An act is one trace from request to database row, and no trace reveals who did what or why."""

import pytest
from opentelemetry.sdk.trace import ReadableSpan
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from opentelemetry.trace import SpanContext

from suyton.adapters.monitoring.traces import RedactingExporter
from tests.adapters.monitoring.conftest import REASON, SEARCH_TERM
from tests.environments.province import PASSWORD, province_file

EXTENSION = "POST /api/v1/rounds/{round_id}/scoring-extension"
WAY = (
    "INSERT",
    "RunActivity:record_round",
    "StartActivity:record_round",
    "StartWorkflowUpdate:extend_scoring",
    EXTENSION,
)


@pytest.mark.slow
def test_an_act_is_one_trace_from_its_request_to_its_row(watched):
    spans = {span.context.span_id: span for span in watched.spans}

    def way(span: ReadableSpan) -> tuple[str, ...]:
        above = spans[span.parent.span_id] if span.parent else None
        name = span.name.split()[0] if "db.system" in (span.attributes or {}) else span.name
        return (name, *(way(above) if above else ()))

    entries = [
        way(span)
        for span in watched.spans
        if "INSERT INTO audit_entries" in str((span.attributes or {}).get("db.statement"))
    ]
    assert WAY in entries


@pytest.mark.slow
def test_a_refused_act_is_not_an_error_of_the_service(watched):
    refused = [span for span in watched.spans if span.name == EXTENSION][1]
    assert refused.attributes
    assert refused.attributes["http.status_code"] == 422
    assert refused.status.is_ok or refused.status.is_unset


@pytest.mark.slow
def test_a_trace_contains_no_names_and_no_user_input(watched):
    exported = "\n".join(span.to_json(None) for span in watched.spans)
    people = {officer.account.name for officer in province_file().officers}
    secrets = {REASON, SEARCH_TERM, PASSWORD, "Bearer", "pho-khoi"} | people
    assert not [secret for secret in secrets if secret in exported]


def test_the_newer_span_attribute_names_are_kept_and_no_others():
    exporter = InMemorySpanExporter()
    allowed = {"http.request.method": "POST", "db.query.text": "SELECT 1", "db.system.name": "sqlite"}
    above = SpanContext(1, 1, is_remote=False)
    query_span = ReadableSpan("SELECT", above, above, attributes={**allowed, "url.full": SEARCH_TERM})
    own_round = ReadableSpan("SELECT", above, attributes=allowed)
    RedactingExporter(exporter).export([query_span, own_round])
    (span,) = exporter.get_finished_spans()
    assert span.attributes == allowed
