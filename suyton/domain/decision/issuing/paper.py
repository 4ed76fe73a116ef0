"""The date and the files of a decision's paper, and whether it is published."""

from dataclasses import replace
from datetime import date
from enum import StrEnum

from suyton.domain.decision.procedure import DecisionAct
from suyton.domain.decision.state import (
    Decision,
    DecisionKind,
    require_permission,
)
from suyton.domain.documents import DocumentReference
from suyton.domain.procedure import Act, Step, build_case_step
from suyton.domain.working_days import to_local_date


def get_decision_date(decision: Decision) -> date:
    """Return the date on the decision's paper or, for an older decision without one, its signing date."""
    return decision.dated_on or get_signing_date(decision)


def get_signing_date(decision: Decision) -> date:
    return to_local_date(decision.signed_at or decision.stage_since)


def is_published_by_default(decision: Decision, amended_decision: Decision | None) -> bool:
    """Return whether the clerk's forms propose to publish the decision.

    A cancellation prints its ground, and an amendment the names of a decision that may not be public.
    """
    if decision.kind is DecisionKind.CORRECT:
        return amended_decision is not None and amended_decision.is_public
    return decision.kind is DecisionKind.GRANT


class PaperStage(StrEnum):
    """The stage of a decision's file."""

    PREPARED = "prepared"
    SIGNED = "signed"
    NUMBERED = "numbered"
    ISSUED = "issued"


def map_files_by_stage(decision: Decision) -> dict[PaperStage, DocumentReference | None]:
    return {
        PaperStage.PREPARED: decision.paper,
        PaperStage.SIGNED: decision.signed_paper,
        PaperStage.NUMBERED: decision.numbered_paper,
        PaperStage.ISSUED: decision.issued_paper,
    }


def record_numbered_paper(decision: Decision, paper: DocumentReference, act: Act) -> Step[Decision]:
    permission = require_permission(decision, DecisionAct.FILL, act)
    after = replace(decision, numbered_paper=paper)
    return build_case_step(decision, after, permission, act, {"sha256": paper.sha256})
