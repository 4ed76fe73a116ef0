"""Routes in groups answer as they would in one row."""

import httpx
import pytest
from fastapi import APIRouter, FastAPI

from api.routing import group_routes

PATHS = ("/", "/units/new", "/units.csv", "/rounds", "/units/{unit}", "/{word}/last", "/v{number}")
ASKED = ("/", "/units/new", "/units/last", "/units.csv", "/unitsx/last", "/v2", "/rounds/1", "/x")


async def answers(routers, prefix: str, root: str) -> list[tuple[int, str]]:
    app = FastAPI()
    for router in routers:
        app.include_router(router, prefix=prefix)
    transport = httpx.ASGITransport(app, root_path=root)
    async with httpx.AsyncClient(transport=transport, base_url=f"http://a.test{root}") as client:
        given = [await client.request(way, prefix + to) for to in ASKED for way in ("GET", "PUT")]
    return [(one.status_code, one.text) for one in given]


def saying(word: str):
    return lambda: word


@pytest.mark.parametrize(("prefix", "root"), [("", ""), ("/api/v1", ""), ("/api/v1", "/behind")])
async def test_every_address_finds_the_route_that_it_found_before(prefix: str, root: str) -> None:
    router = APIRouter()
    for path in PATHS:
        router.get(path)(saying(path))
    in_one_row = await answers([router], prefix, root)
    assert {status for status, _ in in_one_row} == {200, 404, 405}
    assert await answers(group_routes(router, prefix), prefix, root) == in_one_row
