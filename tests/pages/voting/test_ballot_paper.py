"""What a ballot paper tells a voter about the vote."""

import httpx
import pytest

from api.services.queries import case_summaries
from tests.pages.signing_in import open_as
from tests.support.hall import open_hall

STANDARD_CITATION = "Đã hoàn thành xuất sắc nhiệm vụ năm 2023"


@pytest.mark.slow
async def test_a_paper_says_who_wins_with_how_many_votes_and_leaves_the_rest_to_its_review(
    sqlite_database, tmp_path, monkeypatch
):
    monkeypatch.setattr(case_summaries, "_find_proposed_merit", lambda *_: STANDARD_CITATION)
    hall = await open_hall(sqlite_database, tmp_path)
    async with httpx.AsyncClient(transport=httpx.ASGITransport(hall.app), base_url="http://test") as voter:
        words = (await open_as(voter, "so-y-te", hall.ballot_path)).words
    assert "bao nhiêu đề nghị cũng được. 2 đề nghị nhiều phiếu nhất được chọn. Mỗi đề nghị cần 5 trong 10" in words
    assert STANDARD_CITATION not in words
    assert "Xem lại phiếuBỏ phiếu kín" in words
