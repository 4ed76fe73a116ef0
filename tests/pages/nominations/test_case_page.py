"""The page of one nomination: its parts, its papers, and what it says to each reader.

The tests start from the cases of tests/seed-data.md, where the round `2023.vhxh` is reported, the round `2024.vhxh` is
being scored, the flag of `ban-dan-toc` (Ban Dân tộc) for 2023 is awarded, the nomination of `so-y-te` is returned, and
the nomination of `so-van-hoa` is in appraisal.
"""

import io
import re
from datetime import UTC, datetime

import pytest
from PIL import Image

from api.pages.base.context import PageContext
from api.pages.nominations.nomination_view import NominationView
from suyton.domain.errors import CharacterUnprintable
from suyton.domain.roles_and_permissions import Role
from suyton.domain.task import Task
from tests.factories.blanks import FLAG, MERIT
from tests.pages.nominations.case_pages import read_html_as
from tests.pages.page_reading import read_page
from tests.pages.signing_in import sign_in

AWARDED = f"/nominations/2023.vhxh.ban-dan-toc.{FLAG}"
RETURNED = f"/nominations/2023.vhxh.so-y-te.{MERIT}"


async def test_the_unit_reads_why_its_case_was_returned_and_gets_a_link_to_correct_the_dossier(visitor):
    page = read_page(await read_html_as(visitor, "so-y-te", RETURNED))
    assert "Thiếu xác nhận thuế" in page.text  # the seeded reason of the return: "No tax confirmation"
    assert page.form("resubmit").action == f"{RETURNED}/acts/resubmit"


@pytest.mark.parametrize(
    ("part", "expected"),
    [
        ("scores", ("95,5", "xếp thứ 3/10")),  # "ranked 3rd of 10"
        ("votes", ("10/10 đồng ý", "13/15 đồng ý")),  # "10/10 in favour", "13/15 in favour"
        # In English: "Passed appraisal", "under the rules in force"
        ("history", ("Thẩm định đạt", ", áp dụng quy định có hiệu lực")),
    ],
)
async def test_each_part_of_a_case_has_its_url(visitor, part, expected):
    page = read_page(await read_html_as(visitor, "kiem-toan", f"{AWARDED}/{part}"))
    assert f"{AWARDED}/{part}" in page.links
    assert [text for text in expected if text not in page.text] == []


async def test_only_the_central_bodies_read_the_councils_count(visitor):
    page_text = await read_html_as(visitor, "ban-dan-toc", f"{AWARDED}/votes")
    assert "10/10 đồng ý" in page_text  # "10/10 in favour"
    assert "13/15" not in page_text


@pytest.mark.slow
async def test_an_uploaded_file_is_shown_as_a_rendered_picture_and_served_only_as_a_download(visitor, app, populated):
    scan = io.BytesIO()
    Image.new("RGB", (300, 400), "white").save(scan, "JPEG")
    scan.seek(0)
    paper = app.state.container.store.put(scan, "image/jpeg", "anh.jpg", "other")
    officer = populated.actor("ban-dan-toc").account_id
    populated.database.uploads.record_upload(paper, officer, "ảnh.jpg", populated.now)
    await sign_in(visitor, "ban-dan-toc")
    seen = await visitor.get(f"/papers/{paper.sha256}?page=1")
    assert seen.headers["content-type"] == "image/png"
    assert (await visitor.get(f"/papers/{paper.sha256}?page=2")).status_code == 404
    download = await visitor.get(f"/papers/{paper.sha256}")
    assert download.headers["content-disposition"].startswith("attachment")
    await sign_in(visitor, "so-cong-thuong")
    assert (await visitor.get(f"/papers/{paper.sha256}?page=1")).status_code == 404


async def test_a_paper_that_cannot_be_opened_leaves_the_page_whole(visitor):
    page = read_page(await read_html_as(visitor, "so-noi-vu", RETURNED))
    handed_in = next(link for link in page.links if link.startswith(f"{RETURNED}?paper=abab"))
    # In English: "cannot be opened for viewing"
    assert "không mở được để xem" in await read_html_as(visitor, "so-noi-vu", handed_in)


async def test_a_paper_that_cannot_be_rendered_leaves_the_page_whole(visitor, app, monkeypatch):
    def refuse(*_: object) -> None:
        raise CharacterUnprintable(sign="🎉")

    monkeypatch.setattr(app.state.container.paper_sources.renderer, "render", refuse)
    page = await read_html_as(visitor, "so-y-te", f"{RETURNED}?paper=achievement_report")
    assert "Không in được ký tự “🎉”" in page  # "The character cannot be printed"
    assert read_page(page).form("resubmit").action == f"{RETURNED}/acts/resubmit"


async def test_a_units_case_page_hides_the_tasks_of_others(visitor, monkeypatch):
    round_ = "round:2024.vhxh"
    since = datetime(2024, 11, 1, tzinfo=UTC)
    others = (
        Task(
            subject=round_,
            act="cross_check_score",
            role=Role.UNIT_OFFICER,
            scope_id="ban-dan-toc",
            since=since,
            title="Sở Y tế",
        ),
        Task(
            subject=round_,
            act="submit_self_score",
            role=Role.UNIT_OFFICER,
            scope_id="so-y-te",
            since=since,
            title="Khối",
        ),  # "Bloc"
    )
    monkeypatch.setattr("api.pages.nominations.nomination_view.list_nomination_and_parent_tasks", lambda *_: others)
    monkeypatch.setattr(PageContext, "list_tasks_for_same_acts", lambda *_: others)
    page = await read_html_as(visitor, "ban-dan-toc", f"/nominations/2024.vhxh.ban-dan-toc.{FLAG}")
    assert "Chấm chéo" not in page  # "Cross-check"
    assert "Sở Y tế" not in page
    assert "Đơn vị chưa phải làm gì" in page  # "The unit has nothing to do yet"


async def test_a_case_page_claims_nothing_that_is_not_recorded(visitor):
    url = f"/nominations/2023.vhxh.so-van-hoa.{MERIT}"
    await sign_in(visitor, "so-van-hoa")
    html = (await visitor.get(f"{url}/eligibility")).text
    # In English: "an inspection or a verification"
    hold = next(line for line in html.split("<li>") if "thanh tra hay xác minh" in line)
    assert "không ghi nhận" in hold  # "not recorded"
    assert "#i-yes" not in hold
    assert re.search(r"<strong>Thẩm định</strong><span[^>]*>hạn \d", html)  # "Appraisal, due …"
    assert "chưa đối chiếu với văn bản" not in html  # "not checked against the text"
    assert "chưa đối chiếu văn bản" not in (await visitor.get(f"{url}/history")).text  # "not checked against the text"


async def test_a_unit_that_owes_a_self_score_is_not_shown_as_holding_the_case(visitor, monkeypatch):
    task = Task(
        subject="round:2023.vhxh",
        act="submit_score",
        role=Role.UNIT_OFFICER,
        scope_id="so-van-hoa",
        since=datetime.now(UTC),
    )
    monkeypatch.setattr(NominationView, "user_tasks", [task])
    await sign_in(visitor, "so-van-hoa")
    page = await visitor.get(f"/nominations/2023.vhxh.so-van-hoa.{MERIT}")
    assert (page.status_code, "chờ tôi xử lý" in page.text) == (200, False)  # "waiting for me"
