"""Finds a request's route among those that begin with its first word, and not among all."""

from collections.abc import Iterable, Iterator
from itertools import groupby

from fastapi import APIRouter
from starlette.routing import BaseRoute, Match
from starlette.types import Scope


class RouteGroup(APIRouter):
    """Routes whose addresses have one beginning. FastAPI would try each of them on every request."""

    def __init__(self, beginning: str, routes: Iterable[BaseRoute]) -> None:
        super().__init__()
        self.routes.extend(routes)
        self._beginning = beginning

    def matches(self, scope: Scope) -> tuple[Match, Scope]:
        path = scope["path"].removeprefix(scope.get("root_path", ""))
        return super().matches(scope) if path.startswith(self._beginning) else (Match.NONE, {})


def group_routes(router: APIRouter, prefix: str = "") -> Iterator[RouteGroup]:
    """The routes of a router in their order, to be included under ``prefix``."""
    for word, routes in groupby(router.routes, _first_word):
        yield RouteGroup(f"{prefix}/{word}", routes)


def _first_word(route: BaseRoute) -> str:
    """As far as it is the same in every address of the route."""
    path: str = getattr(route, "path", "/")
    return path.split("/")[1].partition("{")[0]
