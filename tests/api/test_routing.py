"""The fast route lookup gives the same results as FastAPI's own."""

import httpx
import pytest
from fastapi import APIRouter, FastAPI
from fastapi.routing import APIRoute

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
