"""Who would vote if a sitting opened now."""

from datetime import datetime

from suyton.adapters.persistence.database import Database
from suyton.domain.ballot.paper_count import find_pending_count
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting


def with_current_seats(database: Database, sitting: Sitting, now: datetime) -> Sitting:
    """Return the sitting with today's council members if it has not voted yet; otherwise return it unchanged."""
    if sitting.stage is not SittingStage.CONVENED or find_pending_count(sitting.paper_counts):
        return sitting
    return sitting.with_seats_of(database.accounts.get_council_for_sitting(sitting.council_id, now))
