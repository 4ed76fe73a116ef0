"""Detection of changes to a case made while a user had its page open.

Each form carries the number of audit entries that its case had when it was rendered. On submission,
the user is first shown any later change that may affect their decision, and their input is kept.
"""

from collections.abc import Iterable, Mapping
from datetime import datetime

from suyton.domain.audit import Entry
from suyton.domain.decision.procedure import PROCEDURE as OF_DECISIONS
from suyton.domain.nomination.procedure import PROCEDURE as OF_NOMINATIONS
from suyton.domain.roles_and_permissions import Actor, Role
from suyton.domain.round.procedure import PROCEDURE as OF_ROUNDS
from suyton.domain.sitting.procedure import PROCEDURE as OF_SITTINGS

_ACT_TAGS_BY_CASE_TYPE: Mapping[str, frozenset[tuple[str, str]]] = {
    procedure.case_type: frozenset((row.act.value, row.tag) for row in procedure.transitions)
    for procedure in (OF_NOMINATIONS, OF_ROUNDS, OF_SITTINGS, OF_DECISIONS)
}


def find_last_stage_change(entries: Iterable[Entry]) -> Entry | None:
    stage_changes = [entry for entry in entries if entry.stage_from != entry.stage_to]
    return stage_changes[-1] if stage_changes else None


def advance_past_automatic_entries(seen_revision: int, entries: Iterable[Entry]) -> int:
    """Advance the revision past the automatic audit entries that directly follow it and change no stage."""
    for entry in entries:
        if entry.role != Role.PROCESS or entry.stage_from != entry.stage_to:
            break
        seen_revision += 1
    return seen_revision


def find_conflicting_entry(act: str, entries: Iterable[Entry], actor: Actor, now: datetime) -> Entry | None:
    """Return the last audit entry that the user must see before doing `act`, if any.

    An entry conflicts if a person changed the stage in it, or did the same act in a role and scope that the user
    also has.

    Entries made by timers and vote counts never conflict: if the act is no longer possible, the case refuses it. An
    act on another case, such as a proposal made on a round's page, has no conflicts either.
    """
    last_conflict = None
    for entry in entries:
        act_and_tag_pairs = _ACT_TAGS_BY_CASE_TYPE.get(entry.case_type, frozenset())
        if entry.role == Role.PROCESS or act not in {name for name, _ in act_and_tag_pairs}:
            continue
        has_same_role_at_scope = actor.holds(Role(entry.role), entry.scope_id, now)
        if entry.stage_from != entry.stage_to or (has_same_role_at_scope and (act, entry.tag) in act_and_tag_pairs):
            last_conflict = entry
    return last_conflict
