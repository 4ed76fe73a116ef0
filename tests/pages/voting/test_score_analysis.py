"""A bloc reviews its criteria by a year's scores.

The tests start from the cases of tests/seed-data.md, where the round `2023.noi-chinh` is being scored by a table.
"""

from decimal import Decimal

import pytest

from suyton.domain.errors import NothingToDispute
from suyton.domain.round.requests import DisputeCheck
from suyton.domain.round.requests.score_sheets import AdoptScoreTable, AdoptSheets, CrossCheckSheet, SubmitSelfSheet
from suyton.domain.round.score_table import Criterion, FinalSheet, SheetLine
from suyton.domain.units.organisation import BlocYear
from tests.api.callers import read_problem, sign_in_client
from tests.pages.page_reading import read_page
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

POINTS = {"van-phong": (50, 28, 10), "thanh-tra": (55, 25, 10), "so-tu-phap": (40, 30, 10)}
HERE = "/rounds/2022.noi-chinh/criteria"


def lines(points, reason=""):
    """Build a sheet's lines from the points on the criteria A, B and C."""
    return tuple(SheetLine(code, Decimal(score), reason) for code, score in zip("ABC", points, strict=True))


@pytest.fixture(scope="module", autouse=True)
def adopted(populated):
    """Record a round of 2022 in the bloc `noi-chinh`, whose units scored `POINTS` on three criteria."""
    there = populated
    first, second, _ = POINTS
    there.database.organisation.save_bloc_year(
        BlocYear(
            bloc_id="noi-chinh", year=2022, leader_unit_id=first, deputy_unit_id=second, member_unit_ids=(*POINTS,)
        )
    )
    leader = there.actor(first)
    round_ = there.open_round("noi-chinh", 2022, first)
    criteria = tuple(Criterion(line.code, line.code, "", line.points) for line in lines((60, 30, 10)))
    for act in (
        AdoptScoreTable(leader, criteria, 0, Decimal(0)),
        *(SubmitSelfSheet(there.actor(unit), unit, 1, lines(own)) for unit, own in POINTS.items()),
        CrossCheckSheet(
            actor=leader, unit_id=second, by_unit_id=first, table_version=1, lines=lines((55, 24, 10), "Nộp chậm")
        ),
        DisputeCheck(there.actor(second), second, "Đã được gia hạn", "B"),
    ):
        round_ = there.record_request(round_, act)
    with pytest.raises(NothingToDispute):
        there.record_request(round_, DisputeCheck(there.actor(second), second, "Không khác", "A"))  # "No difference"
    there.record_request(round_, AdoptSheets(leader, 1, tuple(map(FinalSheet, POINTS))))


async def test_the_review_shows_each_criterions_effect_on_the_scores(visitor):
    parting, argued, alike = await (await sign_in_client(visitor, "thanh-tra")).read(HERE)
    assert [criterion["advice"] for criterion in (parting, argued, alike)] == ["keep", "change", "drop"]
    assert (parting["lowest"], parting["highest"], alike["moves"]) == ("40", "55", [])
    assert [(move["place"], move["without"]) for move in parting["moves"]] == [(1, 3), (3, 1)]
    texts = [remark["text"] for remark in argued["checked_otherwise"] + argued["argued"]]
    assert texts == ["Nộp chậm", "Đã được gia hạn"]
    assert read_problem(await (await sign_in_client(visitor, "so-y-te")).get(HERE)) == (404, "unknown")


@pytest.mark.completes("/rounds/{round_id}/criteria", status=200)
async def test_the_next_table_begins_from_the_review(visitor):
    review = (await open_as(visitor, "van-phong", HERE)).form("review_criteria")
    answer = await visitor.post(HERE, data=review.untouched | {"name:B": "Đúng hạn", "maximum:B": "40"})
    table = read_page(answer.text).form("adopt_score_table")
    assert table.action == "/rounds/2023.noi-chinh/score-table"
    rows = [(table.value(f"name:{nth}"), table.value(f"maximum:{nth}")) for nth in range(3)]
    assert rows == [("A", "60"), ("Đúng hạn", "40"), ("", "")]
