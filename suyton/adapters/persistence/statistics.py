"""Statistics and metrics: who was honoured, where cases stand, and how long they take."""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from itertools import pairwise
from typing import Any

from sqlalchemy import JSON, ColumnElement, Select, func, literal, select, type_coerce
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.adapters.persistence.nomination_queries import (
    NominationFilter,
    Visibility,
    category_conditions,
    choose_count_source,
    credited_unit,
    nomination_conditions,
    nomination_rows,
)
from suyton.adapters.persistence.tables.audit_log import BackupRow, EntryRow, TaskRow
from suyton.adapters.persistence.tables.ballots import TurnoutRow
from suyton.adapters.persistence.tables.cases import (
    DecisionRow,
    NominationCountRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.adapters.persistence.tables.personal import SentEmailRow
from suyton.adapters.persistence.tables.subscriptions import PortalBacklogRow, UnsentRow
from suyton.adapters.persistence.tasks import noun_of
from suyton.adapters.persistence.transactions import Queries
from suyton.adapters.persistence.unit_histories import histories
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI, end_of
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.timeliness import Arrivals, KindTime, measure_award_times
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import CommendationKind, Occupation, SubjectKind
from suyton.domain.yearly_table import Sort

HONOURED = (NominationStage.AWARDED,)
"""A case that was only forwarded to a higher level does not count as an honour."""
MONTH, QUARTER = timedelta(days=30), timedelta(days=90)
TIMED_AT_MOST = 100
"""Only this many of the latest cases are timed; timing all years would be too slow."""
YEARS_COMPARED = 5
NAMED_AT_MOST = 10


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
    """From one month to three."""
    longer: int
    oldest: datetime

    @property
    def cases(self) -> int:
        return self.under_a_month + self.under_three + self.longer


@dataclass(frozen=True)
class Month:
    """The number of cases that are overdue with a deadline in this month."""

    first: date
    late: int


@dataclass(frozen=True)
class Pace:
    """The average number of days that the latest awards spent at each stage."""

    cases: int
    days: Mapping[NominationStage, float]


@dataclass(frozen=True)
class Working:
    """How many of a year's recipients have a known occupation, and how many are not managers."""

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
    """Honours of each year, the latest first."""
    open: tuple[OpenCases, ...]
    late: tuple[Month, ...]
    """The last twelve months. The first also includes everything older."""
    pace: Pace
    working: tuple[Working, ...] = ()
    """The last few years, latest first."""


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


Counted = Mapping[tuple[str, ...], int]
"""Counts by their label values."""


@dataclass(frozen=True)
class OnHand:
    """Counts of work in progress, for operators' metrics."""

    cases: Counted
    """Open cases, by type and stage."""
    overdue: Counted
    """Overdue cases, by type."""
    tasks: Counted
    """Open tasks, by role."""
    untold_papers: int
    """Ballot papers that were cast but not yet signalled to their workflow."""
    undelivered: Counted
    """Undelivered messages, by kind of recipient."""
    backed_up_at: datetime | None
    """When ``suyton backup`` last ran; None if never."""


class Statistics(Queries):
    def sorts(self, wanted: NominationFilter) -> Mapping[Sort, int]:
        """Count the cases in each category that the yearly reports distinguish."""
        row = nomination_rows(wanted)
        sort = (row.award_id, row.kind, row.subject_kind, row.occupation)
        counted = select(*sort, func.count()).where(*nomination_conditions(wanted, row)).group_by(*sort)
        return {
            Sort(award, kind, subject, occupation): cases
            for award, kind, subject, occupation, cases in self._list_rows(counted)
        }

    def timeliness(self, year: int, visibility: Visibility, rules_of: Callable[[Nomination], Rulebook]) -> Timeliness:
        """Time the year's latest awards of each kind, and list the open cases waiting longest."""
        honoured = NominationFilter(year=year, stages=HONOURED, visible_to=visibility)
        under_way = nomination_conditions(NominationFilter(is_open=True, visible_to=visibility))
        row = NominationRow
        named = select(row.id, row.title, row.award_id, row.kind, row.stage, row.stage_since)
        # Materialised first: in ``stage_since`` order, years of closed cases precede them.
        found = named.where(*under_way).cte().prefix_with("MATERIALIZED")
        longest = select(found).order_by(found.c.stage_since, found.c.id).limit(NAMED_AT_MOST)
        with self._transactions.read() as session:
            given = {one.kind for one in _count_honoured(session, honoured)}
            ways = {
                one: _read_stage_arrivals(session, replace(honoured, kind=one))
                for one in CommendationKind
                if one in given
            }
            lying = tuple(LyingCase(*one) for one in session.execute(longest))
        kinds = (measure_award_times(kind, cases, rules_of) for kind, cases in ways.items() if cases)
        sudden_first = sorted(kinds, key=lambda one: one.kind is not CommendationKind.SUDDEN)
        return Timeliness(year, tuple(sudden_first), lying)

    def collect_metrics(self, now: datetime) -> OnHand:
        """Collect the counts for metrics.

        This runs every few seconds, so it reads precomputed counts and tables of open work.
        """
        late = select(TaskRow.subject).where(TaskRow.until < now).distinct().subquery()
        refused = SentEmailRow.refusal != "", SentEmailRow.sent_at > now - timedelta(days=1)
        waiting = {
            "receiver": select(func.count()).select_from(UnsentRow),
            "portal": select(func.count()).select_from(PortalBacklogRow),
            "mailbox": select(func.count()).select_from(SentEmailRow).where(*refused),
        }
        with self._transactions.read() as session:
            return OnHand(
                {(noun, stage): cases for noun, counted in _OPEN.items() for stage, cases in session.execute(counted)},
                _count_by(session, noun_of(late.c.subject)),
                _count_by(session, TaskRow.role),
                session.scalar(select(func.count()).select_from(TurnoutRow)) or 0,
                {(whose,): session.scalar(counted) or 0 for whose, counted in waiting.items()},
                session.scalar(select(func.max(BackupRow.taken_at))),
            )

    def figures(self, wanted: NominationFilter, now: datetime, first: Sequence[int] = ()) -> Figures:
        """Compute the statistics for the cases that match a filter, ignoring its stages.

        If the filter has no year, use the first year in ``first`` that has honours, or else the
        latest.
        """
        with self._transactions.read() as session:
            units = wanted.units if wanted.units.by_id else histories(session)
            wanted = replace(wanted, units=units, is_credited=True)
            every_year = replace(wanted, year=0, stages=())
            years = _years(session, replace(every_year, stages=HONOURED))
            usual = (one for one in (*first, *years) if one in years)
            year = wanted.year or next(usual, now.astimezone(HANOI).year)
            honoured = replace(wanted, year=year, stages=HONOURED)
            return Figures(
                year,
                tuple(_count_honoured(session, honoured)),
                years,
                tuple(_open(session, every_year, now)),
                _late(session, every_year, now),
                _pace(session, honoured),
                _working(session, replace(every_year, stages=HONOURED)),
            )


def _count_by(session: Session, by: ColumnElement[str] | InstrumentedAttribute[Role]) -> dict[tuple[str, ...], int]:
    counted = select(by, func.count()).group_by(by)
    return {(str(value),): count for value, count in session.execute(counted)}


def _stages_of(row: type[RoundRow] | type[SittingRow]) -> Select[str, int]:
    """Build the query that counts open rounds or sittings by stage.

    Their stage is only in the JSON state, but there are just a few dozen a year.
    """
    stage = type_coerce(row.state, JSON)["stage"].as_string()
    return select(stage, func.count()).where(~row.is_closed).group_by(stage)


_OPEN: Mapping[str, Select[Any, int]] = {
    "nomination": select(NominationCountRow.stage, func.sum(NominationCountRow.cases))
    .where(*category_conditions(NominationFilter(is_open=True), NominationCountRow))
    .group_by(NominationCountRow.stage),
    "round": _stages_of(RoundRow),
    "sitting": _stages_of(SittingRow),
    "decision": select(DecisionRow.stage, func.count()).where(~DecisionRow.is_closed).group_by(DecisionRow.stage),
}


def _count_honoured(session: Session, filters: NominationFilter) -> list[Honoured]:
    row, cases, wheres = choose_count_source(filters)
    unit: Any = row.unit_id
    if filters.follows_mergers:  # the precomputed counts lack the date of the decision
        row = nomination_rows(filters)
        cases, wheres = func.count(), nomination_conditions(filters, row)
        unit = credited_unit(filters.units, row)
    sort = (row.bloc_id, unit, row.award_id, row.kind, row.subject_kind)
    counted = select(*sort, cases).where(*wheres).group_by(*sort).having(cases > 0)
    return [Honoured(*found) for found in session.execute(counted.order_by(*sort))]


def _years(session: Session, filters: NominationFilter) -> dict[int, int]:
    row, cases, wheres = choose_count_source(filters)
    counted = select(row.year, cases).where(*wheres).group_by(row.year)
    found = session.execute(counted.having(cases > 0).order_by(row.year.desc()))
    return dict(found.all())


def _working(session: Session, filters: NominationFilter) -> tuple[Working, ...]:
    row = nomination_rows(filters)
    workers = func.count().filter(row.occupation == Occupation.WORKER)
    counted = (
        select(row.year, func.count(), workers)
        .where(row.occupation.is_not(None), *nomination_conditions(filters, row))
        .group_by(row.year)
        .order_by(row.year.desc())
        .limit(YEARS_COMPARED)
    )
    return tuple(Working(*found) for found in session.execute(counted))


def _open(session: Session, filters: NominationFilter, now: datetime) -> list[OpenCases]:
    under_way = replace(filters, is_open=True)
    row = nomination_rows(under_way)
    since = row.stage_since
    month, quarter = now - MONTH, now - QUARTER
    counted = (
        select(
            row.stage,
            func.count().filter(since > month),
            func.count().filter(since <= month, since > quarter),
            func.count().filter(since <= quarter),
            func.min(since),
        )
        .where(*nomination_conditions(under_way, row))
        .group_by(row.stage)
    )
    return [OpenCases(*found) for found in session.execute(counted)]


def _late(session: Session, filters: NominationFilter, now: datetime) -> tuple[Month, ...]:
    firsts = _months(now)
    starts = [datetime(first.year, first.month, 1, tzinfo=HANOI) for first in firsts]
    late = replace(filters, is_open=True, late=now)
    row = nomination_rows(late)
    due = row.due_at
    counts = (
        func.count().filter(due < end, *([due >= start] if start != starts[0] else []))
        for start, end in zip(starts, [*starts[1:], now], strict=True)
    )
    found = session.execute(select(*counts).where(*nomination_conditions(late, row))).one()
    return tuple(Month(first, count) for first, count in zip(firsts, found, strict=True))


def _months(now: datetime) -> list[date]:
    """List the first days of the last twelve months, this one included."""
    today = now.astimezone(HANOI)
    last = today.year * 12 + today.month - 1
    return [date(month // 12, month % 12 + 1, 1) for month in range(last - 11, last + 1)]


def _pace(session: Session, filters: NominationFilter) -> Pace:
    row = nomination_rows(filters)
    latest = (
        select(literal("nomination:").concat(row.id))
        .where(*nomination_conditions(filters, row))
        .order_by(row.proposed_at.desc())
        .limit(TIMED_AT_MOST)
    )
    by_then = [EntryRow.at <= end_of(filters.on)] if filters.on else []
    steps = (
        select(EntryRow.chain, EntryRow.stage_to, EntryRow.at)
        .where(EntryRow.chain.in_(latest), *by_then)
        .order_by(EntryRow.chain, EntryRow.sequence)
    )
    took: dict[NominationStage, timedelta] = defaultdict(timedelta)
    chains = set()
    for (chain, stage, at), (next_chain, _, next_at) in pairwise(session.execute(steps).all()):
        if chain == next_chain:
            chains.add(chain)
            took[NominationStage(stage)] += next_at - at
    days = {stage: span / timedelta(days=1) / len(chains) for stage, span in took.items() if span}
    return Pace(len(chains), days)


def _read_stage_arrivals(session: Session, filters: NominationFilter) -> list[tuple[Nomination, Arrivals]]:
    latest = (
        select(NominationRow.state)
        .where(*nomination_conditions(filters))
        .order_by(NominationRow.proposed_at.desc())
        .limit(TIMED_AT_MOST)
    )
    cases = {one.chain: one for one in session.scalars(latest)}
    moves = (
        select(EntryRow.chain, EntryRow.stage_to, EntryRow.at)
        .where(EntryRow.chain.in_(cases), EntryRow.stage_to != EntryRow.stage_from)
        .order_by(EntryRow.sequence)
    )
    came = defaultdict(list)
    for chain, stage, at in session.execute(moves) if cases else ():
        came[chain].append((NominationStage(stage), at))
    return [(cases[chain], arrivals) for chain, arrivals in came.items()]
