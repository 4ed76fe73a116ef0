"""Router factories whose routes carry their full path and dependencies.

FastAPI rebuilds an included router's routes at the first request. These routes are complete, so the
application adds them directly.
"""

import re
import threading
from collections.abc import Callable, Coroutine
from difflib import SequenceMatcher
from functools import cache, cached_property, wraps
from inspect import isasyncgenfunction, iscoroutinefunction, isgeneratorfunction
from typing import TYPE_CHECKING, Any

from fastapi import APIRouter, Request, Response
from fastapi.dependencies.utils import get_flat_params
from fastapi.params import Query
from fastapi.routing import APIRoute
from starlette.concurrency import run_in_threadpool
from starlette.convertors import Convertor
from starlette.routing import Match, compile_path
from starlette.types import Scope

from api.web.container import READ_SNAPSHOT, end_read_snapshot
from api.web.invalid_requests import reject_endless_lists
from api.web.openapi import build_operation_id
from api.web.paging import add_paging
from api.web.translated_reasons import translate_response
from api.web.unknown_params import (
    FIRST_PAGE,
    IGNORED_HEADER,
    MIN_SIMILARITY,
    find_query_params,
    format_ignored_header,
    reject_misleading_params,
)

API_PREFIX = "/api/v1"
JSON_PATH_PREFIXES = ("/api/", "/health/", "/codec/")
MAX_COMPARED_PATH_LENGTH = 300


_BUILD_LOCK = threading.RLock()
_JSON_ENDPOINTS: list[tuple[APIRoute, Callable[..., Any]]] = []


class QuickRoute(APIRoute):
    """A route that is built on first use, and checks its path's fixed prefix before its regex.

    FastAPI builds a validator for every parameter and response. For all routes that takes seconds and tens of
    megabytes, and a province uses few of them on most days. Each request tries hundreds of routes.
    """

    def __init__(self, path: str, endpoint: Callable[..., Any], **options: Any) -> None:
        self.path = path
        self.name = options["name"] or endpoint.__name__
        self.methods = set(options["methods"] or ["GET"])
        self.include_in_schema = options["include_in_schema"]
        self._fixed_path_prefix = path.partition("{")[0]
        self._arguments: tuple[Callable[..., Any], dict[str, Any]] | None = endpoint, options

    if not TYPE_CHECKING:  # or mypy would accept any attribute

        def __getattr__(self, name: str) -> Any:
            self._build()
            return object.__getattribute__(self, name)

    def _build(self) -> None:
        """Run the constructor of FastAPI's route, once."""
        with _BUILD_LOCK:
            if self._arguments:
                (endpoint, options), self._arguments = self._arguments, None
                super().__init__(self.path, self._adapt_endpoint(endpoint), **options)

    def _adapt_endpoint(self, endpoint: Callable[..., Any]) -> Callable[..., Any]:
        others = iscoroutinefunction, isasyncgenfunction, isgeneratorfunction
        return endpoint if any(is_kind(endpoint) for is_kind in others) else _wrap_in_single_thread_call(endpoint)

    @cached_property
    def path_regex(self) -> re.Pattern[str]:  # type: ignore[override]
        return compile_path(self.path)[0]

    @cached_property
    def param_convertors(self) -> dict[str, Convertor[Any]]:  # type: ignore[override]
        return compile_path(self.path)[2]

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        respond = super().get_route_handler()

        async def respond_in_callers_language(request: Request) -> Response:
            response = await respond(request)
            translate_response(request, response)
            return response

        return respond_in_callers_language if self.path.startswith(API_PREFIX) else respond

    def matches(self, scope: Scope) -> tuple[Match, Scope]:
        return super().matches(scope) if self._fixed_path_prefix in scope["path"] else (Match.NONE, {})


