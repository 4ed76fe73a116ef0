"""Taking a dossier, giving it to a colleague and releasing it."""

from dataclasses import dataclass

from api.services.acts.caller_key_and_province import get_actor_key_and_time
from api.services.visibility import compute_visibility, get_visible_nomination
from suyton.adapters.persistence.database import Database
from suyton.domain.audit import Receipt, hash_user_input
from suyton.domain.errors import Unknown
from suyton.domain.nomination.officer_assignment import AssignOfficer, OnCasework
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import Actor


@dataclass
class CaseworkActs:
    database: Database

    def set_officer(self, nomination_id: str, key: str, request: OnCasework) -> Receipt:
        """Give the dossier to an officer, by default the actor. A release is recorded with an empty officer id."""
        actor = request.actor
        replaced_officer_id = request.instead_of or ""
        officer_id = (request.officer_id or actor.account_id) if isinstance(request, AssignOfficer) else ""
        _, act_id, now = get_actor_key_and_time(actor, key)
        queries = self.database.case_queries
        case = get_visible_nomination(queries, compute_visibility(queries, actor, now), nomination_id)
        act = Act(act_id, actor, now, asked=hash_user_input(officer_id, replaced_officer_id))
        officer = self._load_officer(officer_id) if officer_id else None
        return self.database.casework.set_officer(case, officer, replaced_officer_id, act)

    def _load_officer(self, account_id: str) -> Actor:
        """Load an account. An unknown account gets the same refusal as one without the role, to hide which exist."""
        try:
            return self.database.accounts.get_actor(account_id)
        except Unknown:
            return Actor(account_id, "")
