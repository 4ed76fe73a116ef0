"""A score table and its filled sheets: what is accepted, and how totals are computed.

`SCORE_TABLE` has the criteria I.1 (60 points, with evidence), I.2 (20.5) and II.1 (19.5). The bonuses T.1 (4) and T.2
(3) count at most 5 together, and P.1 deducts at most 5.
"""

from dataclasses import replace
from decimal import Decimal

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain import errors
from suyton.domain.round import score_table
from suyton.domain.round.score_table import CriterionKind, ScoreTable, SheetLine
from tests.domain.score_tables import FULL, SCORE_TABLE, build_complete_sheet, build_sheet, total_of


def test_a_table_whose_points_make_the_packs_maximum_is_taken():
    score_table.check_score_table(SCORE_TABLE, score_maximum=100)
    assert SCORE_TABLE.total_maximum == 100 + SCORE_TABLE.bonus_maximum


def with_criterion_changed(place: int, **fields: object) -> ScoreTable:
    criteria = list(SCORE_TABLE.criteria)
    criteria[place] = replace(criteria[place], **fields)  # type: ignore[arg-type]
    return replace(SCORE_TABLE, criteria=tuple(criteria))


@pytest.mark.parametrize("kind", [CriterionKind.BONUS, CriterionKind.DEDUCTION])
def test_bonuses_and_deductions_do_not_count_towards_the_maximum(kind):
    extra = score_table.Criterion(code="X.1", name="Thêm", group="X", maximum=Decimal(4), kind=kind)
    score_table.check_score_table(replace(SCORE_TABLE, criteria=(*SCORE_TABLE.criteria, extra)), score_maximum=100)

    as_points = replace(extra, kind=CriterionKind.POINTS)
    with pytest.raises(errors.TableSumWrong) as wrong:
        score_table.check_score_table(
            replace(SCORE_TABLE, criteria=(*SCORE_TABLE.criteria, as_points)), score_maximum=100
        )
    assert wrong.value.facts == {"total": "104.0", "maximum": "100"}


@pytest.mark.parametrize(
    ("place", "fields", "field"),
    [
        (0, {"code": " "}, "code"),
        (0, {"code": "I.2"}, "code"),
        (1, {"name": ""}, "name"),
        (2, {"maximum": Decimal(0)}, "maximum"),
        (2, {"maximum": Decimal("-1")}, "maximum"),
        (2, {"maximum": Decimal("19.55")}, "maximum"),
        (2, {"maximum": Decimal("NaN")}, "maximum"),
        (2, {"maximum": Decimal("1E+30")}, "maximum"),
    ],
)
def test_a_faulty_criterion_is_named_with_its_field(place, fields, field):
    table = with_criterion_changed(place, **fields)
    with pytest.raises(errors.CriterionFaulty) as faulty:
        score_table.check_score_table(table, score_maximum=100)
    assert faulty.value.facts["field"] == field
    assert faulty.value.facts["criterion"] == str(fields.get("code", table.criteria[place].code))


@pytest.mark.parametrize(
    ("fields", "field"),
    [
        ({"criteria": ()}, "criteria"),
        ({"criteria": SCORE_TABLE.criteria * 40}, "criteria"),
        ({"decimals": 4}, "decimals"),
        ({"decimals": -1}, "decimals"),
        ({"bonus_maximum": Decimal("-0.5")}, "bonus_maximum"),
    ],
)
def test_a_table_out_of_bounds_is_refused(fields, field):
    with pytest.raises(errors.TableFaulty) as faulty:
        score_table.check_score_table(replace(SCORE_TABLE, **fields), score_maximum=100)  # type: ignore[arg-type]
    assert faulty.value.facts["field"] == field


def test_every_error_of_a_sheet_is_reported_with_its_criterion():
    lines = build_sheet({"I.1": "60.5", "I.2": "1.25", "X": "1", "T.1": "-1", "T.2": "1"})
    twice = (*lines, SheetLine("T.2", Decimal(1)))
    reported = [(type(error), error.facts["criterion"]) for error in score_table.find_sheet_errors(SCORE_TABLE, twice)]
    assert reported == [
        (errors.CriterionUnknown, "X"),
        (errors.CriterionUnknown, "T.2"),
        (errors.PointsOutOfRange, "I.1"),
        (errors.PointsOutOfRange, "I.2"),
        (errors.PointsOutOfRange, "T.1"),
        (errors.CriterionMissing, "II.1"),
    ]


@pytest.mark.parametrize("given_", ["NaN", "Infinity", "-0.1", "1E+40", "0." + "0" * 40 + "1"])
def test_invalid_points_are_refused_and_never_rounded(given_):
    (error,) = score_table.find_sheet_errors(SCORE_TABLE, build_sheet(FULL | {"T.1": given_}))
    assert isinstance(error, errors.PointsOutOfRange)
    assert error.facts["maximum"] == "4"


def test_bonuses_and_deductions_left_out_count_nothing():
    assert [line.code for line in build_complete_sheet()] == [criterion.code for criterion in SCORE_TABLE.criteria]
    assert total_of(build_complete_sheet()) == 100


