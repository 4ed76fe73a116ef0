"""A rectangle on a page, in PDF coordinates."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Box:
    """A rectangle, in points from the page's left and bottom edge."""

    left: float
    bottom: float
    right: float
    top: float

    @property
    def is_empty(self) -> bool:
        return self.left == self.right or self.bottom == self.top

    def overlaps(self, other: "Box") -> bool:
        """Return whether the two boxes share more than an edge."""
        overlaps_horizontally = self.left < other.right and other.left < self.right
        return overlaps_horizontally and self.bottom < other.top and other.bottom < self.top

    def add_margin(self, points: float) -> "Box":
        return Box(self.left - points, self.bottom - points, self.right + points, self.top + points)
