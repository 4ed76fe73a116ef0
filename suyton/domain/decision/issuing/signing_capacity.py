"""In which capacity a decision is signed: by the Chairman, or for the Chairman under an assignment."""

from dataclasses import replace
from datetime import date, timedelta

from suyton.domain import errors
from suyton.domain.decision.state import (
    Decision,
    Signer,
)
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import Assignment, Role
from suyton.domain.working_days import end_of_day


def with_signing_capacity(decision: Decision, assignment: Assignment | None, act: Act) -> Decision:
    """Set whether the Chairman signs or an assigned vice-chairman; raise NoLiveAssignment if neither."""
    is_office_acting_for_chairman = act.actor.account_id != decision.signer_id and decision.signer_role is Role.CHAIRMAN
    if is_office_acting_for_chairman or act.actor.holds(Role.CHAIRMAN, decision.province_id, act.at):
        return replace(decision, capacity="chairman", assignment_id="")
    if assignment is None or not (assignment.is_live(act.at) and _is_assignment_for_signer(assignment, decision)):
        raise errors.NoLiveAssignment(signer=decision.signer_name)
    return replace(decision, capacity="for_the_chairman", assignment_id=assignment.id)


def with_signer(decision: Decision, signer: Signer) -> Decision:
    return replace(decision, signer_id=signer.account_id, signer_name=signer.name, signer_role=signer.role)


def with_paper_signer_and_capacity(
    decision: Decision, signer: Signer, assignment: Assignment | None, day: date
) -> Decision:
    """Set who signed on paper, and in which capacity.

    The paper has a date but no time, so any assignment valid at some time of that day counts.
    Raises NoLiveAssignment.
    """
    signed_decision = with_signer(decision, signer)
    if signer.account_id != decision.signer_id and decision.draft_signer is None:
        draft_signer = Signer(decision.signer_id, decision.signer_name, decision.signer_role)
        signed_decision = replace(signed_decision, draft_signer=draft_signer)

    if signer.role is Role.CHAIRMAN:
        return replace(signed_decision, capacity="chairman", assignment_id="")
    if assignment is None or not is_signer_assigned_on(assignment, signed_decision, day):
        raise errors.NoLiveAssignment(signer=signer.name, variant="on_day", day=day.isoformat())
    return replace(signed_decision, capacity="for_the_chairman", assignment_id=assignment.id)


def is_signer_assigned_on(assignment: Assignment, decision: Decision, day: date) -> bool:
    """Return whether the assignment covered the signer at any time of a day in Vietnam."""
    day_before = end_of_day(day - timedelta(days=1))
    return (
        _is_assignment_for_signer(assignment, decision)
        and not assignment.is_void
        and assignment.valid_from <= end_of_day(day)
        and (assignment.valid_to is None or day_before < assignment.valid_to)
    )


def _is_assignment_for_signer(assignment: Assignment, decision: Decision) -> bool:
    is_to_signer = assignment.signer_id == decision.signer_id
    return is_to_signer and assignment.province_id == decision.province_id
