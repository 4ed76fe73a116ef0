"""What became of the names of a draft that was sent back or withdrawn. It is derived from the later drafts."""

from collections.abc import Mapping
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.decisions.corrections_and_cancellations import list_changes_to_grants
from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.cases import DecisionRow, NominationRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.audit import Entry
from suyton.domain.case_references import parse_chain
from suyton.domain.decision.corrections import apply_later_decisions
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, DecisionKind, Recipient
from suyton.domain.nomination.history.entry_causes import find_causing_chain_id
from suyton.domain.nomination.procedure import NominationAct, NominationStage, list_audit_tags
from suyton.domain.nomination.state import Nomination

_DRAFTED_TAGS = list_audit_tags(NominationAct.PLACE_ON_DECISION)


@dataclass(frozen=True)
class RedraftStatus:
    successors: tuple[Decision, ...] = ()
    """The decisions in which its names were drafted next, oldest first."""
    waiting_recipients: tuple[Recipient, ...] = ()
    """The recipients that were not drafted again, and can be now."""


class Redrafts(Queries):
    def get_status(self, draft: Decision) -> RedraftStatus:
        with self._transactions.open_read_session() as session:
            return _read_redraft_status(session, draft)

    def map_predecessor_chains(self, amendment: Decision) -> dict[str, list[str]]:
        """Map the nominations of a correction or cancellation to the drafts of them that came back just before it."""
        chains_by_nomination_id: dict[str, list[str]] = {}
        with self._transactions.open_read_session() as session:
            for earlier_draft in list_changes_to_grants(session, amendment.refers_to):
                if earlier_draft.stage is not DecisionStage.SENT_BACK:
                    continue
                for nomination_id, successor_id in _map_next_amendment_ids(session, earlier_draft).items():
                    if successor_id == amendment.id:
                        chains_by_nomination_id.setdefault(nomination_id, []).append(earlier_draft.chain)
        return chains_by_nomination_id


def awaits_redraft(session: Session, decision: Decision) -> bool:
    """Return whether the standing body has the task of drafting this correction or cancellation again."""
    return decision.is_to_be_redrafted and bool(_read_redraft_status(session, decision).waiting_recipients)


def _read_redraft_status(session: Session, draft: Decision) -> RedraftStatus:
    if draft.stage is not DecisionStage.SENT_BACK:
        return RedraftStatus()

    map_successor_ids = _map_next_draft_ids if draft.kind.is_grant_or_forward else _map_next_amendment_ids
    successor_ids = map_successor_ids(session, draft)
    successors_query = select(DecisionRow.state).where(DecisionRow.id.in_(set(successor_ids.values())))
    successors = tuple(session.scalars(successors_query.order_by(DecisionRow.drafted_at, DecisionRow.id)))
    if draft.is_abandoned:
        return RedraftStatus(successors)

    undrafted_ids = {recipient.nomination_id for recipient in draft.current_recipients} - successor_ids.keys()
    if not draft.kind.is_grant_or_forward:
        undrafted_ids &= _list_ids_still_awarded(session, draft.refers_to)
    nominations = session.scalars(select(NominationRow.state).where(NominationRow.id.in_(undrafted_ids)))
    waiting_ids = {nomination.id for nomination in nominations if _can_be_drafted_again(nomination, draft)}
    waiting_recipients = (recipient for recipient in draft.current_recipients if recipient.nomination_id in waiting_ids)
    return RedraftStatus(successors, tuple(waiting_recipients))


def _list_ids_still_awarded(session: Session, grant_id: str) -> set[str]:
    grant = session.get_one(DecisionRow, grant_id).state
    if grant.stage is not DecisionStage.ISSUED:  # its entry from paper was annulled
        return set()
    amended_grant = apply_later_decisions(grant, list_changes_to_grants(session, grant_id))
    return {recipient.nomination_id for recipient in amended_grant.current_recipients}


def _can_be_drafted_again(nomination: Nomination, draft: Decision) -> bool:
    if not draft.kind.is_grant_or_forward:
        return not nomination.destroyed_at
    if nomination.stage is NominationStage.IN_SIGNING:  # it may not have got the draft's signal yet
        return nomination.decision_id == draft.id
    return nomination.stage is NominationStage.AWAITING_DECISION and not nomination.is_held


def _map_next_draft_ids(session: Session, draft: Decision) -> Mapping[str, str]:
    """Map each nomination of a grant or submission to the first draft that it has joined since."""
    chains = [f"nomination:{recipient.nomination_id}" for recipient in draft.current_recipients]
    query = select(EntryRow).where(
        EntryRow.chain.in_(chains), EntryRow.tag.in_(_DRAFTED_TAGS), EntryRow.at >= draft.stage_since
    )
    successor_ids: dict[str, str] = {}
    for row in session.scalars(query.order_by(EntryRow.sequence)):
        draft_chain = find_causing_chain_id(from_row(row, Entry))
        if draft_chain != draft.chain:
            successor_ids.setdefault(parse_chain(row.chain).id, parse_chain(draft_chain).id)
    return successor_ids


def _map_next_amendment_ids(session: Session, draft: Decision) -> Mapping[str, str]:
    """Map each nomination of a correction or cancellation to the draft that replaces it for that nomination."""
    query = select(DecisionRow.state).where(
        DecisionRow.refers_to == draft.refers_to,
        DecisionRow.drafted_at >= draft.stage_since,
        DecisionRow.id != draft.id,
    )
    nomination_ids = {recipient.nomination_id for recipient in draft.current_recipients}
    successor_ids: dict[str, str] = {}
    for later_draft in session.scalars(query.order_by(DecisionRow.drafted_at)):
        is_replacement = later_draft.kind in {draft.kind, DecisionKind.CANCEL}  # a correction replaces no cancellation
        if later_draft.is_taken_back or not is_replacement:
            continue
        for recipient in later_draft.recipients:
            if recipient.nomination_id in nomination_ids:
                successor_ids.setdefault(recipient.nomination_id, later_draft.id)
    return successor_ids
