"""Finds the nominations that a round, sitting or decision has yet to update ("place")."""

from collections.abc import Collection, Iterable, Iterator

from sqlalchemy import ColumnElement, exists, or_, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.cases import DecisionRow, NominationRow, ReservationRow, RoundRow, SittingRow
from suyton.domain.decision import outcomes as decision_outcomes
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.nomination.bodies import LISTING_STAGES, AddressedAct
from suyton.domain.nomination.procedure import PROCEDURE
from suyton.domain.placing import BLOC_STAGES, STAGES_BEFORE_PLACING, PlacingProgress, awaits_round
from suyton.domain.round.bloc_round import BlocRound, list_unwithdrawn_candidates
from suyton.domain.sitting import outcomes as sitting_outcomes
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting

ListCase = BlocRound | Sitting | Decision

_NOMINATION_CHAIN: ColumnElement[str] = "nomination:" + NominationRow.id
_ROWS = {"round": RoundRow, "sitting": SittingRow, "decision": DecisionRow}


def get_nomination_update_progress(session: Session, chain: str) -> PlacingProgress:
    """Count the nominations that a round, sitting or decision has updated so far."""
    (case,) = load_lists(session, [chain])
    return read_placing_progress(session, case)


def read_placing_progress(session: Session, case: ListCase) -> PlacingProgress:
    return _count_updated_nominations(*_find_listed_and_pending_ids(session, case))


def count_nominations_awaiting_update(session: Session, chain: str, nomination_ids: Collection[str]) -> int:
    """Count the nominations that large rounds, sittings or decisions have yet to update.

    This covers the case ``chain``, and each case that has yet to update one of these nominations.
    """
    count = 0
    for case in load_lists(session, {chain, *_find_cases_listing_nominations(session, nomination_ids)}):
        named, unplaced = _find_listed_and_pending_ids(session, case)
        matters = case.chain == chain or not unplaced.isdisjoint(nomination_ids)
        if matters and _count_updated_nominations(named, unplaced).is_long_list_pending:
            count += len(unplaced)
    return count


def _count_updated_nominations(listed_ids: set[str], pending_ids: set[str]) -> PlacingProgress:
    return PlacingProgress(len(listed_ids - pending_ids), len(listed_ids | pending_ids))


def _find_cases_listing_nominations(session: Session, nomination_ids: Collection[str]) -> Iterator[str]:
    """Yield the rounds, sittings and decisions that may signal these nominations."""
    if not nomination_ids:
        return
    cases = select(NominationRow.stage, NominationRow.round_id, NominationRow.decision_id)
    found = session.execute(cases.where(NominationRow.id.in_(nomination_ids)).distinct()).all()
    yield from (f"round:{one.round_id}" for one in found if one.stage in BLOC_STAGES)
    holders = select(ReservationRow.holder).distinct()
    yield from session.scalars(holders.where(ReservationRow.nomination_id.in_(nomination_ids)))
    if grants := {one.decision_id for one in found if one.decision_id}:
        with_changes = or_(DecisionRow.id.in_(grants), DecisionRow.refers_to.in_(grants))
        ids = session.scalars(select(DecisionRow.id).where(with_changes))
        yield from (f"decision:{one}" for one in ids)


def load_lists(session: Session, chains: Collection[str]) -> Iterator[ListCase]:
    for case_type, row in _ROWS.items():
        if ids := [one.partition(":")[2] for one in chains if one.startswith(f"{case_type}:")]:
            yield from session.scalars(select(row.state).where(row.id.in_(ids))).all()


def _find_listed_and_pending_ids(session: Session, case: ListCase) -> tuple[set[str], set[str]]:
    """Return the ids of the case's nominations, and of those it has yet to update."""
    match case:
        case BlocRound():
            return _find_round_listed_and_pending_ids(session, case)
        case Sitting():
            named = {one.nomination_id for one in case.agenda}
            unplaced = _find_pending_reservations(session, case, named) | _find_pending_postponements(session, case)
        case Decision():
            named = {one.nomination_id for one in case.standing}
            unplaced = _find_pending_reservations(session, case, named) | _find_pending_decision_changes(session, case)
    return named, unplaced


