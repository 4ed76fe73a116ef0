"""A page in English holds no Vietnamese sentence of ours: only names, the words of people, and what is
marked as Vietnamese, such as quoted law and the papers themselves.

The tests start from the cases of tests/seed-data.md.
"""

import re
from collections.abc import Iterator
from html.parser import HTMLParser

import pytest
from sqlalchemy import MetaData, select

from suyton.adapters.persistence.database import Database
from suyton.wording.system_reason_parsing import parse_system_written_reason
from tests.pages.page_checks import PAGES
from tests.pages.page_reading import VOID
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

VIETNAMESE = re.compile(r"[àáâãèéêìíòóôõùúýăđĩũơư\u1ea0-\u1ef9]", re.IGNORECASE)
NAMES = {
    *("Suy Tôn", "Tiếng Việt", "Bắc Kạn", "Bắc Ninh", "Hà Nội", "Ninh Thuận", "Sở Nội vụ", "Sổ vàng"),  # "Golden book"
    "Quỹ thi đua, khen thưởng của tỉnh",
    "Quyết định 12/2026/QĐ-UBND Điều 5",
}
"""What the service itself calls by a Vietnamese name, and the example of a source."""
SYMBOL = re.compile(r"\S*\d/[\w-]+")
"""Of a document, such as ``98/2023/NĐ-CP``."""
ON_PAPERS = {"/provinces/bac-kan/office", "/provinces/bac-kan/templates"}
"""Pages about what is printed, which is Vietnamese."""


@pytest.mark.parametrize("login", PAGES)
async def test_an_english_page_has_no_vietnamese_interface_text(visitor, populated, login):
    visitor.headers["Accept-Language"] = "en"
    if login != "-":
        await sign_in(visitor, login)
    user_texts = _stored_user_texts(populated.database)
    faults = []
    for url in PAGES[login]:
        if url in ON_PAPERS:
            continue
        page = _Reader()
        page.feed((await visitor.get(url, follow_redirects=True)).text)
        left = (SYMBOL.sub("", user_texts.sub("", " ".join(text.split()))) for text in page.texts)
        faults += [f"{url}: {text}" for text in left if VIETNAMESE.search(text)]
    assert not faults, "\n".join(faults)


def _stored_user_texts(database: Database) -> re.Pattern[str]:
    """Return all text that users stored, without the reasons that workflows wrote."""
    tables = MetaData()
    with database.engine.connect() as connection:
        tables.reflect(connection)
        cells = [cell for table in tables.sorted_tables for row in connection.execute(select(table)) for cell in row]
    texts = {text for cell in cells for text in _texts(cell) if VIETNAMESE.search(text)}
    known = {" ".join(text.split()) for text in texts if not parse_system_written_reason(text)} | NAMES
    return re.compile("|".join(map(re.escape, sorted(known, key=len, reverse=True))))


def _texts(cell: object) -> Iterator[str]:
    match cell:
        case str():
            yield cell
        case dict():
            for value in cell.values():
                yield from _texts(value)
        case list():
            for value in cell:
                yield from _texts(value)


class _Reader(HTMLParser):
    """Collects a page's text, except what is marked as Vietnamese and API requests and responses."""

    def __init__(self) -> None:
        super().__init__()
        self.texts: list[str] = []
        self._languages: list[str | None] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if tag not in VOID:
            self._languages.append("vi" if tag == "pre" else dict(attrs).get("lang"))

    def handle_endtag(self, tag: str) -> None:
        self._languages.pop()

    def handle_data(self, data: str) -> None:
        if "vi" not in self._languages:
            self.texts.append(data)
