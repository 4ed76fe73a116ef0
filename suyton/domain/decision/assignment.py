"""The Chairman lets a vice-chairman sign for him, and takes it back. Both go into the book.

Only the Chairman may do either: the competence to decide is his alone
(Law 06/2022/QH15 Art. 79.4), so nobody else can lend it. Where he does it on paper, his office enters
that paper with its number, day and scan.
"""

from dataclasses import replace
from enum import StrEnum

from suyton.domain.authority import Assignment, PaperAssignment, Role
from suyton.domain.calendar import HANOI, check_future
from suyton.domain.errors import DayAhead, ReasonMissing
from suyton.domain.procedure import Act, Permit, Procedure, Scopes, Step, make_entry, row


class AssignmentStage(StrEnum):
    NEW = "new"
    GIVEN = "given"
    REVOKED = "revoked"


class AssignmentAct(StrEnum):
    GIVE = "assign"
    REVOKE = "revoke_assignment"
    ENTER = "enter_assignment"
    END = "end_entered_assignment"


_S = AssignmentStage
_A = AssignmentAct
_CHAIRMAN = (Role.CHAIRMAN,)
GIVEN, REVOKED = "chairman:assignment:given", "chairman:assignment:revoked"
"""The tags of the Chairman's own acts in the book."""
ENTERED, ENDED = "office:assignment:entered", "office:assignment:ended"
"""Those of his office, for what he has signed on paper."""
_OFFICE = (Role.RECORDS_CLERK, Role.STANDING_OFFICER)

# fmt: off
PROCEDURE: Procedure[AssignmentAct, AssignmentStage] = Procedure(
    "assignment",
    (
        row(_A.GIVE, {_S.NEW}, _S.GIVEN, _CHAIRMAN, GIVEN),
        row(_A.REVOKE, {_S.GIVEN}, _S.REVOKED, _CHAIRMAN, REVOKED, True),
        row(_A.ENTER, {_S.NEW}, _S.GIVEN, _OFFICE, ENTERED, back=_A.END),
        row(_A.END, {_S.GIVEN}, _S.REVOKED, _OFFICE, ENDED, True),
    ),
    binds=True,
)
# fmt: on


def chain_of(assignment_id: str) -> str:
    """The audit chain of one assignment."""
    return f"assignment:{assignment_id}"


def scopes(assignment: Assignment, standing_body_id: str = "") -> Scopes:
    """Where each role counts for this assignment."""
    return {
        Role.CHAIRMAN: assignment.province_id,
        Role.RECORDS_CLERK: assignment.province_id,
        Role.STANDING_OFFICER: standing_body_id,
    }


def give_assignment(assignment: Assignment, act: Act) -> Step[Assignment]:
    """The Chairman assigns, in his own name and for a time that is not over yet.

    Raises:
        NotAuthorised: the actor is not the Chairman of the province.
        DeadlineInPast: it would end before it begins, or has ended already.
    """
    permission = PROCEDURE.permit(_A.GIVE, _S.NEW, act.actor, scopes(assignment), act.at)
    if assignment.valid_to is not None:
        check_future(assignment.valid_to, max(act.at, assignment.valid_from))
    own = replace(assignment, chairman_id=act.actor.account_id)
    return _step(own, permission, act, AssignmentStage.NEW)


def enter_assignment(
    assignment: Assignment, paper: PaperAssignment, standing_body_id: str, act: Act
) -> Step[Assignment]:
    """The office enters what the Chairman has signed on paper, if need be after it has ended.

    Raises:
        NotAuthorised: the actor is neither of the standing body nor the records clerk.
        ReasonMissing: the decision has no number.
        DayAhead: it bears a day that is yet to come.
        DeadlineInPast: it would end before it begins.
    """
    where = scopes(assignment, standing_body_id)
    permission = PROCEDURE.permit(_A.ENTER, _S.NEW, act.actor, where, act.at)
    if not paper.number.strip():
        raise ReasonMissing(act=_A.ENTER.value)
    if paper.decided_on > act.at.astimezone(HANOI).date():
        raise DayAhead(day=f"{paper.decided_on:%d/%m/%Y}")
    if assignment.valid_to is not None:
        check_future(assignment.valid_to, assignment.valid_from)
    return _step(replace(assignment, paper=paper), permission, act, _S.NEW)


def is_ended_by_office(assignment: Assignment, act: Act) -> bool:
    """Whether the office ends what it has entered; the Chairman revokes any himself."""
    chairs = act.actor.holds(Role.CHAIRMAN, assignment.province_id, act.at)
    return assignment.paper is not None and not chairs


def revoke_assignment(
    assignment: Assignment, act: Act, standing_body_id: str = ""
) -> Step[Assignment]:
    """The Chairman ends the assignment now; or his office one that it has entered.

    Raises:
        NotAuthorised: the actor may not.
        ReasonMissing: they do not say why.
        WrongStage: it has already ended.
    """
    ended = assignment.valid_to is not None and assignment.valid_to <= act.at
    stage = AssignmentStage.REVOKED if ended else AssignmentStage.GIVEN
    what = _A.END if is_ended_by_office(assignment, act) else _A.REVOKE
    where = scopes(assignment, standing_body_id)
    permission = PROCEDURE.permit(what, stage, act.actor, where, act.at, act.reason)
    return _step(replace(assignment, valid_to=act.at), permission, act, stage)


def _step(
    after: Assignment,
    permission: Permit[AssignmentAct, AssignmentStage],
    act: Act,
    stage: AssignmentStage,
) -> Step[Assignment]:
    facts = {
        "signer": after.signer_id,
        "valid_from": after.valid_from.isoformat(),
        "valid_to": "" if after.valid_to is None else after.valid_to.isoformat(),
    }
    if after.paper:
        facts |= {"number": after.paper.number, "dated_on": after.paper.decided_on.isoformat()}
    entry = make_entry(
        permission,
        act,
        chain=chain_of(after.id),
        stage_from=stage,
        stage_to=permission.transition.to or stage,
        facts=facts,
    )
    return Step(after, entry)
