"""Placing: a round, sitting or decision signals its act to each nomination on its list."""

from dataclasses import dataclass

MAX_SYNCHRONOUS_LIST_SIZE = 25
"""An act on a list of at most this many nominations returns only when they all show it."""


@dataclass(frozen=True)
class PlacingProgress:
    """How many nominations have received the last signal of a round, sitting or decision."""

    placed: int
    total: int

    @property
    def is_long_list_pending(self) -> bool:
        """Whether the list is long and some of its nominations are still to be placed."""
        return self.total > MAX_SYNCHRONOUS_LIST_SIZE and self.placed < self.total
