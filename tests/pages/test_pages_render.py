"""Every page, for everyone, in both languages: whole, named, linked and accessible.

The tests start from the cases of tests/seed-data.md.
"""

import re
from urllib.parse import urldefrag

import pytest

from suyton.demo.province_file import read_province_file
from suyton.demo.province_loading import BAC_KAN
from tests.pages.page_checks import LOGINS, check_page_is_whole
from tests.pages.page_reading import PageRead, read_page
from tests.pages.signing_in import open_as, sign_in

STARTS = ("/tasks", "/nominations", "/blocs", "/sittings", "/decisions", "/history", "/notices")
IN_ENGLISH = ("ban-dan-toc", "truong-khoi", "so-noi-vu", "thu-ky", "pho-chu-tich")
"""Together they are led to every kind of page; the others meet the same in fewer."""
WALKS = [*(("vi", login) for login in LOGINS), *(("en", login) for login in IN_ENGLISH)]
WALK_MARKS = {("vi", "ban-dan-toc"): (), ("en", "so-noi-vu"): pytest.mark.slow, ("vi", "thu-ky"): pytest.mark.slow}
"""The walks that run for each commit. The others are exhaustive."""
READ_ALONE = re.compile(r"^/nominations/[^/?]+(?=/(?:history|eligibility|scores|votes)$|\?)")
"""What a nomination tells beside its first page, which has all acts: it differs by sight alone."""
EVERY_TAB = ("ban-dan-toc", "so-cong-thuong", "y-kien-bao-hiem", "so-noi-vu")
"""One of each sight reads those of every case; the others read each once."""


def test_the_tested_logins_cover_every_role():
    officers = {officer.account.login: officer for officer in read_province_file(BAC_KAN).officers}
    walked = {held.role for login in LOGINS for held in officers[login].appointments}
    known = {held.role for officer in officers.values() for held in officer.appointments}
    assert walked == known


@pytest.mark.slow
@pytest.mark.longest
@pytest.mark.parametrize(
    ("language", "login"), [pytest.param(*walk, marks=WALK_MARKS.get(walk, pytest.mark.exhaustive)) for walk in WALKS]
)
async def test_every_linked_page_is_well_formed(visitor, login, language):
    visitor.cookies.set("language", language)
    await sign_in(visitor, login)
    seen: set[str] = set()
    waiting = list(STARTS)
    while waiting:
        url = waiting.pop()
        sort = sort_of(url, distinguish_cases=language == "vi" and login in EVERY_TAB)
        if sort in seen:
            continue
        seen.add(sort)
        answer = await visitor.get(url)
        if answer.status_code == 303:
            waiting.append(urldefrag(answer.headers["location"]).url)
            continue
        assert answer.status_code == 200, f"{url} for {login}: {answer.status_code}"
        assert f'<html lang="{language}">' in answer.text, url
        page = read_page(answer.text)
        check_page_is_whole(page, url)
        waiting.extend(link for link in own_pages(page) if not narrows_again(url, link))
    assert len(seen) > len(STARTS)


def own_pages(page: PageRead) -> list[str]:
    """Links to pages of this site; papers are files, and the front door leads back to the tasks.

    The pages of each pack are the same for everyone, and walked once in ``test_rules_pages``. `/docs` is Swagger UI.
    """
    plain = {urldefrag(link).url for link in page.links}
    return sorted(
        link
        for link in plain - {"", "/", "/docs"}
        if "/papers/" not in link
        and not link.startswith(("/rules/", "/api/"))
        and not re.match("/provinces/.+/(drafts/|archive/package)", link)
        and not re.search(r"\.(xlsx|csv|pdf|json)\b", link)
    )


def narrows_again(url: str, link: str) -> bool:
    """Return whether a link filters an already filtered list; such links are endless."""
    return "?" in url and url.partition("?")[0] == link.partition("?")[0]


def sort_of(url: str, *, distinguish_cases: bool) -> str:
    """Reduce a URL to its kind, so that a list filtered by each of ten blocs is visited once."""
    if not distinguish_cases:
        url = READ_ALONE.sub("/nominations/*", url)
    return re.sub(r"=[^&]*", "", url)


async def test_a_hidden_page_is_answered_as_not_found(visitor):
    await sign_in(visitor, "so-cong-thuong")
    for hidden in (
        "/nominations/2023.vhxh.ban-dan-toc.provincial_emulation_flag",
        "/rounds/2023.vhxh",
        "/ballots/2023.vhxh.b1",
        "/sittings/s-1",
        "/decisions/d-1",
        "/nominations/nothing",
    ):
        answer = await visitor.get(hidden, headers={"Accept": "text/html"})
        assert answer.status_code == 404, hidden
        assert read_page(answer.text).headings


async def test_a_page_requested_without_signing_in_leads_to_sign_in_and_back(visitor):
    answer = await visitor.get("/rounds/2024.vhxh")
    assert answer.status_code == 303
    assert answer.headers["location"] == "/sign-in?next=/rounds/2024.vhxh"
    answer = await sign_in(visitor, "ban-dan-toc", back="/rounds/2024.vhxh")
    assert answer.headers["location"] == "/rounds/2024.vhxh"


async def test_the_language_is_chosen_by_a_switch_and_remembered(visitor):
    assert "Đăng nhập" in (await visitor.get("/sign-in")).text  # "Sign in"
    answer = await visitor.post("/language", data={"language": "en", "next": "/sign-in"})
    assert answer.headers["location"] == "/sign-in"
    assert "Sign in" in (await visitor.get("/sign-in")).text


async def test_no_choice_of_a_secret_paper_stands_on_any_page(visitor):
    text = (await open_as(visitor, "kiem-toan", "/ballots/2024.kinh-te.b1")).text
    assert "1/4 đơn vị đã bỏ phiếu. Nhận phiếu đến " in text  # "1 of 4 units has voted. Votes are taken until"
    history = text[text.index("Lịch sử") :]  # "History"
    assert "Đồng ý" not in history  # "Agree"
