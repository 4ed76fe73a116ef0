"""Error handlers: an RFC 9457 problem document for API clients, an HTML page for users."""

import json
import logging
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict
from datetime import UTC, datetime
from http import HTTPStatus
from typing import Any

from fastapi import FastAPI, Request
from fastapi.exceptions import RequestValidationError
from sqlalchemy.exc import DBAPIError
from sqlalchemy.exc import TimeoutError as PoolExhausted
from starlette.concurrency import run_in_threadpool
from starlette.exceptions import HTTPException
from starlette.responses import JSONResponse, RedirectResponse, Response
from starlette.routing import Match
from starlette.types import ASGIApp, Scope

from api.errors import API_ERROR_STATUSES, REFUSAL_STATUSES, RETRY_AFTER_SECONDS, ApiFault
from api.pages.base.error_page import render_error_page
from api.pages.base.forms import to_safe_local_path
from api.services.queries.case_names import replace_ids_with_names
from api.services.queries.finding_text import format_refusal_facts
from api.services.queries.next_steps import find_missing_steps
from api.services.visibility import redact_refusal
from api.web.act_links import ActLink, ActLinks
from api.web.auth.identity import get_request_language
from api.web.container import READ_METHODS, get_app_container
from api.web.files import MISSING_FIELD_MESSAGE
from api.web.middleware.body_limit import BodyRefused
from api.web.middleware.request_metrics import note_error_code_for_request_log
from api.web.middleware.security_headers import SecurityHeadersMiddleware
from api.web.openapi import PROBLEM_MEDIA_TYPE, build_problem_document
from api.web.routing import API_PREFIX
from suyton.adapters.monitoring.logs import request_id
from suyton.domain.errors import (
    DomainError,
    StepMissing,
    SubjectElsewhere,
    TemplateFailed,
    WordTemplateFaulty,
    WordTemplateUnfit,
)

JSON_PATH_PREFIXES = ("/api/", "/health/", "/codec/")

UNPARSED_BODY_MESSAGES = ("JSON decode error", "Input should be a valid dictionary")
"""FastAPI's messages for a body that is not JSON or lacks the JSON content type."""

ONE_OF_MESSAGE = re.compile(r"give either (?P<first>\w+) or (?P<second>\w+)")
"""The message of a request body that takes exactly one of two fields."""

LIST_FACTS = frozenset(
    {"agencies", "allowed", "awards", "kinds", "known", "missing", "names", "packs", "roles", "subjects", "units"}
)
JSON_LIST_FACTS = frozenset({"findings", "cells", "changes"})
STEPS_IN_MESSAGE = 3

log = logging.getLogger("suyton.api")

Facts = dict[str, str]


def install_exception_handlers(app: FastAPI) -> None:
    @app.exception_handler(DomainError)
    async def refusal(request: Request, error: DomainError) -> Response:
        error = await _mask_refusal_of_hidden_case(request, error)
        error, next_steps = await _find_missing_steps(request, error)
        return await build_error_response(request, error.code, error.facts, error.concerns, error.lists, next_steps)

    @app.exception_handler(ApiFault)
    async def fault(request: Request, error: ApiFault) -> Response:
        return await build_error_response(request, error.code, error.facts)

    @app.exception_handler(RequestValidationError)
    async def invalid(request: Request, error: RequestValidationError) -> Response:
        return await build_error_response(request, "request_invalid", _collect_field_errors(error))

    app.exception_handler(HTTPException)(_handle_http_exception)

    @app.exception_handler(DBAPIError)
    @app.exception_handler(PoolExhausted)
    async def register_away(request: Request, error: Exception) -> Response:
        # Log only the type: the SQL statement may contain a secret vote.
        log.warning("database.unavailable %s", type(error).__name__)
        return await build_error_response(request, "register_away", {})

    @app.exception_handler(Exception)
    async def defect(request: Request, error: Exception) -> ASGIApp:
        # The server logs the traceback afterwards. This handler runs outside all middleware, so add
        # the request id and security headers here.
        response = await build_error_response(request, "internal_error", {})
        response.headers["X-Request-ID"] = request_id.get()
        return SecurityHeadersMiddleware(response, over_https=get_app_container(request).settings.cookie_secure)


