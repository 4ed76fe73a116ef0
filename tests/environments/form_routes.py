"""The routes of the pages' forms: which there are, which the tests claim to complete, and which a service accepts."""

import ast
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
from starlette.datastructures import Headers

from api.pages.base.form_handling import DRAFT_HEADER
from api.pages.routers import ROUTERS
from api.web.middleware.request_metrics import RequestMetrics

ROUTES = [route for router in ROUTERS for route in router.routes]
FORM_ROUTES = {route.path for route in ROUTES if "POST" in route.methods}


@cache
def match_route(method: str, url: str) -> tuple[str, dict[str, str]]:
    """Return the pattern and the path parameters of the page route for this URL, or an empty pattern.

    Where one route serves many acts, the pattern has the act's name in the place of ``{name}``.
    """
    path = unquote(urlsplit(url).path)
    for route in ROUTES:
        if method in route.methods and (match := route.path_regex.match(path)):
            return route.path.replace("{name}", match.groupdict().get("name", "")), match.groupdict()
    return "", {}


def list_routes_without(completed: set[str]) -> list[str]:
    """List the form routes of which none of these patterns is an instance."""
    general = {pattern if pattern in FORM_ROUTES else pattern.rpartition("/")[0] + "/{name}" for pattern in completed}
    return sorted(FORM_ROUTES - general)


@cache
def list_claimed_routes() -> set[str]:
    """Read the markers from the source, because a run may collect only some of the tests."""
    sources = (file.read_text(encoding="utf-8") for file in Path(__file__).parents[1].rglob("test_*.py"))
    return {
        ast.literal_eval(route)
        for source in sources
        if "mark.completes" in source
        for test in ast.parse(source).body
        if getattr(test, "name", "").startswith("test_")
        for marker in test.decorator_list
        if isinstance(marker, ast.Call) and ast.unparse(marker.func) == "pytest.mark.completes"
        for route in marker.args
    }


@contextmanager
def record_accepted_forms() -> Iterator[set[tuple[str, int]]]:
    """Collect the route and the status of each form that a service in this process accepts.

    A saved draft and a request to sign in are no acceptance. Nor is an act that only ``RecordedActs`` got, whose
    application lacks the middleware.
    """
    accepted: set[tuple[str, int]] = set()
    call = RequestMetrics.__call__

    async def record(middleware, scope, receive, send):
        async def record_and_send(message):
            if message["type"] == "http.response.start" and scope["method"] == "POST":
                headers = Headers(raw=message["headers"])
                is_put_off = DRAFT_HEADER in headers or headers.get("location", "").startswith(("/sign-in?", "/prove?"))
                if not (is_put_off or scope["state"].get("refused")):
                    accepted.add((match_route("POST", scope["path"])[0], message["status"]))
            await send(message)

        await call(middleware, scope, receive, record_and_send)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(RequestMetrics, "__call__", record)
        yield accepted
