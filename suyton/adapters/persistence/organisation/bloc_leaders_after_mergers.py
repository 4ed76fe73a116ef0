"""What the merger or dissolution of a unit, or its undo, means for who leads a bloc that has voted."""

from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import insert_notices
from suyton.adapters.persistence.organisation.rulebooks import find_archived_rulebook
from suyton.adapters.persistence.organisation.unit_histories import read_unit_endings, read_unit_histories
from suyton.adapters.persistence.tables.cases import NominationRow, RoundRow
from suyton.domain.round.change_notices import announce_changed_lead
from suyton.domain.round.state import BlocRound
from suyton.domain.round.top_rank_awards import do_endings_change_lead
from suyton.domain.working_days import to_local_date


def without_undone_endings(session: Session, round_: BlocRound) -> BlocRound:
    """Return the round without the mergers and dissolutions that were taken back since it recorded them."""
    recorded_end_days_by_unit_id = {
        unit_score.unit_id: unit_score.ended_on for unit_score in round_.scores if unit_score.ended_on
    }
    endings_by_unit_id = read_unit_endings(session) if recorded_end_days_by_unit_id else {}
    return round_.with_endings(
        {unit_id: day for unit_id, day in recorded_end_days_by_unit_id.items() if unit_id in endings_by_unit_id}
    )


def notify_of_changed_leads(session: Session, unit_id: str, key: str, at: datetime) -> None:
    """Tell the standing body of each recent round in which the unit's ending, or its undo, changes who leads."""
    today = to_local_date(at)
    unit_histories = read_unit_histories(session)
    for round_ in session.scalars(select(RoundRow.state).where(RoundRow.year >= today.year - 1)).all():
        has_ballot_candidates = bool(round_.slate)
        if not (round_.find_line(unit_id) and has_ballot_candidates):
            continue
        rulebook = find_archived_rulebook(session, round_.pack_id, round_.pack_sha256)
        cases = session.scalars(select(NominationRow.state).filter_by(round_id=round_.id)).all()
        end_days_by_unit_id = unit_histories.map_endings((unit_score.unit_id for unit_score in round_.scores), today)
        if rulebook and do_endings_change_lead(round_, end_days_by_unit_id, cases, rulebook):
            insert_notices(session, [announce_changed_lead(round_, key, at)])
