"""Statistics and metrics: who was honoured, which stages open cases are at, and how long they take."""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from functools import partial
from itertools import pairwise
from typing import Any

from sqlalchemy import JSON, ColumnElement, Select, func, literal, select, type_coerce
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.adapters.persistence.audit.log import chained_entry_from_row
from suyton.adapters.persistence.organisation.unit_histories import read_unit_histories
from suyton.adapters.persistence.queries.nomination_filters import (
    NominationFilter,
    build_count_table_conditions,
    build_credited_unit_column,
    build_nomination_conditions,
    choose_count_source,
    choose_current_or_past_table,
    match_nominations_due_before,
)
from suyton.adapters.persistence.queries.tasks import IS_INVITATION, extract_case_type
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.adapters.persistence.tables.audit_log import BackupRow, EntryRow, TaskRow
from suyton.adapters.persistence.tables.ballots import TurnoutRow
from suyton.adapters.persistence.tables.cases import (
    DecisionRow,
    NominationCountRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.adapters.persistence.tables.subscriptions import PortalBacklogRow, UnsentEventRow
from suyton.adapters.persistence.tables.user_data import SentEmailRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI, end_of_day
from suyton.domain.decision.review import RESTART_TAGS, count_signing_restarts
from suyton.domain.features.reports.timeliness import Arrivals, KindTime, measure_award_processing_times
from suyton.domain.ministry_tables import HonourCategory
from suyton.domain.nomination.history.entry_causes import find_causing_chain_id
from suyton.domain.nomination.procedure import NominationAct, NominationStage, list_audit_tags
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import CommendationKind, Occupation, SubjectKind
from suyton.domain.rules.rulebook import Rulebook

HONOURED_STAGES = (NominationStage.AWARDED,)
"""A case that was only forwarded to a higher level does not count as an honour."""
MONTH = timedelta(days=30)
QUARTER = timedelta(days=90)
MAX_CASES_TIMED = 100
"""Only this many of the latest cases are timed; timing all years would be too slow."""
YEARS_COMPARED = 5
MAX_CASES_LISTED = 10


@dataclass(frozen=True)
class Honoured:
    """The number of awards of one category that a unit has."""

    bloc_id: str
    """Empty where the route does not begin in a bloc."""
    unit_id: str
    award_id: str
    kind: CommendationKind
    subject_kind: SubjectKind
    cases: int


@dataclass(frozen=True)
class OpenCases:
    """The open cases at one stage, by how long they have been there."""

    stage: NominationStage
    under_a_month: int
    under_three: int
    """The number of cases that have waited one to three months."""
    longer: int
    oldest: datetime

    @property
    def cases(self) -> int:
        return self.under_a_month + self.under_three + self.longer


@dataclass(frozen=True)
class Month:
    """A month, and the number of overdue cases whose deadline was in it."""

    first: date
    late: int


@dataclass(frozen=True)
class Pace:
    """The average number of days that the latest awards spent at each stage."""

    cases: int
    days: Mapping[NominationStage, float]


@dataclass(frozen=True)
class Working:
    """The number of a year's award recipients whose occupation is known, and of those who are not managers."""

    year: int
    people: int
    workers: int


@dataclass(frozen=True)
class Figures:
    """The statistics for one year. ``years``, ``open`` and ``late`` cover all years."""

    year: int
    """The requested year, or else the latest with honours."""
    honoured: tuple[Honoured, ...]
    years: Mapping[int, int]
    """The number of honours by year, latest first."""
    open: tuple[OpenCases, ...]
    late: tuple[Month, ...]
    """Overdue cases by month of deadline, for the last twelve months; the first includes all older ones."""
    pace: Pace
    working: tuple[Working, ...] = ()
    """Recipients by occupation for each of the last few years, latest first."""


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


CountsByLabels = Mapping[tuple[str, ...], int]


@dataclass(frozen=True)
class WorkloadMetrics:
    """Counts of work in progress, for operators' metrics."""

    cases: CountsByLabels
    """Open cases, by type and stage."""
    overdue: CountsByLabels
    """Overdue cases, by type."""
    tasks: CountsByLabels
    """Open tasks, by role."""
    unsignalled_votes: int
    """Ballot papers that were cast but not yet signalled to their workflow."""
    undelivered: CountsByLabels
    """Undelivered messages, by kind of recipient."""
    backed_up_at: datetime | None


class Statistics(Queries):
    def count_by_report_category(self, filters: NominationFilter) -> Mapping[HonourCategory, int]:
        table = choose_current_or_past_table(filters)
        category = (table.award_id, table.kind, table.subject_kind, table.occupation)
        query = select(*category, func.count()).where(*build_nomination_conditions(filters, table)).group_by(*category)
        return {
            HonourCategory(award_id, kind, subject_kind, occupation): count
            for award_id, kind, subject_kind, occupation, count in self._list_rows(query)
        }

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
            awarded_kinds = {honours.kind for honours in _count_honours_by_category(session, honours_filter)}
            arrivals_by_kind = {
                kind: _read_stage_histories(session, replace(honours_filter, kind=kind))
                for kind in CommendationKind
                if kind in awarded_kinds
            }
            timed_chains: list[str] = []
            for cases in arrivals_by_kind.values():
                timed_chains.extend(case.chain for case, _ in cases)
            signing_restarts = _read_signing_restarts(session, timed_chains)
            waiting_cases = tuple(LyingCase(*case_row) for case_row in session.execute(longest_waiting_query))

        timings = (
            measure_award_processing_times(kind, cases, get_rulebook, signing_restarts)
            for kind, cases in arrivals_by_kind.items()
            if cases
        )
        sorted_timings = sorted(timings, key=lambda timing: timing.kind is not CommendationKind.SUDDEN)
        return Timeliness(year, tuple(sorted_timings), waiting_cases)

    def collect_metrics(self, now: datetime) -> WorkloadMetrics:
        """Collect metrics from precomputed counts and tables of open work only, as this runs every few seconds."""
        overdue_cases_query = select(TaskRow.subject).where(TaskRow.until < now, ~IS_INVITATION).distinct().subquery()
        refusal_conditions = SentEmailRow.refusal != "", SentEmailRow.sent_at > now - timedelta(days=1)
        undelivered_queries = {
            "receiver": select(func.count()).select_from(UnsentEventRow),
            "portal": select(func.count()).select_from(PortalBacklogRow),
            "mailbox": select(func.count()).select_from(SentEmailRow).where(*refusal_conditions),
        }

        with self._transactions.open_read_session() as session:
            case_counts: dict[tuple[str, ...], int] = {}
            for case_type, count_query in _OPEN_CASE_QUERIES.items():
                for stage, count in session.execute(count_query):
                    case_counts[case_type, stage] = count

            return WorkloadMetrics(
                cases=case_counts,
                overdue=_count_rows_by_column(session, extract_case_type(overdue_cases_query.c.subject)),
                tasks=_count_rows_by_column(session, TaskRow.role),
                unsignalled_votes=session.scalar(select(func.count()).select_from(TurnoutRow)) or 0,
                undelivered={
                    (recipient,): session.scalar(query) or 0 for recipient, query in undelivered_queries.items()
                },
                backed_up_at=session.scalar(select(func.max(BackupRow.taken_at))),
            )

    def compute_statistics(
        self, filters: NominationFilter, now: datetime, preferred_years: Sequence[int] = ()
    ) -> Figures:
        """Compute the statistics for the cases that match a filter, ignoring its stages.

        If the filter has no year, use the first of ``preferred_years`` that has honours, or else the latest.
        """
        with self._transactions.open_read_session() as session:
            units = filters.units if filters.units.by_id else read_unit_histories(session)
            filters = replace(filters, units=units, is_credited=True)
            all_years_filter = replace(filters, year=0, stages=())

            counts_by_year = _count_cases_by_year(session, replace(all_years_filter, stages=HONOURED_STAGES))
            years_with_honours = (
                candidate_year
                for candidate_year in (*preferred_years, *counts_by_year)
                if candidate_year in counts_by_year
            )
            year = filters.year or next(years_with_honours, min(preferred_years, default=now.astimezone(HANOI).year))

            honours_filter = replace(filters, year=year, stages=HONOURED_STAGES)
            return Figures(
                year=year,
                honoured=tuple(_count_honours_by_category(session, honours_filter)),
                years=counts_by_year,
                open=tuple(_count_open_cases_by_age(session, all_years_filter, now)),
                late=_count_overdue_by_month(session, all_years_filter, now),
                pace=_average_days_per_stage(session, honours_filter),
                working=_count_worker_honourees_by_year(session, replace(all_years_filter, stages=HONOURED_STAGES)),
            )


def _count_rows_by_column(
    session: Session, column: ColumnElement[str] | InstrumentedAttribute[Role]
) -> dict[tuple[str, ...], int]:
    query = select(column, func.count()).group_by(column)
    return {(str(value),): count for value, count in session.execute(query)}


def _build_open_stage_count_query(row_type: type[RoundRow] | type[SittingRow]) -> Select[str, int]:
    """Build a count of open rounds or sittings by the stage in their JSON; there are only dozens a year."""
    stage = type_coerce(row_type.state, JSON)["stage"].as_string()
    return select(stage, func.count()).where(~row_type.is_closed).group_by(stage)


_OPEN_CASE_QUERIES: Mapping[str, Select[Any, int]] = {
    "nomination": select(NominationCountRow.stage, func.sum(NominationCountRow.cases))
    .where(*build_count_table_conditions(NominationFilter(is_open=True), NominationCountRow))
    .group_by(NominationCountRow.stage),
    "round": _build_open_stage_count_query(RoundRow),
    "sitting": _build_open_stage_count_query(SittingRow),
    "decision": select(DecisionRow.stage, func.count()).where(~DecisionRow.is_closed).group_by(DecisionRow.stage),
}


def _count_honours_by_category(session: Session, filters: NominationFilter) -> list[Honoured]:
    table, case_count, conditions = choose_count_source(filters)
    unit_column: Any = table.unit_id
    if filters.credits_successor_units:  # the precomputed counts lack the date of the decision
        table = choose_current_or_past_table(filters)
        case_count = func.count()
        conditions = build_nomination_conditions(filters, table)
        unit_column = build_credited_unit_column(filters.units, table)

    category_columns = (table.bloc_id, unit_column, table.award_id, table.kind, table.subject_kind)
    query = select(*category_columns, case_count).where(*conditions).group_by(*category_columns).having(case_count > 0)
    return [Honoured(*count_row) for count_row in session.execute(query.order_by(*category_columns))]


def _count_cases_by_year(session: Session, filters: NominationFilter) -> dict[int, int]:
    row, case_count, conditions = choose_count_source(filters)
    query = select(row.year, case_count).where(*conditions).group_by(row.year)
    count_rows = session.execute(query.having(case_count > 0).order_by(row.year.desc()))
    return dict(count_rows.all())


def _count_worker_honourees_by_year(session: Session, filters: NominationFilter) -> tuple[Working, ...]:
    table = choose_current_or_past_table(filters)
    worker_count = func.count().filter(table.occupation == Occupation.WORKER)
    query = (
        select(table.year, func.count(), worker_count)
        .where(table.occupation.is_not(None), *build_nomination_conditions(filters, table))
        .group_by(table.year)
        .order_by(table.year.desc())
        .limit(YEARS_COMPARED)
    )
    return tuple(Working(*count_row) for count_row in session.execute(query))


def _count_open_cases_by_age(session: Session, filters: NominationFilter, now: datetime) -> list[OpenCases]:
    open_filter = replace(filters, is_open=True)
    table = choose_current_or_past_table(open_filter)
    since = table.stage_since
    month_ago = now - MONTH
    quarter_ago = now - QUARTER
    query = (
        select(
            table.stage,
            func.count().filter(since > month_ago),
            func.count().filter(since <= month_ago, since > quarter_ago),
            func.count().filter(since <= quarter_ago),
            func.min(since),
        )
        .where(*build_nomination_conditions(open_filter, table))
        .group_by(table.stage)
        .order_by(table.stage)
    )
    return [OpenCases(*count_row) for count_row in session.execute(query)]


def _count_overdue_by_month(session: Session, filters: NominationFilter, now: datetime) -> tuple[Month, ...]:
    """Count the overdue cases by the month of their deadline. The first month includes all earlier ones."""
    months = _list_last_twelve_months(now)
    month_starts = [datetime(month.year, month.month, 1, tzinfo=HANOI) for month in months]
    overdue_filter = replace(filters, is_open=True, due_before=now)
    table = choose_current_or_past_table(overdue_filter)
    is_due_before = partial(match_nominations_due_before, overdue_filter, table)

    count_columns = []
    for start, end in pairwise([*month_starts, now]):
        conditions = [is_due_before(end)]
        if start != month_starts[0]:
            conditions.append(~is_due_before(start))
        count_columns.append(func.count().filter(*conditions))

    counts = session.execute(select(*count_columns).where(*build_nomination_conditions(overdue_filter, table))).one()
    return tuple(Month(month, count) for month, count in zip(months, counts, strict=True))


def _list_last_twelve_months(now: datetime) -> list[date]:
    today = now.astimezone(HANOI)
    last = today.year * 12 + today.month - 1
    return [date(month // 12, month % 12 + 1, 1) for month in range(last - 11, last + 1)]


def _average_days_per_stage(session: Session, filters: NominationFilter) -> Pace:
    table = choose_current_or_past_table(filters)
    latest_chains_query = (
        select(literal("nomination:").concat(table.id))
        .where(*build_nomination_conditions(filters, table))
        .order_by(table.proposed_at.desc())
        .limit(MAX_CASES_TIMED)
    )
    date_conditions = [EntryRow.at <= end_of_day(filters.as_of)] if filters.as_of else []
    steps_query = (
        select(EntryRow.chain, EntryRow.stage_to, EntryRow.at)
        .where(EntryRow.chain.in_(latest_chains_query), *date_conditions)
        .order_by(EntryRow.chain, EntryRow.sequence)
    )

    time_by_stage: dict[NominationStage, timedelta] = defaultdict(timedelta)
    chains = set()
    for (chain, stage, at), (next_chain, _, next_at) in pairwise(session.execute(steps_query).all()):
        if chain == next_chain:
            chains.add(chain)
            time_by_stage[NominationStage(stage)] += next_at - at

    days_by_stage = {
        stage: total_time / timedelta(days=1) / len(chains) for stage, total_time in time_by_stage.items() if total_time
    }
    return Pace(len(chains), days_by_stage)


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
    latest_cases_query = (
        select(NominationRow.state)
        .where(*build_nomination_conditions(filters))
        .order_by(NominationRow.proposed_at.desc())
        .limit(MAX_CASES_TIMED)
    )
    cases_by_chain = {case.chain: case for case in session.scalars(latest_cases_query)}
    if not cases_by_chain:
        return []

    moves_query = (
        select(EntryRow.chain, EntryRow.stage_to, EntryRow.at)
        .where(EntryRow.chain.in_(cases_by_chain), EntryRow.stage_to != EntryRow.stage_from)
        .order_by(EntryRow.sequence)
    )
    arrivals_by_chain = defaultdict(list)
    for chain, stage, at in session.execute(moves_query):
        arrivals_by_chain[chain].append((NominationStage(stage), at))
    return [(cases_by_chain[chain], arrivals) for chain, arrivals in arrivals_by_chain.items()]
