"""Measures how long awards took, and finds the open cases that have waited longest."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from itertools import chain

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.features.reports.store import (
    HONOURED_STAGES,
    MAX_CASES_TIMED,
    count_honours_by_category,
)
from suyton.adapters.persistence.history.wait_reading import read_waits
from suyton.adapters.persistence.queries.nomination_filters import (
    NominationFilter,
    build_nomination_conditions,
)
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.adapters.persistence.tables.cases import (
    NominationRow,
)
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.features.reports.timeliness import KindTime, WaitsByChain, measure_award_processing_times
from suyton.domain.nomination.procedure import NominationStage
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
            cases_by_kind = {
                kind: _read_latest_cases(session, replace(honours_filter, kind=kind))
                for kind in CommendationKind
                if kind in awarded_kinds
            }
            waits_by_chain = _read_waits_with_drafts(session, chain.from_iterable(cases_by_kind.values()))
            longest_waiting_cases = tuple(LyingCase(*case_row) for case_row in session.execute(longest_waiting_query))

        timings = (
            measure_award_processing_times(kind, cases, waits_by_chain, get_rulebook)
            for kind, cases in cases_by_kind.items()
            if cases
        )
        sorted_timings = sorted(timings, key=lambda timing: timing.kind is not CommendationKind.SUDDEN)
        return Timeliness(year, tuple(sorted_timings), longest_waiting_cases)


def _read_latest_cases(session: Session, filters: NominationFilter) -> Sequence[Nomination]:
    query = select(NominationRow.state).where(*build_nomination_conditions(filters))
    return session.scalars(query.order_by(NominationRow.proposed_at.desc()).limit(MAX_CASES_TIMED)).all()


def _read_waits_with_drafts(session: Session, cases: Iterable[Nomination]) -> WaitsByChain:
    waits_by_chain = read_waits(session, (case.chain for case in cases))
    all_waits = chain.from_iterable(waits_by_chain.values())
    draft_chains = [
        wait.list_chain for wait in all_waits if wait.list_chain and wait.stage == NominationStage.IN_SIGNING
    ]
    return waits_by_chain | read_waits(session, draft_chains)
