"""Who drafted a decision, and the check that somebody else signs it."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.domain.decision.decision import (
    ENTRY_CORRECTED,
    PROCEDURE,
    Decision,
    DecisionAct,
    check_not_drafted_by_signer,
)
from suyton.domain.procedure import Step

_A = DecisionAct
_SIGNER_TAGS = {
    row.tag for row in PROCEDURE.transitions if row.act in {_A.REASSIGN, _A.SIGN, _A.HAND_IN, _A.ISSUE_ON_PAPER}
}


def find_drafter_account_id(session: Session, chain: str) -> str:
    """Find the account that made a decision's first audit entry."""
    return session.scalar(select(EntryRow.account_id).filter_by(chain=chain, sequence=1)) or ""


def check_signer_is_not_drafter(session: Session, step: Step[Decision], before: Decision) -> None:
    """Raise DrafterCannotSign if the drafter signs or is made signer; other acts pass, so it can be fixed."""
    after, tag = step.state, step.entry.tag
    if tag in _SIGNER_TAGS or (tag == ENTRY_CORRECTED and after.signer_id != before.signer_id):
        check_not_drafted_by_signer(after, find_drafter_account_id(session, after.chain))
