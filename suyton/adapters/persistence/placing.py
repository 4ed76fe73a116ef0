"""Which nominations have not yet recorded what their round, sitting or decision did to them."""

from collections.abc import Collection, Iterable, Iterator

from sqlalchemy import ColumnElement, exists, or_, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.cases import DecisionRow, NominationRow, ReservationRow, RoundRow, SittingRow
from suyton.domain.decision import outcomes as decision_outcomes
from suyton.domain.decision.decision import Decision, DecisionStage
from suyton.domain.nomination.bodies import LISTED, Done
from suyton.domain.nomination.procedure import PROCEDURE, NominationStage
from suyton.domain.placing import BEFORE_PLACING, PlacingProgress
from suyton.domain.round.bloc_round import BlocRound, RoundStage, left_to_vote_on
from suyton.domain.sitting import outcomes as sitting_outcomes
from suyton.domain.sitting.state import Sitting, SittingStage

ListCase = BlocRound | Sitting | Decision

BEFORE_BLOC = (NominationStage.IN_BLOC, NominationStage.IN_BALLOT, NominationStage.ACCLAIMED)

_ROWS = {"round": RoundRow, "sitting": SittingRow, "decision": DecisionRow}


def find_progress(session: Session, chain: str) -> PlacingProgress:
    """Count the placed nominations of a list that exists."""
    (case,) = _load_lists(session, [chain])
    return _progress(*_find_unplaced(session, case))


def count_unplaced(session: Session, chain: str, nomination_ids: Collection[str]) -> int:
    """Count the nominations that long lists have yet to place.

    This covers the list ``chain``, and each list that has yet to place one of these nominations.
    """
    count = 0
    for case in _load_lists(session, {chain, *_find_lists_of(session, nomination_ids)}):
        named, unplaced = _find_unplaced(session, case)
        matters = case.chain == chain or not unplaced.isdisjoint(nomination_ids)
        if matters and _progress(named, unplaced).is_under_way:
            count += len(unplaced)
    return count


def _progress(named: set[str], unplaced: set[str]) -> PlacingProgress:
    return PlacingProgress(len(named - unplaced), len(named | unplaced))


def _find_lists_of(session: Session, nomination_ids: Collection[str]) -> Iterator[str]:
    """Yield the chains of the lists that may have a signal for these nominations."""
    if not nomination_ids:
        return
    cases = select(NominationRow.stage, NominationRow.round_id, NominationRow.decision_id)
    found = session.execute(cases.where(NominationRow.id.in_(nomination_ids)).distinct()).all()
    yield from (f"round:{one.round_id}" for one in found if one.stage in BEFORE_BLOC)
    holders = select(ReservationRow.holder).distinct()
    yield from session.scalars(holders.where(ReservationRow.nomination_id.in_(nomination_ids)))
    if grants := {one.decision_id for one in found if one.decision_id}:
        with_changes = or_(DecisionRow.id.in_(grants), DecisionRow.refers_to.in_(grants))
        ids = session.scalars(select(DecisionRow.id).where(with_changes))
        yield from (f"decision:{one}" for one in ids)


def _load_lists(session: Session, chains: Collection[str]) -> Iterator[ListCase]:
    for noun, row in _ROWS.items():
        if ids := [one.partition(":")[2] for one in chains if one.startswith(f"{noun}:")]:
            yield from session.scalars(select(row.state).where(row.id.in_(ids))).all()


def _find_unplaced(session: Session, case: ListCase) -> tuple[set[str], set[str]]:
    """Return the ids that the list names, and the ids that it has still to place."""
    match case:
        case BlocRound():
            return _find_in_round(session, case)
        case Sitting():
            named = {one.nomination_id for one in case.agenda}
            unplaced = _find_reserved(session, case, named) | _find_put_off(session, case)
        case Decision():
            named = {one.nomination_id for one in case.standing}
            unplaced = _find_reserved(session, case, named) | _find_changed(session, case)
    return named, unplaced


def _find_in_round(session: Session, round_: BlocRound) -> tuple[set[str], set[str]]:
    if round_.stage in BEFORE_PLACING:
        return set(), set()
    cases = select(NominationRow.id, NominationRow.stage).filter_by(round_id=round_.id)
    stages = {one.id: one.stage for one in session.execute(cases)}
    left_behind: Collection[NominationStage] = ()
    among: Iterable[str] = stages
    match round_.stage:
        case RoundStage.BALLOTING if round_.second is None:
            left_behind = (NominationStage.IN_BLOC,)
            among = (one.nomination_id for one in left_to_vote_on(round_))
        case RoundStage.ADOPTED | RoundStage.COUNTED:
            left_behind = (NominationStage.IN_BALLOT,)
        case RoundStage.REPORTED:
            left_behind = BEFORE_BLOC
    # A ballot that was called off leaves no slate.
    named = {one.nomination_id for one in round_.slate} or set(stages)
    return named, {one for one in among if stages.get(one) in left_behind}


def _find_reserved(session: Session, case: Sitting | Decision, named: set[str]) -> set[str]:
    """Find the nominations that the list has reserved and that have yet to join it or leave it."""
    noun = case.chain.partition(":")[0]
    _, listed, _ = LISTED[noun]
    list_id = NominationRow.sitting_id if isinstance(case, Sitting) else NominationRow.decision_id
    reserved = session.execute(
        select(NominationRow.id, (NominationRow.stage == listed) & (list_id == case.id))
        .join(ReservationRow, ReservationRow.nomination_id == NominationRow.id)
        .where(ReservationRow.holder == case.chain)
    )
    return {one for one, is_on in reserved if case.is_closed or is_on != (one in named)}


def _find_put_off(session: Session, sitting: Sitting) -> set[str]:
    """Find the items that have not recorded the postponement with which the sitting's log ends."""
    if sitting.stage is not SittingStage.CONVENED or not sitting.times_postponed:
        return set()
    last = select(EntryRow.tag).filter_by(chain=sitting.chain, sequence=sitting.revision)
    if session.scalar(last) not in sitting_outcomes.PUT_OFF_TAGS:
        return set()
    return _find_unrecorded(session, sitting_outcomes.when_put_off(sitting, ""))


def _find_changed(session: Session, decision: Decision) -> set[str]:
    """Find the nominations that have not recorded a correction, cancellation or new number.

    These acts make no reservations.
    """
    acts: list[Done] = []
    is_issued = decision.stage is DecisionStage.ISSUED
    if not decision.kind.takes_from_lists:
        acts += decision_outcomes.when_issued(decision) if is_issued else ()
        acts += decision_outcomes.when_annulled(decision)
    if is_issued and decision.numbers_before:
        acts += decision_outcomes.when_renumbered(decision)
    return _find_unrecorded(session, acts)


def _find_unrecorded(session: Session, acts: Iterable[Done]) -> set[str]:
    """Find the nominations whose stage allows the act, and whose audit log lacks its key."""
    alike: dict[tuple[str, str], list[str]] = {}
    for nomination_id, body in acts:
        alike.setdefault((body.act, body.key), []).append(nomination_id)
    chain: ColumnElement[str] = "nomination:" + NominationRow.id
    unrecorded: set[str] = set()
    for (act, key), ids in alike.items():
        stages = {at for row in PROCEDURE.transitions if row.act == act for at in row.at}
        is_recorded = exists().where(EntryRow.chain == chain, EntryRow.key == key)
        may_record = NominationRow.id.in_(ids), NominationRow.stage.in_(stages)
        unrecorded.update(session.scalars(select(NominationRow.id).where(*may_record, ~is_recorded)))
    return unrecorded
