"""The input and output of `derive_signals`, which each of round, sitting and decision has in its `outcomes.py`.

That one function says what the case signals to its nominations: after an act, after catching up with the database,
and after its workflow was rebuilt.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from suyton.domain.ballot.ballot import Tally
from suyton.domain.nomination.bodies import AddressedAct
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules.rulebook import Rulebook


@dataclass(frozen=True)
class Occasion:
    """The reason for signalling, with what the case's state does not hold."""

    act: StrEnum | None = None
    """The act whose signals are wanted; None for those of all acts."""
    is_recovery: bool = False
    """Whether signals may have been lost, so that the state must show which acts were done."""
    before: Any = None
    """The last state whose signals were sent; None if it is unknown."""
    tally: Tally | None = None
    nomination_ids: Collection[str] | None = None
    """The nominations that the act concerns; None for all."""
    nominations: tuple[Nomination, ...] = ()
    """A round's nominations, as the database has them."""
    rulebook: Rulebook | None = None

    def follows(self, *acts: StrEnum, resend_if: object) -> bool:
        """Return whether the signals of these acts are due. ``resend_if`` tells that from the state, for recovery."""
        return self.act in (None, *acts) and bool(resend_if or not self.is_recovery)

    def concerns(self, nomination_id: str) -> bool:
        return self.nomination_ids is None or nomination_id in self.nomination_ids


@dataclass(frozen=True)
class Signals:
    """Acts that are signalled together. A nomination ignores an act whose idempotency key it knows."""

    acts: Iterable[AddressedAct]
    reopens: bool = False
    """Whether a nomination whose workflow has ended is started again to receive its act."""
