"""The pages for anyone in a real browser: on a telephone, without JavaScript, in both languages."""

import asyncio
import re
from collections.abc import AsyncIterator, Iterator
from dataclasses import dataclass, replace

import pytest
from fastapi import FastAPI
from playwright.async_api import Browser, FilePayload, Page

from suyton.adapters.documents.from_settings import build_document_store
from suyton.adapters.temporal.connection import connect
from suyton.wording import Language, Wording
from tests.adapters.documents.signing.kit import SigningKit
from tests.environments.browser import open_window, serve_app
from tests.environments.service import NO_SERVER, build_application, build_test_settings
from tests.pages import populated_folders
from tests.pages.published_papers import PublishedDecisions, publish_decisions
from tests.support.not_run import needs_chromium

pytestmark = [pytest.mark.exhaustive, needs_chromium]

PHONE = 390
LANGUAGES: tuple[Language, ...] = ("vi", "en")
WORDING = Wording.load()
FACTS = (("intact", "not_intact"), ("valid", "not_valid"), ("trusted", "not_trusted"))
COVERS = ("covers_file", "not_covers_file")


@dataclass(frozen=True)
class Counter:
    """The public site: its URL, what is on its list, and the signing kit that signed it."""

    address: str
    listed: PublishedDecisions
    desk: SigningKit


@pytest.fixture(scope="module")
def public_app(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[FastAPI, PublishedDecisions, SigningKit]]:
    """Return the application over a province with published papers, without Temporal."""
    folder = tmp_path_factory.mktemp("public")
    kit = SigningKit(folder / "desk")
    settings = replace(build_test_settings(folder), trust_dir=kit.folder / "trust")
    with populated_folders.create_populated_province(folder) as there:
        listed = publish_decisions(there, build_document_store(settings), kit.sealed)
        client = asyncio.run(connect(NO_SERVER, lazy=True))
        yield build_application(settings, there.database, client), listed, kit


@pytest.fixture(scope="module")
async def counter(public_app: tuple[FastAPI, PublishedDecisions, SigningKit]) -> AsyncIterator[Counter]:
    """Serve the public pages, and yield their URL, the published decisions and the signing keys."""
    app, listed, kit = public_app
    async with serve_app(app) as url:
        yield Counter(url, listed, kit)


@pytest.fixture(params=LANGUAGES)
async def phone(
    request: pytest.FixtureRequest, browser: Browser, counter: Counter
) -> AsyncIterator[tuple[Page, Language]]:
    """A telephone that asks in one of the languages."""
    language: Language = request.param
    async with open_window(browser, counter.address, width=PHONE, height=844) as page:
        await page.context.add_cookies([{"name": "language", "value": language, "url": counter.address}])
        yield page, language


def verify_page_text(language: Language, key: str) -> str:
    """Return a text of the verification page by its key."""
    return WORDING.format_message(language, f"page.verify.{key}")


def read_verdict(language: Language, code: str) -> str:
    """The one sentence that the public page begins with."""
    return WORDING.get_label(language, "verdict", code)


async def read(page: Page) -> str:
    """All that stands on the page, which fits the telephone."""
    assert await page.evaluate("document.documentElement.scrollWidth") <= PHONE
    return await page.locator("main").inner_text()


async def pressed(page: Page, button: str) -> None:
    """The button, and the page that it leads to."""
    async with page.expect_navigation():
        await page.get_by_role("button", name=button, exact=True).click()


async def type_and_read(page: Page, language: Language, code: str) -> str:
    await page.goto("/verify")
    await page.get_by_label(verify_page_text(language, "code")).fill(code)
    await pressed(page, verify_page_text(language, "ask"))
    return await read(page)


