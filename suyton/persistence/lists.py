"""Lists of nominations: which ones, in what order, and how many there are of each sort.

A row of a list is read from columns alone. The whole state of a case is large, and fifty of them
take longer to read than the page takes to draw.
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import date, datetime, time, timedelta
from enum import StrEnum
from typing import Any, cast

from sqlalchemy import ColumnElement, Select, and_, case, func, literal, or_, select, tuple_, union
from sqlalchemy.orm import InstrumentedAttribute

from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import DecisionStage
from suyton.domain.errors import Unknown
from suyton.domain.names import fold_for_search
from suyton.domain.nomination.nomination import CLOSED, Nomination, NominationStage
from suyton.domain.round.bloc_round import year_and_bloc
from suyton.domain.rules.terms import CommendationKind, Occupation, SubjectKind
from suyton.domain.units.organisation import UnitHistories
from suyton.domain.yearly_table import TableLine
from suyton.persistence.mapping import columns_of
from suyton.persistence.past import nomination_rows_on, read_past_states, with_its_standing
from suyton.persistence.tables.bodies import AppointmentRow, BlocRow, ProvinceRow, UnitRow
from suyton.persistence.tables.book import TaskRow
from suyton.persistence.tables.cases import (
    CaseRow,
    DecisionRow,
    NominationCountRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.persistence.tasks import addressed_to
from suyton.persistence.transactions import Page, Queries, SortColumn, fetch_page


@dataclass(frozen=True)
class Sight:
    """What an actor may read: everything, or what is of these units, rounds and provinces."""

    everything: bool
    unit_ids: tuple[str, ...] = ()
    round_ids: tuple[str, ...] = ()
    """The years of blocs, whether their rounds have begun or not."""
    agency_ids: tuple[str, ...] = ()
    """Agencies the actor answers for; they read the cases on which they were asked."""
    province_ids: tuple[str, ...] = ()
    """Where the actor works at the centre, if there are other provinces too. ``unit_ids`` then has
    every unit of theirs."""

    @property
    def is_central(self) -> bool:
        """Whether the papers of some province's centre may be read."""
        return self.everything or self.province_ids != ()

    def has_all_of(self, province_id: str) -> bool:
        """Whether this province's centre has no secrets from the actor."""
        return self.everything or province_id in self.province_ids


EVERYTHING = Sight(everything=True)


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
    visible_to: Sight | None = None
    unit_ids: tuple[str, ...] = ()
    kind: CommendationKind | None = None
    subject_kind: SubjectKind | None = None
    occupation: Occupation | None = None
    counted: tuple[TableLine, ...] = ()
    """Only cases that each of these lines of a yearly table counts."""
    decided: tuple[date, date] | None = None
    """Only cases decided between these days, both included."""
    is_open: bool = False
    """Only cases that are not over."""
    is_free: bool = False
    """Only cases that no matter stops."""
    late: datetime | None = None
    """Only cases on which somebody should have acted before this moment."""
    due_from: datetime | None = None
    """Only cases on which nobody needed to have acted before this one."""
    achievement_id: str = ""
    """Only cases for this one achievement, such as a movement."""
    awaits: tuple[Actor, datetime] | None = None
    """Only cases on which this person, in what they are at that moment, has something to do."""
    units: UnitHistories = field(default_factory=UnitHistories)
    """``text`` also finds the cases of a unit by the names that it bore before or bears since."""
    on: date | None = None
    """As it stood at the end of this day, in Hanoi; None: as it stands."""
    ids: tuple[str, ...] = ()
    is_credited: bool = False
    """``unit_id`` means the unit that an award is credited to, see :func:`credited_unit`."""

    @property
    def follows_mergers(self) -> bool:
        """Whether some awards may be credited to another unit than proposed them."""
        return self.is_credited and bool(self.units.successions)

    @property
    def is_under_way(self) -> bool:
        """Whether only cases that are not over can be meant."""
        return self.is_open or (bool(self.stages) and CLOSED.isdisjoint(self.stages))


@dataclass(frozen=True)
class CaseLine:
    """A nomination as a row of a list shows it."""

    id: str
    round_id: str
    bloc_id: str
    unit_id: str
    unit_name: str
    honoured_name: str
    """Who is to be honoured, as printed."""
    title: str
    """The same, with the unit where that is somebody else."""
    award_id: str
    kind: CommendationKind
    subject_kind: SubjectKind
    year: int
    stage: NominationStage
    stage_since: datetime
    due_at: datetime | None
    """The earliest limit of what is awaited on it; None where no limit runs."""
    proposed_at: datetime
    decided_at: datetime | None
    is_closed: bool
    is_held: bool
    """A matter stops it from being proposed further or awarded."""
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
        """A sudden deed is to be honoured at once, so it stands first until it is."""
        return self.kind is CommendationKind.SUDDEN and not self.is_closed


