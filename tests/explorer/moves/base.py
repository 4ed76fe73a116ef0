"""A move, and the people and papers that all moves use."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta

from suyton.domain.procedure import Case
from suyton.domain.request import Request
from suyton.domain.roles_and_permissions import Role
from tests.domain.cases import build_actor, build_document
from tests.explorer.world import MAIN

STANDING_OFFICER = build_actor(Role.STANDING_OFFICER)
LEADER = build_actor(Role.BLOC_LEADER)
AGENCY_OFFICER = build_actor(Role.AGENCY_OFFICER)
SECRETARY = build_actor(Role.COUNCIL_SECRETARY)
CHAIRMAN = build_actor(Role.CHAIRMAN)
SIGNER = build_actor(Role.VICE_CHAIRMAN)
CLERK = build_actor(Role.RECORDS_CLERK)

SCAN = build_document("scan")
LONG = timedelta(days=3650)
"""How long a vote stays open. It ends by a move, and not by its deadline."""


@dataclass
class Move:
    """A user's request, or a step that a workflow makes by itself."""

    case: Case
    act: str
    variant: str = ""
    request: Request | None = None
    compute_step: Callable | None = None

    @property
    def role(self):
        return self.request.actor.appointments[0].role if self.request else Role.PROCESS

    @property
    def is_by_rival(self):
        return self.case.chain.startswith("nomination:") and self.case.chain != MAIN

    @property
    def name(self):
        """The name in a path, such as `close_hold fault` or, for a rival, `b: withdraw`."""
        prefix = f"{self.case.id}: " if self.is_by_rival else ""
        return f"{prefix}{self.act} {self.variant}".strip()


def by_user(case, request, variant=""):
    return Move(case, request.act, variant, request=request)


def by_workflow(case, act, compute_step, variant=""):
    return Move(case, act, variant, compute_step=compute_step)


def build_unit_officer(unit_id):
    return build_actor(Role.UNIT_OFFICER, unit_id)
