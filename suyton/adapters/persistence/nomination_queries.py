"""Lists of nominations: filtering, sorting, counting and visibility.

A list row is read from columns alone. The full state of a case is large, and reading fifty of them
takes longer than rendering the page.
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import date, datetime, time, timedelta
from enum import StrEnum
from typing import Any, cast

from sqlalchemy import ColumnElement, Select, and_, case, func, literal, or_, select, tuple_, union
from sqlalchemy.orm import InstrumentedAttribute

from suyton.adapters.persistence.as_of import nomination_rows_on, read_past_states, select_past_columns
from suyton.adapters.persistence.mapping import columns_of
from suyton.adapters.persistence.tables.audit_log import TaskRow
from suyton.adapters.persistence.tables.bodies import AppointmentRow, BlocRow, ProvinceRow, UnitRow
from suyton.adapters.persistence.tables.cases import (
    CaseRow,
    DecisionRow,
    NominationCountRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.adapters.persistence.tasks import addressed_to
from suyton.adapters.persistence.transactions import Page, Queries, SortColumn, fetch_page
from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import DecisionStage
from suyton.domain.errors import Unknown
from suyton.domain.names import fold_for_search
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import CLOSED, NominationStage
from suyton.domain.round.bloc_round import year_and_bloc
from suyton.domain.rules.terms import CommendationKind, Occupation, SubjectKind
from suyton.domain.units.organisation import UnitHistories
from suyton.domain.yearly_table import TableLine


@dataclass(frozen=True)
class Visibility:
    """What an actor may read: everything, or what belongs to these units, rounds and provinces."""

    everything: bool
    unit_ids: tuple[str, ...] = ()
    round_ids: tuple[str, ...] = ()
    """The blocs' years, as round ids, whether the rounds have begun or not."""
    agency_ids: tuple[str, ...] = ()
    """The agencies that the actor answers for, which may read the cases they were consulted on."""
    province_ids: tuple[str, ...] = ()
    """The provinces in which the actor is provincial staff, if several provinces exist.

    ``unit_ids`` then includes all their units.
    """

    @property
    def is_central(self) -> bool:
        """Whether the actor may read the provincial-level records of some province."""
        return self.everything or self.province_ids != ()

    def has_all_of(self, province_id: str) -> bool:
        """Return whether the actor may read everything of this province."""
        return self.everything or province_id in self.province_ids


EVERYTHING = Visibility(everything=True)


@dataclass(frozen=True)
class NominationFilter:
    """Empty fields do not filter. ``visible_to`` limits to what an actor may read."""

    round_id: str = ""
    bloc_id: str = ""
    unit_id: str = ""
    award_id: str = ""
    year: int = 0
    stages: tuple[NominationStage, ...] = ()
    text: str = ""
    visible_to: Visibility | None = None
    unit_ids: tuple[str, ...] = ()
    kind: CommendationKind | None = None
    subject_kind: SubjectKind | None = None
    occupation: Occupation | None = None
    counted: tuple[TableLine, ...] = ()
    """Only cases that each of these rows of a yearly report counts."""
    decided: tuple[date, date] | None = None
    """Only cases decided between these days, both included."""
    is_open: bool = False
    """Only open cases."""
    is_free: bool = False
    """Only cases that are not on hold."""
    late: datetime | None = None
    """Only cases whose deadline is before this time."""
    due_from: datetime | None = None
    """Only cases whose deadline is at or after this time."""
    achievement_id: str = ""
    """Only cases for this one achievement, such as a movement."""
    awaits: tuple[Actor, datetime] | None = None
    """Only cases on which this actor, in the roles held at that time, has a task."""
    units: UnitHistories = field(default_factory=UnitHistories)
    """Lets ``text`` also match a unit's earlier and later names."""
    on: date | None = None
    """Query the cases as of the end of this day in Hanoi; None for now."""
    ids: tuple[str, ...] = ()
    is_credited: bool = False
    """``unit_id`` means the unit that an award is credited to, see :func:`credited_unit`."""

    @property
    def follows_mergers(self) -> bool:
        """Whether an award may be credited to a unit other than the one that proposed it."""
        return self.is_credited and bool(self.units.successions)

    @property
    def is_under_way(self) -> bool:
        """Whether the filter can match only open cases."""
        return self.is_open or (bool(self.stages) and CLOSED.isdisjoint(self.stages))


