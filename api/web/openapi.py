"""OpenAPI helpers: each operation documents an example response and its problems."""

import re
from collections import Counter
from collections.abc import Callable, Iterable
from typing import Any

from fastapi import FastAPI, Response
from fastapi.routing import APIRoute
from pydantic import TypeAdapter

from api.errors import API_ERROR_STATUSES, REFUSALS
from api.web.api_reference import GROUPS, group_of
from suyton.domain.errors import ALL_ERRORS
from suyton.domain.event import TYPES, schema_of
from suyton.wording import Wording

PROBLEM_TYPE = "application/problem+json"
PROBLEM = {
    "type": "object",
    "description": "A problem document (RFC 9457).",
    "required": ["type", "title", "status", "detail", "code", "facts", "concerns"],
    "properties": {
        "type": {"type": "string", "description": "`urn:suyton:problem:` and the code."},
        "title": {"type": "string", "description": "The kind of problem, in the caller's language."},
        "status": {"type": "integer", "description": "The HTTP status."},
        "detail": {"type": "string", "description": "What stands in the way and what to do."},
        "code": {"type": "string", "enum": sorted({*REFUSALS, *API_ERROR_STATUSES})},
        "facts": {"type": "object", "additionalProperties": {"type": "string"}},
        "concerns": {
            "type": "array",
            "items": {"type": "string"},
            "description": "Fields that it may be about, as requests call them.",
        },
    },
}

KEY, KEY_LENGTH = "Idempotency-Key", 200
KEY_SCHEMA = {"type": "string", "minLength": 1, "maxLength": KEY_LENGTH}

WITH_A_KEY = ("idempotency_key_missing", "idempotency_key_reused", "csrf_missing")
"""Problems of any request with an idempotency key."""
DATABASE_ACT_PROBLEMS = (*WITH_A_KEY, "not_authorised", "unknown")
"""Problems of any act, with or without a workflow."""
EVERY_ACT = (
    *DATABASE_ACT_PROBLEMS,
    "token_reads_only",
    "key_needed",
    "wrong_stage",
    "unsettled",
    "stale_revision",
    "case_full",
    "sign_unprintable",
    "engine_away",
    "entered_untold",
)
"""Problems of any act that goes through a workflow."""

WITH_A_FILE = ("request_refused", "request_too_large", "request_too_slow", "charset_refused")
"""Problems of any file upload."""

_wording = Wording.load()
_ANYTHING: TypeAdapter[Any] = TypeAdapter(Any)


def operation(summary: str, example: Any, *codes: str, status: int = 200, public: bool = False) -> dict[str, Any]:
    """Return route decorator arguments: a summary, an example and problems by code.

    The example is a value that the route could return. ``public`` operations need no sign-in.
    """
    signed_in = () if public else ("not_signed_in", "token_narrow")
    responses = problems(*codes, *signed_in, "request_invalid", "unrecordable", "register_away")
    responses[status] = {"description": summary}
    if example is not None:
        example = _ANYTHING.dump_python(example, mode="json")
        responses[status]["content"] = {"application/json": {"example": example}}
        _examples[summary, str(status)] = example
    if status == 201:
        responses[status]["headers"] = {"Location": {"description": "Where it is now.", "schema": {"type": "string"}}}
    return {"summary": summary, "status_code": status, "responses": responses}


def listing(summary: str, item: Any, *codes: str, public: bool = False) -> dict[str, Any]:
    """Describe an operation that answers with a page of such items."""
    return operation(summary, {"items": [item], "next_cursor": ""}, *codes, public=public)


def fetching(summary: str, *codes: str, public: bool = False) -> dict[str, Any]:
    """Describe an operation that answers with a file."""
    return operation(summary, None, *codes, public=public) | {"response_class": Response}


def entering(summary: str, example: Any, *codes: str, status: int = 200) -> dict[str, Any]:
    """Describe an act that is written to the database without a workflow."""
    return operation(summary, example, *DATABASE_ACT_PROBLEMS, *codes, status=status)


def act(summary: str, example: Any, *codes: str, status: int = 200) -> dict[str, Any]:
    """Describe an act on a case for its route's decorator, with the problems of any act."""
    return operation(summary, example, *EVERY_ACT, *codes, status=status)


def operation_id(route: APIRoute) -> str:
    """Build an operation id from tag and route name, such as ``nominations-withdraw``.

    A GET of the tag's collection is named ``list``, and of one item ``get``.
    """
    group, name = re.sub(r"\W", "_", str(next(iter(route.tags), ""))), route.name
    if route.methods == {"GET"}:
        matched = re.fullmatch(rf"\S*/{group}(/{{\w+}})?", route.path)
        name = name if matched is None else "get" if matched[1] else "list"
    return f"{group}-{name}"


def problems(*codes: str) -> dict[int | str, dict[str, Any]]:
    """Return the OpenAPI responses for these codes by status, each with an example."""
    responses: dict[int | str, dict[str, Any]] = {}
    for code in sorted(codes):
        status = REFUSALS.get(code) or API_ERROR_STATUSES[code]
        title = _wording.say("en", f"problem_title.{status}")
        sentence = _wording.say("en", f"{'error' if code in REFUSALS else 'problem'}.{code}")
        concerns = ALL_ERRORS[code].concerns if code in ALL_ERRORS else ()
        example = problem_document(code, status, title, sentence, {}, concerns)
        found = responses.setdefault(status, {"description": title, "content": _content()})
        found["content"][PROBLEM_TYPE]["examples"][code] = {"value": example}
    return responses


