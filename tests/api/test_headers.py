"""What every answer says to browsers and proxies, and what it does not take from the request."""

import asyncio
from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path

import httpx
import pytest

from suyton.adapters.persistence.credentials import Credentials
from suyton.adapters.persistence.database import Database
from tests.api.callers import API
from tests.fixtures.province import PASSWORD, settle
from tests.fixtures.service import NO_SERVER, application, settings_for
from tests.support.plain_papers import pdf
from workflows.connection import connect

CHAIRMAN = {"login": "chu-tich", "password": PASSWORD}


@pytest.fixture
async def over_https(sqlite_database: Database, tmp_path: Path) -> AsyncIterator[httpx.AsyncClient]:
    """A browser at a service behind a TLS proxy."""
    settle(sqlite_database)
    settings = replace(settings_for(tmp_path), cookie_secure=True)
    app = application(settings, sqlite_database, await connect(NO_SERVER, lazy=True))
    transport = httpx.ASGITransport(app, raise_app_exceptions=False)
    async with httpx.AsyncClient(transport=transport, base_url="https://thidua.test") as browser:
        yield browser


async def test_nothing_but_styles_and_scripts_is_kept_by_a_browser_or_a_proxy(without_engine, unit):
    paper = await unit.upload("a.pdf", "other", pdf())
    answers = [await unit.ask(path) for path in ("/me", "/tasks", "/nominations", "/history")]
    answers += [paper, await unit.ask(f"/documents/{paper.json()['sha256']}")]
    answers += [await without_engine.get(path) for path in ("/sign-in", "/tasks", "/nowhere")]
    for answer in answers:
        assert answer.headers["cache-control"] == "no-store", answer.url
    page = answers[-3].text
    style = page.partition('rel="stylesheet" href="')[2].partition('"')[0]
    kept = (await without_engine.get(style)).headers["cache-control"]
    assert "max-age=31536000" in kept


async def test_over_https_the_session_is_kept_under_a_name_no_other_host_can_set(over_https):
    opened = await over_https.post("/sign-in", data=CHAIRMAN)
    assert "max-age=" in opened.headers["strict-transport-security"]
    for cookie in opened.headers.get_list("set-cookie"):
        assert cookie.startswith("__Host-suyton_")
        assert {"Secure", "HttpOnly", "Path=/"} <= set(cookie.split("; "))
    assert (await over_https.get(f"{API}/me")).json()["account"]["login"] == "chu-tich"
    csrf = (await over_https.get("/tasks")).text.partition('name="csrf" value="')[2][:43]
    closed = await over_https.post("/sign-out", data={"csrf": csrf})
    assert "Secure" in closed.headers["set-cookie"], "else the browser would not drop it"
    assert (await over_https.get(f"{API}/me")).status_code == 401


async def test_without_https_nobody_is_told_to_use_it(without_engine):
    assert "strict-transport-security" not in (await without_engine.get("/sign-in")).headers


async def test_an_answer_to_a_defect_is_as_guarded_as_any(over_https, monkeypatch):
    def broken(*_: object) -> None:
        raise ZeroDivisionError

    monkeypatch.setattr(Credentials, "check_password", broken)
    for answer in (
        await over_https.post(f"{API}/session", json=CHAIRMAN),
        await over_https.post("/sign-in", data=CHAIRMAN),
    ):
        assert answer.status_code == 500
        assert {"cache-control", "content-security-policy", "strict-transport-security"} <= set(
            answer.headers
        )


@pytest.mark.parametrize(
    ("asked", "led_to"),
    [("/tasks/?year=2024", "/tasks?year=2024"), (f"{API}/me/", f"{API}/me"), ("//evil.test/", "/")],
)
async def test_the_host_that_a_request_names_decides_no_redirect(without_engine, asked, led_to):
    request = httpx.Request("GET", f"http://service.test{asked}", headers={"Host": "evil.test"})
    answer = await without_engine.send(request)
    assert answer.is_redirect
    assert answer.headers["location"] == led_to


@pytest.mark.parametrize("path", ["/health/live", f"{API}/openapi.json", "/sign-in", "/nowhere"])
async def test_head_is_answered_as_get_is_without_the_body(without_engine, path):
    asked, head = await without_engine.get(path), await without_engine.head(path)
    assert (head.status_code, head.content) == (asked.status_code, b"")
    assert head.headers["content-length"] == asked.headers["content-length"]


async def test_the_head_of_a_stream_is_not_kept_open(without_engine, unit):
    async with asyncio.timeout(5):
        head = await without_engine.head(f"{API}/events/stream", headers=unit.headers)
    assert head.headers["content-type"].startswith("text/event-stream")


@pytest.mark.parametrize(
    ("path", "taken"),
    [
        (f"{API}/nominations", "GET, HEAD, POST"),
        (f"{API}/nominations/x/withdrawal", "POST"),
        ("/sign-in", "GET, HEAD, POST"),
        ("/health/live", "GET, HEAD"),
    ],
)
async def test_another_method_is_told_which_the_address_takes(without_engine, path, taken):
    refused = await without_engine.put(path)
    assert (refused.status_code, refused.headers["allow"]) == (405, taken)


@pytest.mark.parametrize(
    ("form", "page"),
    [("/nominations/x/acts/pass_appraisal", "/nominations/x"), ("/sign-out", "/")],
)
async def test_the_address_of_a_form_leads_to_its_page(without_engine, form, page):
    opened = await without_engine.get(form)
    assert (opened.status_code, opened.headers["location"]) == (303, page)