def urgent_first(lines: Iterable[CaseLine]) -> list[CaseLine]:
    """Sudden deeds that are under way, then the others, each in their order."""
    return sorted(lines, key=lambda one: not one.is_urgent)


LINE = columns_of(CaseLine, NominationRow)


class CaseOrder(StrEnum):
    """What a list is sorted by; each can be turned round."""

    NEWEST = "newest"
    DUE = "due"
    """Soonest due first; what has no limit comes last."""
    NAME = "name"
    WAITING = "waiting"
    """At its stage for the longest time first."""


def _list_sort_columns(
    row: type[NominationRow], order: CaseOrder, *, turned: bool
) -> tuple[SortColumn, ...]:
    first = {
        CaseOrder.NEWEST: SortColumn(row.proposed_at, datetime, falls=True),
        CaseOrder.DUE: SortColumn(row.due_at, datetime),
        CaseOrder.NAME: SortColumn(row.sort_name, str),
        CaseOrder.WAITING: SortColumn(row.stage_since, datetime),
    }[order]
    both = first, SortColumn(row.id, str, falls=first.falls)
    return tuple(one.turned() for one in both) if turned else both


class Facet(StrEnum):
    """What a list can be narrowed by, named like the field of its filter."""

    AWARD = "award_id"
    BLOC = "bloc_id"
    UNIT = "unit_id"
    YEAR = "year"
    STAGE = "stages"
    KIND = "kind"
    SUBJECT_KIND = "subject_kind"


_COLUMNS = {Facet.STAGE: "stage"}
"""Facets whose column is named otherwise."""


@dataclass(frozen=True)
class StageCount:
    """How many cases stand at a stage, how many of them are late, and since when the oldest.

    Where cases come to an end none is late, and ``oldest`` is None.
    """

    cases: int
    late: int
    oldest: datetime | None


class CaseLists(Queries):
    """Many nominations at once."""

    def lines(
        self,
        wanted: NominationFilter,
        order: CaseOrder = CaseOrder.NEWEST,
        cursor: str = "",
        limit: int = 50,
        *,
        turned: bool = False,
    ) -> Page[CaseLine]:
        """``turned`` gives the same list from its end."""
        row = nomination_rows(wanted)
        by = _list_sort_columns(row, order, turned=turned)
        statement = select(columns_of(CaseLine, row)).where(*nomination_conditions(wanted, row))
        with self._transactions.read() as session:
            return fetch_page(session, statement, by, cursor, limit).of(line_of)

    def lines_by_id(self, ids: Iterable[str], sight: Sight) -> dict[str, CaseLine]:
        """Find these nominations by id. Those unknown or out of sight are left out."""
        statement = select(LINE).where(NominationRow.id.in_(tuple(ids)), *visible_rows(sight))
        return {row.id: line_of(row) for row in self._list(statement)}

    def nominations(
        self, wanted: NominationFilter, cursor: str = "", limit: int = 50
    ) -> Page[Nomination]:
        """Whole states, the latest year first, then by id."""
        row = nomination_rows(wanted)
        by = SortColumn(row.year, int, falls=True), SortColumn(row.id, str)
        asked = row.state if wanted.on is None else with_its_standing(row)
        statement = select(asked).where(*nomination_conditions(wanted, row))
        with self._transactions.read() as session:
            found = fetch_page(session, statement, by, cursor, limit)
            if wanted.on is None:
                return found
            return Page(read_past_states(session, found.items, wanted.on), found.next_cursor)

    def nomination_on(self, nomination_id: str, day: date) -> Nomination:
        """A case as it stood at the end of a day; raises Unknown where it was not proposed yet."""
        row = nomination_rows_on(day)
        statement = select(with_its_standing(row)).where(row.id == nomination_id)
        with self._transactions.read() as session:
            found = read_past_states(session, session.scalars(statement), day)
        if not found:
            raise Unknown(noun="nomination", id=nomination_id)
        return found[0]

    def stages(
        self, wanted: NominationFilter, now: datetime
    ) -> Mapping[NominationStage, StageCount]:
        """Count the cases at each stage, and which are late. A stage without a case is left out."""
        under_way = replace(wanted, is_open=True)
        row = nomination_rows(under_way)
        awaited = (
            select(
                row.stage,
                func.count(),
                func.count().filter(row.due_at < now),
                func.min(row.stage_since),
            )
            .where(*nomination_conditions(under_way, row))
            .group_by(row.stage)
        )
        with self._transactions.read() as session:
            found = {
                stage: StageCount(cases, late, oldest)
                for stage, cases, late, oldest in session.execute(awaited)
            }
            if not wanted.is_open:
                for part in parts_of(wanted):
                    for stage, cases in session.execute(_count_by_facet(part, Facet.STAGE)):
                        found.setdefault(stage, StageCount(cases, 0, None))
            return found

    def facets(self, wanted: NominationFilter, facet: Facet) -> Mapping[Any, int]:
        """How many cases each choice would show, most first, whatever is chosen of it now."""
        others = replace(wanted, **{facet.value: getattr(_UNFILTERED, facet.value)})
        found: Counter[Any] = Counter()
        with self._transactions.read() as session:
            for part in parts_of(others):
                found.update(dict(session.execute(_count_by_facet(part, facet)).all()))
        return dict(found.most_common())

    def years(self, sight: Sight) -> range:
        """Return the years from the first with a case within sight to the last one."""
        year = NominationCountRow.year
        ends = select(func.min(year), func.max(year)).where(
            *visible_rows(sight, NominationCountRow)
        )
        with self._transactions.read() as session:
            first, last = session.execute(ends).one()
        return range(first, last + 1) if first else range(0)


