"""The period of a named achievement. One name can stand for several achievements, if their periods are separate."""

from dataclasses import dataclass
from datetime import date

from suyton.domain.rules.award_rules import CommendationKind


@dataclass(frozen=True)
class AchievementPeriod:
    kind: CommendationKind
    year: int
    """The year in which it counts."""
    first: date | None = None
    last: date | None = None

    @property
    def days(self) -> tuple[date, date]:
        """The first and last day that an award for this achievement covers.

        An achievement without dates covers all time up to the end of its year. A period that continues after that
        year, as a movement's may, is cut off at the year's end.
        """
        year_end = date(self.year, 12, 31)
        is_default = (self.first, self.last) == (date(self.year, 1, 1), year_end)
        if not (self.first and self.last) or (is_default and self.kind is not CommendationKind.MOVEMENT):
            return date.min, year_end
        return self.first, min(self.last, year_end) if self.first <= year_end else self.last

    def is_separate_from(self, other: "AchievementPeriod") -> bool:
        """Return whether the two periods do not overlap and are in different years.

        Two periods of movements may be in the same year.
        """
        first_day, last_day = self.days
        other_first_day, other_last_day = other.days
        is_movement = self.kind is other.kind is CommendationKind.MOVEMENT
        return (last_day < other_first_day or other_last_day < first_day) and (is_movement or self.year != other.year)