def _content() -> dict[str, Any]:
    schema = {"$ref": "#/components/schemas/Problem"}
    return {PROBLEM_TYPE: {"schema": schema, "examples": {}}}


def problem_document(
    code: str, status: int, title: str, detail: str, facts: dict[str, str], concerns: Iterable[str]
) -> dict[str, Any]:
    """Build an RFC 9457 problem document."""
    return {
        "type": f"urn:suyton:problem:{code}",
        "title": title,
        "status": status,
        "detail": detail,
        "code": code,
        "facts": facts,
        "concerns": list(concerns),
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


def keep_published_names(document: dict[str, Any]) -> None:
    """Restore the published names of renamed schemas, including references to them."""
    schemas = document["components"]["schemas"]
    moved = {}
    for ours, (published, title) in PUBLISHED_AS.items():
        if ours in schemas:  # FastAPI caches the document, so it may be renamed already
            schemas[published] = schemas.pop(ours) | {"title": title}
            moved[f"#/components/schemas/{ours}"] = f"#/components/schemas/{published}"
    parts: list[Any] = [document] if moved else []
    while parts:
        part = parts.pop()
        for place, value in part.items() if isinstance(part, dict) else enumerate(part):
            if isinstance(value, dict | list):
                parts.append(value)
            elif isinstance(value, str) and value in moved:
                part[place] = moved[value]


def deduplicate_schema_titles(schemas: dict[str, Any]) -> None:
    """Make duplicate schema titles unique, because client generators use the titles."""
    title_counts = Counter(one.get("title") for one in schemas.values())
    for name, schema in schemas.items():
        if title_counts[schema.get("title")] > 1:
            schema["title"] = name


def describe(app: FastAPI) -> None:
    """Install post-processing of the OpenAPI document: problems, examples, webhooks, tags."""
    generate: Callable[[], dict[str, Any]] = app.openapi

    def openapi() -> dict[str, Any]:
        document = generate()
        keep_published_names(document)
        schemas = document.setdefault("components", {}).setdefault("schemas", {})
        schemas["Problem"] = PROBLEM
        deduplicate_schema_titles(schemas)
        document["webhooks"] = {kind: _webhook(kind) for kinds in TYPES.values() for kind in kinds}
        document["tags"] = [{"name": _wording.say("en", f"manual.{one}")} for one in GROUPS]
        document["externalDocs"] = {"description": "For people", "url": "/api/v1/docs"}
        for path in document["paths"].values():
            for spec in path.values():
                _restore_examples(spec)
                _write_as_3_1(spec)
                _demand_key(spec)
                _add_implied_problems(spec)
                spec["tags"] = [_wording.say("en", f"manual.{group_of(spec['operationId'])}")]
        return document

    app.openapi = openapi  # type: ignore[method-assign]


def _webhook(kind: str) -> dict[str, Any]:
    """Return the OpenAPI webhook description of an event type."""
    body = {"required": True, "content": {"application/json": {"schema": schema_of(kind)}}}
    taken = {"2XX": {"description": "It was taken."}, "410": {"description": "Send no more."}}
    summary = _wording.term("en", "tag", kind)
    return {"post": {"summary": summary, "requestBody": body, "responses": taken}}


def _restore_examples(spec: dict[str, Any]) -> None:
    """Restore the examples, from which FastAPI drops null values."""
    for status, answer in spec["responses"].items():
        content = answer.get("content", {}).get("application/json", {})
        if "example" in content:
            content["example"] = _examples[spec["summary"], status]


def _write_as_3_1(spec: dict[str, Any]) -> None:
    """Replace a stream's ``itemSchema``, which OpenAPI has only since 3.2."""
    for answer in spec["responses"].values():
        for content in answer.get("content", {}).values():
            if "itemSchema" in content:
                del content["itemSchema"]
                content["schema"] = {"type": "string"}


def _demand_key(spec: dict[str, Any]) -> None:
    """Mark the Idempotency-Key header as required.

    It is optional to FastAPI, so that :func:`api.web.auth.identity.idempotency_key` can raise our error.
    """
    for one in spec.get("parameters", ()):
        if one["name"] == KEY:
            one |= {"required": True, "schema": KEY_SCHEMA}


def _add_implied_problems(spec: dict[str, Any]) -> None:
    """Add the problems implied by the inputs: an oversized body, an unknown cursor."""
    codes = ["request_too_large"] if "requestBody" in spec else []
    codes += ["unknown" for one in spec.get("parameters", ()) if one["name"] == "cursor"]
    for status, answer in problems(*codes).items():
        known = spec["responses"].setdefault(str(status), answer)["content"]
        known[PROBLEM_TYPE]["examples"] |= answer["content"][PROBLEM_TYPE]["examples"]


_examples: dict[tuple[str, str], Any] = {}
"""Example responses, by the operation's unique summary and the status."""