_UNFILTERED = NominationFilter()


def line_of(columns: Iterable[Any]) -> CaseLine:
    """A case as a row of a list shows it, from the columns of ``LINE``."""
    return CaseLine(*columns)


def _count_by_facet(wanted: NominationFilter, facet: Facet) -> Select[Any]:
    """Cases by one column."""
    row, cases, wheres = counting(wanted)
    column = getattr(row, _COLUMNS.get(facet, facet.value))
    return (
        select(column, cases)
        .where(*wheres)
        .group_by(column)
        .having(cases > 0)
        .order_by(cases.desc(), column)
    )


def counting(
    wanted: NominationFilter,
) -> tuple[
    type[NominationRow] | type[NominationCountRow], ColumnElement[int], list[ColumnElement[bool]]
]:
    """Choose what to count, how, and under which conditions. The counts that are kept serve where
    they know all that is asked; they are those of today, by sort."""
    if wanted.on is None and not _of_each(wanted, NominationRow):
        kept = NominationCountRow
        return kept, func.sum(kept.cases), sort_conditions(wanted, kept)
    row = nomination_rows(wanted)
    return row, func.count(), nomination_conditions(wanted, row)


def parts_of(wanted: NominationFilter) -> tuple[NominationFilter, ...]:
    """Split a filter on a past day into what was over and what was not: an index counts each."""
    if wanted.on is None or wanted.is_open or wanted.stages:
        return (wanted,)
    return replace(wanted, stages=tuple(sorted(CLOSED))), replace(wanted, is_open=True)


def nomination_rows(wanted: NominationFilter) -> type[NominationRow]:
    """The nominations that are asked about: as they stand, or as they stood."""
    return nomination_rows_on(wanted.on, under_way=wanted.is_under_way)


def nomination_conditions(
    wanted: NominationFilter, row: type[NominationRow] = NominationRow
) -> list[ColumnElement[bool]]:
    """Build all conditions of a filter. ``row`` is what :func:`nomination_rows` gives."""
    return [*sort_conditions(wanted, row), *_of_each(wanted, row)]


def sort_conditions(
    wanted: NominationFilter, row: type[NominationRow] | type[NominationCountRow]
) -> list[ColumnElement[bool]]:
    """Build the conditions on what many cases have alike, such as their unit, award and year."""
    equal = {
        row.bloc_id: wanted.bloc_id,
        row.unit_id: "" if wanted.follows_mergers else wanted.unit_id,
        row.award_id: wanted.award_id,
        row.year: wanted.year,
        row.kind: wanted.kind,
        row.subject_kind: wanted.subject_kind,
    }
    wheres: list[ColumnElement[bool]] = [
        column == value for column, value in equal.items() if value
    ]
    if wanted.stages:
        wheres.append(row.stage.in_(wanted.stages))
        if wanted.on and CLOSED.issuperset(wanted.stages):
            wheres.append(and_(cast(type[NominationRow], row).is_closed))
    if wanted.unit_ids:
        wheres.append(row.unit_id.in_(wanted.unit_ids))
    if wanted.is_open:
        # An index serves the cases that are not over, by that very word.
        is_counted = row is NominationCountRow
        cases = cast(type[NominationRow], row)
        wheres.append(row.stage.not_in(CLOSED) if is_counted else ~cases.is_closed)
    return wheres if wanted.visible_to is None else [*wheres, *visible_rows(wanted.visible_to, row)]


