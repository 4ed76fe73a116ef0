"""How operations describe themselves: an example of the answer, and every problem they may give."""

import re
from collections import Counter
from collections.abc import Callable, Iterable
from typing import Any

from fastapi import FastAPI, Response
from fastapi.routing import APIRoute
from pydantic import TypeAdapter

from api.errors import FAULTS, REFUSALS
from api.manual import GROUPS, group_of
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
        "title": {
            "type": "string",
            "description": "The kind of problem, in the caller's language.",
        },
        "status": {"type": "integer", "description": "The HTTP status."},
        "detail": {"type": "string", "description": "What stands in the way and what to do."},
        "code": {"type": "string", "enum": sorted({*REFUSALS, *FAULTS})},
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
"""What may be wrong with whatever is sent under an idempotency key."""
IN_THE_REGISTER = (*WITH_A_KEY, "not_authorised", "unknown")
"""What any act may be answered with, also where no workflow stands between."""
EVERY_ACT = (
    *IN_THE_REGISTER,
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
"""What any act on a case may be answered with."""

WITH_A_FILE = ("request_refused", "request_too_large", "request_too_slow", "charset_refused")
"""What may be wrong with any form that brings a file."""

_wording = Wording.load()
_ANYTHING: TypeAdapter[Any] = TypeAdapter(Any)


def operation(
    summary: str, example: Any, *codes: str, status: int = 200, public: bool = False
) -> dict[str, Any]:
    """Describe an operation for its route's decorator: a summary, an example, problems by code.

    The example is a record of the domain, or what else the route returns. ``public`` operations need no sign-in.
    """
    signed_in = () if public else ("not_signed_in", "token_narrow")
    told = problems(*codes, *signed_in, "request_invalid", "unrecordable", "register_away")
    told[status] = {"description": summary}
    if example is not None:
        example = _ANYTHING.dump_python(example, mode="json")
        told[status]["content"] = {"application/json": {"example": example}}
        _examples[summary, str(status)] = example
    if status == 201:
        told[status]["headers"] = {
            "Location": {"description": "Where it is now.", "schema": {"type": "string"}}
        }
    return {"summary": summary, "status_code": status, "responses": told}


def listing(summary: str, item: Any, *codes: str, public: bool = False) -> dict[str, Any]:
    """Describe an operation that answers with a page of such items."""
    return operation(summary, {"items": [item], "next_cursor": ""}, *codes, public=public)


def fetching(summary: str, *codes: str, public: bool = False) -> dict[str, Any]:
    """Describe an operation that answers with a file."""
    return operation(summary, None, *codes, public=public) | {"response_class": Response}


def entering(summary: str, example: Any, *codes: str, status: int = 200) -> dict[str, Any]:
    """Describe an act that goes straight into the register."""
    return operation(summary, example, *IN_THE_REGISTER, *codes, status=status)


def act(summary: str, example: Any, *codes: str, status: int = 200) -> dict[str, Any]:
    """Describe an act on a case for its route's decorator, with the problems of any act."""
    return operation(summary, example, *EVERY_ACT, *codes, status=status)


def operation_id(route: APIRoute) -> str:
    """Name an operation for clients by its group and its name, such as ``nominations-withdraw``.

    What a group is about is its ``list``, and one of them is what ``get`` gives.
    """
    group, name = re.sub(r"\W", "_", str(next(iter(route.tags), ""))), route.name
    if route.methods == {"GET"}:
        asked = re.fullmatch(rf"\S*/{group}(/{{\w+}})?", route.path)
        name = name if asked is None else "get" if asked[1] else "list"
    return f"{group}-{name}"


def problems(*codes: str) -> dict[int | str, dict[str, Any]]:
    """The documented answers for these codes, grouped by status, each with an example."""
    told: dict[int | str, dict[str, Any]] = {}
    for code in sorted(codes):
        status = REFUSALS.get(code) or FAULTS[code]
        title = _wording.say("en", f"problem_title.{status}")
        sentence = _wording.say("en", f"{'error' if code in REFUSALS else 'problem'}.{code}")
        concerns = ALL_ERRORS[code].concerns if code in ALL_ERRORS else ()
        example = problem_document(code, status, title, sentence, {}, concerns)
        found = told.setdefault(status, {"description": title, "content": _content()})
        found["content"][PROBLEM_TYPE]["examples"][code] = {"value": example}
    return told


def _content() -> dict[str, Any]:
    schema = {"$ref": "#/components/schemas/Problem"}
    return {PROBLEM_TYPE: {"schema": schema, "examples": {}}}


def problem_document(
    code: str, status: int, title: str, detail: str, facts: dict[str, str], concerns: Iterable[str]
) -> dict[str, Any]:
    """Write a problem as programs are told it, and as its example shows it."""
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
"""The schema name and title under which clients were generated, by what the class is called now."""


def keep_published_names(document: dict[str, Any]) -> None:
    """Give each renamed schema its published name back, where it stands and where it is referred to."""
    schemas = document["components"]["schemas"]
    moved = {}
    for ours, (published, title) in PUBLISHED_AS.items():
        if ours in schemas:  # FastAPI gives the same document again when it is asked again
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


def tell_schemas_apart(schemas: dict[str, Any]) -> None:
    """Title by its own name each schema that shares its title: clients are generated by titles."""
    borne = Counter(one.get("title") for one in schemas.values())
    for name, schema in schemas.items():
        if borne[schema.get("title")] > 1:
            schema["title"] = name


def describe(app: FastAPI) -> None:
    """Complete the description: the problem document's schema, and examples as they were given."""
    written: Callable[[], dict[str, Any]] = app.openapi

    def openapi() -> dict[str, Any]:
        document = written()
        keep_published_names(document)
        schemas = document.setdefault("components", {}).setdefault("schemas", {})
        schemas["Problem"] = PROBLEM
        tell_schemas_apart(schemas)
        document["webhooks"] = {kind: _webhook(kind) for kinds in TYPES.values() for kind in kinds}
        document["tags"] = [{"name": _wording.say("en", f"manual.{one}")} for one in GROUPS]
        document["externalDocs"] = {"description": "For people", "url": "/api/v1/docs"}
        for path in document["paths"].values():
            for told in path.values():
                _restore(told)
                _write_as_3_1(told)
                _demand_key(told)
                _add_what_follows(told)
                told["tags"] = [_wording.say("en", f"manual.{group_of(told['operationId'])}")]
        return document

    app.openapi = openapi  # type: ignore[method-assign]


def _webhook(kind: str) -> dict[str, Any]:
    """An event as subscriptions are sent it; the feed tells the same."""
    body = {"required": True, "content": {"application/json": {"schema": schema_of(kind)}}}
    taken = {"2XX": {"description": "It was taken."}, "410": {"description": "Send no more."}}
    summary = _wording.term("en", "tag", kind)
    return {"post": {"summary": summary, "requestBody": body, "responses": taken}}


def _restore(told: dict[str, Any]) -> None:
    """FastAPI drops every null on its way, also those that stand in an example."""
    for status, answer in told["responses"].items():
        content = answer.get("content", {}).get("application/json", {})
        if "example" in content:
            content["example"] = _examples[told["summary"], status]


def _write_as_3_1(told: dict[str, Any]) -> None:
    """FastAPI describes a stream's items in a word that OpenAPI has only since 3.2."""
    for answer in told["responses"].values():
        for content in answer.get("content", {}).values():
            if "itemSchema" in content:
                del content["itemSchema"]
                content["schema"] = {"type": "string"}


def _demand_key(told: dict[str, Any]) -> None:
    """FastAPI takes the key of an act for optional: it is :func:`api.identity.idempotency_key` that
    refuses an act without one, in the product's own words."""
    for one in told.get("parameters", ()):
        if one["name"] == KEY:
            one |= {"required": True, "schema": KEY_SCHEMA}


def _add_what_follows(told: dict[str, Any]) -> None:
    """Add the problems that follow from what an operation takes: a body may be too long, and a place in
    a list unknown."""
    codes = ["request_too_large"] if "requestBody" in told else []
    codes += ["unknown" for one in told.get("parameters", ()) if one["name"] == "cursor"]
    for status, answer in problems(*codes).items():
        known = told["responses"].setdefault(str(status), answer)["content"]
        known[PROBLEM_TYPE]["examples"] |= answer["content"][PROBLEM_TYPE]["examples"]


_examples: dict[tuple[str, str], Any] = {}
"""By an operation's summary, which is its own, and the status."""
