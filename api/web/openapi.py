"""OpenAPI helpers: each operation documents an example response and its problems."""

import re
from collections import Counter
from collections.abc import Callable, Iterable
from typing import Any

from fastapi import FastAPI, Response
from fastapi.routing import APIRoute
from pydantic import TypeAdapter

from api.errors import API_ERROR_STATUSES, REFUSAL_STATUSES
from api.web.api_reference import GROUPS, get_operation_group
from suyton.domain.errors import ALL_ERRORS
from suyton.domain.event import EVENT_TYPES, build_event_schema
from suyton.wording import Wording

PROBLEM_MEDIA_TYPE = "application/problem+json"
PROBLEM_SCHEMA = {
    "type": "object",
    "description": "A problem document (RFC 9457).",
    "required": ["type", "title", "status", "detail", "code", "facts", "concerns"],
    "properties": {
        "type": {"type": "string", "description": "`urn:suyton:problem:` and the code."},
        "title": {"type": "string", "description": "The kind of problem, in the caller's language."},
        "status": {"type": "integer", "description": "The HTTP status."},
        "detail": {"type": "string", "description": "What stands in the way and what to do."},
        "code": {"type": "string", "enum": sorted({*REFUSAL_STATUSES, *API_ERROR_STATUSES})},
        "facts": {
            "type": "object",
            "additionalProperties": {"type": "string"},
            "description": "The values in `detail`, by name, as text.",
        },
        "lists": {
            "type": "object",
            "additionalProperties": {"type": "array", "items": {}},
            "description": "Those of the `facts` that are lists, as arrays.",
        },
        "next_steps": {
            "type": "array",
            "items": {"$ref": "#/components/schemas/NextAct"},
            "description": "If the act came too early: the steps that the case waits for, and who does each.",
        },
        "concerns": {
            "type": "array",
            "items": {"type": "string"},
            "description": "Fields that it may be about, as requests call them.",
        },
    },
}

TRANSLATED_REASON_SCHEMA = {
    "type": "string",
    "description": "The entry's `reason` in the caller's language, if the service wrote it in another.",
}

KEY, KEY_LENGTH = "Idempotency-Key", 200
KEY_SCHEMA = {"type": "string", "minLength": 1, "maxLength": KEY_LENGTH}

ANY_REQUEST_PROBLEMS = ("request_invalid", "parameter_unknown", "unrecordable", "register_away")
IDEMPOTENCY_PROBLEMS = ("idempotency_key_missing", "idempotency_key_reused", "csrf_missing")
DATABASE_ACT_PROBLEMS = (*IDEMPOTENCY_PROBLEMS, "not_authorised", "unknown")
"""Problems of any act, with or without a workflow."""
WORKFLOW_ACT_PROBLEMS = (
    *DATABASE_ACT_PROBLEMS,
    "token_reads_only",
    "key_needed",
    "wrong_stage",
    "step_missing",
    "unsettled",
    "stale_revision",
    "case_full",
    "sign_unprintable",
    "engine_away",
    "entered_untold",
)

UPLOAD_PROBLEMS = ("request_refused", "request_too_large", "request_too_slow", "charset_refused")

_wording = Wording.load()
_ANYTHING: TypeAdapter[Any] = TypeAdapter(Any)


def build_route_openapi_args(
    summary: str, example: Any, *codes: str, status: int = 200, public: bool = False
) -> dict[str, Any]:
    """Return route decorator arguments: summary, example result and problems. ``public`` means no sign-in."""
    signed_in = () if public else ("not_signed_in", "token_narrow")
    responses = build_problem_responses(*codes, *signed_in, *ANY_REQUEST_PROBLEMS)
    responses[status] = {"description": summary}
    if example is not None:
        example = _ANYTHING.dump_python(example, mode="json")
        responses[status]["content"] = {"application/json": {"example": example}}
        _examples[summary, str(status)] = example
    if status == 201:
        responses[status]["headers"] = {"Location": {"description": "Where it is now.", "schema": {"type": "string"}}}
    return {"summary": summary, "status_code": status, "responses": responses}