def visible_rows(
    sight: Sight, row: type[CaseRow] | type[NominationCountRow] = NominationRow
) -> list[ColumnElement[bool]]:
    """Cases of one kind that may be read: the rules of ``api/sight.py``, as the database knows them."""
    if sight.everything:
        return []
    if row is RoundRow:
        return [or_(RoundRow.id.in_(sight.round_ids), RoundRow.bloc_id.in_(blocs_of(sight)))]
    if row is SittingRow:
        return [SittingRow.province_id.in_(sight.province_ids)]
    if row is DecisionRow:
        is_central = DecisionRow.province_id.in_(sight.province_ids)
        is_issued = DecisionRow.stage == DecisionStage.ISSUED
        return [or_(is_issued, is_central)]
    if row is NominationCountRow:
        of_round = tuple_(NominationCountRow.year, NominationCountRow.bloc_id).in_(
            [year_and_bloc(round_id) for round_id in sight.round_ids]
        )
        return [or_(NominationCountRow.unit_id.in_(sight.unit_ids), of_round)]
    cases = cast(type[NominationRow], row)
    of_unit = cases.unit_id.in_(sight.unit_ids)
    return [or_(of_unit, cases.round_id.in_(sight.round_ids))]


def blocs_of(sight: Sight) -> Select[str]:
    """The blocs of the provinces at whose centre somebody works."""
    return select(BlocRow.id).where(BlocRow.province_id.in_(sight.province_ids))


def accounts_of(sight: Sight) -> Select[str]:
    """Whoever holds, held or will hold an office in the provinces at whose centre somebody works."""
    here = ProvinceRow.id.in_(sight.province_ids)
    bodies = (ProvinceRow.id, ProvinceRow.standing_body_id, ProvinceRow.council_id)
    units = select(UnitRow.id).where(UnitRow.province_id.in_(sight.province_ids))
    scopes = union(units, *(select(body).where(here) for body in bodies))
    return select(AppointmentRow.account_id).where(AppointmentRow.scope_id.in_(scopes)).distinct()


def _of_each(wanted: NominationFilter, row: type[NominationRow]) -> list[ColumnElement[bool]]:
    """Build the conditions that each case meets by itself."""
    wheres = nomination_contains_words(wanted.text, wanted.units, row)
    if wanted.ids:
        wheres.append(row.id.in_(wanted.ids))
    if wanted.unit_id and wanted.follows_mergers:
        merged = [unit_id for unit_id, _, to in wanted.units.successions if to == wanted.unit_id]
        wheres.append(row.unit_id.in_([wanted.unit_id, *merged]))  # an index serves this
        wheres.append(credited_unit(wanted.units, row) == wanted.unit_id)
    equal = (row.round_id, wanted.round_id), (row.occupation, wanted.occupation)
    wheres += [column == value for column, value in equal if value]
    if wanted.is_free:
        wheres.append(~row.is_held)
    if wanted.achievement_id:
        achievement = row.state["achievement_id"].as_string()
        wheres.append(achievement == wanted.achievement_id)
    if wanted.late is not None:
        wheres.append(row.due_at < wanted.late)
    if wanted.due_from is not None:
        wheres.append(row.due_at >= wanted.due_from)
    if wanted.awaits is not None:
        subjects = select(TaskRow.subject).where(addressed_to(*wanted.awaits, TaskRow))
        wheres.append(literal("nomination:").concat(row.id).in_(subjects))
    for line in wanted.counted:
        wheres += [getattr(row, name).in_(all_) for name, all_ in line.narrows.items()]
    if wanted.decided is not None:
        first, following = wanted.decided[0], wanted.decided[1] + timedelta(days=1)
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
    names = {
        unit: fold_for_search(" ".join(("", *known))) for unit, known in units.known_as().items()
    }
    by_name = ([unit for unit, said in names.items() if word in said] for word in _words(text))
    return [
        or_(here, row.unit_id.in_(known)) if known else here
        for here, known in zip(contains_words(row.search_text, text), by_name, strict=True)
    ]


def _words(text: str) -> list[str]:
    """A word of one or two letters is in nearly every name; it must be the beginning of a word."""
    return [word if len(word) > 2 else f" {word}" for word in fold_for_search(text).split()]
