"""Who drafted a decision, and the check that somebody else signs it."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.domain.audit import Entry
from suyton.domain.decision.procedure import ENTRY_CORRECTED, PROCEDURE, DecisionAct
from suyton.domain.decision.signers import check_not_drafted_by_signer
from suyton.domain.decision.state import Decision
from suyton.domain.procedure import Step
from suyton.domain.roles_and_permissions import Author

_SIGNER_TAGS = {
    row.tag
    for row in PROCEDURE.transitions
    if row.act in {DecisionAct.REASSIGN, DecisionAct.SIGN, DecisionAct.HAND_IN, DecisionAct.ISSUE_ON_PAPER}
}


def find_drafter(session: Session, chain: str) -> Author:
    """Find the author of a decision's first audit entry."""
    row = session.scalar(select(EntryRow).filter_by(chain=chain, sequence=1))
    return from_row(row, Entry).author if row else Author("")


def check_signer_is_not_drafter(session: Session, step: Step[Decision], before: Decision) -> None:
    """Raise DrafterCannotSign if the drafter signs or is named as signer.

    All other acts are allowed, so that a draft whose signer is its drafter can still be fixed.
    """
    after = step.state
    tag = step.entry.tag
    if tag in _SIGNER_TAGS or (tag == ENTRY_CORRECTED and after.signer_id != before.signer_id):
        check_not_drafted_by_signer(after, find_drafter(session, after.chain))
