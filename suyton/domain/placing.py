"""Placing: a round, sitting or decision signals its act to each nomination on its list."""

from dataclasses import dataclass
from typing import Any

from suyton.domain.request import Request
from suyton.domain.round.procedure import RoundStage

MAX_SYNCHRONOUS_LIST_SIZE = 25
"""An act on a list of at most this many nominations returns only when they all show it."""

STAGES_BEFORE_PLACING = frozenset({RoundStage.NEW, RoundStage.LAUNCHED, RoundStage.SCORING})
"""The stages at which a round has not signalled its nominations yet."""


@dataclass(frozen=True)
class PlacingProgress:
    """How many nominations have received the last signal of a round, sitting or decision."""

    placed: int
    total: int

    @property
    def is_long_list_pending(self) -> bool:
        """Whether the list is long and some of its nominations are still to be placed."""
        return self.total > MAX_SYNCHRONOUS_LIST_SIZE and self.placed < self.total


def may_have_pending_signals(request: Request[Any]) -> bool:
    """Return whether the request's case may still be signalling its nominations."""
    procedure = request.procedure
    if procedure.noun == "round":
        return any(row.at - STAGES_BEFORE_PLACING for row in procedure.transitions if row.act is request.act)
    return procedure.noun != "nomination"
