"""The tables on emulation and commendation that a province sends to the ministry every December.

Each row and column is a filter on honours or movements, so every number can be traced to what it
counts. The tables are defined in ``suyton/adapters/rules/yearly_tables.toml``.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum

from suyton.domain.movement.movement import Movement
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules.terms import Citation, CommendationKind, Occupation, SubjectKind


@dataclass(frozen=True)
class Sort:
    """The attributes by which the tables classify an honour."""

    award_id: str
    kind: CommendationKind
    subject_kind: SubjectKind
    occupation: Occupation | None


class Reach(StrEnum):
    """Whom a movement covers."""

    COUNTRY = "country"
    PROVINCE = "province"
    BLOC = "bloc"
    UNIT = "unit"


class Length(StrEnum):
    """How long a movement lasts, in years."""

    UNDER_ONE = "under_one"
    ONE = "one"
    UNDER_THREE = "under_three"
    UNDER_FIVE = "under_five"
    FIVE_OR_MORE = "five_or_more"


@dataclass(frozen=True)
class MovementSort:
    """The attributes by which the tables classify a movement."""

    reach: Reach
    length: Length


def sort_of(launched: Movement | BlocRound) -> MovementSort:
    """Return the reach and length of a thematic movement, or of the year that a bloc launched."""
    if isinstance(launched, BlocRound):
        return MovementSort(Reach.BLOC, Length.ONE)
    return MovementSort(Reach.PROVINCE, length_of(launched.begins_on, launched.ends_on))


def length_of(first: date, last: date) -> Length:
    """Return the length of a movement from its first day to its last, both included."""
    day = timedelta(days=1)
    after = min(last, date.max - day) + day
    months = 12 * (after.year - first.year) + after.month - first.month
    years = (months + (after.day - first.day) / 31) / 12
    if years <= 1:
        return Length.ONE if years == 1 else Length.UNDER_ONE
    if years < 3:
        return Length.UNDER_THREE
    return Length.UNDER_FIVE if years < 5 else Length.FIVE_OR_MORE


Counted = Mapping[Sort, int] | Mapping[MovementSort, int]
"""The number of honours or movements in each category."""


@dataclass(frozen=True)
class TableLine:
    """A row or a column, as a filter. An empty field matches everything."""

    number: str
    """Its number in the table. A row without one is a heading and counts nothing."""
    name_vi: str
    name_en: str
    award_id: tuple[str, ...] = ()
    kind: tuple[CommendationKind, ...] = ()
    subject_kind: tuple[SubjectKind, ...] = ()
    occupation: tuple[Occupation, ...] = ()
    reach: tuple[Reach, ...] = ()
    length: tuple[Length, ...] = ()

    @property
    def is_on_record(self) -> bool:
        """Whether the service has the data; it has none on national movements or a unit's own."""
        return not self.reach or not {Reach.PROVINCE, Reach.BLOC}.isdisjoint(self.reach)

    @property
    def narrows(self) -> Mapping[str, tuple[str, ...]]:
        """The accepted values of each field that it filters on."""
        named = ("award_id", "kind", "subject_kind", "occupation", "reach", "length")
        return {name: getattr(self, name) for name in named if getattr(self, name)}

    def counts(self, sort: Sort | MovementSort) -> bool:
        return self.number != "" and all(getattr(sort, name) in values for name, values in self.narrows.items())


@dataclass(frozen=True)
class YearlyTable:
    """One table; its first column counts all that the table is about."""

    code: str
    name_vi: str
    name_en: str
    citation: Citation
    columns: tuple[TableLine, ...]
    rows: tuple[TableLine, ...]

    @property
    def is_of_movements(self) -> bool:
        """Whether the table counts movements rather than honours."""
        return not self.columns[0].award_id

    def figures(self, there: Counted, row: TableLine) -> tuple[int, ...]:
        """Return the count in each column of a row."""
        counted = {sort: count for sort, count in there.items() if row.counts(sort)}
        return tuple(sum(count for sort, count in counted.items() if column.counts(sort)) for column in self.columns)


def period_of(year: int) -> tuple[date, date]:
    """Return the first and last day of a reporting year.

    December belongs to the following year (Circular 02/2023/TT-BNV).
    """
    return date(year - 1, 12, 1), date(year, 11, 30)
