"""Placing: a round, sitting or decision signals its act to each nomination on its list."""

from dataclasses import dataclass
from typing import Any

from suyton.domain.request import Request
from suyton.domain.round.bloc_round import RoundStage

SHORT_LIST = 25
"""An act on a list of at most this many nominations returns only after signalling them all."""

BEFORE_PLACING = frozenset({RoundStage.NEW, RoundStage.LAUNCHED, RoundStage.SCORING})
"""The stages at which a round has not signalled its nominations yet."""


@dataclass(frozen=True)
class PlacingProgress:
    """How many nominations of a list have recorded its last act."""

    placed: int
    total: int

    @property
    def is_under_way(self) -> bool:
        """Whether the list is long and some of its nominations are still to be placed."""
        return self.total > SHORT_LIST and self.placed < self.total


def may_follow_placing(request: Request[Any]) -> bool:
    """Return whether the request acts on a list that may still be signalling its nominations."""
    procedure = request.procedure
    if procedure.noun == "round":
        return any(row.at - BEFORE_PLACING for row in procedure.transitions if row.act is request.act)
    return procedure.noun != "nomination"
