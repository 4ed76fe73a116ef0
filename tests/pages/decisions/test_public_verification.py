"""What anyone may check without signing in, and what is not disclosed.

The tests start from the cases of tests/seed-data.md, where the decision `d-0` is issued as 01/QĐ-UBND and the draft
`d-1` awaits its signature.
"""

import pytest

from suyton.services.rate_limits import PublicLimits, RateLimit
from tests.pages.page_reading import open_page, read_page

pytestmark = pytest.mark.slow

ISSUED = "7K3M9QXT24N0"
DRAFT = "7K3M9QXT24N1"
NOTHING = "7K3M9QXT24NZ"
API = "/api/v1"


async def test_the_code_of_an_issued_paper_shows_what_the_paper_says(visitor):
    page = await visitor.get(f"/verify/{ISSUED}")
    assert page.status_code == 200
    page_text = read_page(page.text).text
    assert "Ban Dân tộc" in page_text
    assert "01/QĐ-UBND" in page_text
    standing = (await visitor.get(f"{API}/verify/{ISSUED}")).json()
    assert standing["number"] == "01/QĐ-UBND"
    assert standing["recipients"] == ["Ban Dân tộc"]
    assert "nomination" not in str(standing)
    assert "set-cookie" not in page.headers
    assert page.headers["cache-control"] == "no-store"


@pytest.mark.parametrize("typed", ["7k3m-9qxt-24n0", "7K3M 9QXT 24NO", " 7k3m9qxt24no "])
async def test_a_verification_code_is_accepted_in_common_spellings(visitor, typed):
    answer = await visitor.get("/verify", params={"code": typed})
    assert (answer.status_code, answer.headers["location"]) == (303, f"/verify/{ISSUED}")


async def test_a_drafts_code_is_answered_as_unknown(visitor):
    pages = [await visitor.get(f"/verify/{code}") for code in (DRAFT, NOTHING)]
    assert [page.status_code for page in pages] == [404, 404]
    texts = [page.text.replace(DRAFT[-1], "").replace(NOTHING[-1], "") for page in pages]
    assert texts[0] == texts[1]
    answers = [(await visitor.get(f"{API}/verify/{code}")) for code in (DRAFT, NOTHING, "x" * 99)]
    assert {answer.status_code for answer in answers} == {404}


def test_the_repository_itself_gives_no_draft_by_its_code(populated):
    queries = populated.database.case_queries
    assert queries.get_decision("d-1").code == DRAFT
    assert [queries.find_issued_decision_by_code(code) for code in (DRAFT, NOTHING, "")] == [None, None, None]
    assert queries.find_issued_decision_by_code(ISSUED) == queries.get_decision("d-0")


async def test_an_unknown_file_is_reported_as_unknown(visitor):
    unknown_file = {"file": ("x.pdf", b"no PDF at all", "application/pdf")}
    answer = await visitor.post(f"{API}/verify", files=unknown_file)
    assert answer.status_code == 200
    checked = answer.json()
    assert (checked["stage"], checked["standing"]) == (None, None)
    assert checked["examination"]["readable"] is False
    page = await visitor.post("/verify", files=unknown_file)
    # In English: "This file is not in the province's register"
    assert "Tệp này không có trong sổ của tỉnh" in read_page(page.text).text


async def test_a_form_without_a_file_says_what_is_missing(visitor):
    page = await visitor.post("/verify", files={"other": ("", b"")})
    assert page.status_code == 422
    assert "Hãy chọn một tệp PDF" in read_page(page.text).text  # "Choose a PDF file"


async def test_what_was_published_is_listed_and_nothing_else(visitor):
    listed = (await visitor.get(f"{API}/published")).json()["items"]
    assert [decision["code"] for decision in listed] == [ISSUED]
    page = await open_page(visitor, "/published")
    assert f"/verify/{ISSUED}" in page.links
    assert (await visitor.get(f"{API}/published/{DRAFT}/paper")).status_code == 404


async def test_a_rate_limited_caller_learns_when_to_retry(visitor, app, monkeypatch):
    limits: PublicLimits = app.state.container.public_limits
    monkeypatch.setattr(limits.lookups, "consume_token", RateLimit(2, 60.0).consume_token)
    answers = [await visitor.get(f"{API}/verify/{ISSUED}") for _ in range(3)]
    assert [answer.status_code for answer in answers] == [200, 200, 429]
    assert int(answers[-1].headers["retry-after"]) == 60
    page = await visitor.get(f"/verify/{ISSUED}")
    assert (page.status_code, page.headers["retry-after"]) == (429, "60")
    assert "60 giây" in read_page(page.text).text  # "60 seconds"
