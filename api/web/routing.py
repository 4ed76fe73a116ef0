"""Router factories whose routes carry their full path and dependencies.

FastAPI rebuilds an included router's routes at the first request. These routes are complete, so the
application adds them directly.
"""

from collections.abc import Callable, Coroutine
from functools import cached_property, wraps
from inspect import isasyncgenfunction, iscoroutinefunction, isgeneratorfunction
from typing import Any

from fastapi import APIRouter, Request, Response
from fastapi.params import Depends
from fastapi.routing import APIRoute
from starlette.concurrency import run_in_threadpool
from starlette.routing import Match
from starlette.types import Scope

from api.web.container import READ_SNAPSHOT, end_read_snapshot
from api.web.openapi import build_operation_id
from api.web.translated_reasons import translate_response
from api.web.unknown_params import KNOWN_PARAMS_ONLY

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

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        respond = super().get_route_handler()

        async def respond_in_callers_language(request: Request) -> Response:
            response = await respond(request)
            translate_response(request, response)
            return response

        return respond_in_callers_language if self.path.startswith(API_PREFIX) else respond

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
    return _make_router(
        API_PREFIX + prefix, KNOWN_PARAMS_ONLY, generate_unique_id_function=build_operation_id, **options
    )


def _make_router(prefix: str, *checks: Depends, route_class: type[APIRoute] = QuickRoute, **more: Any) -> APIRouter:
    return APIRouter(prefix=prefix, route_class=route_class, dependencies=[*checks, READ_SNAPSHOT], **more)
