"""Who may sign a decision, and who may act in its signer's place."""

from datetime import date, datetime

from suyton.domain import errors
from suyton.domain.decision.procedure import OFFICE_ROLES
from suyton.domain.decision.state import Decision, Signer
from suyton.domain.roles_and_permissions import Actor, Assignment, Author, Role
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.working_days import end_of_day, start_of_day


def get_current_signer(actor: Actor, province_id: str, at: datetime) -> Signer:
    """Return the actor as a signer; raise NoLiveAssignment unless they are Chairman or vice-chairman."""
    for role in (Role.CHAIRMAN, Role.VICE_CHAIRMAN):
        if actor.holds(role, province_id, at):
            return Signer(actor.account_id, actor.name, role)
    raise errors.NoLiveAssignment(signer=actor.name, variant="no_office")


def get_signer_on_date(actor: Actor, province_id: str, day: date) -> Signer:
    """Return the actor as a signer in the role held at any time that day, or raise NoLiveAssignment."""
    period = start_of_day(day), end_of_day(day)
    for role in (Role.CHAIRMAN, Role.VICE_CHAIRMAN):
        if actor.holds_during(role, province_id, *period):
            return Signer(actor.account_id, actor.name, role)
    raise errors.NoLiveAssignment(signer=actor.name, variant="no_office_on_day", day=day.isoformat())


def has_signer_left(signer: Actor, decision: Decision, day: date) -> bool:
    """Return whether the signer held their role at signing, but no longer holds it on ``day``."""
    role = decision.signer_role
    had_role = decision.signed_at is not None and signer.holds(role, decision.province_id, decision.signed_at)
    return had_role and not signer.holds_during(role, decision.province_id, start_of_day(day), end_of_day(day))


def check_signer_has_authority(signer: Signer, assignment: Assignment | None) -> None:
    """Raise NoLiveAssignment if the signer is a vice-chairman without an assignment. Checked at drafting too."""
    if signer.role is not Role.CHAIRMAN and assignment is None:
        raise errors.NoLiveAssignment(signer=signer.name)


def check_role_may_sign(role: Role, award_id: str, rulebook: Rulebook) -> None:
    """Raise OnlyChairmanMaySign if the rules do not let ``role`` sign this award for the Chairman."""
    if role is not Role.CHAIRMAN and role not in rulebook.award(award_id).signed_for_by:
        raise errors.OnlyChairmanMaySign()


def check_signer_or_chairman(decision: Decision, actor: Actor, role: Role) -> None:
    if role is not Role.CHAIRMAN:
        check_actor_is_signer(decision, actor)


def check_actor_is_signer(decision: Decision, actor: Actor) -> None:
    if actor.account_id != decision.signer_id:
        raise errors.NotTheSigner(signer=decision.signer_name)


def check_not_drafted_by_signer(decision: Decision, drafter: Author) -> None:
    if decision.signer_id in drafter.people:
        raise errors.DrafterCannotSign(signer=decision.signer_name)


def check_signer_or_drafting_office(decision: Decision, actor: Actor, role: Role) -> None:
    """Raise NotTheSigner unless the actor is the signer or in the office that prepares drafts."""
    if role not in OFFICE_ROLES:
        check_actor_is_signer(decision, actor)
