"""Measures how long awards took, and finds the open cases that have waited longest."""

from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.features.reports.store import (
    HONOURED_STAGES,
    MAX_CASES_TIMED,
    count_honours_by_category,
)
from suyton.adapters.persistence.audit.log import chained_entry_from_row
from suyton.adapters.persistence.queries.nomination_filters import (
    NominationFilter,
    build_nomination_conditions,
)
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.cases import (
    NominationRow,
)
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.decision.draft_review import RESTART_TAGS, count_signing_restarts
from suyton.domain.features.reports.timeliness import Arrivals, KindTime, measure_award_processing_times
from suyton.domain.nomination.history.entry_causes import find_causing_chain_id
from suyton.domain.nomination.procedure import NominationAct, NominationStage, list_audit_tags
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import CommendationKind
from suyton.domain.rules.rulebook import Rulebook

MAX_CASES_LISTED = 10


@dataclass(frozen=True)
class LyingCase:
    """An open case, and when it reached its stage."""

    id: str
    title: str
    award_id: str
    kind: CommendationKind
    stage: NominationStage
    stage_since: datetime


@dataclass(frozen=True)
class Timeliness:
    year: int
    kinds: tuple[KindTime, ...]
    longest: tuple[LyingCase, ...]
    """The open cases that have waited longest, from any year."""


class TimelinessQueries(Queries):
    def measure_timeliness(
        self, year: int, visibility: Visibility, get_rulebook: Callable[[Nomination], Rulebook]
    ) -> Timeliness:
        """Measure how long the year's latest awards of each kind took, and list the longest-waiting open cases."""
        honours_filter = NominationFilter(year=year, stages=HONOURED_STAGES, visible_to=visibility)
        open_conditions = build_nomination_conditions(NominationFilter(is_open=True, visible_to=visibility))
        table = NominationRow
        cases_query = select(table.id, table.title, table.award_id, table.kind, table.stage, table.stage_since)
        # Materialised first: in ``stage_since`` order, years of closed cases precede them.
        open_cases_query = cases_query.where(*open_conditions).cte().prefix_with("MATERIALIZED")
        longest_waiting_query = (
            select(open_cases_query)
            .order_by(open_cases_query.c.stage_since, open_cases_query.c.id)
            .limit(MAX_CASES_LISTED)
        )

        with self._transactions.open_read_session() as session:
            awarded_kinds = {honours.kind for honours in count_honours_by_category(session, honours_filter)}
            stage_histories_by_kind = {
                kind: _read_stage_histories(session, replace(honours_filter, kind=kind))
                for kind in CommendationKind
                if kind in awarded_kinds
            }
            timed_chains: list[str] = []
            for stage_histories in stage_histories_by_kind.values():
                timed_chains.extend(case.chain for case, _ in stage_histories)
            signing_restarts = _read_signing_restarts(session, timed_chains)
            longest_waiting_cases = tuple(LyingCase(*case_row) for case_row in session.execute(longest_waiting_query))

        timings = (
            measure_award_processing_times(kind, stage_histories, get_rulebook, signing_restarts)
            for kind, stage_histories in stage_histories_by_kind.items()
            if stage_histories
        )
        sorted_timings = sorted(timings, key=lambda timing: timing.kind is not CommendationKind.SUDDEN)
        return Timeliness(year, tuple(sorted_timings), longest_waiting_cases)


def _read_signing_restarts(session: Session, case_chains: Sequence[str]) -> dict[tuple[str, datetime], int]:
    """Map a case's chain and the time when it was put on a draft to how often that draft's signing limit restarted."""
    listings_query = select(EntryRow).where(
        EntryRow.chain.in_(case_chains), EntryRow.tag.in_(list_audit_tags(NominationAct.PLACE_ON_DECISION))
    )
    listings = [chained_entry_from_row(row).entry for row in session.scalars(listings_query)]

    draft_chains = {find_causing_chain_id(listing) for listing in listings}
    restarts_query = select(EntryRow).where(EntryRow.chain.in_(draft_chains), EntryRow.tag.in_(RESTART_TAGS))
    entries_by_chain = defaultdict(list)
    for row in session.scalars(restarts_query):
        entries_by_chain[row.chain].append(chained_entry_from_row(row).entry)

    return {
        (listing.chain, listing.at): count_signing_restarts(entries_by_chain[find_causing_chain_id(listing)])
        for listing in listings
    }


def _read_stage_histories(session: Session, filters: NominationFilter) -> list[tuple[Nomination, Arrivals]]:
    """Read the latest matching cases, each with the stages that it reached and when."""
    latest_cases_query = (
        select(NominationRow.state)
        .where(*build_nomination_conditions(filters))
        .order_by(NominationRow.proposed_at.desc())
        .limit(MAX_CASES_TIMED)
    )
    cases_by_chain = {case.chain: case for case in session.scalars(latest_cases_query)}
    if not cases_by_chain:
        return []

    stage_changes_query = (
        select(EntryRow.chain, EntryRow.stage_to, EntryRow.at)
        .where(EntryRow.chain.in_(cases_by_chain), EntryRow.stage_to != EntryRow.stage_from)
        .order_by(EntryRow.sequence)
    )
    arrivals_by_chain = defaultdict(list)
    for chain, stage, at in session.execute(stage_changes_query):
        arrivals_by_chain[chain].append((NominationStage(stage), at))
    return [(cases_by_chain[chain], arrivals) for chain, arrivals in arrivals_by_chain.items()]
