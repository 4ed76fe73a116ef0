"""Delegation of the Chairman's signing authority."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from api.services.acts.callers import get_actor_key_and_time
from api.services.acts.openings import derive_id_from_key
from api.services.files import FileAccess
from api.services.visibility import load_colleague_as_actor
from suyton.adapters.persistence.database import Database
from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor, Assignment, PaperAssignment, Role
from suyton.domain.documents import DocumentReference
from suyton.domain.person import start_of_day


@dataclass
class AssignmentActs:
    database: Database
    file_access: FileAccess

    def delegate_signing_authority(
        self,
        actor: Actor,
        key: str,
        province_id: str,
        signer_id: str,
        period: tuple[datetime | None, datetime | None],
        paper: PaperAssignment | None = None,
        photos: Sequence[DocumentReference] = (),
    ) -> Receipt:
        """Delegate the Chairman's signing authority to somebody in the province.

        ``paper`` is a hand-signed assignment that his office enters, and ``photos`` are further
        pages of its scan. A period without a start begins on the paper's date, or now.
        """
        _, act_id, now = get_actor_key_and_time(actor, key)
        roles = (Role.RECORDS_CLERK, Role.STANDING_OFFICER) if paper else (Role.CHAIRMAN,)
        # Look up the account only for an authorised actor, so that others learn nothing.
        if any(actor.scopes(role, now) for role in roles):
            load_colleague_as_actor(self.database, actor, signer_id, now)
            if paper and (pages := [one for one in (paper.scan, *photos) if one]):
                paper = replace(paper, scan=self.file_access.combine_uploads_into_scan(actor, pages).document)
        id_ = derive_id_from_key(act_id, "a")
        start = period[0] or (start_of_day(paper.decided_on) if paper else None)
        if start is None:
            # A repeated request keeps the start that it was given at first.
            existing = self.database.accounts.list_signing_assignments(province_id)
            start = next((one.valid_from for one in existing if one.id == id_), now)
        assignment = Assignment(id_, province_id, actor.account_id, signer_id, start, period[1])
        if paper:
            chairmen = self.database.accounts.list_role_holders({Role.CHAIRMAN}, province_id, now)
            chairman_id = next((one.id for one, _ in chairmen), "")
            assignment = replace(assignment, chairman_id=chairman_id, paper=paper)
        return self.database.accounts.record_signing_assignment(assignment, actor, act_id, now)
