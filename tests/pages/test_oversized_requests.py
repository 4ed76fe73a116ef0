"""What no person would type or ask is refused or cut short, and costs nobody else their time.

The tests start from the cases of tests/seed-data.md, where the round `2024.kinh-te` is voting, the decision `d-0` is
issued as 01/QĐ-UBND, and the draft `d-1` awaits its signature.
"""

import pytest

from api.pages.base.form_parsing import MAX_DRAFT_CHARS
from suyton.adapters.persistence.accounts.user_data import MAX_BOOKMARKS
from tests.pages.page_reading import fetch_csrf_token, open_page
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

OWN = "2024.kinh-te.so-xay-dung.provincial_certificate_of_merit"
LONG = "a" * 60_000


@pytest.mark.parametrize(
    "address",
    [
        f"/nowhere/{LONG}",
        f"/search?q={LONG}",
        f"/units?q={LONG}",
        "/nominations?due=9999-12",
        "/nominations?due=-9999-12",
        "/decisions?year=9999",
        "/history?year=9999",
        f"/events?case=nomination:x@{'9' * 5000}",
    ],
    ids=lambda address: address[:20],
)
async def test_extreme_urls_are_handled(visitor, address):
    await sign_in(visitor, "so-noi-vu")
    assert (await visitor.get(address)).status_code in {200, 404}


async def test_an_oversized_draft_is_refused(visitor):
    await sign_in(visitor, "so-xay-dung")
    here = f"/nominations/{OWN}"
    typed = {**(await open_page(visitor, here)).form("withdraw").fields, "review": "keep"}
    saved = await visitor.post(f"{here}/acts/withdraw", data={**typed, "reason": "x"})
    assert saved.status_code == 303
    for more in ({"reason": "x" * MAX_DRAFT_CHARS}, {"act": "x" * 3000}):
        refused = await visitor.post(f"{here}/acts/withdraw", data={**typed, **more})
        assert refused.status_code == 422


async def test_bookmarks_are_limited_in_length_and_number_and_all_saved_ones_are_shown(visitor):
    await sign_in(visitor, "so-tai-chinh")
    typed = {"csrf": await fetch_csrf_token(visitor), "name": "x"}
    assert (await visitor.post("/links", data={**typed, "address": f"/{LONG}"})).status_code == 422
    for number in range(MAX_BOOKMARKS):
        saved = await visitor.post("/links", data={**typed, "address": f"/search?q={number}"})
        assert saved.status_code == 303
    assert (await visitor.post("/links", data={**typed, "address": "/units"})).status_code == 422
    again = await visitor.post("/links", data={**typed, "address": "/search?q=1", "name": "y"})
    assert again.status_code == 303, "renaming a bookmark needs no room"
    shown = {link for link in (await open_page(visitor, "/links")).links if link.startswith("/search?q=")}
    assert shown == {f"/search?q={number}" for number in range(MAX_BOOKMARKS)}
