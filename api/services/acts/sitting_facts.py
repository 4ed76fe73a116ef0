"""Adds to a sitting's vote what it needs to know of the nominations on its agenda."""

from dataclasses import replace

from suyton.adapters.persistence.database import Database
from suyton.domain.calendar import start_of_day
from suyton.domain.nomination.vote_order import VOTE_ORDER_TAGS, find_earliest_council_day
from suyton.domain.sitting.requests import ConfirmPaperCount, EnterPaperCount, RecordPresence
from suyton.domain.sitting.state import Sitting

SittingVote = RecordPresence | EnterPaperCount | ConfirmPaperCount


def add_sitting_facts(database: Database, sitting: Sitting, request: SittingVote) -> SittingVote:
    """Add the places that the allowances leave and, to a vote on paper, the earliest day on which it was possible."""
    queries = database.case_queries
    nomination_ids = [candidate.nomination_id for candidate in sitting.agenda]
    nominations = list(queries.find_nominations_by_id(nomination_ids).values())

    if isinstance(request, EnterPaperCount | ConfirmPaperCount) and nominations:
        entries = queries.map_entries_by_chain([case.chain for case in nominations], VOTE_ORDER_TAGS)
        earliest = max(find_earliest_council_day(case, entries.get(case.chain, ())) for case in nominations)
        request = replace(request, earliest=start_of_day(earliest.day), earliest_cause=earliest.cause)

    return replace(request, places_left=database.allowances.count_places_for_council(nominations))