async def _handle_http_exception(request: Request, error: HTTPException) -> Response:
    if error.status_code < HTTPStatus.BAD_REQUEST:
        return Response(status_code=error.status_code, headers=error.headers)
    path, query = request.url.path, request.url.query
    if error.status_code == HTTPStatus.NOT_FOUND and path.endswith("/") and path.strip("/"):
        target = to_safe_local_path(path.rstrip("/")) + (f"?{query}" if query else "")
        return RedirectResponse(target, HTTPStatus.TEMPORARY_REDIRECT)
    is_form = error.status_code == HTTPStatus.METHOD_NOT_ALLOWED
    if is_form and request.method == "GET" and not path.startswith(JSON_PATH_PREFIXES):
        return RedirectResponse(_find_parent_page_path(request), HTTPStatus.SEE_OTHER)
    code, facts = _map_http_error_to_code(request, error)
    response = await build_error_response(request, code, facts)
    if is_form:
        response.headers["Allow"] = ", ".join(_list_allowed_methods(request.scope, request.app))
    return response


async def _mask_refusal_of_hidden_case(request: Request, error: DomainError) -> DomainError:
    """Return the refusal, or Unknown if the request names a case hidden from the user."""
    actor = getattr(request.state, "actor", None)
    if actor is None:
        return error
    named = [*request.path_params.items()][:1]
    if request.method not in READ_METHODS:
        named += await _list_body_string_fields(request)
    if request.url.path == f"{API_PREFIX}/nominations" and not isinstance(error, SubjectElsewhere):
        named = [one for one in named if one[0] != "subject_id"]  # a proposal may choose the id of a new record
    database = get_app_container(request).database
    return await run_in_threadpool(redact_refusal, database, actor, named, error)


async def _find_missing_steps(request: Request, error: DomainError) -> tuple[DomainError, tuple[ActLink, ...]]:
    """Return the refusal of an API client's act, and the steps that must come before the act."""
    actor, path = getattr(request.state, "actor", None), request.url.path
    if actor is None or request.method in READ_METHODS or not path.startswith(API_PREFIX):
        return error, ()
    # The act's case is in the URL, or for a proposal in the body; an opening act has only its type.
    case_type = path.removeprefix(API_PREFIX).split("/")[1].removesuffix("s")
    chain = f"{case_type}:{request.path_params.get(f'{case_type}_id', '')}"
    if chain == "nomination:" and (round_id := dict(await _list_body_string_fields(request)).get("round_id")):
        chain = f"round:{round_id}"

    def find() -> tuple[DomainError, tuple[ActLink, ...]]:
        found, steps = find_missing_steps(get_app_container(request).database, actor, error, chain, datetime.now(UTC))
        return found, tuple(one for one in ActLinks(request).list_acts(steps) if one.href != path)

    return await run_in_threadpool(find)


async def _list_body_string_fields(request: Request) -> list[tuple[str, str]]:
    try:
        if request.headers.get("content-type", "").startswith("application/json"):
            return [*_list_json_strings(await request.json())]
        async with request.form() as form:  # closes the uploaded files
            return [(name, value) for name, value in form.multi_items() if isinstance(value, str)]
    except (ValueError, RuntimeError, HTTPException):
        return []


def _list_json_strings(value: Any, name: str = "") -> Iterator[tuple[str, str]]:
    if isinstance(value, str):
        yield name, value
    elif isinstance(value, list):
        for one in value:
            yield from _list_json_strings(one, name)
    elif isinstance(value, dict):
        for field, one in value.items():
            yield from _list_json_strings(one, field)


async def build_error_response(
    request: Request,
    code: str,
    facts: Facts,
    related_fields: Collection[str] = (),
    lists: Mapping[str, list[str]] | None = None,
    next_steps: Sequence[ActLink] = (),
) -> Response:
    """Build the error response in the caller's language, as JSON or HTML depending on the path."""
    note_error_code_for_request_log(request, code)
    status = REFUSAL_STATUSES.get(code) or API_ERROR_STATUSES[code]
    key, values = f"error.{code}" if code in REFUSAL_STATUSES else f"problem.{code}", facts
    if code == "request_invalid":
        key, values = _pick_validation_message_key(facts)
    elif code == "parameter_unknown" and (facts["nearest"] or not facts["known"]):
        key = "request.parameter_misspelt" if facts["nearest"] else "request.no_parameters"
    wait = str(RETRY_AFTER_SECONDS) if status == HTTPStatus.SERVICE_UNAVAILABLE else ""
    wait = facts.get("seconds", wait)
    language = get_request_language(request)
    sentence = await run_in_threadpool(_format_error_message, request, key, values)
    title = get_app_container(request).wording.format_message(language, f"problem_title.{status}")
    if not request.url.path.startswith(JSON_PATH_PREFIXES):
        seconds = facts.get("seconds", "")
        page = await run_in_threadpool(render_error_page, request, status, title, sentence, seconds)
        if wait:
            page.headers["Retry-After"] = wait
        return page
    if code in {WordTemplateFaulty.code, WordTemplateUnfit.code}:
        code = TemplateFailed.code  # API clients know one code; only the messages differ
    sentence = _append_api_advice(request, code, sentence, next_steps)
    document = build_problem_document(code, status, title, sentence, facts, related_fields)
    document["lists"] = _split_list_facts(facts) | dict(lists or {})
    document["next_steps"] = [asdict(step) for step in next_steps]
    headers: Facts = {"Content-Language": language}
    if wait:
        headers["Retry-After"] = wait
    if status == HTTPStatus.UNAUTHORIZED:
        headers["WWW-Authenticate"] = "Bearer"
    return JSONResponse(document, status, headers, PROBLEM_MEDIA_TYPE)