def _find_round_listed_and_pending_ids(session: Session, round_: BlocRound) -> tuple[set[str], set[str]]:
    if round_.stage in STAGES_BEFORE_PLACING:
        return set(), set()
    is_newer = exists().where(EntryRow.chain == _NOMINATION_CHAIN, EntryRow.at > round_.stage_since)
    query = select(NominationRow.id, NominationRow.stage, is_newer).where(NominationRow.round_id == round_.id)
    cases = session.execute(query).all()
    candidates = {one.nomination_id for one in list_unwithdrawn_candidates(round_)}
    pending = {id_ for id_, stage, newer in cases if awaits_round(round_, stage, id_ in candidates, newer)}
    # A ballot that was called off leaves no slate.
    return {one.nomination_id for one in round_.slate} or {one.id for one in cases}, pending


def _find_pending_reservations(session: Session, case: Sitting | Decision, listed_ids: set[str]) -> set[str]:
    """Find the reserved nominations that have yet to join or leave this case."""
    case_type = case.chain.partition(":")[0]
    _, listed, _ = LISTING_STAGES[case_type]
    list_id = NominationRow.sitting_id if isinstance(case, Sitting) else NominationRow.decision_id
    reserved = session.execute(
        select(NominationRow.id, (NominationRow.stage == listed) & (list_id == case.id))
        .join(ReservationRow, ReservationRow.nomination_id == NominationRow.id)
        .where(ReservationRow.holder == case.chain)
    )
    return {one for one, is_on in reserved if case.is_closed or is_on != (one in listed_ids)}


def _find_pending_postponements(session: Session, sitting: Sitting) -> set[str]:
    """Find the items that have yet to record the sitting's latest postponement."""
    if sitting.stage is not SittingStage.CONVENED or not sitting.times_postponed:
        return set()
    last = select(EntryRow.tag).filter_by(chain=sitting.chain, sequence=sitting.revision)
    if session.scalar(last) not in sitting_outcomes.POSTPONEMENT_TAGS:
        return set()
    return _find_nominations_lacking_act(session, sitting_outcomes.list_acts_on_postponement(sitting, ""))


def _find_pending_decision_changes(session: Session, decision: Decision) -> set[str]:
    """Find the nominations that have not recorded a correction, cancellation or new number.

    These acts make no reservations.
    """
    acts: list[AddressedAct] = []
    is_issued = decision.stage is DecisionStage.ISSUED
    if not decision.kind.takes_from_lists:
        acts += decision_outcomes.list_acts_on_issue(decision) if is_issued else ()
        acts += decision_outcomes.list_acts_on_annulment(decision)
    if is_issued and decision.numbers_before:
        acts += decision_outcomes.list_acts_on_renumbering(decision)
    return _find_nominations_lacking_act(session, acts)


def _find_nominations_lacking_act(session: Session, acts: Iterable[AddressedAct]) -> set[str]:
    """Find the nominations whose stage allows the act, and whose audit log lacks its key."""
    ids_by_act: dict[tuple[str, str], list[str]] = {}
    for nomination_id, body in acts:
        ids_by_act.setdefault((body.act, body.key), []).append(nomination_id)
    unrecorded: set[str] = set()
    for (act, key), ids in ids_by_act.items():
        stages = {at for row in PROCEDURE.transitions if row.act == act for at in row.at}
        is_recorded = exists().where(EntryRow.chain == _NOMINATION_CHAIN, EntryRow.key == key)
        may_record = NominationRow.id.in_(ids), NominationRow.stage.in_(stages)
        unrecorded.update(session.scalars(select(NominationRow.id).where(*may_record, ~is_recorded)))
    return unrecorded
