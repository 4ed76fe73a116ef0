"""Adds to a sitting's vote what it needs to know of the nominations on its agenda."""

from collections.abc import Mapping
from dataclasses import replace

from suyton.adapters.persistence.database import Database
from suyton.domain.nomination.history.earliest_allowed_dates import VOTE_ORDER_TAGS, find_earliest_council_day
from suyton.domain.nomination.state import Nomination
from suyton.domain.sitting.agenda_items import with_items_restored
from suyton.domain.sitting.paper_vote import list_items_withdrawn_after
from suyton.domain.sitting.requests import ConfirmPaperCount, EnterPaperCount, RecordPresence
from suyton.domain.sitting.state import Sitting
from suyton.domain.working_days import start_of_day

SittingVote = RecordPresence | EnterPaperCount | ConfirmPaperCount


def add_sitting_facts(database: Database, sitting: Sitting, request: SittingVote) -> SittingVote:
    """Return the vote request with the number of awards that the allowances still permit.

    A vote on paper also gets the earliest day on which it can have been held. Items that were withdrawn after that
    vote count as still on the agenda.
    """
    queries = database.case_queries
    cases_by_id = queries.find_nominations_by_id(sitting.numbers)  # the agenda's numbers, by nomination id
    nominations = _list_cases_on_agenda(sitting, cases_by_id)

    if isinstance(request, EnterPaperCount | ConfirmPaperCount) and nominations:
        entries_by_chain = queries.map_entries_by_chain([case.chain for case in nominations], VOTE_ORDER_TAGS)
        earliest_day = max(
            find_earliest_council_day(case, entries_by_chain.get(case.chain, ())) for case in nominations
        )
        request = replace(request, earliest=start_of_day(earliest_day.day), earliest_cause=earliest_day.cause)

    if isinstance(request, EnterPaperCount):
        withdrawn_items = list_items_withdrawn_after(sitting, cases_by_id.values(), request.held_at)
        request = replace(request, withdrawn_items=withdrawn_items)
        counted_case_ids = {candidate_votes.nomination_id for candidate_votes in request.votes}
        sitting = with_items_restored(
            sitting, [item for item in withdrawn_items if item.nomination_id in counted_case_ids]
        )
    elif isinstance(request, ConfirmPaperCount):
        sitting = with_items_restored(sitting, sitting.items_at_paper_vote)

    quota_places_left = database.allowances.count_places_for_council(_list_cases_on_agenda(sitting, cases_by_id))
    return replace(request, places_left=quota_places_left)


def _list_cases_on_agenda(sitting: Sitting, cases_by_id: Mapping[str, Nomination]) -> list[Nomination]:
    return [cases_by_id[item.nomination_id] for item in sitting.agenda if item.nomination_id in cases_by_id]
