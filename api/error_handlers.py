"""Error handlers: an RFC 9457 problem document for API clients, an HTML page for users."""

import logging
from collections.abc import Collection, Iterator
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

from api.errors import API_ERROR_STATUSES, REFUSALS, RETRY_AFTER_SECONDS, ApiFault
from api.pages.base.error_page import render_error_page
from api.pages.base.forms import local_path
from api.services.queries.case_names import replace_ids_with_names
from api.services.queries.finding_text import format_refusal_facts
from api.services.visibility import refusal_as_told
from api.web.auth.identity import language_of
from api.web.container import READING, container_of
from api.web.files import REQUIRED
from api.web.middleware.body_limit import BodyRefused
from api.web.middleware.request_metrics import note_refusal
from api.web.middleware.security_headers import SafeHeaders
from api.web.openapi import PROBLEM_TYPE, problem_document
from suyton.adapters.monitoring.logs import request_id
from suyton.domain.errors import DomainError, TemplateFailed, WordTemplateFaulty, WordTemplateUnfit

JSON_PATH_PREFIXES = ("/api/", "/health/", "/codec/")

UNREAD = ("JSON decode error", "Input should be a valid dictionary")
"""FastAPI's messages for a body that is not JSON or lacks the JSON content type."""

log = logging.getLogger("suyton.api")

Facts = dict[str, str]


def install(app: FastAPI) -> None:
    """Register the exception handlers."""

    @app.exception_handler(DomainError)
    async def refusal(request: Request, error: DomainError) -> Response:
        error = await _redact_request_refusal(request, error)
        return await answer(request, error.code, error.facts, error.concerns)

    @app.exception_handler(ApiFault)
    async def fault(request: Request, error: ApiFault) -> Response:
        return await answer(request, error.code, error.facts)

    @app.exception_handler(RequestValidationError)
    async def invalid(request: Request, error: RequestValidationError) -> Response:
        return await answer(request, "request_invalid", _fields(error))

    app.exception_handler(HTTPException)(_answer_http)

    @app.exception_handler(DBAPIError)
    @app.exception_handler(PoolExhausted)
    async def register_away(request: Request, error: Exception) -> Response:
        # Log only the type: the SQL statement may contain a secret vote.
        log.warning("database.unavailable %s", type(error).__name__)
        return await answer(request, "register_away", {})

    @app.exception_handler(Exception)
    async def defect(request: Request, error: Exception) -> ASGIApp:
        # The server logs the traceback afterwards. This handler runs outside all middleware, so add
        # the request id and security headers here.
        response = await answer(request, "internal_error", {})
        response.headers["X-Request-ID"] = request_id.get()
        return SafeHeaders(response, over_https=container_of(request).settings.cookie_secure)


async def _answer_http(request: Request, error: HTTPException) -> Response:
    """Answer an HTTPException with an error, or redirect to the page probably meant."""
    if error.status_code < HTTPStatus.BAD_REQUEST:
        return Response(status_code=error.status_code, headers=error.headers)
    path, query = request.url.path, request.url.query
    if error.status_code == HTTPStatus.NOT_FOUND and path.endswith("/") and path.strip("/"):
        target = local_path(path.rstrip("/")) + (f"?{query}" if query else "")
        return RedirectResponse(target, HTTPStatus.TEMPORARY_REDIRECT)
    is_form = error.status_code == HTTPStatus.METHOD_NOT_ALLOWED
    if is_form and request.method == "GET" and not path.startswith(JSON_PATH_PREFIXES):
        return RedirectResponse(_page_above(request), HTTPStatus.SEE_OTHER)
    code, facts = _code_of(request, error)
    response = await answer(request, code, facts)
    if is_form:
        response.headers["Allow"] = ", ".join(_methods_of(request.scope, request.app))
    return response


async def _redact_request_refusal(request: Request, error: DomainError) -> DomainError:
    """Return the refusal, or Unknown if the request names a case hidden from the user."""
    actor = getattr(request.state, "actor", None)
    if actor is None:
        return error
    named = [*request.path_params.items()][:1]
    if request.method not in READING:
        named += await _sent_ids(request)
    database = container_of(request).database
    return await run_in_threadpool(refusal_as_told, database, actor, named, error)


async def _sent_ids(request: Request) -> list[tuple[str, str]]:
    """List the string fields of a JSON or form body; none if it cannot be read."""
    try:
        if request.headers.get("content-type", "").startswith("application/json"):
            return [*_ids_in(await request.json())]
        async with request.form() as form:  # closes the uploaded files
            return [(name, value) for name, value in form.multi_items() if isinstance(value, str)]
    except (ValueError, RuntimeError, HTTPException):
        return []


