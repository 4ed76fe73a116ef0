"""The ranks of units, and the tie-breakers that a province may set for equal totals.

`SCORE_TABLE` has the criteria I.1 (60 points, with evidence), I.2 (20.5) and II.1 (19.5). The bonuses T.1 (4) and T.2
(3) count at most 5 together, and P.1 deducts at most 5.
"""

from collections.abc import Mapping
from dataclasses import replace
from decimal import Decimal

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain.round import scores
from suyton.domain.round.score_table import (
    KeptSheet,
    ScoreLine,
    group_units_by_rank,
    list_top_scoring_units,
    sort_by_adopted_score,
)
from suyton.domain.round.state import may_unit_be_candidate
from suyton.domain.rules.policies import EqualScores
from suyton.domain.rules.rulebook import Rulebook
from tests.domain.cases import FLAG, build_round, build_rulebook
from tests.domain.score_tables import SCORE_TABLE, build_complete_sheet, total_of

SHARED = build_rulebook()
BONUS = replace(SHARED, equal_scores=EqualScores.BONUS)
GROUP_II = replace(SHARED, equal_scores=EqualScores.GROUP, equal_scores_group="II")
PLAIN = {"I.1": "58", "I.2": "20", "II.1": "17"}
"""A total of 95 without bonus."""
BONUSED = {"I.1": "55", "I.2": "20", "II.1": "18", "T.1": "2"}
"""The same total, 2 of it bonus, and more in group II."""
LOWER = {"I.1": "50", "I.2": "20", "II.1": "19", "T.1": "3"}


def build_score_line(unit_id: str, points: Mapping[str, str]) -> ScoreLine:
    lines = build_complete_sheet(points)
    stored = KeptSheet("0" * 64, tuple(line.points for line in lines))
    return ScoreLine(unit_id, unit_id, final_score=total_of(lines), final_sheet=stored)


def assign_places(rules: Rulebook, *lines: ScoreLine) -> list[ScoreLine]:
    places = scores.rank_units_with_tie_break(lines, SCORE_TABLE, rules)
    return [replace(line, place=places.get(line.unit_id, 0)) for line in lines]


A = build_score_line("a", PLAIN)
B = build_score_line("b", BONUSED)
C = build_score_line("c", LOWER)
UNSCORED = ScoreLine("d", "d")


@pytest.mark.parametrize(
    ("rules", "places"),
    [
        (SHARED, {"a": 1, "b": 1, "c": 3}),
        (BONUS, {"b": 1, "a": 2, "c": 3}),
        (GROUP_II, {"b": 1, "a": 2, "c": 3}),
        (replace(GROUP_II, equal_scores_group="I"), {"a": 1, "b": 2, "c": 3}),
        (replace(GROUP_II, equal_scores_group="VII"), {"a": 1, "b": 1, "c": 3}),
        (replace(GROUP_II, equal_scores_group=""), {"a": 1, "b": 1, "c": 3}),
    ],
    ids=["shared", "bonus", "group II", "group I", "a group the table lacks", "no group"],
)
def test_equal_totals_are_parted_as_the_pack_says(rules, places):
    assert scores.rank_units_with_tie_break((A, B, C, UNSCORED), SCORE_TABLE, rules) == places


def test_a_bonus_breaks_a_tie_only_as_far_as_it_counts():
    small_bonus_line = build_score_line("a", {"I.1": "55", "I.2": "20", "II.1": "15", "T.1": "4", "T.2": "1"})
    large_bonus_line = build_score_line("b", {"I.1": "55", "I.2": "20", "II.1": "15", "T.1": "4", "T.2": "3"})
    assert (small_bonus_line.final_score, large_bonus_line.final_score) == (Decimal("95.0"), Decimal("95.0"))
    assert scores.rank_units_with_tie_break((small_bonus_line, large_bonus_line), SCORE_TABLE, BONUS) == {
        "a": 1,
        "b": 1,
    }


def test_the_places_decide_who_leads_and_who_may_stand_for_the_flag():
    shared = assign_places(SHARED, A, B, C, UNSCORED)
    parted = assign_places(BONUS, A, B, C, UNSCORED)
    assert list_top_scoring_units(shared) == {"a", "b"}
    assert list_top_scoring_units(parted) == {"b"}
    assert group_units_by_rank(shared) == (("a", "b"), ("c",))
    assert group_units_by_rank(parted) == (("b",), ("a",), ("c",))
    round_ = replace(build_round(), scores=tuple(parted))
    assert [unit for unit in ("a", "b", "d") if may_unit_be_candidate(round_, FLAG, unit, BONUS)] == ["b"]


points = st.fixed_dictionaries(
    {criterion.code: st.decimals(0, criterion.maximum, places=0).map(str) for criterion in SCORE_TABLE.criteria}
)
RULES = st.sampled_from([SHARED, BONUS, GROUP_II])


@pytest.mark.slow
@given(st.lists(points, min_size=1, max_size=8), RULES)
def test_the_ranking_is_a_total_order_that_no_higher_total_ever_loses(given_, rules):
    lines = assign_places(rules, *(build_score_line(f"u{n}", unit_points) for n, unit_points in enumerate(given_)))
    assert sorted(line.place for line in lines)[0] == 1
    for score_line in lines:
        better = [other for other in lines if other.place < score_line.place]
        assert len(better) == score_line.place - 1
        for other in lines:
            assert score_line.final_score is not None
            assert other.final_score is not None
            if score_line.final_score > other.final_score:
                assert score_line.place < other.place
    assert [line.place for line in sort_by_adopted_score(lines)] == sorted(line.place for line in lines)
    assert sum(map(len, group_units_by_rank(lines))) == len(lines)


@pytest.mark.slow
@given(st.lists(points, min_size=2, max_size=8), RULES, st.randoms())
def test_the_order_in_which_the_bloc_lists_its_units_decides_nothing(given_, rules, random):
    lines = [build_score_line(f"u{n}", unit_points) for n, unit_points in enumerate(given_)]
    before = scores.rank_units_with_tie_break(lines, SCORE_TABLE, rules)
    random.shuffle(lines)  # type: ignore[attr-defined]
    assert scores.rank_units_with_tie_break(lines, SCORE_TABLE, rules) == before
