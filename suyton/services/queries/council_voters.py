"""Who would vote if a sitting opened now, and who took part in an earlier vote."""

from collections.abc import Collection
from datetime import datetime

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.database import Database
from suyton.domain.ballot.paper_count import find_pending_count
from suyton.domain.sitting.minutes import MinutesData, build_sitting_minutes
from suyton.domain.sitting.past_events import SittingTimeline, read_sitting_timeline
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.units.organisation import Council


def with_current_seats(database: Database, sitting: Sitting, now: datetime) -> Sitting:
    """Return the sitting with today's council members if it has not voted yet; otherwise return it unchanged."""
    if sitting.stage is not SittingStage.CONVENED or find_pending_count(sitting.paper_counts):
        return sitting
    return sitting.with_seats_of(database.accounts.get_council_for_sitting(sitting.council_id, now))


def load_sitting_timeline(queries: CaseQueries, sitting: Sitting) -> SittingTimeline:
    return read_sitting_timeline(sealed_entry.entry for sealed_entry in queries.list_chain_entries(sitting.chain))


def load_sitting_minutes(queries: CaseQueries, sitting: Sitting) -> MinutesData:
    return build_sitting_minutes(sitting, load_sitting_timeline(queries, sitting).ballots if sitting.second else ())


def load_council_of_vote(
    database: Database, sitting: Sitting, held_at: datetime, attendee_ids: Collection[str], now: datetime
) -> Council:
    """Return the council that voted on paper at ``held_at``.

    A role never begins before it is entered. So a later council is returned if the vote is older than most members'
    accounts, or if an attendee's appointment was entered late.
    """
    accounts = database.accounts
    council_at_vote = accounts.get_council_for_past_vote(sitting, min(held_at, now))
    council_at_convening = accounts.get_council_for_past_vote(sitting, min(max(held_at, sitting.stage_since), now))
    council_today = accounts.get_council_for_past_vote(sitting, now)

    def list_uninvited_attendees(council: Council) -> set[str]:
        return {*attendee_ids} - {*sitting.with_seats_of(council).invitee_ids}

    uninvited_ids = list_uninvited_attendees(council_at_vote)
    late_entered_ids = {
        account_id for account_id in uninvited_ids if accounts.was_appointed_by(council_at_vote.id, account_id, held_at)
    }
    predates_most_members = 2 * len(council_at_vote.seats) <= len(council_today.seats)
    if predates_most_members or (uninvited_ids and late_entered_ids == uninvited_ids):
        return council_today if list_uninvited_attendees(council_at_convening) else council_at_convening
    return council_at_vote
