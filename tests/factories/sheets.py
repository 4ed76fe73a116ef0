"""A bloc's table of criteria, and its units' score sheets."""

from collections.abc import Mapping
from decimal import Decimal

from suyton.domain.documents import DocumentReference
from suyton.domain.round.score_table import Criterion, CriterionKind, ScoreTable, SheetLine

FIVE_CRITERIA_TABLE = ScoreTable(
    criteria=(
        Criterion("I.1", "Nhiệm vụ chuyên môn", "I", Decimal(60), evidence=True),
        Criterion("I.2", "Xây dựng Đảng", "I", Decimal(20)),
        Criterion("II.1", "Cải cách hành chính", "II", Decimal(20)),
        Criterion(code="T.1", name="Khen thưởng cấp Nhà nước", group="T", maximum=Decimal(5), kind=CriterionKind.BONUS),
        Criterion(code="P.1", name="Báo cáo chậm", group="P", maximum=Decimal(5), kind=CriterionKind.DEDUCTION),
    ),
    decimals=1,
    bonus_maximum=Decimal(5),
)
"""Three criteria worth 100 points (I.1: 60, with evidence; I.2 and II.1: 20), a bonus T.1 and a deduction P.1."""
PROOF = DocumentReference(
    sha256="e" * 64, size=1200, media_type="application/pdf", name="minh-chung.pdf", kind="evidence"
)


def build_sheet_lines(points: Mapping[str, str], reasons: Mapping[str, str] | None = None) -> tuple[SheetLine, ...]:
    """Build sheet lines with these points, and attach evidence where the criterion requires it."""
    reason_by_code = reasons or {}
    return tuple(
        SheetLine(code, Decimal(score), reason_by_code.get(code, ""), (PROOF,) if code == "I.1" else ())
        for code, score in points.items()
    )


def build_self_score(place: int) -> dict[str, str]:
    """Return the self-score of the unit at this index: one point less than the previous unit's."""
    return {"I.1": str(58 - place), "I.2": "20", "II.1": "20", "T.1": "1"}
