"""A small score table, and sheets filled by it, for the domain's tests."""

from collections.abc import Iterable, Mapping
from decimal import Decimal

from suyton.domain.round.score_table import (
    Criterion,
    CriterionKind,
    ScoreTable,
    SheetLine,
    compute_total_score,
    validate_and_fill_sheet,
)
from tests.domain.cases import build_document

SCORE_TABLE = ScoreTable(
    criteria=(
        Criterion("I.1", "Nhiệm vụ chuyên môn", "I", Decimal(60), evidence=True),
        Criterion("I.2", "Xây dựng Đảng", "I", Decimal("20.5")),
        Criterion("II.1", "Cải cách hành chính", "II", Decimal("19.5")),
        Criterion(code="T.1", name="Khen thưởng cấp Nhà nước", group="T", maximum=Decimal(4), kind=CriterionKind.BONUS),
        Criterion(code="T.2", name="Mô hình mới", group="T", maximum=Decimal(3), kind=CriterionKind.BONUS),
        Criterion(code="P.1", name="Báo cáo chậm", group="P", maximum=Decimal(5), kind=CriterionKind.DEDUCTION),
    ),
    decimals=1,
    bonus_maximum=Decimal(5),
    version=1,
)
"""Three criteria worth 100 points (I.1: 60, with evidence; I.2: 20.5; II.1: 19.5), in steps of 0.1.

The bonuses T.1 (4) and T.2 (3) count at most 5 together, and the deduction P.1 is at most 5.
"""
FULL = {"I.1": "60", "I.2": "20.5", "II.1": "19.5"}
"""The maximum of each ordinary criterion, which makes 100 points."""


def build_sheet(points: Mapping[str, str] = FULL, reasons: Mapping[str, str] | None = None) -> tuple[SheetLine, ...]:
    """Build a sheet with these points, and evidence wherever it could be required."""
    reason_by_code = reasons or {}
    return tuple(
        SheetLine(code, Decimal(score), reason_by_code.get(code, ""), (build_document("evidence"),))
        for code, score in points.items()
    )


def build_complete_sheet(
    points: Mapping[str, str] = FULL, reasons: Mapping[str, str] | None = None
) -> tuple[SheetLine, ...]:
    """The sheet with a line for every criterion of the table."""
    return validate_and_fill_sheet(SCORE_TABLE, build_sheet(points, reasons))


def total_of(lines: Iterable[SheetLine], table: ScoreTable = SCORE_TABLE) -> Decimal:
    return compute_total_score(table, [line.points for line in lines])