@dataclass(frozen=True)
class CaseListRow:
    """A nomination as one row of a list."""

    id: str
    round_id: str
    bloc_id: str
    unit_id: str
    unit_name: str
    honoured_name: str
    """Who is to be honoured, as printed."""
    title: str
    """The honoured name, with the unit's name if that differs."""
    award_id: str
    kind: CommendationKind
    subject_kind: SubjectKind
    year: int
    stage: NominationStage
    stage_since: datetime
    due_at: datetime | None
    """The earliest deadline of its tasks; None if there is none."""
    proposed_at: datetime
    decided_at: datetime | None
    is_closed: bool
    is_held: bool
    """Whether a hold stops it from being proposed further or awarded."""
    sitting_id: str
    decision_id: str
    decision_number: str
    reason: str
    """Given with the last act, such as why it was returned."""
    outcome: str

    @property
    def chain(self) -> str:
        return f"nomination:{self.id}"

    @property
    def is_urgent(self) -> bool:
        """Whether it is an open case for a sudden deed, which is listed first."""
        return self.kind is CommendationKind.SUDDEN and not self.is_closed


def urgent_first(lines: Iterable[CaseListRow]) -> list[CaseListRow]:
    """Move open cases for sudden deeds to the front, otherwise keeping the order."""
    return sorted(lines, key=lambda one: not one.is_urgent)


LINE = columns_of(CaseListRow, NominationRow)


class CaseOrder(StrEnum):
    """The sort order of a list; each can be reversed."""

    NEWEST = "newest"
    DUE = "due"
    """Earliest deadline first; cases without a deadline last."""
    NAME = "name"
    WAITING = "waiting"
    """Longest at its current stage first."""


def _list_sort_columns(row: type[NominationRow], order: CaseOrder, *, turned: bool) -> tuple[SortColumn, ...]:
    first = {
        CaseOrder.NEWEST: SortColumn(row.proposed_at, datetime, falls=True),
        CaseOrder.DUE: SortColumn(row.due_at, datetime),
        CaseOrder.NAME: SortColumn(row.sort_name, str),
        CaseOrder.WAITING: SortColumn(row.stage_since, datetime),
    }[order]
    both = first, SortColumn(row.id, str, falls=first.falls)
    return tuple(one.turned() for one in both) if turned else both


class Facet(StrEnum):
    """What a list can be filtered by. Each value is the name of a filter field."""

    AWARD = "award_id"
    BLOC = "bloc_id"
    UNIT = "unit_id"
    YEAR = "year"
    STAGE = "stages"
    KIND = "kind"
    SUBJECT_KIND = "subject_kind"


_COLUMNS = {Facet.STAGE: "stage"}
"""Facets whose column has another name."""


@dataclass(frozen=True)
class StageCount:
    """The number of cases at a stage, how many are overdue, and when the oldest arrived.

    At a final stage none is overdue, and ``oldest`` is None.
    """

    cases: int
    late: int
    oldest: datetime | None


