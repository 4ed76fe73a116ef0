"""Routes that are built on first use, and looked up by their prefix, give the same results as FastAPI's own."""

import httpx
import pytest
from fastapi import APIRouter, FastAPI
from fastapi.routing import APIRoute

from api.pages.routers import ROUTES as PAGES
from api.routes.routers import ROUTES
from api.web.routing import QuickRoute

PATHS = ("/", "/units/new", "/units.csv", "/rounds", "/units/{unit}", "/{word}/last", "/v{number}")
ASKED = ("/", "/units/new", "/units/last", "/units.csv", "/unitsx/last", "/v2", "/rounds/1", "/x")


async def answers(kind, root):
    app, router = FastAPI(), APIRouter(route_class=kind)
    for path in PATHS:
        router.get(path)(saying(path))
    app.router.routes.extend(router.routes)
    transport = httpx.ASGITransport(app, root_path=root)
    async with httpx.AsyncClient(transport=transport, base_url=f"http://a.test{root}") as client:
        given = [await client.request(way, to) for to in ASKED for way in ("GET", "PUT")]
    return [(one.status_code, one.text) for one in given]


def saying(word: str):
    return lambda: word


@pytest.mark.parametrize("root", ["", "/behind"])
async def test_every_path_finds_the_route_that_it_would_find_slowly(root):
    slowly = await answers(APIRoute, root)
    assert {status for status, _ in slowly} == {200, 404, 405}
    assert await answers(QuickRoute, root) == slowly


def test_every_route_can_be_built():
    """FastAPI checks a route's signature when it builds it, which the service does only at the first request."""
    assert [one.path for one in (*ROUTES, *PAGES) if one.dependant.path != one.path_format] == []


async def test_a_request_builds_only_the_route_that_answers_it():
    app, router = FastAPI(), APIRouter(route_class=QuickRoute)
    for path in PATHS:
        router.get(path)(saying(path))
    app.router.routes.extend(router.routes)
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app)) as client:
        assert (await client.get("http://a.test/v2")).json() == "/v{number}"
    assert [one.path for one in router.routes if "dependant" in vars(one)] == ["/v{number}"]