def _ids_in(sent: Any, name: str = "") -> Iterator[tuple[str, str]]:
    if isinstance(sent, str):
        yield name, sent
    elif isinstance(sent, list):
        for one in sent:
            yield from _ids_in(one, name)
    elif isinstance(sent, dict):
        for field, one in sent.items():
            yield from _ids_in(one, field)


async def answer(
    request: Request, code: str, facts: Facts, concerns: Collection[str] = ()
) -> Response:
    """Build the error response in the caller's language, as JSON or as a page.

    ``concerns`` names the fields that may have caused it.
    """
    note_refusal(request, code)
    status = REFUSALS.get(code) or API_ERROR_STATUSES[code]
    key, values = f"error.{code}" if code in REFUSALS else f"problem.{code}", facts
    if code == "request_invalid":
        key, values = _describe_field_errors(facts)
    wait = str(RETRY_AFTER_SECONDS) if status == HTTPStatus.SERVICE_UNAVAILABLE else ""
    wait = facts.get("seconds", wait)
    language = language_of(request)
    sentence = await run_in_threadpool(_format_error_message, request, key, values)
    title = container_of(request).wording.say(language, f"problem_title.{status}")
    if not request.url.path.startswith(JSON_PATH_PREFIXES):
        seconds = facts.get("seconds", "")
        page = await run_in_threadpool(render_error_page, request, status, title, sentence, seconds)
        if wait:
            page.headers["Retry-After"] = wait
        return page
    if code in {WordTemplateFaulty.code, WordTemplateUnfit.code}:
        code = TemplateFailed.code  # API clients know one code; only the messages differ
    document = problem_document(code, status, title, sentence, facts, concerns)
    headers: Facts = {"Content-Language": language}
    if wait:
        headers["Retry-After"] = wait
    if status == HTTPStatus.UNAUTHORIZED:
        headers["WWW-Authenticate"] = "Bearer"
    return JSONResponse(document, status, headers, PROBLEM_TYPE)


def _format_error_message(request: Request, key: str, facts: Facts) -> str:
    """Format the error message, with names in place of the ids that the user may read."""
    container, language = container_of(request), language_of(request)
    if actor := getattr(request.state, "actor", None):
        now = datetime.now(UTC)
        facts = replace_ids_with_names(
            container.database, container.wording, language, facts, actor, now
        )
    return container.wording.say(
        language, key, **format_refusal_facts(container.wording, language, facts)
    )


def _fields(error: RequestValidationError) -> Facts:
    """Map each invalid field to its error. Omit the input: it may be a password or a vote."""
    found = {}
    for one in error.errors():
        place, why = [*one["loc"]], one["msg"]
        if one["type"] == "union_tag_not_found":
            place, why = [*place, one["ctx"]["discriminator"].strip("'")], REQUIRED
        found[".".join(map(str, place))] = str(why)
    return found


def _describe_field_errors(facts: Facts) -> tuple[str, Facts]:
    """Return the message key and values for missing fields, or else for invalid ones."""
    wrong = {place.partition(".")[2]: why for place, why in facts.items()}
    if wrong.get("") == REQUIRED or any(why.startswith(UNREAD) for why in wrong.values()):
        return "request.unread", {}
    if lacking := [name for name, why in wrong.items() if why == REQUIRED]:
        return "request.lacking", {"fields": ", ".join(lacking)}
    return "problem.request_invalid", {"fields": ", ".join(name or "body" for name in wrong)}


def _page_above(request: Request) -> str:
    """Return the nearest parent path that answers GET, for a user who opens a form's URL."""
    above = request.url.path
    while above := above.rpartition("/")[0]:
        if "GET" in _methods_of({**request.scope, "path": above}, request.app):
            return local_path(above)
    return "/"


def _methods_of(scope: Scope, app: FastAPI) -> Iterator[str]:
    """Yield the HTTP methods that any route accepts for this path."""
    for method in ("GET", "POST", "PUT", "PATCH", "DELETE"):
        probe = {**scope, "method": method}
        if any(route.matches(probe)[0] is Match.FULL for route in app.routes):
            yield from ("GET", "HEAD") if method == "GET" else (method,)


def _code_of(request: Request, error: HTTPException) -> tuple[str, Facts]:
    if isinstance(error, BodyRefused):
        return error.code, error.facts
    match error.status_code:
        case HTTPStatus.NOT_FOUND:
            return "not_found", {}
        case HTTPStatus.METHOD_NOT_ALLOWED:
            return "method_not_allowed", {"method": request.method}
    return "request_refused", {}