class CaseLists(Queries):
    """Queries that list and count nominations."""

    def lines(
        self,
        wanted: NominationFilter,
        order: CaseOrder = CaseOrder.NEWEST,
        cursor: str = "",
        limit: int = 50,
        *,
        turned: bool = False,
    ) -> Page[CaseListRow]:
        """Return a page of list rows. ``turned`` reverses the order."""
        row = nomination_rows(wanted)
        by = _list_sort_columns(row, order, turned=turned)
        statement = select(columns_of(CaseListRow, row)).where(*nomination_conditions(wanted, row))
        with self._transactions.read() as session:
            return fetch_page(session, statement, by, cursor, limit).of(line_of)

    def lines_by_id(self, ids: Iterable[str], visibility: Visibility) -> dict[str, CaseListRow]:
        """Find these nominations by id. Unknown and invisible ones are left out."""
        statement = select(LINE).where(NominationRow.id.in_(tuple(ids)), *visible_rows(visibility))
        return {row.id: line_of(row) for row in self._list(statement)}

    def nominations(self, wanted: NominationFilter, cursor: str = "", limit: int = 50) -> Page[Nomination]:
        """Return a page of full states, latest year first, then by id."""
        row = nomination_rows(wanted)
        by = SortColumn(row.year, int, falls=True), SortColumn(row.id, str)
        selected = row.state if wanted.on is None else select_past_columns(row)
        statement = select(selected).where(*nomination_conditions(wanted, row))
        with self._transactions.read() as session:
            found = fetch_page(session, statement, by, cursor, limit)
            if wanted.on is None:
                return found
            return Page(read_past_states(session, found.items, wanted.on), found.next_cursor)

    def nomination_on(self, nomination_id: str, day: date) -> Nomination:
        """Return a nomination as of the end of a day. Raises Unknown if it was not proposed yet."""
        row = nomination_rows_on(day)
        statement = select(select_past_columns(row)).where(row.id == nomination_id)
        with self._transactions.read() as session:
            found = read_past_states(session, session.scalars(statement), day)
        if not found:
            raise Unknown(noun="nomination", id=nomination_id)
        return found[0]

    def stages(self, wanted: NominationFilter, now: datetime) -> Mapping[NominationStage, StageCount]:
        """Count the cases and overdue cases at each stage. Empty stages are left out."""
        under_way = replace(wanted, is_open=True)
        row = nomination_rows(under_way)
        awaited = (
            select(row.stage, func.count(), func.count().filter(row.due_at < now), func.min(row.stage_since))
            .where(*nomination_conditions(under_way, row))
            .group_by(row.stage)
        )
        with self._transactions.read() as session:
            found = {stage: StageCount(cases, late, oldest) for stage, cases, late, oldest in session.execute(awaited)}
            if not wanted.is_open:
                for part in container_of(wanted):
                    for stage, cases in session.execute(_count_by_facet(part, Facet.STAGE)):
                        found.setdefault(stage, StageCount(cases, 0, None))
            return found

    def facets(self, filters: NominationFilter, facet: Facet) -> Mapping[Any, int]:
        """Count the cases for each value of a facet, most first, ignoring its own filter."""
        others = replace(filters, **{facet.value: getattr(_UNFILTERED, facet.value)})
        found: Counter[Any] = Counter()
        with self._transactions.read() as session:
            for part in container_of(others):
                found.update(dict(session.execute(_count_by_facet(part, facet)).all()))
        return dict(found.most_common())

    def years(self, visibility: Visibility) -> range:
        """Return the range of years from the first visible case to the last."""
        year = NominationCountRow.year
        ends = select(func.min(year), func.max(year)).where(*visible_rows(visibility, NominationCountRow))
        with self._transactions.read() as session:
            first, last = session.execute(ends).one()
        return range(first, last + 1) if first else range(0)


_UNFILTERED = NominationFilter()


def line_of(columns: Iterable[Any]) -> CaseListRow:
    """Build a list row from the columns of ``LINE``."""
    return CaseListRow(*columns)


def _count_by_facet(filters: NominationFilter, facet: Facet) -> Select[Any]:
    """Build the query that counts cases by one column."""
    row, cases, wheres = choose_count_source(filters)
    column = getattr(row, _COLUMNS.get(facet, facet.value))
    return select(column, cases).where(*wheres).group_by(column).having(cases > 0).order_by(cases.desc(), column)


