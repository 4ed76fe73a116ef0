"""Every view of a ballot shows who is awaited, and none shows a choice before the count.

The tests start from the cases of tests/seed-data.md, where the round `2024.kinh-te` is voting, the sitting `s-1` is
voting, and the sittings `s-3` to `s-6` vote item by item.
"""

import json
import re

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.rules.award_rules import VoteBy
from suyton.domain.sitting.requests import OpenItem
from tests.factories.blanks import FLAG
from tests.factories.populated import TO_REPORT
from tests.pages.page_reading import open_page, read_page, read_refresh_seconds
from tests.pages.signing_in import open_as, sign_in
from tests.support.in_process import build_app, open_http_client

pytestmark = pytest.mark.slow

BLOC_BALLOT = "/ballots/2024.kinh-te.b1"
COUNTED = {"tied", "concluded", "reported"}
# In English: "1 of 4 units has voted. Votes are taken until …"
AWAITED = r"1/4 đơn vị đã bỏ phiếu\. Nhận phiếu đến \d\d:\d\d (thứ \S+|Chủ Nhật) \d\d/\d\d/\d{4}\."


@pytest.mark.parametrize("address", [BLOC_BALLOT, f"{BLOC_BALLOT}/turnout", "/rounds/2024.kinh-te/ballots"])
async def test_the_bloc_reads_how_many_units_are_awaited_and_until_when(visitor, address):
    await sign_in(visitor, "so-xay-dung")  # has voted; whoever has not is shown the paper
    assert re.search(AWAITED, (await open_page(visitor, address)).words)


async def test_the_council_reads_how_many_members_are_awaited(visitor):
    page = await open_as(visitor, "thu-ky", "/sittings/s-1")
    # In English: "0 of 13 members have voted. Votes are taken until"
    assert "0/13 thành viên đã bỏ phiếu. Nhận phiếu đến " in page.words


async def test_the_live_page_reloads_and_has_no_ballot_paper(visitor):
    await sign_in(visitor, "so-cong-thuong")
    live = await visitor.get(f"{BLOC_BALLOT}/turnout")
    assert read_refresh_seconds(live) == 15
    assert "cast" not in read_page(live.text).acts
    # A paper being filled in is never taken from under its voter's hands.
    assert not read_refresh_seconds(await visitor.get(BLOC_BALLOT))


async def test_the_page_of_a_closed_ballot_does_not_reload(visitor):
    await sign_in(visitor, "truong-khoi")
    live = await visitor.get("/ballots/2023.vhxh.b1/turnout")
    assert not read_refresh_seconds(live)
    assert "Đã kết thúc bỏ phiếu" in read_page(live.text).text  # "Voting has ended"


async def test_the_turnout_does_not_exist_for_an_outsider(visitor):
    await sign_in(visitor, "so-cong-thuong")
    assert (await visitor.get("/ballots/2023.vhxh.b1/turnout")).status_code == 404
    assert (await visitor.get("/ballots/none/turnout")).status_code == 404


async def test_what_a_written_opinion_says_is_not_shown_while_the_box_is_open(visitor):
    page = (await open_as(visitor, "thu-ky", "/sittings/s-1")).words
    assert "nội dung được công bố khi kiểm phiếu" in page  # "the content is published at the count"
    assert not [opinion_text for opinion_text in ("Đồng ý", "Nhất trí") if opinion_text in page]  # "Agree"
    voting, counted = [(await open_page(visitor, f"/history?chain=sitting:s-{nth}")).words for nth in (1, 2)]
    vote = re.compile("(?<!sự )đồng ý", re.IGNORECASE)  # “sự đồng ý” is consent, among the filters
    assert not vote.search(voting)
    assert vote.search(counted)


@pytest.mark.parametrize(
    "path",
    [
        "/rounds/2024.kinh-te",
        "/ballots/2024.kinh-te.b1",
        "/ballots?owner=round:2024.kinh-te",
        "/ballots?owner=sitting:s-1",
        "/sittings/s-1",
        "/sittings",
        "/sittings/s-1/minutes",
        "/history?chain=ballot:2024.kinh-te.b1",
        "/history?chain=sitting:s-1",
    ],
)
async def test_no_answer_holds_a_choice_or_a_partial_total_while_the_box_is_open(visitor, path):
    await sign_in(visitor, "kiem-toan")
    answer = await visitor.get(f"/api/v1{path}")
    assert answer.status_code == 200, answer.text
    items = answer.json().get("items", [answer.json()])
    uncounted = [case for case in items if case.get("stage") not in COUNTED]
    assert uncounted
    for case in uncounted:
        assert not case.get("tally")
        # A text in quotes is a key or a value; of an answer without a tally neither is a choice.
        assert not set(re.findall(r'"([^"]*)"', json.dumps(case))) & {*Choice}


async def test_a_sitting_voted_item_by_item_leads_to_the_count_of_each(visitor):
    page = await open_as(visitor, "thu-ky", "/sittings/s-6")
    (url,) = [link for link in page.links if re.fullmatch(r"/ballots/s-6.*/count", link)]
    assert "Mọi điều đều khớp" in (await open_page(visitor, url)).words  # "Everything agrees"


async def test_the_ballot_says_that_its_count_waits_for_written_opinions(visitor, populated):
    ballot_id = populated.database.case_queries.get_sitting("s-1").ballot_id
    page = await open_as(visitor, "thu-ky", f"/ballots/{ballot_id}")
    # In English: "still awaiting written opinions (2 absent members"
    assert "còn chờ ý kiến bằng văn bản (2 thành viên vắng mặt" in page.words


async def test_the_open_item_has_its_number_on_the_agenda(registrar, tmp_path):
    round_ = registrar.database.case_queries.get_round("2023.vhxh")
    proposals = [registrar.record_proposal(round_, unit_id, FLAG) for unit_id in ("so-thong-tin", "so-khoa-hoc")]
    items = [registrar.appraise(registrar.record_system_acts(case, *TO_REPORT)) for case in proposals]
    sitting, _ = registrar.convene("s-9", items, vote_by=VoteBy.ITEM_BY_ITEM)
    last_item = OpenItem(registrar.actor("thu-ky"), sitting.agenda[-1].nomination_id)
    registrar.open_sitting_ballot(registrar.record_request(registrar.record_attendance(sitting), last_item))

    async with open_http_client(await build_app(registrar.database, tmp_path / "store")) as client:
        for path in ("/sittings/s-9", "/sittings/s-9/wall"):
            assert "Mục 2/2, đang bỏ phiếu" in (await open_as(client, "thu-ky", path)).words  # "Item 2 of 2"
