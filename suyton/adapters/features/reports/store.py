"""Statistics: who was honoured, which stages open cases are at, and how long they take."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from functools import partial
from itertools import pairwise
from typing import Any

from sqlalchemy import func, literal, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.organisation.unit_histories import read_unit_histories
from suyton.adapters.persistence.queries.nomination_filters import (
    NominationFilter,
    build_credited_unit_column,
    build_nomination_conditions,
    choose_count_source,
    choose_current_or_past_table,
    match_nominations_due_before,
)
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.ministry_report_tables import HonourCategory
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.award_rules import CommendationKind, Occupation, SubjectKind
from suyton.domain.working_days import HANOI, end_of_day

HONOURED_STAGES = (NominationStage.AWARDED,)
"""A case that was only forwarded to a higher level does not count as an honour."""
MONTH = timedelta(days=30)
QUARTER = timedelta(days=90)
MAX_CASES_TIMED = 100
"""Only this many of the latest cases are timed; timing all years would be too slow."""
YEARS_COMPARED = 5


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


class Statistics(Queries):
    def count_by_report_category(self, filters: NominationFilter) -> Mapping[HonourCategory, int]:
        table = choose_current_or_past_table(filters)
        category = (table.award_id, table.kind, table.subject_kind, table.occupation)
        query = select(*category, func.count()).where(*build_nomination_conditions(filters, table)).group_by(*category)
        return {
            HonourCategory(award_id, kind, subject_kind, occupation): count
            for award_id, kind, subject_kind, occupation, count in self._list_rows(query)
        }

    def compute_statistics(
        self, filters: NominationFilter, now: datetime, preferred_years: Sequence[int] = ()
    ) -> Figures:
        """Compute the statistics for the cases that match a filter, ignoring its stages.

        If the filter has no year, use the first of ``preferred_years`` that has honours, or else the latest.
        """
        with self._transactions.open_read_session() as session:
            unit_histories = filters.units if filters.units.by_id else read_unit_histories(session)
            filters = replace(filters, units=unit_histories, is_credited=True)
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
                honoured=tuple(count_honours_by_category(session, honours_filter)),
                years=counts_by_year,
                open=tuple(_count_open_cases_by_age(session, all_years_filter, now)),
                late=_count_overdue_by_month(session, all_years_filter, now),
                pace=_average_days_per_stage(session, honours_filter),
                working=_count_worker_honourees_by_year(session, replace(all_years_filter, stages=HONOURED_STAGES)),
            )


def count_honours_by_category(session: Session, filters: NominationFilter) -> list[Honoured]:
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
    table, case_count, conditions = choose_count_source(filters)
    query = select(table.year, case_count).where(*conditions).group_by(table.year)
    count_rows = session.execute(query.having(case_count > 0).order_by(table.year.desc()))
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
    last_month_number = today.year * 12 + today.month - 1
    return [date(month // 12, month % 12 + 1, 1) for month in range(last_month_number - 11, last_month_number + 1)]


def _average_days_per_stage(session: Session, filters: NominationFilter) -> Pace:
    table = choose_current_or_past_table(filters)
    latest_chains_query = (
        select(literal("nomination:").concat(table.id))
        .where(*build_nomination_conditions(filters, table))
        .order_by(table.proposed_at.desc())
        .limit(MAX_CASES_TIMED)
    )
    date_conditions = [EntryRow.at <= end_of_day(filters.as_of)] if filters.as_of else []
    entries_query = (
        select(EntryRow.chain, EntryRow.stage_to, EntryRow.at)
        .where(EntryRow.chain.in_(latest_chains_query), *date_conditions)
        .order_by(EntryRow.chain, EntryRow.sequence)
    )

    time_by_stage: dict[NominationStage, timedelta] = defaultdict(timedelta)
    chains = set()
    for (chain, stage, at), (next_chain, _, next_at) in pairwise(session.execute(entries_query).all()):
        if chain == next_chain:
            chains.add(chain)
            time_by_stage[NominationStage(stage)] += next_at - at

    days_by_stage = {
        stage: total_time / timedelta(days=1) / len(chains) for stage, total_time in time_by_stage.items() if total_time
    }
    return Pace(len(chains), days_by_stage)