def choose_count_source(
    filters: NominationFilter,
) -> tuple[type[NominationRow] | type[NominationCountRow], ColumnElement[int], list[ColumnElement[bool]]]:
    """Return the table, count expression and conditions for counting by a filter.

    The precomputed counts are used where they can be: for today, and for filters on their columns.
    """
    if filters.on is None and not _per_case_conditions(filters, NominationRow):
        counts = NominationCountRow
        return counts, func.sum(counts.cases), category_conditions(filters, counts)
    row = nomination_rows(filters)
    return row, func.count(), nomination_conditions(filters, row)


def container_of(filters: NominationFilter) -> tuple[NominationFilter, ...]:
    """Split a filter on a past day into closed and open cases, since each has its own index."""
    if filters.on is None or filters.is_open or filters.stages:
        return (filters,)
    return replace(filters, stages=tuple(sorted(CLOSED))), replace(filters, is_open=True)


def nomination_rows(filters: NominationFilter) -> type[NominationRow]:
    """Return the entity to query: the current nominations, or those of the filter's day."""
    return nomination_rows_on(filters.on, under_way=filters.is_under_way)


def nomination_conditions(
    filters: NominationFilter, row: type[NominationRow] = NominationRow
) -> list[ColumnElement[bool]]:
    """Build all conditions of a filter. ``row`` is what :func:`nomination_rows` gives."""
    return [*category_conditions(filters, row), *_per_case_conditions(filters, row)]


def category_conditions(
    filters: NominationFilter, row: type[NominationRow] | type[NominationCountRow]
) -> list[ColumnElement[bool]]:
    """Build the conditions on the columns that the precomputed counts have too."""
    equal = {
        row.bloc_id: filters.bloc_id,
        row.unit_id: "" if filters.follows_mergers else filters.unit_id,
        row.award_id: filters.award_id,
        row.year: filters.year,
        row.kind: filters.kind,
        row.subject_kind: filters.subject_kind,
    }
    wheres: list[ColumnElement[bool]] = [column == value for column, value in equal.items() if value]
    if filters.stages:
        wheres.append(row.stage.in_(filters.stages))
        if filters.on and CLOSED.issuperset(filters.stages):
            wheres.append(and_(cast(type[NominationRow], row).is_closed))
    if filters.unit_ids:
        wheres.append(row.unit_id.in_(filters.unit_ids))
    if filters.is_open:
        # The partial index on open cases is used only for exactly this condition.
        is_counted = row is NominationCountRow
        cases = cast(type[NominationRow], row)
        wheres.append(row.stage.not_in(CLOSED) if is_counted else ~cases.is_closed)
    return wheres if filters.visible_to is None else [*wheres, *visible_rows(filters.visible_to, row)]


def visible_rows(
    visibility: Visibility, row: type[CaseRow] | type[NominationCountRow] = NominationRow
) -> list[ColumnElement[bool]]:
    """Build the conditions for the visible cases of one kind: ``api/services/visibility.py`` in SQL."""
    if visibility.everything:
        return []
    if row is RoundRow:
        return [or_(RoundRow.id.in_(visibility.round_ids), RoundRow.bloc_id.in_(blocs_of(visibility)))]
    if row is SittingRow:
        return [SittingRow.province_id.in_(visibility.province_ids)]
    if row is DecisionRow:
        is_central = DecisionRow.province_id.in_(visibility.province_ids)
        is_issued = DecisionRow.stage == DecisionStage.ISSUED
        return [or_(is_issued, is_central)]
    if row is NominationCountRow:
        of_round = tuple_(NominationCountRow.year, NominationCountRow.bloc_id).in_(
            [year_and_bloc(round_id) for round_id in visibility.round_ids]
        )
        return [or_(NominationCountRow.unit_id.in_(visibility.unit_ids), of_round)]
    cases = cast(type[NominationRow], row)
    of_unit = cases.unit_id.in_(visibility.unit_ids)
    return [or_(of_unit, cases.round_id.in_(visibility.round_ids))]


