"""Router factories whose routes carry their full path and dependencies.

FastAPI rebuilds an included router's routes at the first request. These routes are complete, so the
application adds them directly.
"""

from collections.abc import Callable, Coroutine
from functools import cached_property, wraps
from inspect import isasyncgenfunction, iscoroutinefunction, isgeneratorfunction
from typing import Any

from fastapi import APIRouter, Request, Response
from fastapi.dependencies.utils import get_flat_params
from fastapi.params import Query
from fastapi.routing import APIRoute
from starlette.concurrency import run_in_threadpool
from starlette.routing import Match
from starlette.types import Scope

from api.web.container import READ_SNAPSHOT, end_read_snapshot
from api.web.openapi import build_operation_id
from api.web.translated_reasons import translate_response
from api.web.unknown_params import IGNORED_HEADER, format_ignored_header, reject_misleading_params

API_PREFIX = "/api/v1"


class QuickRoute(APIRoute):
    """Checks the path's fixed prefix before its regex, as each request tries hundreds of routes."""

    def __init__(self, path: str, endpoint: Callable[..., Any], **options: Any) -> None:
        others = iscoroutinefunction, isasyncgenfunction, isgeneratorfunction
        is_plain = not any(is_kind(endpoint) for is_kind in others)
        super().__init__(path, _wrap_in_single_thread_call(endpoint) if is_plain else endpoint, **options)

    @cached_property
    def _fixed_path_prefix(self) -> str:
        return self.path.partition("{")[0]

    @cached_property
    def json_query_params(self) -> frozenset[str]:
        """The names of a JSON operation's query parameters; none for a page."""
        params = get_flat_params(self.dependant) if self.path.startswith(API_PREFIX) else ()
        return frozenset(one.alias for one in params if isinstance(one.field_info, Query))

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        respond = super().get_route_handler()

        async def respond_to_api_call(request: Request) -> Response:
            if unknown := [name for name in request.query_params if name not in self.json_query_params]:
                routes = (one for one in request.app.routes if isinstance(one, QuickRoute))
                of_any_operation = (name for one in routes for name in one.json_query_params)
                reject_misleading_params(unknown, self.json_query_params, of_any_operation)
            response = await respond(request)
            if unknown:
                response.headers[IGNORED_HEADER] = format_ignored_header(unknown)
            translate_response(request, response)
            return response

        return respond_to_api_call if self.path.startswith(API_PREFIX) else respond

    def matches(self, scope: Scope) -> tuple[Match, Scope]:
        return super().matches(scope) if self._fixed_path_prefix in scope["path"] else (Match.NONE, {})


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
    return _make_router(prefix, include_in_schema=False)


def create_json_router(prefix: str = "", **options: Any) -> APIRouter:
    return _make_router(API_PREFIX + prefix, generate_unique_id_function=build_operation_id, **options)


def _make_router(prefix: str, route_class: type[APIRoute] = QuickRoute, **more: Any) -> APIRouter:
    return APIRouter(prefix=prefix, route_class=route_class, dependencies=[READ_SNAPSHOT], **more)
