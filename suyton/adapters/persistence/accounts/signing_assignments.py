"""Revocations and notices for signing authority that the office enters from paper."""

from collections.abc import Iterator

from sqlalchemy import literal, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.organisation import AssignmentRow
from suyton.domain.decision.signing_assignments import ENDED, ENTERED, REVOKED, RevokedAssignment
from suyton.domain.procedure import Step
from suyton.domain.roles_and_permissions import Assignment, Role
from suyton.domain.working_days import to_local_date
from suyton.ports import Notice

_NOTICE_CODES_BY_TAG = {ENTERED: "assignment_entered", ENDED: "assignment_ended"}


def lock_assignments_of_signer(session: Session, assignment_id: str) -> dict[str, AssignmentRow]:
    """Lock an assignment and all others of its signer in its province, and return them by id."""
    signer_query = select(AssignmentRow.signer_id, AssignmentRow.province_id).filter_by(id=assignment_id)
    if (signer := session.execute(signer_query).first()) is None:
        return {}
    query = select(AssignmentRow).filter_by(signer_id=signer.signer_id, province_id=signer.province_id)
    return {row.id: row for row in session.scalars(query.order_by(AssignmentRow.id).with_for_update())}


def list_revoked_assignments(session: Session, signer_id: str, province_id: str) -> list[RevokedAssignment]:
    """List this signer's assignments that the Chairman has revoked, the latest first."""
    query = (
        select(AssignmentRow, EntryRow.at)
        .join(EntryRow, EntryRow.chain == literal("assignment:").concat(AssignmentRow.id))
        .where(AssignmentRow.signer_id == signer_id, AssignmentRow.province_id == province_id)
        .where(EntryRow.tag == REVOKED)
        .order_by(EntryRow.at.desc())
    )
    return [RevokedAssignment(from_row(row, Assignment), to_local_date(at)) for row, at in session.execute(query)]


def build_assignment_notices(step: Step[Assignment], signer_name: str) -> Iterator[Notice]:
    """Yield notices to the Chairman and the signer of an assignment entered or ended from paper."""
    assignment = step.state
    entry = step.entry
    if entry.tag not in _NOTICE_CODES_BY_TAG:
        return

    params = {name: entry.facts[name] for name in ("number", "valid_from", "valid_to")}
    params |= {"by": entry.account_name, "signer": signer_name, "reason": entry.reason}
    for role, account_id in ((Role.CHAIRMAN, ""), (Role.VICE_CHAIRMAN, assignment.signer_id)):
        yield Notice(
            key=f"{entry.chain}:{entry.key}:{role.value}",
            role=role,
            scope_id=assignment.province_id,
            subject=entry.chain,
            code=_NOTICE_CODES_BY_TAG[entry.tag],
            at=entry.at,
            account_id=account_id,
            facts=params,
        )