def blocs_of(visibility: Visibility) -> Select[str]:
    """Select the blocs of the provinces in which the reader is provincial staff."""
    return select(BlocRow.id).where(BlocRow.province_id.in_(visibility.province_ids))


def accounts_of(visibility: Visibility) -> Select[str]:
    """Select the accounts with a past, present or future office in the reader's provinces."""
    here = ProvinceRow.id.in_(visibility.province_ids)
    bodies = (ProvinceRow.id, ProvinceRow.standing_body_id, ProvinceRow.council_id)
    units = select(UnitRow.id).where(UnitRow.province_id.in_(visibility.province_ids))
    scopes = union(units, *(select(body).where(here) for body in bodies))
    return select(AppointmentRow.account_id).where(AppointmentRow.scope_id.in_(scopes)).distinct()


def _per_case_conditions(filters: NominationFilter, row: type[NominationRow]) -> list[ColumnElement[bool]]:
    """Build the conditions that the precomputed counts cannot answer."""
    wheres = nomination_contains_words(filters.text, filters.units, row)
    if filters.ids:
        wheres.append(row.id.in_(filters.ids))
    if filters.unit_id and filters.follows_mergers:
        merged = [unit_id for unit_id, _, to in filters.units.successions if to == filters.unit_id]
        wheres.append(row.unit_id.in_([filters.unit_id, *merged]))  # an index serves this
        wheres.append(credited_unit(filters.units, row) == filters.unit_id)
    equal = (row.round_id, filters.round_id), (row.occupation, filters.occupation)
    wheres += [column == value for column, value in equal if value]
    if filters.is_free:
        wheres.append(~row.is_held)
    if filters.achievement_id:
        achievement = row.state["achievement_id"].as_string()
        wheres.append(achievement == filters.achievement_id)
    if filters.late is not None:
        wheres.append(row.due_at < filters.late)
    if filters.due_from is not None:
        wheres.append(row.due_at >= filters.due_from)
    if filters.awaits is not None:
        subjects = select(TaskRow.subject).where(addressed_to(*filters.awaits, TaskRow))
        wheres.append(literal("nomination:").concat(row.id).in_(subjects))
    for line in filters.counted:
        wheres += [getattr(row, name).in_(all_) for name, all_ in line.narrows.items()]
    if filters.decided is not None:
        first, following = filters.decided[0], filters.decided[1] + timedelta(days=1)
        wheres.append(row.decided_at >= datetime.combine(first, time(), HANOI))
        wheres.append(row.decided_at < datetime.combine(following, time(), HANOI))
    return wheres


def credited_unit(units: UnitHistories, row: type[NominationRow]) -> ColumnElement[str]:
    """Build the unit that an award is printed for: the successor, if it was decided after a merger."""
    whens = [
        (and_(row.unit_id == unit_id, row.decided_at >= datetime.combine(day, time(), HANOI)), to)
        for unit_id, day, to in reversed(units.successions)
    ]
    return case(*whens, else_=row.unit_id)


def contains_words(column: InstrumentedAttribute[str], text: str) -> list[ColumnElement[bool]]:
    """Build conditions by which each word must occur somewhere, in whatever order it is typed."""
    return [column.contains(word, autoescape=True) for word in _words(text)]


def nomination_contains_words(
    text: str, units: UnitHistories, row: type[NominationRow] = NominationRow
) -> list[ColumnElement[bool]]:
    """Build conditions that find each word in a nomination, or in another name of its unit."""
    names = {unit: fold_for_search(" ".join(("", *known))) for unit, known in units.known_as().items()}
    by_name = ([unit for unit, folded in names.items() if word in folded] for word in _words(text))
    return [
        or_(here, row.unit_id.in_(known)) if known else here
        for here, known in zip(contains_words(row.search_text, text), by_name, strict=True)
    ]


def _words(text: str) -> list[str]:
    """Split a search text into words.

    One or two characters occur in nearly every name, so such a word must match at a word's start.
    """
    return [word if len(word) > 2 else f" {word}" for word in fold_for_search(text).split()]
