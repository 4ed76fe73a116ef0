"""An issued decision, and later decisions that change it."""

from dataclasses import replace
from datetime import date

from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, DecisionKind
from tests.domain.cases import build_decision, build_document

ISSUED = replace(
    build_decision(DecisionStage.ISSUED),
    number="05/QĐ-UBND",
    dated_on=date(2024, 1, 5),
    code="7K3M9QXT24ND",
    issued_paper=build_document("issued"),
)
FIRST, SECOND = ISSUED.recipients
"""The two recipients of `ISSUED`, whose nominations are ``n1`` and ``n2``."""


def build_changing_decision(kind: DecisionKind, *names: str, stage: DecisionStage = DecisionStage.ISSUED) -> Decision:
    """Build a decision of this kind that names the given nominations of `ISSUED`."""
    named = tuple(recipient for recipient in ISSUED.recipients if recipient.nomination_id in names)
    return replace(ISSUED, id=f"d-{kind}", kind=kind, recipients=named, number="9/QĐ-UBND", stage=stage)
