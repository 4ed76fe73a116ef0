"""The tables on emulation and commendation that a province sends to the ministry every December.

Each row and column is a filter on honours or movements, so every number can be traced to what it
counts. The tables are defined in ``suyton/adapters/rules/yearly_tables.toml``.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum

from suyton.domain.movement.state import Movement
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.award_rules import Citation, CommendationKind, Occupation, SubjectKind


@dataclass(frozen=True)
class HonourCategory:
    award_id: str
    kind: CommendationKind
    subject_kind: SubjectKind
    occupation: Occupation | None


class Reach(StrEnum):
    """The area that a movement covers."""

    COUNTRY = "country"
    PROVINCE = "province"
    BLOC = "bloc"
    UNIT = "unit"


class Length(StrEnum):
    """The duration of a movement, in years."""

    UNDER_ONE = "under_one"
    ONE = "one"
    UNDER_THREE = "under_three"
    UNDER_FIVE = "under_five"
    FIVE_OR_MORE = "five_or_more"


@dataclass(frozen=True)
class MovementCategory:
    reach: Reach
    length: Length


def classify_movement(movement: Movement | BlocRound) -> MovementCategory:
    """Return the reach and length of a thematic movement, or of a bloc's yearly round."""
    if isinstance(movement, BlocRound):
        return MovementCategory(Reach.BLOC, Length.ONE)
    return MovementCategory(Reach.PROVINCE, classify_movement_length(movement.begins_on, movement.ends_on))


def classify_movement_length(first_day: date, last_day: date) -> Length:
    """Classify a movement by its length, counting both its first and its last day."""
    one_day = timedelta(days=1)
    day_after_end = min(last_day, date.max - one_day) + one_day
    month_count = 12 * (day_after_end.year - first_day.year) + day_after_end.month - first_day.month
    length_in_years = (month_count + (day_after_end.day - first_day.day) / 31) / 12

    if length_in_years <= 1:
        return Length.ONE if length_in_years == 1 else Length.UNDER_ONE
    if length_in_years < 3:
        return Length.UNDER_THREE
    return Length.UNDER_FIVE if length_in_years < 5 else Length.FIVE_OR_MORE


CategoryCounts = Mapping[HonourCategory, int] | Mapping[MovementCategory, int]


@dataclass(frozen=True)
class TableLine:
    """A row or column of a yearly table, defined as a filter on what it counts. An empty field matches everything."""

    number: str
    """Its number in the table. A row without one is a heading and counts nothing."""
    name_vi: str
    name_en: str
    award_id: tuple[str, ...] = ()
    kind: tuple[CommendationKind, ...] = ()
    subject_kind: tuple[SubjectKind, ...] = ()
    occupation: tuple[Occupation | None, ...] = ()
    """None matches an honour without a recorded occupation."""
    reach: tuple[Reach, ...] = ()
    length: tuple[Length, ...] = ()

    @property
    def is_on_record(self) -> bool:
        """Whether the service has data for this line; it has none on national movements or a unit's own movements."""
        return not self.reach or not {Reach.PROVINCE, Reach.BLOC}.isdisjoint(self.reach)

    @property
    def accepted_values_by_field(self) -> Mapping[str, tuple[str | None, ...]]:
        """The line's non-empty filters, as the accepted values by field name."""
        field_names = ("award_id", "kind", "subject_kind", "occupation", "reach", "length")
        return {name: getattr(self, name) for name in field_names if getattr(self, name)}

    def matches_category(self, category: HonourCategory | MovementCategory) -> bool:
        return self.number != "" and all(
            getattr(category, name) in values for name, values in self.accepted_values_by_field.items()
        )


@dataclass(frozen=True)
class YearlyTable:
    """One of the ministry's tables; its first column is the total."""

    code: str
    name_vi: str
    name_en: str
    citation: Citation
    columns: tuple[TableLine, ...]
    rows: tuple[TableLine, ...]

    @property
    def is_about_movements(self) -> bool:
        """Whether the table counts movements rather than honours."""
        return not self.columns[0].award_id

    def list_shown_rows(self, counts: CategoryCounts) -> list[TableLine]:
        """List the ministry's rows, and the row of people without an occupation if it counts anybody."""
        return [row for row in self.rows if None not in row.occupation or any(self.count_row_by_column(counts, row))]

    def count_row_by_column(self, counts: CategoryCounts, row: TableLine) -> tuple[int, ...]:
        row_counts = {category: count for category, count in counts.items() if row.matches_category(category)}
        return tuple(
            sum(count for category, count in row_counts.items() if column.matches_category(category))
            for column in self.columns
        )


def get_reporting_period(year: int) -> tuple[date, date]:
    """Return a reporting year's first and last day; December counts for the next (Circular 02/2023/TT-BNV)."""
    return date(year - 1, 12, 1), date(year, 11, 30)
