"""Who may print the certificates of a decision."""

from datetime import datetime
from enum import StrEnum

from suyton.domain import errors
from suyton.domain.decision.state import (
    Decision,
    build_role_scopes,
)
from suyton.domain.roles_and_permissions import Actor, Role


class PrintingAct(StrEnum):
    """An act outside any procedure: it changes nothing and writes no audit entry."""

    PRINT = "print_certificates"


PRINTING_ROLES = (Role.STANDING_OFFICER, Role.RECORDS_CLERK, Role.CHAIRMAN)
"""The roles that may print a decision's certificates, besides its signer."""


def may_print_certificates(decision: Decision, actor: Actor, at: datetime) -> bool:
    role_scopes = build_role_scopes(decision)
    is_signer = actor.account_id == decision.signer_id
    roles = (*PRINTING_ROLES, decision.signer_role) if is_signer else PRINTING_ROLES
    return any(actor.holds(role, role_scopes[role], at) for role in roles)


def check_may_print_certificates(decision: Decision, actor: Actor, at: datetime) -> None:
    if not may_print_certificates(decision, actor, at):
        roles = ", ".join(sorted(PRINTING_ROLES))
        raise errors.NotAuthorised(act=PrintingAct.PRINT.value, roles=roles)
