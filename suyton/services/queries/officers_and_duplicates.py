"""Who works on a dossier, as one reader may see it."""

from dataclasses import dataclass
from datetime import datetime

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.errors import NotAuthorised
from suyton.domain.nomination.officer_assignment import CaseOfficer, needs_officer
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.state import Nomination
from suyton.domain.roles_and_permissions import Actor, Role


@dataclass(frozen=True)
class CaseworkStatus:
    """Who works on a dossier, and who could."""

    officer: CaseOfficer | None
    """Null if nobody took the dossier, or if its officer has left the standing body."""
    colleague_ids: tuple[str, ...]
    """The accounts to which the caller can give it, their own included."""


def get_casework_status(database: Database, case: Nomination, actor: Actor, at: datetime) -> CaseworkStatus:
    may_assign = actor.holds(Role.STANDING_OFFICER, case.standing_body_id, at) and needs_officer(case)
    return CaseworkStatus(
        database.casework.find_officers([case.id], at).get(case.id),
        database.casework.list_officer_ids(actor.scopes(Role.STANDING_OFFICER, at), at) if may_assign else (),
    )


@dataclass(frozen=True)
class CopyHint:
    """Another nomination with the same report or summary as the one being appraised, which may be a copy."""

    nomination_id: str
    """The other case."""
    has_same_report: bool
    """Whether its achievement report is the same file."""
    has_same_summary: bool
    """Whether its summary has the same words."""


def list_copy_hints(
    database: Database, case: Nomination, visibility: Visibility, actor: Actor, at: datetime
) -> list[CopyHint]:
    if not actor.holds(Role.STANDING_OFFICER, case.standing_body_id, at):
        raise NotAuthorised(act=NominationAct.PASS_APPRAISAL, roles=Role.STANDING_OFFICER)
    copies = database.duplicate_dossiers.list_possible_copies(case, visibility)
    return [CopyHint(copy.case.id, copy.has_same_report, copy.has_same_summary) for copy in copies]