async def test_a_typed_code_shows_the_papers_current_status(phone, counter):
    page, language = phone
    listed = counter.listed
    for decision, becomes in (
        (listed.standing, "issued"),
        (listed.corrected, "corrected"),
        (listed.cancelled, "cancelled"),
    ):
        text = await type_and_read(page, language, decision.code.lower())
        assert page.url == f"{counter.address}/verify/{decision.code}"
        assert decision.number in text
        assert decision.recipients[0].unit_name in text
        assert await page.locator("h1").inner_text() == read_verdict(language, becomes)


async def test_a_code_that_no_issued_paper_bears_is_reported_as_unknown(phone, counter):
    page, language = phone
    text = await type_and_read(page, language, counter.listed.unknown_code)
    assert read_verdict(language, "unknown") in text
    assert verify_page_text(language, "register") not in text


async def test_a_file_is_chosen_and_four_facts_are_shown_for_each_signature(phone, counter, foreign):
    page, language = phone
    ours = counter.desk.sealed
    assert await facts_of(page, language, ours) == ("same", [(True,) * 4, (True,) * 4])
    changed = flip_signed_bit(ours)
    assert await facts_of(page, language, changed) == ("other", [(False, True, True, True), (False, True, True, True)])
    assert await facts_of(page, language, foreign) == ("other", [(True, True, False, True), (True, True, False, True)])


async def test_the_list_leads_to_each_paper(phone, counter):
    page, language = phone
    await page.goto("/published")
    text = await read(page)
    listed = counter.listed
    for decision in (listed.standing, listed.corrected, listed.cancelled):
        assert decision.number in text
        url = f"/api/v1/published/{decision.code}/paper"
        assert await page.locator(f"a[href='{url}']").count() == 1
    assert text.count(WORDING.get_label(language, "published_as", "cancelled")) == 1
    fetched = await page.request.get(f"/api/v1/published/{listed.standing.code}/paper")
    assert (fetched.status, await fetched.body()) == (200, counter.desk.sealed)
    async with page.expect_navigation():
        await page.locator(f"a[href='/verify/{listed.cancelled.code}']").click()
    assert read_verdict(language, "cancelled") in await read(page)


@pytest.fixture(scope="module")
def foreign(tmp_path_factory: pytest.TempPathFactory) -> bytes:
    """Signed and sealed as ours are, by certificates of an authority that nobody here trusts."""
    return SigningKit(tmp_path_factory.mktemp("foreign")).sealed


def flip_signed_bit(pdf: bytes) -> bytes:
    """One bit in the face of the text, which both signatures cover, is another."""
    face = re.search(rb"/Length \d{5}/Filter/FlateDecode>>\s+stream\n", pdf)
    assert face
    at = face.end() + 100
    return pdf[:at] + bytes([pdf[at] ^ 1]) + pdf[at + 1 :]


Facts = tuple[bool, ...]


async def facts_of(page: Page, language: Language, pdf: bytes) -> tuple[str, list[Facts]]:
    """Return what the database knows of a file, and the four facts of each signature."""
    await page.goto("/verify")
    chosen: FilePayload = {"name": "x.pdf", "mimeType": "application/pdf", "buffer": pdf}
    await page.get_by_label(verify_page_text(language, "file"), exact=True).set_input_files(chosen)
    await pressed(page, verify_page_text(language, "check"))
    text = await read(page)
    known = "same" if verify_page_text(language, "same") in text else "other"
    assert (read_verdict(language, "other") in text) is (known == "other")
    signature_facts = []
    for fact_list in await page.locator("section[aria-labelledby=file] ul").all():
        lines = [line.strip("✓✗ ") for line in await fact_list.locator("li").all_inner_texts()]
        labelled = zip(lines, (*FACTS, COVERS), strict=True)
        signature_facts.append(tuple(_holds(language, line, fact) for line, fact in labelled))
    return known, signature_facts


def _holds(language: Language, line: str, fact: tuple[str, str]) -> bool:
    """Return whether the line states the fact or its opposite; ``fact`` has the keys of both texts."""
    yes, no = (verify_page_text(language, key) for key in fact)
    assert line in {yes, no}
    return line == yes
