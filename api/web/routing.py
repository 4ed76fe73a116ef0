"""Router factories whose routes carry their full path and dependencies.

FastAPI rebuilds an included router's routes at the first request. These routes are complete, so the
application adds them directly.
"""

from collections.abc import Callable
from functools import cached_property, wraps
from inspect import isasyncgenfunction, iscoroutinefunction, isgeneratorfunction
from typing import Any

from fastapi import APIRouter
from fastapi.routing import APIRoute
from starlette.concurrency import run_in_threadpool
from starlette.routing import Match
from starlette.types import Scope

from api.web.container import READ_SNAPSHOT, end_moment
from api.web.openapi import operation_id

PREFIX = "/api/v1"


class QuickRoute(APIRoute):
    """Checks the path's fixed prefix before its regex, as each request tries hundreds of routes."""

    def __init__(self, path: str, endpoint: Callable[..., Any], **options: Any) -> None:
        others = iscoroutinefunction, isasyncgenfunction, isgeneratorfunction
        is_plain = not any(is_kind(endpoint) for is_kind in others)
        super().__init__(path, _in_one_trip(endpoint) if is_plain else endpoint, **options)

    @cached_property
    def _beginning(self) -> str:
        return self.path.partition("{")[0]

    def matches(self, scope: Scope) -> tuple[Match, Scope]:
        return super().matches(scope) if self._beginning in scope["path"] else (Match.NONE, {})


def _in_one_trip(endpoint: Callable[..., Any]) -> Callable[..., Any]:
    """Run a blocking endpoint and end its transaction in one trip to the thread pool.

    FastAPI would make three, the third to validate the answer, and hold a connection between them.
    """

    def run(given: dict[str, Any]) -> Any:
        try:
            return endpoint(**given)
        finally:
            end_moment()

    @wraps(endpoint)
    async def handle(**given: Any) -> Any:
        return await run_in_threadpool(run, given)

    return handle


def page_router(prefix: str = "") -> APIRouter:
    """Create a router for HTML pages."""
    return _make_router(prefix, include_in_schema=False)


def json_router(prefix: str = "", **options: Any) -> APIRouter:
    """Create a router for the JSON API; ``options`` go to ``APIRouter``."""
    return _make_router(PREFIX + prefix, generate_unique_id_function=operation_id, **options)


def _make_router(prefix: str, route_class: type[APIRoute] = QuickRoute, **more: Any) -> APIRouter:
    return APIRouter(prefix=prefix, route_class=route_class, dependencies=[READ_SNAPSHOT], **more)
