"""Long lists are made in a few places; whoever comes too many is told when to come back."""

from contextlib import ExitStack
from typing import cast

import httpx
from fastapi import FastAPI

from api.services.rate_limits import EXPORTS_AT_ONCE
from api.web.container import Container
from tests.api.callers import API, code
from tests.fixtures.province import PASSWORD


async def test_an_export_too_many_is_told_to_come_back(without_engine):
    transport = without_engine._transport
    assert isinstance(transport, httpx.ASGITransport)
    container: Container = cast(FastAPI, transport.app).state.container
    await without_engine.post("/sign-in", data={"login": "kiem-toan", "password": PASSWORD})
    for address in ("/history.xlsx", "/nominations.csv"):
        with ExitStack() as taken:
            for _ in range(EXPORTS_AT_ONCE):
                taken.enter_context(container.exports.take())
            refused = await without_engine.get(address)
            assert (refused.status_code, refused.headers["retry-after"]) == (503, "15")
            assert "Hãy thử lại sau 15 giây" in refused.text
            assert (await without_engine.get("/nominations")).status_code == 200
        assert (await without_engine.get(address)).status_code == 200


async def test_a_year_of_the_archive_is_one_that_there_can_be(without_engine, auditor):
    for path in ("/provinces/bac-kan/archive", "/provinces/bac-kan/archive/package"):
        for year in (0, -1):
            assert code(await auditor.ask(path, year=year)) == (422, "request_invalid")
    headers = auditor.headers | {"Last-Event-ID": "9" * 5000}
    answer = await without_engine.get(f"{API}/events/stream", headers=headers)
    assert code(answer) == (404, "unknown")