def _append_api_advice(request: Request, code: str, sentence: str, steps: Sequence[ActLink]) -> str:
    """Add to a refusal's message what only an API client needs: fields to send, and the first steps with their URLs."""
    wording, language = get_app_container(request).wording, get_request_language(request)
    sentences = [sentence]
    if wording.has_message(language, hint := f"request.hint.{code}"):
        sentences.append(wording.format_message(language, hint))
    for step in steps[:STEPS_IN_MESSAGE]:
        call = f" ({step.method} {step.href})" if step.href else ""
        if code == StepMissing.code and step is steps[0]:  # its message names the step and the role
            sentences = [f"{sentence.removesuffix('.')}{call}."]
        else:
            sentences.append(wording.format_message(language, "request.next_step", call=call, **vars(step)))
    return " ".join(sentences)


def _split_list_facts(facts: Facts) -> dict[str, list[Any]]:
    """Return the facts that are lists of codes, or JSON arrays, as lists."""
    codes = {name: text.split(", ") if text else [] for name, text in facts.items() if name in LIST_FACTS}
    return codes | {name: json.loads(text) for name, text in facts.items() if name in JSON_LIST_FACTS}


def _format_error_message(request: Request, key: str, facts: Facts) -> str:
    """Translate the error message, replacing ids with names where the user may read them."""
    container, language = get_app_container(request), get_request_language(request)
    if actor := getattr(request.state, "actor", None):
        now = datetime.now(UTC)
        facts = replace_ids_with_names(container.database, container.wording, language, facts, actor, now)
    return container.wording.format_message(language, key, **format_refusal_facts(container.wording, language, facts))


def _collect_field_errors(error: RequestValidationError) -> Facts:
    """Map each invalid field to its message, without the input value, which may be a password or a vote."""
    found = {}
    for one in error.errors():
        location, message = [*one["loc"]], one["msg"]
        if one["type"] == "union_tag_not_found":
            location, message = [*location, one["ctx"]["discriminator"].strip("'")], MISSING_FIELD_MESSAGE
        found[".".join(map(str, location))] = str(message)
    return found


def _pick_validation_message_key(facts: Facts) -> tuple[str, Facts]:
    wrong = {place.partition(".")[2]: why for place, why in facts.items()}
    if wrong.get("") == MISSING_FIELD_MESSAGE or any(why.startswith(UNPARSED_BODY_MESSAGES) for why in wrong.values()):
        return "request.unread", {}
    if lacking := [name for name, why in wrong.items() if why == MISSING_FIELD_MESSAGE]:
        return "request.lacking", {"fields": ", ".join(lacking)}
    if one_of := ONE_OF_MESSAGE.search(wrong.get("", "")):
        return "request.one_of", one_of.groupdict()
    return "problem.request_invalid", {"fields": ", ".join(name or "body" for name in wrong)}


def _find_parent_page_path(request: Request) -> str:
    """Return the nearest parent path that answers GET, for a user who opens a form's URL."""
    above = request.url.path
    while above := above.rpartition("/")[0]:
        if "GET" in _list_allowed_methods({**request.scope, "path": above}, request.app):
            return to_safe_local_path(above)
    return "/"


def _list_allowed_methods(scope: Scope, app: FastAPI) -> Iterator[str]:
    for method in ("GET", "POST", "PUT", "PATCH", "DELETE"):
        probe = {**scope, "method": method}
        if any(route.matches(probe)[0] is Match.FULL for route in app.routes):
            yield from ("GET", "HEAD") if method == "GET" else (method,)


def _map_http_error_to_code(request: Request, error: HTTPException) -> tuple[str, Facts]:
    if isinstance(error, BodyRefused):
        return error.code, error.facts
    match error.status_code:
        case HTTPStatus.NOT_FOUND:
            return "not_found", {}
        case HTTPStatus.METHOD_NOT_ALLOWED:
            return "method_not_allowed", {"method": request.method}
    return "request_refused", {}
