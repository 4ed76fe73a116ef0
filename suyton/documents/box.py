"""A place on a page, as PDF counts."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Box:
    """In points from the page's left and bottom edge."""

    left: float
    bottom: float
    right: float
    top: float

    @property
    def is_empty(self) -> bool:
        """Whether nothing can be drawn there."""
        return self.left == self.right or self.bottom == self.top

    def overlaps(self, other: "Box") -> bool:
        """Tell whether the two share more than an edge."""
        across = self.left < other.right and other.left < self.right
        return across and self.bottom < other.top and other.bottom < self.top

    def grown(self, by: float) -> "Box":
        """The box with so much more on each side."""
        return Box(self.left - by, self.bottom - by, self.right + by, self.top + by)
