"""Routers whose routes are whole as they are declared.

FastAPI builds a route a second time when its router is included, at its first request. These bear
their whole address and what they depend on, so the application takes them as they are.
"""

from functools import cached_property
from typing import Any

from fastapi import APIRouter
from fastapi.routing import APIRoute
from starlette.routing import Match
from starlette.types import Scope

from api.openapi import operation_id
from api.parts import IN_ONE_MOMENT

PREFIX = "/api/v1"


class QuickRoute(APIRoute):
    """Hundreds are tried for each request: it looks for the fixed beginning of its address first."""

    @cached_property
    def _beginning(self) -> str:
        return self.path.partition("{")[0]

    def matches(self, scope: Scope) -> tuple[Match, Scope]:
        return super().matches(scope) if self._beginning in scope["path"] else (Match.NONE, {})


def page_router(prefix: str = "") -> APIRouter:
    """A router of pages."""
    return _make_router(prefix, include_in_schema=False)


def json_router(prefix: str = "", **options: Any) -> APIRouter:
    """A router of operations for programs; ``options`` are those of an ``APIRouter``."""
    return _make_router(PREFIX + prefix, generate_unique_id_function=operation_id, **options)


def _make_router(prefix: str, route_class: type[APIRoute] = QuickRoute, **more: Any) -> APIRouter:
    return APIRouter(prefix=prefix, route_class=route_class, dependencies=[IN_ONE_MOMENT], **more)