def build_list_route_openapi_args(summary: str, item: Any, *codes: str, public: bool = False) -> dict[str, Any]:
    return build_route_openapi_args(summary, {"items": [item], "next_cursor": ""}, *codes, public=public)


def build_file_route_openapi_args(summary: str, *codes: str, public: bool = False) -> dict[str, Any]:
    return build_route_openapi_args(summary, None, *codes, public=public) | {"response_class": Response}


def build_database_act_openapi_args(summary: str, example: Any, *codes: str, status: int = 200) -> dict[str, Any]:
    """Describe an act that is written to the database without a workflow."""
    return build_route_openapi_args(summary, example, *DATABASE_ACT_PROBLEMS, *codes, status=status)


def build_workflow_act_openapi_args(summary: str, example: Any, *codes: str, status: int = 200) -> dict[str, Any]:
    return build_route_openapi_args(summary, example, *WORKFLOW_ACT_PROBLEMS, *codes, status=status)


def build_operation_id(route: APIRoute) -> str:
    """Build an id from tag and route name (``nominations-withdraw``); plain GETs are ``list`` and ``get``."""
    group, name = re.sub(r"\W", "_", str(next(iter(route.tags), ""))), route.name
    if route.methods == {"GET"}:
        matched = re.fullmatch(rf"\S*/{group}(/{{\w+}})?", route.path)
        name = name if matched is None else "get" if matched[1] else "list"
    return f"{group}-{name}"


def build_problem_responses(*codes: str) -> dict[int | str, dict[str, Any]]:
    responses: dict[int | str, dict[str, Any]] = {}
    for code in sorted(codes):
        status = REFUSAL_STATUSES.get(code) or API_ERROR_STATUSES[code]
        title = _wording.format_message("en", f"problem_title.{status}")
        sentence = _wording.format_message("en", f"{'error' if code in REFUSAL_STATUSES else 'problem'}.{code}")
        concerns = ALL_ERRORS[code].concerns if code in ALL_ERRORS else ()
        example = build_problem_document(code, status, title, sentence, {}, concerns)
        found = responses.setdefault(status, {"description": title, "content": _build_empty_problem_content()})
        found["content"][PROBLEM_MEDIA_TYPE]["examples"][code] = {"value": example}
    return responses


def _build_empty_problem_content() -> dict[str, Any]:
    schema = {"$ref": "#/components/schemas/Problem"}
    return {PROBLEM_MEDIA_TYPE: {"schema": schema, "examples": {}}}


def build_problem_document(
    code: str, status: int, title: str, detail: str, facts: dict[str, str], concerns: Iterable[str]
) -> dict[str, Any]:
    """Build an error response body in the format of RFC 9457."""
    return {
        "type": f"urn:suyton:problem:{code}",
        "title": title,
        "status": status,
        "detail": detail,
        "code": code,
        "facts": facts,
        "concerns": list(concerns),
        "lists": {},
        "next_steps": [],
    }


PUBLISHED_AS = {
    "ExplanationLine": ("Line", "Line"),
    "LoggedEntry": ("suyton__transparency__proofs__Standing", "Standing"),
    "Notice": ("Notice-Output", "Notice"),
    "NoticePaper": ("Notice-Input", "Notice"),
    "StandIn": ("suyton__domain__sitting__state__StandIn", "StandIn"),
    "StationStanding": ("suyton__domain__nomination__explanation__Standing", "Standing"),
    "Substitute": ("suyton__domain__person__StandIn", "StandIn"),
}
"""The published schema name and title, by current class name. Generated clients rely on them."""


def restore_published_schema_names(document: dict[str, Any]) -> None:
    schemas = document["components"]["schemas"]
    moved = {}
    for current, (published, title) in PUBLISHED_AS.items():
        if current in schemas:  # FastAPI caches the document, so it may be renamed already
            schemas[published] = schemas.pop(current) | {"title": title}
            moved[f"#/components/schemas/{current}"] = f"#/components/schemas/{published}"
    parts: list[Any] = [document] if moved else []
    while parts:
        part = parts.pop()
        for key, value in part.items() if isinstance(part, dict) else enumerate(part):
            if isinstance(value, dict | list):
                parts.append(value)
            elif isinstance(value, str) and value in moved:
                part[key] = moved[value]


