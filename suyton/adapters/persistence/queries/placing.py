"""Counts how many nominations have received the last act of a round, sitting or decision ("placing")."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.cases.messages import list_awaited_receivers
from suyton.adapters.persistence.tables import STATE_ROWS
from suyton.domain.decision.decision import Decision
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.signals import PlacingProgress
from suyton.domain.sitting.state import Sitting

ListCase = BlocRound | Sitting | Decision


def load_round_sitting_or_decision(session: Session, chain: str) -> ListCase | None:
    """Load a round, sitting or decision; return None for a nomination, or a case that is not stored."""
    case_type, _, case_id = chain.partition(":")
    if case_type == "nomination":
        return None
    row = STATE_ROWS[case_type]
    found: ListCase | None = session.scalar(select(row.state).where(row.id == case_id))
    return found


def get_nomination_update_progress(session: Session, chain: str) -> PlacingProgress:
    case = load_round_sitting_or_decision(session, chain)
    return read_placing_progress(session, case) if case else PlacingProgress(0, 0)


def read_placing_progress(session: Session, case: ListCase) -> PlacingProgress:
    names = case.standing if isinstance(case, Decision) else case.agenda if isinstance(case, Sitting) else case.slate
    listed = {f"nomination:{one.nomination_id}" for one in names}
    pending = list_awaited_receivers(session, case.chain)
    return PlacingProgress(len(listed - pending), len(listed | pending))
