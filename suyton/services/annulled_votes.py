"""Marks the annulled results of votes on paper in rounds and sittings, for display."""

from dataclasses import replace
from typing import TypeVar

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.nomination.history.annulled_votes import ANNULMENT_HISTORY_TAGS, mark_annulled_lines
from suyton.domain.round.state import BlocRound
from suyton.domain.sitting.state import Sitting

MeetingT = TypeVar("MeetingT", BlocRound, Sitting)


def mark_annulled_results(queries: CaseQueries, case: MeetingT) -> MeetingT:
    """Return the case with annulled results marked in its tally. Only a case with a paper count needs a query."""
    if case.tally is None or not case.paper_counts:
        return case
    chains = [f"nomination:{candidate_tally.nomination_id}" for candidate_tally in case.tally.lines]
    entries_by_chain = queries.map_entries_by_chain(chains, ANNULMENT_HISTORY_TAGS)
    return replace(case, tally=mark_annulled_lines(case.tally, case.paper_counts, case.chain, entries_by_chain))