class JsonRoute(QuickRoute):
    """Pages a whole list, refuses unknown query parameters that would mislead, and names the others in a header."""

    def __init__(self, path: str, endpoint: Callable[..., Any], **options: Any) -> None:
        super().__init__(path, endpoint, **options)
        _JSON_ENDPOINTS.append((self, endpoint))

    def _adapt_endpoint(self, endpoint: Callable[..., Any]) -> Callable[..., Any]:
        return super()._adapt_endpoint(add_paging(endpoint) if self.methods == {"GET"} else endpoint)

    @cached_property
    def query_param_names(self) -> frozenset[str]:
        return frozenset(one.alias for one in get_flat_params(self.dependant) if isinstance(one.field_info, Query))

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        respond = super().get_route_handler()

        async def check_params_and_respond(request: Request) -> Response:
            if self.body_field and "json" in request.headers.get("content-type", ""):
                await reject_endless_lists(request)
            unknown = [name for name in request.query_params if name not in self.query_param_names]
            if not unknown:
                return await respond(request)
            harmless = {*request.path_params.items(), *FIRST_PAGE}
            added = [name for name in unknown if (name, request.query_params[name]) not in harmless]
            reject_misleading_params(added, self.query_param_names, list_filters())
            response = await respond(request)
            response.headers[IGNORED_HEADER] = format_ignored_header(unknown)
            return response

        return check_params_and_respond


@cache
def list_filters() -> frozenset[str]:
    """List the query parameters that narrow the answer of some JSON route, or guard its act."""
    return frozenset(
        name
        for route, endpoint in _JSON_ENDPOINTS
        for name, is_filter in find_query_params(endpoint, takes_body=route.methods != {"GET"})
        if is_filter and name not in route.param_convertors
    )


def is_api_call_outside_api(request: Request) -> bool:
    """Return whether a program, with a token or JSON and without cookies, has asked for a page's URL."""
    headers = request.headers
    is_program = headers.get("authorization", "").startswith("Bearer ") or "json" in headers.get("content-type", "")
    return is_program and not request.cookies and not request.url.path.startswith(JSON_PATH_PREFIXES)


def find_nearest_api_path(path: str) -> str:
    """Return the path of the operation that a misspelt path, or one without the prefix, may mean; else ""."""
    given = re.sub(r"^(/api)?(/v[0-9]+)?/", "", path).split("/")
    if len(path) > MAX_COMPARED_PATH_LENGTH or not (path.isprintable() and all(given)):
        return ""
    best, nearest = 0.0, ""
    for route, _ in _JSON_ENDPOINTS:
        parts = route.path.removeprefix(API_PREFIX).split("/")[1:]
        if len(parts) == len(given) and route.path.startswith(API_PREFIX):
            meant = [own if part.startswith("{") else part for part, own in zip(parts, given, strict=True)]
            similarity = min(SequenceMatcher(None, *pair).ratio() for pair in zip(meant, given, strict=True))
            if similarity > best:
                best, nearest = similarity, "/".join([API_PREFIX, *meant])
    return nearest if best >= MIN_SIMILARITY and nearest != path else ""


def _wrap_in_single_thread_call(endpoint: Callable[..., Any]) -> Callable[..., Any]:
    """Run a blocking endpoint and end its transaction in one trip to the thread pool.

    FastAPI would make three, the third to validate the answer, and hold a connection between them.
    """

    def call_then_end_snapshot(kwargs: dict[str, Any]) -> Any:
        try:
            return endpoint(**kwargs)
        finally:
            end_read_snapshot()

    @wraps(endpoint)
    async def handle(**given: Any) -> Any:
        return await run_in_threadpool(call_then_end_snapshot, given)

    return handle


def create_page_router(prefix: str = "") -> APIRouter:
    return _make_router(prefix, QuickRoute, include_in_schema=False)


def create_json_router(prefix: str = "", route_class: type[JsonRoute] = JsonRoute, **options: Any) -> APIRouter:
    return _make_router(API_PREFIX + prefix, route_class, generate_unique_id_function=build_operation_id, **options)


def _make_router(prefix: str, route_class: type[QuickRoute], **more: Any) -> APIRouter:
    return APIRouter(prefix=prefix, route_class=route_class, dependencies=[READ_SNAPSHOT], **more)
