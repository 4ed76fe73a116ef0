"""What the grid of a round's scores refuses, and what it sends.

The tests start from the cases of tests/seed-data.md, where the round `2023.noi-chinh` is being scored by a table and
the round `2024.vhxh` is being scored. The acts of ``recording_visitor`` are only recorded, not executed. The login
`pho-khoi` is the bloc's leader in 2024.
"""

from decimal import Decimal

import pytest

from api.web.auth.authentication import LANGUAGE_COOKIE
from suyton.domain.round.score_table import FinalSheet, SheetLine
from tests.factories.populated import (
    LEADER_LOGIN,
    ROUND_WITH_TABLE,
    UNIT_WITH_CHECKED_SHEET,
    UNIT_WITH_FILLED_SHEET,
    UNIT_WITHOUT_SHEET,
)
from tests.pages.page_reading import open_page, read_page, submit_form
from tests.pages.signing_in import open_as, sign_in

FORM_URL = f"/rounds/{ROUND_WITH_TABLE}/scores?missing=1"  # missing=1 offers the adoption although scores are missing


@pytest.fixture(autouse=True)
def without_draft(populated):
    """Delete the draft that an earlier test has left by sending the form."""
    populated.database.form_drafts.delete_draft(LEADER_LOGIN, f"/rounds/{ROUND_WITH_TABLE}/scores", "adopt_scores")


@pytest.mark.parametrize(
    ("typed", "wrong"),
    [
        ({f"points:{UNIT_WITH_FILLED_SHEET}:I.2": "19"}, [f"reason:{UNIT_WITH_FILLED_SHEET}"]),
        ({f"points:{UNIT_WITH_FILLED_SHEET}:I.2": "mười"}, [f"points:{UNIT_WITH_FILLED_SHEET}:I.2"]),
        (
            {f"points:{UNIT_WITH_FILLED_SHEET}:I.2": "21", f"reason:{UNIT_WITH_FILLED_SHEET}": "Thưởng"},
            [f"points:{UNIT_WITH_FILLED_SHEET}:I.2"],
        ),
        (
            {f"points:{UNIT_WITH_FILLED_SHEET}:I.2": "19,25", f"reason:{UNIT_WITH_FILLED_SHEET}": "Trừ"},
            [f"points:{UNIT_WITH_FILLED_SHEET}:I.2"],
        ),
        (
            {f"points:{UNIT_WITHOUT_SHEET}:I.1": "50"},
            [f"points:{UNIT_WITHOUT_SHEET}:I.2", f"points:{UNIT_WITHOUT_SHEET}:II.1", f"reason:{UNIT_WITHOUT_SHEET}"],
        ),
        ({f"reason:{UNIT_WITHOUT_SHEET}": "Hội nghị chấm"}, [f"reason:{UNIT_WITHOUT_SHEET}"]),
    ],
)
async def test_a_refused_grid_keeps_what_was_typed_and_has_each_error_at_its_field(
    recording_visitor, recorded, typed, wrong
):
    answer = await submit_form(
        recording_visitor, (await open_as(recording_visitor, LEADER_LOGIN, FORM_URL)).form("adopt_scores"), typed
    )
    page = read_page(answer.text)
    assert (answer.status_code, bool(recorded.last)) == (422, False)
    assert typed.items() <= page.form("adopt_scores").given.items()
    assert {html_id for html_id in page.ids if html_id.endswith("-wrong")} == {
        f"adopt_scores-{field}-wrong" for field in wrong
    }


async def test_typing_the_standing_points_needs_no_reason(recording_visitor, recorded):
    form = (await open_as(recording_visitor, LEADER_LOGIN, FORM_URL)).form("adopt_scores")
    assert (
        await submit_form(recording_visitor, form, {f"points:{UNIT_WITH_CHECKED_SHEET}:I.1": "57,50"})
    ).status_code == 303
    assert recorded.last[1].finals == (
        FinalSheet(UNIT_WITH_CHECKED_SHEET, (SheetLine("I.1", Decimal("57.5")),)),
        FinalSheet(UNIT_WITH_FILLED_SHEET),
    )


async def test_the_totals_and_ranks_follow_what_is_typed(recording_visitor):
    form = (await open_as(recording_visitor, LEADER_LOGIN, FORM_URL)).form("adopt_scores")
    typed = form.given | {f"points:{UNIT_WITH_FILLED_SHEET}:I.1": "59", f"points:{UNIT_WITHOUT_SHEET}:I.1": "61"}
    sums = (await recording_visitor.post(f"/rounds/{ROUND_WITH_TABLE}/scores/sum", data=typed)).json()
    assert [
        sums[name]
        for name in (
            f"total:{UNIT_WITH_FILLED_SHEET}",
            f"rank:{UNIT_WITH_FILLED_SHEET}",
            f"rank:{UNIT_WITH_CHECKED_SHEET}",
        )
    ] == ["100", "1", "2"]
    assert sums["faults"] == {f"points:{UNIT_WITHOUT_SHEET}:I.1": "Hãy nhập từ 0 đến 60."}  # "Enter 0 to 60."


@pytest.mark.parametrize("points", ["188", "-1"])
async def test_a_unit_with_an_invalid_cell_has_no_total_and_no_rank(recording_visitor, points):
    form = (await open_as(recording_visitor, LEADER_LOGIN, FORM_URL)).form("adopt_scores")
    cell = f"points:{UNIT_WITH_FILLED_SHEET}:I.2"
    sums = (
        await recording_visitor.post(f"/rounds/{ROUND_WITH_TABLE}/scores/sum", data=form.given | {cell: points})
    ).json()
    assert [
        sums[name]
        for name in (
            f"total:{UNIT_WITH_FILLED_SHEET}",
            f"rank:{UNIT_WITH_FILLED_SHEET}",
            f"rank:{UNIT_WITH_CHECKED_SHEET}",
        )
    ] == ["–", "–", "1"]
    assert [*sums["faults"]] == [cell]


def test_a_unit_is_told_its_one_reason_once():
    lines = tuple(SheetLine(code, Decimal(1), "Báo cáo chậm") for code in "AB")
    assert FinalSheet(UNIT_WITH_FILLED_SHEET, lines, "Báo cáo chậm").explained == "Báo cáo chậm"


async def test_a_round_without_a_table_ticks_no_table_and_counts_no_differences(visitor):
    await sign_in(visitor, "pho-khoi")
    visitor.cookies.set(LANGUAGE_COOKIE, "en")
    # missing=1 offers the adoption although scores are missing
    words = (await open_page(visitor, "/rounds/2024.vhxh/scores?missing=1")).words
    assert [text for text in ("Score table", "0 differences", "Adopt the scores") if text in words] == [
        "Adopt the scores"
    ]