def test_bonuses_count_up_to_the_tables_cap_and_deductions_are_taken_away():
    assert total_of(build_complete_sheet(FULL | {"T.1": "4", "T.2": "3", "P.1": "1.5"})) == Decimal("103.5")


def test_a_total_never_falls_below_nothing():
    assert total_of(build_complete_sheet({"I.1": "1", "I.2": "0", "II.1": "0", "P.1": "5"})) == 0


def test_evidence_is_required_only_where_the_table_asks_and_points_are_claimed():
    bare = tuple(replace(line, evidence=()) for line in build_sheet())
    (error,) = score_table.find_missing_evidence(SCORE_TABLE, bare)
    assert isinstance(error, errors.EvidenceMissing)
    assert error.facts == {"criterion": "I.1"}
    nothing = tuple(replace(line, evidence=()) for line in build_sheet(FULL | {"I.1": "0"}))
    assert not list(score_table.find_missing_evidence(SCORE_TABLE, nothing))


def test_each_change_has_its_reason_beside_its_criterion():
    before = [line.points for line in build_complete_sheet()]
    lower = FULL | {"I.2": "19", "P.1": "1"}
    with pytest.raises(errors.CriterionUnexplained) as bare:
        score_table.describe_point_changes(SCORE_TABLE, before, build_complete_sheet(lower, {"I.2": "x"}), "Sở Y tế")
    assert bare.value.facts == {"unit": "Sở Y tế", "criterion": "P.1", "before": "0.0", "after": "1.0"}
    described = score_table.describe_point_changes(
        SCORE_TABLE, before, build_complete_sheet(lower, {"I.2": "a", "P.1": "b"}), "Sở Y tế"
    )
    assert described == {"I.2": "20.5 → 19.0: a", "P.1": "0.0 → 1.0: b"}


def test_the_hash_of_a_sheet_covers_all_its_content():
    sheet = score_table.ScoreSheet(score_table.SheetKind.SELF, "a", "a", table_version=1, lines=build_complete_sheet())
    same = replace(sheet, lines=build_complete_sheet({"II.1": "19.50"} | FULL))
    assert sheet.sha256 == same.sha256
    others = [
        replace(sheet, unit_id="b"),
        replace(sheet, kind=score_table.SheetKind.CROSS),
        replace(sheet, table_version=2),
        replace(sheet, lines=(replace(sheet.lines[0], reason="vì"), *sheet.lines[1:])),
        replace(sheet, lines=(replace(sheet.lines[0], evidence=()), *sheet.lines[1:])),
        replace(sheet, lines=(replace(sheet.lines[0], points=Decimal("59.9")), *sheet.lines[1:])),
    ]
    assert len({sheet_.sha256 for sheet_ in (sheet, *others)}) == 1 + len(others)


def tables() -> st.SearchStrategy[ScoreTable]:
    criterion = st.tuples(st.sampled_from(CriterionKind), st.decimals("0.1", 50, places=1), st.booleans())
    return st.builds(
        lambda rows, bonus: ScoreTable(
            tuple(
                score_table.Criterion(
                    code=f"C.{number}", name="n", group="g", maximum=maximum, kind=kind, evidence=evidence
                )
                for number, (kind, maximum, evidence) in enumerate(rows)
            ),
            decimals=1,
            bonus_maximum=bonus,
            version=1,
        ),
        st.lists(criterion, min_size=1, max_size=12),
        st.decimals(0, 20, places=1),
    )


@st.composite
def draw_table_and_sheet(draw: st.DrawFn) -> tuple[ScoreTable, tuple[SheetLine, ...]]:
    table = draw(tables())
    lines = tuple(
        SheetLine(criterion.code, draw(st.decimals(0, criterion.maximum, places=table.decimals)))
        for criterion in table.criteria
    )
    return table, lines


@pytest.mark.slow
@given(draw_table_and_sheet())
def test_the_total_is_the_sum_by_kind(drawn):
    table, lines = drawn
    kind_of = {criterion.code: criterion.kind for criterion in table.criteria}
    cents = dict.fromkeys(CriterionKind, 0)
    for line in lines:
        cents[kind_of[line.code]] += int(line.points * 10)
    bonus = min(cents[CriterionKind.BONUS], int(table.bonus_maximum * 10))
    expected = max(0, cents[CriterionKind.POINTS] + bonus - cents[CriterionKind.DEDUCTION])
    total = total_of(score_table.validate_and_fill_sheet(table, lines), table)
    assert total * 10 == expected
    assert total <= table.total_maximum


@pytest.mark.slow
@given(draw_table_and_sheet(), st.randoms())
def test_the_order_in_which_lines_are_sent_changes_nothing(drawn, random):
    table, lines = drawn
    shuffled = list(lines)
    random.shuffle(shuffled)  # type: ignore[attr-defined]
    assert score_table.validate_and_fill_sheet(table, shuffled) == score_table.validate_and_fill_sheet(table, lines)
