"""The period of a named achievement. One name can stand for several achievements, if their periods are separate."""

from dataclasses import dataclass
from datetime import date

from suyton.domain.rules.terms import CommendationKind


@dataclass(frozen=True)
class AchievementPeriod:
    kind: CommendationKind
    year: int
    """The year in which it counts."""
    first: date | None = None
    last: date | None = None

    @property
    def days(self) -> tuple[date, date]:
        """Return the first and last day that an award for it covers.

        Without dates it may have happened at any time until the end of its year. The years of a movement that were
        still to come are not covered.
        """
        year_end = date(self.year, 12, 31)
        is_default = (self.first, self.last) == (date(self.year, 1, 1), year_end)
        if not (self.first and self.last) or (is_default and self.kind is not CommendationKind.MOVEMENT):
            return date.min, year_end
        return self.first, min(self.last, year_end) if self.first <= year_end else self.last

    def is_separate_from(self, other: "AchievementPeriod") -> bool:
        """Return whether the periods do not overlap and, unless both are of a movement, are in different years."""
        (first, last), (other_first, other_last) = self.days, other.days
        is_movement = self.kind is other.kind is CommendationKind.MOVEMENT
        return (last < other_first or other_last < first) and (is_movement or self.year != other.year)