def deduplicate_schema_titles(schemas: dict[str, Any]) -> None:
    """Make duplicate schema titles unique, because client generators use the titles."""
    title_counts = Counter(one.get("title") for one in schemas.values())
    for name, schema in schemas.items():
        if title_counts[schema.get("title")] > 1:
            schema["title"] = name


def customise_openapi_document(app: FastAPI) -> None:
    generate: Callable[[], dict[str, Any]] = app.openapi

    def build_document() -> dict[str, Any]:
        document = generate()
        restore_published_schema_names(document)
        schemas = document.setdefault("components", {}).setdefault("schemas", {})
        schemas["Problem"] = PROBLEM_SCHEMA
        schemas["SealedEntry"]["properties"]["translated_reason"] = TRANSLATED_REASON_SCHEMA
        deduplicate_schema_titles(schemas)
        document["webhooks"] = {
            kind: _build_webhook_openapi_entry(kind) for kinds in EVENT_TYPES.values() for kind in kinds
        }
        document["tags"] = [{"name": _wording.format_message("en", f"manual.{one}")} for one in GROUPS]
        document["externalDocs"] = {"description": "For people", "url": "/api/v1/docs"}
        for path in document["paths"].values():
            for spec in path.values():
                _restore_nulls_in_examples(spec)
                _replace_stream_item_schemas(spec)
                _mark_idempotency_key_required(spec)
                _add_size_and_cursor_error_docs(spec)
                spec["tags"] = [_wording.format_message("en", f"manual.{get_operation_group(spec['operationId'])}")]
        return document

    app.openapi = build_document  # type: ignore[method-assign]


def _build_webhook_openapi_entry(event_type: str) -> dict[str, Any]:
    body = {"required": True, "content": {"application/json": {"schema": build_event_schema(event_type)}}}
    responses = {"2XX": {"description": "It was taken."}, "410": {"description": "Send no more."}}
    summary = _wording.get_label("en", "tag", event_type)
    return {"post": {"summary": summary, "requestBody": body, "responses": responses}}


def _restore_nulls_in_examples(spec: dict[str, Any]) -> None:
    """Put back an operation's original example responses, from which FastAPI drops null values."""
    for status, response in spec["responses"].items():
        content = response.get("content", {}).get("application/json", {})
        if "example" in content:
            content["example"] = _examples[spec["summary"], status]


def _replace_stream_item_schemas(spec: dict[str, Any]) -> None:
    """Replace a stream's ``itemSchema``, which needs OpenAPI 3.2, with a plain string schema."""
    for response in spec["responses"].values():
        for content in response.get("content", {}).values():
            if "itemSchema" in content:
                del content["itemSchema"]
                content["schema"] = {"type": "string"}


def _mark_idempotency_key_required(spec: dict[str, Any]) -> None:
    """Mark the header as required in the document only, so that `require_idempotency_key` raises our own error."""
    for one in spec.get("parameters", ()):
        if one["name"] == KEY:
            one |= {"required": True, "schema": KEY_SCHEMA}


def _add_size_and_cursor_error_docs(spec: dict[str, Any]) -> None:
    """Add the problems implied by the inputs: an oversized body, an unknown cursor."""
    codes = ["request_too_large"] if "requestBody" in spec else []
    codes += ["cursor_invalid" for one in spec.get("parameters", ()) if one["name"] == "cursor"]
    for status, response in build_problem_responses(*codes).items():
        known = spec["responses"].setdefault(str(status), response)["content"]
        known[PROBLEM_MEDIA_TYPE]["examples"] |= response["content"][PROBLEM_MEDIA_TYPE]["examples"]


_examples: dict[tuple[str, str], Any] = {}
"""Example responses, by the operation's unique summary and the status."""
