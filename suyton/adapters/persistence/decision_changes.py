"""Corrections and cancellations, compared with their grant in the transaction that records them."""

from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.cases import DecisionRow, NominationRow
from suyton.domain.decision import citing
from suyton.domain.decision.decision import SIGNED, Decision, DecisionKind, DecisionStage
from suyton.domain.errors import AlreadyCancelled, DocumentNotPrepared, DossierDestroyed, GrantChanged
from suyton.domain.nomination.nomination import Nomination


def list_changes(session: Session, *grant_ids: str) -> Sequence[Decision]:
    """List the corrections and cancellations of these grants, drafts too."""
    query = select(DecisionRow.state).where(DecisionRow.refers_to.in_(grant_ids))
    return session.scalars(query.order_by(DecisionRow.drafted_at)).all()


def follow_grant(session: Session, change: Decision) -> Decision:
    """Return a correction or cancellation as it describes its grant now."""
    grant = session.scalar(select(DecisionRow.state).filter_by(id=change.refers_to))
    return citing.follow_grant(change, grant, list_changes(session, grant.id)) if grant else change


def lock_open_changes(session: Session, grant_id: str) -> Sequence[Decision]:
    """Lock and list the changes of a grant that are still to be issued."""
    stages = DecisionStage.IN_SIGNING, DecisionStage.SIGNED, DecisionStage.NUMBERED
    unissued = DecisionRow.stage.in_(stages)
    query = select(DecisionRow.state).where(DecisionRow.refers_to == grant_id, unissued)
    return session.scalars(query.order_by(DecisionRow.id).with_for_update()).all()


def is_overtaken(session: Session, change: Decision) -> bool:
    """Tell whether a change can no longer be issued, since its grant or award has changed. An unsigned
    one still follows a corrected grant."""
    if not change.refers_to or change.is_closed:
        return False
    grant = session.scalar(select(DecisionRow.state).filter_by(id=change.refers_to))
    named = NominationRow.id.in_([one.nomination_id for one in change.standing])
    nominations = session.scalars(select(NominationRow.state).where(named)).all()
    changes = list_changes(session, change.refers_to)
    try:
        citing.check_changeable(change, changes, nominations)
        if grant is not None and change.stage in SIGNED:
            citing.check_follows_grant(change, grant, changes)
    except (AlreadyCancelled, DossierDestroyed, GrantChanged):
        return True
    return False


def check_change(session: Session, change: Decision, before: DecisionStage | None) -> None:
    """Check a correction or cancellation when it is drafted, signed, numbered or issued.

    Raises:
        AlreadyCancelled, DossierDestroyed: see :func:`citing.check_changeable`.
        DocumentNotPrepared, GrantChanged: the grant has changed since the paper was rendered.
        NameUnchanged: see :func:`citing.check_corrects`.
    """
    is_released = before is DecisionStage.NUMBERED and change.stage is DecisionStage.SIGNED
    advances = change.stage in SIGNED and change.stage is not before and not is_released
    if not change.refers_to or not (advances or before is None):
        return
    # Locked first, so that two changes of one award, or a corrected entry, come one after another.
    of_grant = select(DecisionRow.state).filter_by(id=change.refers_to)
    grant = session.scalar(of_grant.with_for_update())
    named = NominationRow.id.in_([one.nomination_id for one in change.standing])
    cases = select(NominationRow.state).where(named).order_by(NominationRow.id)
    nominations = session.scalars(cases.with_for_update(key_share=True)).all()
    changes = list_changes(session, change.refers_to)
    citing.check_changeable(change, changes, nominations)
    is_unsigned = before in {None, DecisionStage.IN_SIGNING}
    if grant and is_unsigned and change.kind is DecisionKind.CORRECT:
        citing.check_corrects(change, grant, changes, each=before is None)
    if grant is None or not advances:
        return
    try:
        citing.check_follows_grant(change, grant, changes)
    except GrantChanged as changed:
        if before is DecisionStage.IN_SIGNING:
            raise DocumentNotPrepared(title=change.title) from changed
        raise


def check_restored(session: Session, before: Nomination, after: Nomination) -> None:
    """Refuse an undo that would bring back a number or day that was corrected since."""
    if after.is_closed and after.decision_id and not before.decision_id:
        ids = {after.decision_id, after.recovery.decision_id if after.recovery else ""}
        decisions = session.scalars(select(DecisionRow.state).where(DecisionRow.id.in_(ids)))
        citing.check_restorable(after, decisions.all())
